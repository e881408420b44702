// Package beat puts the periodic work of a host on common instants. Waking an idle process
// costs more than most of that work does.
package beat

import "time"

// Until returns the time until the next multiple of an interval.
func Until(interval time.Duration) time.Duration {
	return interval - time.Duration(uint64(time.Now().UnixNano())%uint64(interval))
}

// After is [time.After] for the next multiple of an interval.
func After(interval time.Duration) <-chan time.Time { return time.After(Until(interval)) }

// Shorten returns a wait that ends at the last multiple of an interval before the given one would,
// or that wait itself if there is none.
func Shorten(wait, interval time.Duration) time.Duration {
	first := Until(interval)
	if first > wait {
		return wait
	}
	return wait - (wait-first)%interval
}
