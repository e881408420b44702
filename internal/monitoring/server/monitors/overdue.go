package monitors

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

const (
	// prodLead is how long before a result is overdue its agent is asked to poll.
	prodLead = staleMargin / 2
	// promptPoll is how soon a healthy agent does so.
	promptPoll = 5 * time.Second
)

// inquiry finds out whether an agent that sends no results is alive. Its open long poll does not show that.
type inquiry struct {
	began, prodded time.Time
	// due is when the agent has had time to send its outbox. It is zero until the agent has polled.
	due time.Time
}

// overdue reports whether an instance needs an alert because it has no result, and adds the
// nodes whose agents must poll to prod. The time before the leader resumed does not count.
// An agent that does not poll is one alert, that of its connection.
func (e *Engine) overdue(c *config, in *instance, now, resumed time.Time, prod map[futago.FacilityID]bool) bool {
	if e.outsideCalendar(c, in, now) {
		in.awaited, in.inquiry = now, inquiry{}
	}
	if in.awaited.Before(resumed) {
		in.awaited, in.inquiry = resumed, inquiry{}
	}
	agent, left := in.node, in.patience()-now.Sub(in.awaited)
	if in.via != "" && in.assignment != nil {
		r := e.relay.current()[in.via]
		agent, left = r.node, max(left, in.patience()-now.Sub(r.since))
		if in.inquiry.began.Before(r.since) {
			in.inquiry = inquiry{} // it concerned another member
		}
	}
	if in.assignment == nil || left > prodLead {
		return left <= 0
	}
	p, q := e.o.Agents.Presence(agent), &in.inquiry
	if !p.Capable {
		*q = inquiry{}
		return false
	}
	if q.began.IsZero() {
		q.began = now
	}
	if now.Sub(q.prodded) >= staleMargin {
		q.prodded, prod[agent] = now, true
	}
	if q.due.IsZero() && p.Polled.After(q.began) {
		// The first poll after an outage precedes the results that waited in the outbox.
		q.due = p.Since.Add(staleMargin)
		if p.Polled.Sub(q.began) > promptPoll {
			q.due = now.Add(staleMargin)
		}
	}
	return left <= 0 && !q.due.IsZero() && !now.Before(q.due)
}
