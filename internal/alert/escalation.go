package alert

import (
	"slices"
	"time"
)

// Clock counts, for one route's escalation, the time in which somebody knew of an alert and
// could have acknowledged it.
type Clock struct {
	Route string `json:"route"`
	// Counted is the time before Since.
	Counted time.Duration `json:"counted" doc:"Nanoseconds."`
	// Since is zero while the clock is stopped.
	Since time.Time `json:"since,omitzero"`
}

func (c Clock) read(now time.Time) time.Duration {
	if c.Since.IsZero() {
		return c.Counted
	}
	return c.Counted + max(0, now.Sub(c.Since))
}

func (a *Alert) clock(route string) int {
	return slices.IndexFunc(a.Clocks, func(c Clock) bool { return c.Route == route })
}

// count starts and stops the clocks of an open alert. A route's clock starts when its first
// message is queued, so that a channel that fails does not prevent the escalation.
func (s *State) count(p *policy, a *Alert, routes []*Route, w withholding) {
	counts := func(r *Route) bool {
		withheld := !slices.ContainsFunc(r.Channels, w.allows)
		return a.Ack == nil && !withheld && len(r.Escalate) > 0 && s.begun(p, a, r)
	}
	for i := range a.Clocks {
		c := &a.Clocks[i]
		runs := slices.ContainsFunc(routes, func(r *Route) bool { return r.Name == c.Route && counts(r) })
		if runs == c.Since.IsZero() || c.Since.After(p.now) {
			c.Counted, c.Since = c.read(p.now), (time.Time{})
			if runs {
				c.Since = p.now
			}
			s.touch(a)
		}
	}
	for _, r := range routes {
		if a.clock(r.Name) < 0 && counts(r) && !a.IsFinding() {
			c := Clock{Route: r.Name, Since: p.now}
			if !a.toldAt.IsZero() {
				c.Since = a.toldAt
			}
			a.Clocks = append(a.Clocks, c)
			if step := r.Escalate[0]; len(a.Clocks) == 1 {
				s.log(a, p.now, "route "+r.Name+" escalates to "+cell(step.Channels)+" after "+step.After.D().String()+" unless the alert is acknowledged")
			}
			s.touch(a)
		}
	}
	a.toldAt = time.Time{}
}

// begun reports whether a route has notified its first channels, or cannot.
func (s *State) begun(p *policy, a *Alert, r *Route) bool {
	possible := false
	for _, channel := range r.Channels {
		if a.notified(channel) >= 0 {
			return true
		}
		q := s.outbox[channel]
		possible = possible || p.tells(a, channel) && (q == nil || len(q.list) < maxQueued-criticalReserve)
	}
	return !possible
}

// heard restarts an alert's clocks if its first message was the first to arrive, and was late.
func (s *State) heard(now time.Time, d *Delivery, n Notice) {
	a := s.live[n.ID]
	if a == nil || a.Relapse != 0 || n.Reason != "new" || now.Sub(d.start) < time.Second ||
		slices.ContainsFunc(a.Notified, func(x Notified) bool { return x.Channel != d.Channel && !s.owes(x.Channel, a.Subject) }) {
		return
	}
	for i := range a.Clocks {
		a.Clocks[i].Counted = 0
		if !a.Clocks[i].Since.IsZero() {
			a.Clocks[i].Since = now
		}
		s.touch(a)
	}
}

// reached returns the route's own channels as a step, and the steps whose time has come.
func (p *policy) reached(a *Alert, r *Route) []Step {
	steps := []Step{{Channels: r.Channels}}
	if i := a.clock(r.Name); i >= 0 && a.Open() {
		for _, step := range r.Escalate {
			if a.Clocks[i].read(p.now) >= step.After.D() && p.operates(step.Calendar) {
				steps = append(steps, step)
			}
		}
	}
	return steps
}

// Shift moves all deadlines after a step of the clock, so that each keeps its remaining time.
// It stores nothing, because the next leader's clock has probably not moved.
func (s *State) Shift(by time.Duration) {
	shift := func(times ...*time.Time) {
		for _, t := range times {
			if !t.IsZero() {
				*t = t.Add(by)
			}
		}
	}
	shift(&s.ExpireFrom)
	for _, a := range s.live {
		shift(&a.ExpiresAt, &a.HoldUntil)
		if a.Ack != nil {
			shift(&a.Ack.Until)
		}
		for i := range a.Explainers {
			shift(&a.Explainers[i].Until)
		}
		for i := range a.Clocks {
			shift(&a.Clocks[i].Since)
		}
		for i := range a.Notified {
			shift(&a.Notified[i].At)
		}
	}
	for _, q := range s.outbox {
		shift(append(q.receiver.Times(), &q.routine.at, &q.routine.since, &q.outage.since)...)
		for _, d := range q.list {
			shift(&d.RetryAt, &d.start)
		}
	}
	for _, u := range s.usage {
		for i := range u.Sent {
			shift(&u.Sent[i])
		}
	}
}

// rewind moves back the times that an earlier leader's clock left far in the future.
func (s *State) rewind(a *Alert, now time.Time) {
	future := now.Add(time.Hour)
	for i := range a.Clocks {
		if c := &a.Clocks[i]; c.Since.After(future) {
			c.Since = now
			s.touch(a)
		}
	}
	if !a.ChangedAt.After(future) {
		return
	}
	back := func(t *time.Time) {
		if t.After(a.ChangedAt) { // otherwise Shift has moved it
			*t = now.Add(t.Sub(a.ChangedAt))
		}
	}
	back(&a.ExpiresAt)
	if a.Ack != nil {
		back(&a.Ack.Until)
	}
	a.ChangedAt = now
	s.touch(a)
}
