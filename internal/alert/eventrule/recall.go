package eventrule

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// The order of occurrences is not stored, because the events have it. A new leader recalls it from
// the events of the open alerts, and from the newest that were handled.

// Ordered reports whether any rule needs the order of its occurrences.
func (s *Set) Ordered() bool {
	return slices.ContainsFunc(s.rules, func(r *Compiled) bool { return r.ordered() })
}

// Raisers returns the subjects of the loaded alerts of ordered rules, by their last event.
func (s *State) Raisers(set *Set) map[uint64][]alert.Subject {
	raisers := map[uint64][]alert.Subject{}
	for group, keys := range s.open {
		if r := set.byName[group.Name]; group.Source != alert.FromRule || r == nil || !r.ordered() {
			continue
		}
		for key := range keys {
			subject := withKey(group, key)
			if c, found := s.courses.get(subject); found && len(c.newest) > 0 {
				raisers[c.effective.event] = append(raisers[c.effective.event], subject)
			}
		}
	}
	return raisers
}

// RecallSender notes who has sent the event of a loaded alert.
func (s *State) RecallSender(subject alert.Subject, t *futago.Trap) {
	c := s.course(subject)
	c.newest[0].origin = originOf(t)
	s.notePlace(&Hit{Subject: subject, origin: c.newest[0].origin})
}

// Unordered reports whether a hit has the same effect at any place in the order, and so needs no recall.
func (h Hit) Unordered() bool { return !h.rule.ordered() }

// Recall is [State.Apply] for a hit that an earlier leader has applied. [State.Resume] must follow.
func (s *State) Recall(h Hit) {
	s.recalling = true
	s.Apply(h)
	s.recalling = false
}

// Resume finishes what the earlier leader has left open. provisional is from its [State.Provisional].
// No other fault is raised again, because an operator may have resolved its alert.
func (s *State) Resume(provisional []uint64) {
	all := maps.Clone(s.courses.old)
	if all == nil {
		all = map[alert.Subject]*course{}
	}
	maps.Copy(all, s.courses.young)
	for subject, c := range all {
		isProvisional := func(m mark) bool { return slices.Contains(provisional, m.event) }
		open := s.isOpen(subject)
		switch {
		case len(c.newest) == 0 || c.gap != nil:
			continue
		case open && c.contested() && !slices.ContainsFunc(c.newest, isProvisional):
			c.effective, _ = c.rivals()
			s.contests[subject] = &contest{waited: true, fixed: true, skew: maxContest, events: [futago.Slots]uint64{c.newest[0].event, c.newest[1].event}}
			continue
		case open && (c.effective.priority == alert.OK || slices.ContainsFunc(c.newest, isProvisional)):
			c.effective = mark{priority: s.open[withKey(subject, "")][subject.Key]}
		case !open && slices.ContainsFunc(c.newest, isProvisional):
			c.effective = mark{priority: alert.OK}
		case !open && c.contested(): // the fault has had its effect
			delete(s.contests, subject)
			continue
		default:
			continue
		}
		s.enforce(subject, c, s.winner(subject, c))
	}
}
