package alert

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// maxChanges is how many alerts a batch may change before Plan leaves the rest for the next.
const maxChanges = MaxSignals + 50

// due is a notification that an alert owes a channel.
type due struct {
	alert   *Alert
	route   *Route
	channel string
	reason  string
	at      time.Time // when its group must be sent at the latest
}

// ends reports whether it is the notification of a closed alert's end.
func (d due) ends() bool { return d.reason == Resolved || d.reason == string(Removed) }

// Plan expires what has timed out and queues the messages that are due. It reports whether
// there is more to do once the changes are committed.
func (s *State) Plan(now time.Time, c *Config) (more bool) {
	type turn struct {
		Subject
		channel string
	}
	p, lanes, taken := c.at(now, s.critical), map[string][]due{}, map[turn]bool{}
	for _, id := range slices.Sorted(maps.Keys(s.active)) {
		if more = len(s.dirty) >= maxChanges; more {
			break
		}
		a := s.live[id]
		s.followNode(now, a, c.Nodes)
		s.expire(a, now)
		list, waiting := s.evaluate(p, a)
		for _, d := range list {
			// A channel hears of one incident's end before the next one's start.
			if t := (turn{a.Subject, d.channel}); !taken[t] {
				lane := d.route.Name + "/" + d.channel
				lanes[lane], taken[t] = append(lanes[lane], d), true
			}
		}
		if len(list) > 0 {
			continue
		}
		if len(a.Earlier) > 0 && !waiting {
			a.Earlier, s.dirty[id] = nil, true
		}
		if delete(s.active, id); !a.Open() && !waiting {
			s.archive(a)
		}
	}
	budget := maxNotices
	for _, lane := range slices.Sorted(maps.Keys(lanes)) {
		budget = s.send(now, lane, lanes[lane], budget)
	}
	return more || budget < maxNotices
}

func (s *State) expire(a *Alert, now time.Time) {
	if a.Ack != nil && !a.Ack.Until.IsZero() && !now.Before(a.Ack.Until) {
		a.Ack = nil
		s.log(a, now, "the acknowledgement expired")
	}
	if !a.ExpiresAt.IsZero() && !now.Before(a.ExpiresAt) {
		s.resolve(a, now, "the problem has not recurred")
	}
}

func (s *State) archive(a *Alert) {
	delete(s.live, a.ID)
	s.dirty[a.ID] = true
	Live.Delete(&s.batch, DocName(a.ID))
	put(s, Archive, DocName(a.ID), *a)
}

const awaitingParents = "waiting for the next check of the node's parents"

// evaluate returns what an alert owes now, and whether it waits to learn that.
func (s *State) evaluate(p *policy, a *Alert) (list []due, waiting bool) {
	withheld := s.withheld(p, a)
	for _, n := range a.Notified {
		r := p.route(n.Route)
		switch {
		case n.Repeats < a.Repeats && withheld == "" && p.operates(r.Calendar):
			list = append(list, due{a, r, n.Channel, "again", a.ChangedAt.Add(r.wait())})
		case !a.Open(): // regardless of silences and calendars
			list = append(list, due{a, r, n.Channel, a.ending(), a.ChangedAt.Add(r.wait())})
		case withheld != "" || !p.operates(r.Calendar):
		case n.Priority != a.Priority:
			list = append(list, due{a, r, n.Channel, "changed", a.ChangedAt.Add(r.wait())})
		case a.Ack == nil && r.Repeat > 0 && p.now.Sub(n.At) >= r.Repeat.D() && p.selects(&r.Selector, a):
			list = append(list, due{a, r, n.Channel, "reminder", p.now})
		}
	}
	if withheld == "" && a.Ack == nil {
		var first []due
		first, withheld = p.firstNotices(a)
		list = append(list, first...)
	}
	if withheld != a.Withheld {
		if a.Withheld = withheld; withheld != "" {
			s.log(a, p.now, "withheld: "+withheld)
		}
		s.touch(a)
	}
	return list, withheld == awaitingParents
}

// withheld returns why an alert must not be notified now, or "".
func (s *State) withheld(p *policy, a *Alert) string {
	if !a.Open() && a.Withheld != "" && a.Withheld != awaitingParents {
		return a.Withheld // it ended while it was withheld
	}
	if reason := p.silence(a); reason != "" {
		return reason
	}
	reason, wait := p.dependency(a.Node)
	if blocked := reason != ""; blocked != a.Blocked {
		a.Blocked, a.HoldUntil = blocked, p.now.Add(wait)
		s.touch(a)
	}
	switch {
	case a.Blocked || wait == 0:
		return reason
	case p.now.Before(a.HoldUntil):
		return "the node's parents have just recovered"
	case p.now.Before(a.Since.Add(wait)):
		return awaitingParents
	}
	return ""
}

// firstNotices returns the channels that must be told of the problem for the first time,
// or why there have never been any. A problem that is already over is still reported.
func (p *policy) firstNotices(a *Alert) (list []due, withheld string) {
	age := p.now.Sub(a.Since)
	if !a.Open() {
		age = a.ChangedAt.Sub(a.Since)
	}
	for i := range p.Routes {
		r := &p.Routes[i]
		if !p.routes(r, a) {
			continue
		}
		if !p.operates(r.Calendar) {
			withheld = "route " + r.Name + " is outside calendar " + r.Calendar
			continue
		}
		for n, step := range r.steps() {
			d := due{alert: a, route: r, reason: "new", at: a.Since.Add(r.wait())}
			if a.Priority == Info {
				d.reason = string(Info)
			}
			if n > 0 {
				if age < step.After.D() || !p.operates(step.Calendar) {
					continue
				}
				d.reason, d.at = "escalation", p.now
			}
			for _, d.channel = range step.Channels {
				if a.notified(d.channel) < 0 && !slices.Contains(a.Closed, d.channel) && a.Subject != failingChannel(d.channel) {
					list = append(list, d)
				}
			}
		}
	}
	if len(list)+len(a.Notified)+len(a.Closed) == 0 {
		return nil, cmp.Or(withheld, "no route matches")
	}
	slices.SortStableFunc(list, func(x, y due) int { return x.at.Compare(y.at) }) // a channel takes its fastest route
	return list, ""
}

func (a *Alert) notified(channel string) int {
	return slices.IndexFunc(a.Notified, func(n Notified) bool { return n.Channel == channel })
}
