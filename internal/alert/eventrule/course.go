package eventrule

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// maxRemembered is how many bytes of its message a [mark] keeps.
const maxRemembered = 256

// mark is what is remembered of a hit, so that it can take effect later.
type mark struct {
	standing
	origin    futago.Origin
	priority  alert.Priority
	message   string
	expire    time.Duration
	ownHost   bool
	sender    alert.Origin
	condition alert.PartCondition
	// counted says that the hit has not reached its rule's count.
	counted bool
	// unread says that only the event's ID is known.
	unread bool
}

func (h *Hit) mark() mark {
	return mark{
		standing: standing{h.Event, h.arrivals}, origin: h.origin, priority: h.Priority, expire: h.Expire, ownHost: h.OwnHost,
		condition: h.Condition, sender: h.Origin,
		message: strings.Clone(h.Message[:min(len(h.Message), maxRemembered)]),
	}
}

func (m *mark) signal(subject alert.Subject) alert.Signal {
	return alert.Signal{
		Subject: subject, Priority: m.priority, Message: m.message, Event: m.event, Expire: m.expire,
		OwnHost: m.ownHost, Condition: m.condition, Origin: m.sender,
	}
}

// The effects of a hit that are not a priority.
const (
	effectCounted    = "counted"
	effectIgnored    = "ignored"
	effectDiscarded  = "discarded"
	effectSuperseded = "superseded"
	effectOver       = "already over"
)

// ordered reports whether one event of the rule can undo another.
func (r *Rule) ordered() bool { return r.Clear != nil || r.Threshold != nil }

// Apply handles a hit and names its effect. The alert of each subject follows the occurrence that the
// managers received last, in whatever order the events were committed.
func (s *State) Apply(h Hit) (effect string) {
	if h.muted {
		return effectIgnored
	}
	if s.refusesRecovery(&h) {
		if s.Ignore != nil && !s.recalling {
			s.Ignore(h.Origin.Address())
		}
		return effectIgnored
	}
	if h.Origin.IsUnaccepted() && h.Priority == alert.OK {
		h.Condition = "" // that would end the alerts of other rules
	}
	if !h.rule.ordered() {
		return s.apply(h)
	}
	s.notePlace(&h)
	s.noteShutdown(&h)
	switch {
	case h.NoData:
		return s.applyGap(h)
	case h.Priority != alert.OK:
		s.inheritRecoveries(&h)
		s.noteNamesake(&h)
		return s.follow(h)
	}
	effect = effectSuperseded
	own, condition := h.Subject, h.Condition
	for _, h.Subject = range s.endedBy(&h) {
		h.Condition = ""
		if h.Subject == own {
			h.Condition = condition
		}
		if s.leavesNamesake(&h) {
			continue
		}
		if result := s.follow(h); h.Subject == own || h.Key == allKeys {
			effect = result
		}
	}
	return effect
}

// course returns the course of a subject for a change.
func (s *State) course(subject alert.Subject) *course {
	c, found := s.courses.get(subject)
	if !found {
		c = &course{}
	}
	s.courses.put(subject, c, func(old alert.Subject, _ *course) bool { return s.isOpen(old) || s.contests[old] != nil })
	return c
}

// follow applies a hit to its subject, unless a later occurrence is known.
func (s *State) follow(h Hit) (effect string) {
	c, m := s.course(h.Subject), h.mark()
	s.complete(h.Subject, c, m)
	admitted := c.admit(m)
	if len(c.newest) == 0 { // a repeat of the only one cannot be late
		c.newest = append(c.newest, m)
	}
	winner := s.winner(h.Subject, c)
	if !admitted || winner.event != m.event {
		s.enforce(h.Subject, c, winner)
		return s.applyLate(c, h)
	}
	effect = s.apply(h)
	m.counted = effect == effectCounted
	c.newest[len(c.newest)-1], c.effective, c.lateTally = m, m, nil
	s.restoreGap(h.Subject, c)
	return effect
}

// complete reads the receipts of the known occurrences, where they could order them against m.
func (s *State) complete(subject alert.Subject, c *course, m mark) {
	watched := s.contests[subject] != nil // its receipts are current
	for i := range c.newest {
		old := &c.newest[i]
		inDoubt := old.priority != m.priority && old.compare(m.standing) == unordered
		if old.unread || inDoubt && !watched {
			s.reread(old)
		}
	}
	c.reorder()
}

func (s *State) reread(m *mark) {
	m.unread = false
	if s.Receipts == nil {
		return
	}
	if arrivals, found := s.Receipts(m.event); found {
		m.Arrivals = arrivals
	}
}

// enforce has an alert follow an occurrence that was received before the current hit.
func (s *State) enforce(subject alert.Subject, c *course, m mark) {
	changes := m.priority != c.effective.priority
	c.effective = m
	if !changes || m.counted || s.recalling {
		return
	}
	if m.priority == alert.OK {
		s.forget(subject)
	}
	s.emit(m.signal(subject))
	s.restoreGap(subject, c)
}

// applyLate handles a hit that does not decide its alert. A fault that is over is put on record.
func (s *State) applyLate(c *course, h Hit) (effect string) {
	if h.Priority == alert.OK || s.recalling {
		return effectSuperseded
	}
	over := c.effective.priority == alert.OK
	switch count := h.rule.Count; {
	case !over && count != nil && h.Priority == c.effective.priority:
		effect = s.apply(h) // it belongs to the present problem
		c.effective.counted = c.effective.counted && effect == effectCounted
		return effect
	case !over && h.Kind == alert.Again && h.Priority == c.effective.priority:
		return s.apply(h)
	case !over || s.isOpen(h.Subject):
		return effectSuperseded
	case count != nil:
		if c.lateTally == nil {
			c.lateTally = &tally{}
		}
		reached := c.lateTally.addHit(h)
		if last := &c.newest[len(c.newest)-1]; last.event == h.Event {
			last.counted = !reached
		}
		if !reached {
			return effectCounted
		}
	}
	if s.separate[h.Subject] < maxSeparate { // a flood of late faults is a few outages
		s.emit(h.Signal)
		s.emit(c.effective.signal(h.Subject))
	}
	return effectOver
}

// applyGap handles a hit without data.
func (s *State) applyGap(h Hit) (effect string) {
	c, m := s.course(h.Subject), h.mark()
	s.complete(h.Subject, c, m)
	follows := func(old mark) bool { return old.event != m.event && old.compare(m.standing) == later }
	if slices.ContainsFunc(c.newest, follows) || c.gap != nil && follows(*c.gap) {
		return effectSuperseded
	}
	c.gap = &m
	return s.apply(h)
}

// restoreGap reports again that data is missing, if that has followed the verdict in effect.
func (s *State) restoreGap(subject alert.Subject, c *course) {
	if c.gap == nil || c.gap.compare(c.effective.standing) != later {
		c.gap = nil
		return
	}
	gap := c.gap.signal(subject)
	gap.NoData = true
	s.emit(gap)
}
