package monitoring

import (
	"math"
	"time"
)

// Rates turns counters into rates per second. The zero value is ready for use.
type Rates[T uint64 | float64] struct {
	previous, current map[string]T
	at                time.Time
	// Elapsed is the time between the last two samples.
	Elapsed time.Duration
}

// Sample begins a sample. Counters that were not in the last one are forgotten.
func (r *Rates[T]) Sample(now time.Time) {
	r.previous, r.current, r.Elapsed, r.at = r.current, map[string]T{}, now.Sub(r.at), now
}

// Extend is Sample, except that one which comes much earlier than usual continues the last interval.
// A device that caches its counters would otherwise give a rate far from the truth.
func (r *Rates[T]) Extend(now time.Time, cacheTime time.Duration) {
	const longest = 3 * time.Minute
	gap := now.Sub(r.at)
	if gap >= cacheTime || r.Elapsed < cacheTime || r.Elapsed > longest || r.previous == nil {
		r.Sample(now)
		return
	}
	r.current, r.Elapsed, r.at = map[string]T{}, r.Elapsed+gap, now
}

// Restarted says that the counters of the current sample have started again from zero.
func (r *Rates[T]) Restarted() { r.previous = nil }

// Rate returns NaN for a new counter and one that was reset. A 32-bit counter that decreased
// has wrapped, unless that would mean a step of more than half its range.
func (r *Rates[T]) Rate(name string, value T, bits int) float64 {
	before, known := r.previous[name]
	r.current[name] = value
	if value < before && bits == 32 && before-value > 1<<31 {
		value += 1 << 32
	}
	if !known || value < before {
		return math.NaN()
	}
	return float64(value-before) / r.Elapsed.Seconds()
}

// WithRate is With, but makes a healthy item pending if the rate is not known yet.
func (i Item) WithRate(metric string, rate float64) Item {
	if math.IsNaN(rate) && i.Outcome == "" {
		i.Outcome = Pending
	}
	return i.With(metric, rate)
}

// ProcessCount is the result of counting processes.
func ProcessCount(n int) Result {
	if n == 0 {
		return Result{Item{Outcome: Absent, Message: "no matching process is running"}.With("count", 0)}
	}
	return Result{Item{}.With("count", float64(n))}
}

// OrUnknown replaces an empty result with one that has no data.
func (r Result) OrUnknown(message string) Result {
	if len(r) == 0 {
		return Result{{Outcome: NoData, Message: message, Empty: true}}
	}
	return r
}
