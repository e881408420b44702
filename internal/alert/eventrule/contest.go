package eventrule

import (
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

const (
	// receiptWait is how long a contested recovery waits for the copies that would order it.
	receiptWait = 5 * time.Second
	// skewWait is how long a contest follows [State.Skew], which may be outdated just after a partition.
	skewWait = time.Minute
	// maxContest is how long late copies can still decide a contest.
	maxContest = 25 * time.Hour
	// maxContests bounds them. A further one is decided at once.
	maxContests = 1000
	// clockError is the precision with which the managers know each other's clocks.
	clockError = 100 * time.Millisecond
)

// contest is a course whose two newest occurrences differ, and have reached different managers.
// Their times decide it until a copy shows their order.
type contest struct {
	since time.Time // of the first sweep that found it
	// waited and fixed say that receiptWait and skewWait have passed.
	waited, fixed bool
	skew          time.Duration
	events        [futago.Slots]uint64
}

// winner returns the occurrence that a subject's alert must follow, and keeps its contest up to date.
func (s *State) winner(subject alert.Subject, c *course) mark {
	if !c.contested() {
		delete(s.contests, subject)
		first, last := c.newest[0], c.newest[len(c.newest)-1]
		if first.lead(last.standing) > s.Skew+clockError {
			return first
		}
		return last
	}
	events := [futago.Slots]uint64{c.newest[0].event, c.newest[1].event}
	x := s.contests[subject]
	if x == nil || x.waited && x.events != events {
		x = &contest{waited: s.Receipts == nil || len(s.contests) >= maxContests}
		delete(s.contests, subject)
		if !x.waited {
			s.contests[subject] = x
		}
	}
	x.events = events
	if !x.fixed {
		x.skew = s.Skew
	}
	worse, better := c.rivals()
	endsProblem := c.effective.priority.Rank() > better.priority.Rank()
	if better.lead(worse.standing) <= x.skew+clockError || endsProblem && !x.waited {
		return worse
	}
	return better
}

// Awaited returns the events whose further copies can change an alert.
func (s *State) Awaited() map[uint64]bool {
	if len(s.contests) == 0 {
		return nil
	}
	events := map[uint64]bool{}
	for _, x := range s.contests {
		for _, id := range x.events {
			events[id] = true
		}
	}
	return events
}

// Reconsider decides again where one of some awaited events has got a copy.
func (s *State) Reconsider(copied map[uint64]bool) {
	for subject, x := range s.contests {
		if !slices.ContainsFunc(x.events[:], func(id uint64) bool { return copied[id] }) {
			continue
		}
		c := s.course(subject)
		for i := range c.newest {
			s.reread(&c.newest[i])
		}
		c.reorder()
		s.enforce(subject, c, s.winner(subject, c))
	}
}

// sweepContests ends the waits that have passed.
func (s *State) sweepContests(set *Set, now time.Time) {
	for subject, x := range s.contests {
		if x.since.IsZero() {
			x.since = now
		}
		age, r := now.Sub(x.since).Abs(), set.byName[subject.Name]
		switch {
		case r == nil || !r.ordered(), x.fixed && (age > maxContest || len(s.contests) >= maxContests):
			delete(s.contests, subject)
		case !x.fixed && !s.Full():
			x.waited = x.waited || age >= receiptWait
			c := s.course(subject)
			s.enforce(subject, c, s.winner(subject, c))
			x.fixed = age >= skewWait
		}
	}
}

// Provisional returns the contested events that may yet take effect, for [State.Resume].
func (s *State) Provisional() []uint64 {
	events := map[uint64]bool{}
	for subject, x := range s.contests {
		c, _ := s.courses.get(subject)
		for _, m := range c.newest {
			if m.event != c.effective.event && (m.priority != alert.OK || !x.fixed) {
				events[m.event] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(events))
}
