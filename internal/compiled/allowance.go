package compiled

import "time"

// The budget cannot foresee a long message that many costly patterns search. So once an event has
// taken freeWork steps, it is timed: costly patterns are skipped after costlyTime, and the others
// after cheapTime. A search cannot be interrupted, so one above maxSearch steps never begins.
const (
	freeWork   = 10_000_000
	maxSearch  = 30_000_000
	cheapSteps = 50
	costlyTime = 500 * time.Millisecond
	cheapTime  = 2 * time.Second
)

// Allowance limits the time that patterns take for one event. Without Now there is no limit.
type Allowance struct {
	Now func() time.Time
	// Skipped counts the refusals, and Costliest names the object with the most steps.
	Skipped   int
	Costliest string

	work, most int64
	since      time.Time
}

// Permits reports whether an object's patterns of so many steps may search a text of that length.
func (a *Allowance) Permits(name string, steps int64, length int) bool {
	if steps > a.most {
		a.most, a.Costliest = steps, name
	}
	work := steps * int64(length)
	if a.Now != nil && work > maxSearch {
		a.Skipped++
		return false
	}
	if a.work += work; a.work < freeWork || a.Now == nil {
		return true
	}
	now := a.Now()
	if a.since.IsZero() {
		a.since = now
	}
	if taken := now.Sub(a.since); taken < costlyTime || taken < cheapTime && steps <= cheapSteps {
		return true
	}
	a.Skipped++
	return false
}
