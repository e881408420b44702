package record

import (
	"math"
	"time"
)

// lateBy is how long after its time an entry of a history may have been given its number.
const lateBy = time.Hour

// NewestBelow returns the number and the time of the newest entry below a number. The number is 0 if there is none.
type NewestBelow func(below uint64) (uint64, time.Time, error)

// SkipAfter returns a number below which a history has all its entries from before a time, and few others.
// Numbers must rise with time. An entry that a wrong clock has dated after the newest one skips nothing.
func SkipAfter(to time.Time, find NewestBelow) (uint64, error) {
	high, newest, err := find(math.MaxInt64)
	to = to.Add(lateBy)
	if err != nil || newest.Before(to) {
		return high + 1, err
	}
	for low := uint64(0); low+1 < high; {
		middle := low + (high-low)/2
		number, at, err := find(middle + 1)
		switch {
		case err != nil:
			return 0, err
		case number == 0, at.Before(to), at.After(newest):
			low = middle
		default:
			high = number
		}
	}
	return high, nil
}
