package eventrule

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/alert"
)

// The budget cannot foresee a long message that has the literals of many costly rules. So once
// an event has taken freeWork steps, it is timed: costly rules are skipped after costlyTime, and
// the others after cheapTime.
const (
	freeWork   = 10_000_000
	cheapSteps = 50
	costlyTime = 500 * time.Millisecond
	cheapTime  = 2 * time.Second
)

// Allowance limits the time that one occurrence takes. Without Now there is no limit.
type Allowance struct {
	Now func() time.Time

	work    int64
	since   time.Time
	skipped int
	first   string // that was skipped
}

func (a *Allowance) permits(r *Compiled, text int) bool {
	steps := r.event.steps
	if r.clear != nil {
		steps += r.clear.steps
	}
	if a.work += steps * int64(text); a.work < freeWork || a.Now == nil {
		return true
	}
	now := a.Now()
	if a.since.IsZero() {
		a.since = now
	}
	if taken := now.Sub(a.since); taken < costlyTime || taken < cheapTime && steps <= cheapSteps {
		return true
	}
	if a.skipped++; a.first == "" {
		a.first = r.Name
	}
	return false
}

// Settle reports the rules that an event was not compared with, if any.
func (s *State) Settle(event uint64, a *Allowance) {
	if a.skipped > 0 {
		s.Overloaded("skipped", fmt.Sprintf("event %d took too long, so %d rules from %s on were not tried on it; simplify their patterns", event, a.skipped, a.first))
	}
}

// Overloaded raises the alert of rules that cost too much.
func (s *State) Overloaded(key, message string) {
	s.emit(alert.Signal{Subject: alert.Subject{Source: alert.FromSystem, Name: "rules-overloaded", Key: key}, Priority: alert.Critical, Expire: time.Hour, Message: message})
}
