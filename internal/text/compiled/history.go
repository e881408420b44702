package compiled

import (
	"slices"
	"time"
)

// largeSteps is the smallest pattern whose pace says something about other patterns.
const largeSteps = 64

// history is what an [Allowance] keeps from one event to the next.
type history struct {
	slowDebt      debt // divided by sharing
	strainedUntil time.Time
	overruns      int
	overranAt     time.Time
	// paces holds the time for each byte of the last two samples, or searches of short texts.
	// The better one counts, because one may be preempted.
	paces map[paceKey][2]time.Duration
	// stepTimes holds the nanoseconds for each step in the last paces of large patterns.
	// Their median stands in for a pace that is not known yet.
	stepTimes [8]float64
}

// paceKey tells apart the patterns of an object without keeping them in memory.
type paceKey struct {
	name  string
	steps int64
}

func (h *history) recordPace(name string, p *Pattern, text string, took time.Duration) {
	if h.paces == nil || len(h.paces) > maxPaces {
		h.paces = map[paceKey][2]time.Duration{}
	}
	key := paceKey{name, p.steps}
	h.paces[key] = [2]time.Duration{took / time.Duration(len(text)+1), h.paces[key][0]}
	if p.steps >= largeSteps {
		copy(h.stepTimes[1:], h.stepTimes[:])
		h.stepTimes[0] = float64(took) / float64(p.work(text))
	}
}

// leastTime is the minimum of an estimate, because a sample is too short to show the cost of a large pattern.
func leastTime(p *Pattern, text string) time.Duration { return time.Duration(p.work(text) / 2) }

// estimate returns the time of a search without a sample of its text.
func (h *history) estimate(name string, p *Pattern, text string) time.Duration {
	last, known := h.paces[paceKey{name, p.steps}]
	if last[1] == 0 && p.steps >= largeSteps {
		times := h.stepTimes
		slices.Sort(times[:])
		last[1] = time.Duration(times[len(times)/2-1] * float64(p.steps))
		if !known {
			last[0] = last[1]
		}
	}
	return max(leastTime(p, text), min(last[0], last[1])*time.Duration(len(text)))
}
