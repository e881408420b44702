package alert

import (
	"slices"
	"time"
)

// Peak is a state that an alert has left for a better one. Channels that were still waiting for
// a group, a limit or room in the outbox are notified of it before they get the current state.
type Peak struct {
	Problem
	Since time.Time `json:"since"`
	// After is the number of the last message that was queued before the alert left it.
	After uint64 `json:"after"`
}

// notePeak is called before an alert's priority changes.
func (s *State) notePeak(a *Alert, next Priority) {
	lower := func(n Notified) bool { return n.Priority.Rank() < a.Priority.Rank() }
	switch {
	case a.Peak != nil && next.Rank() >= a.Peak.Priority.Rank():
		a.Peak = nil
	case a.Peak != nil, next.Rank() > a.Priority.Rank():
	case a.Hold.ofCause(): // the alert of its cause has told that
	case len(a.Earlier) > 0: // each occurrence is notified with its own priority
	case !next.Closes() || slices.ContainsFunc(a.Notified, lower): // a first notice has the last problem anyway
		a.Peak = &Peak{a.LastProblem(), a.ChangedAt, s.counters.Messages}
	}
}

// peakNotices returns the notifications that are due for an alert's peak. It starts no job, because it is over.
func (s *State) peakNotices(p *policy, a *Alert, hold Hold) (list []due) {
	if a.Peak == nil || hold != "" && hold != holdSilence && hold != holdCalendar {
		return nil
	}
	then := *a
	then.ChangedAt = a.Peak.Since
	then.Problem = &a.Peak.Problem
	if p.silence(&then) != "" {
		return nil
	}
	routes, _ := p.routesOf(&then)
	if a.Ack == nil {
		list, _ = p.firstNotices(&then, routes, "")
	}
	for _, n := range a.Notified {
		if n.Delivery > a.Peak.After || n.Priority.Rank() >= a.Peak.Priority.Rank() {
			continue
		}
		for _, r := range p.routesTo(&then, n, routes, true) {
			list = append(list, due{route: r, channel: n.Channel, reason: "changed", at: a.Peak.Since.Add(r.wait())})
		}
	}
	for i := range list {
		list[i].alert, list[i].peak = a, true
	}
	slices.SortStableFunc(list, func(x, y due) int { return x.at.Compare(y.at) })
	return slices.DeleteFunc(list, func(d due) bool { return p.Traits[d.channel].Job || slices.Contains(a.WithheldFrom, d.channel) })
}

// withPeak has the other notifications of a channel wait for that of the peak.
func withPeak(list, peak []due) []due {
	return slices.Concat(peak, slices.DeleteFunc(list, func(d due) bool {
		return slices.ContainsFunc(peak, func(x due) bool { return x.channel == d.channel })
	}))
}
