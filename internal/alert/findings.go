package alert

import (
	"fmt"
	"slices"
	"time"
)

// A finding is an alert that an upgrade has brought to light: a check that it added or changed has found it when
// it first ran, or the fallback has newly routed it. The fault may be old, so a channel gets all in one summary.

const (
	// summaryQuiet is how long a summary waits for a further finding. A shipped check confirms a fault within 5 minutes.
	summaryQuiet = 6 * time.Minute
	// maxSummaryWait ends that wait while findings keep coming.
	maxSummaryWait = 20 * time.Minute
	// summaryLane precedes a channel's name in the lane of its summary. It sorts after the lanes of routes.
	summaryLane = "~"
)

// summaryEntry is an alert in the summary for a channel.
type summaryEntry struct {
	alert   uint64
	channel string
}

// IsFinding reports whether an upgrade has brought the alert to light, and no fault has been added since.
func (a *Alert) IsFinding() bool { return !a.FoundAt.IsZero() }

// noteFinding makes an alert a finding, or an ordinary alert again if a fault begins afterwards.
func (a *Alert) noteFinding(now time.Time, sig Signal, c change) {
	isNewFault := c == opened || c == worsened || c == repeated || c == relapsed
	isOtherChange := c == improved || c == recovered || c == removed
	switch {
	case sig.Finding && (isNewFault || isOtherChange):
		a.FoundAt = now
	case isNewFault:
		a.FoundAt = time.Time{}
	}
}

// acts reports whether a channel starts work instead of telling people.
func (t Traits) acts() bool { return t.Job || t.Command }

// tellsFinding reports whether a notification is the first about a finding, or about a change that was one.
func (d due) tellsFinding() bool {
	a := d.alert
	isOfChange := (d.reason == "changed" || d.ends()) && !a.ChangedAt.After(a.FoundAt)
	return a.IsFinding() && (d.reason == "new" || isOfChange)
}

// spares reports whether a channel does without a notification, because its alert is a finding.
func (p *policy) spares(d due) bool {
	if !d.alert.IsFinding() || d.ends() {
		return false
	}
	traits := p.Traits[d.channel]
	if d.reason == "reminder" {
		return !d.critical()
	}
	spareable := traits.acts() || traits.Incidents && !d.critical() && d.reason == "new"
	return spareable && d.tellsFinding()
}

// isSummarised reports whether a notification waits for its channel's summary. Programs that keep
// each alert's state get it as usual.
func (p *policy) isSummarised(d due) bool {
	traits := p.Traits[d.channel]
	return d.tellsFinding() && !traits.acts() && !traits.Incidents && !traits.Renew
}

// summarise queues one message with a channel's findings once no more come, and returns the remaining budget of notices.
// The message counts those that it has no room for. They record it in the following batches.
func (s *State) summarise(now time.Time, list []due, budget int) int {
	var fresh []due
	for _, d := range list {
		key := summaryEntry{d.alert.ID, d.channel}
		number, isCounted := s.unlisted[key]
		if !isCounted {
			fresh = append(fresh, d)
		} else if budget > 0 {
			s.addNotices(now, &Delivery{Number: number, Route: d.route.Name, Channel: d.channel}, []due{d})
			delete(s.unlisted, key)
			budget--
		}
	}
	if len(fresh) == 0 || !isSummaryDue(now, fresh) {
		return budget
	}
	slices.SortStableFunc(fresh, func(x, y due) int { return y.rank() - x.rank() })
	listed := min(len(fresh), maxNotices)
	channel := fresh[0].channel
	if admitted, _ := s.queueOf(channel).admitted(slices.Clone(fresh[:1])); len(admitted) == 0 || listed > budget {
		return budget
	}
	s.counters.Messages++
	m := &Delivery{
		Number: s.counters.Messages, start: now,
		ID: fmt.Sprintf("%s-%d", s.nonce, s.counters.Messages), Channel: channel, At: now,
		Digest: true, Upgrade: true, Unlisted: len(fresh) - listed,
	}
	for _, d := range slices.Backward(fresh[:listed]) { // each alert records its own route, and the worst one's stays
		m.Route = d.route.Name
		s.addNotices(now, m, []due{d})
	}
	slices.Reverse(m.Alerts)
	s.enqueue(m)
	if s.unlisted == nil {
		s.unlisted = map[summaryEntry]uint64{}
	}
	for _, d := range fresh[listed:] {
		s.unlisted[summaryEntry{d.alert.ID, channel}] = m.Number
	}
	return budget - listed
}

func isSummaryDue(now time.Time, list []due) bool {
	isRecent := func(d due) bool { return !passed(now, d.alert.FoundAt.Add(summaryQuiet), summaryQuiet) }
	isOverdue := func(d due) bool { return passed(now, d.alert.FoundAt.Add(maxSummaryWait), maxSummaryWait) }
	return !slices.ContainsFunc(list, isRecent) || slices.ContainsFunc(list, isOverdue)
}
