package alert

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/replica/record"
)

// usage is when a rate-limited route last sent on a channel.
type usage struct {
	Lane string      `json:"lane"`
	Sent []time.Time `json:"sent"`
}

const classUsage record.Class[usage] = "route usage"

// criticalLane follows a lane's name in the usage that counts only messages with critical alerts.
const criticalLane = " critical"

func (d due) lane() string { return d.route.Name + "/" + d.channel }

func (d due) priority() Priority {
	if d.peak {
		return d.alert.Peak.Priority
	}
	return d.alert.LastProblem().Priority
}

func (d due) critical() bool { return !d.ends() && d.priority() == Critical }

// allowance returns how many messages like d the route's limit permits now and, if none,
// when it permits the next. Other messages do not use up the allowance of critical ones.
func (s *State) allowance(now time.Time, d due) (room int, next time.Time) {
	limit, lane := d.route.Limit, d.lane()
	if limit == nil {
		return maxQueued, now
	}
	if d.critical() {
		lane += criticalLane
	}
	sent := since(s.usage[lane].Sent, now.Add(-limit.Within.D()))
	room = limit.Messages - len(sent)
	if room > 0 {
		return room, now
	}
	return 0, sent[-room].Add(limit.Within.D())
}

func (s *State) use(now time.Time, lane string, limit *RateLimit, messages int) {
	s.usage[lane] = usage{lane, append(since(s.usage[lane].Sent, now.Add(-limit.Within.D())), slices.Repeat([]time.Time{now}, messages)...)}
	put(s, classUsage, lane, s.usage[lane])
}

// send queues what one route owes one channel, critical alerts first, and returns the
// remaining budget of notices.
func (s *State) send(now time.Time, list []due, budget int) int {
	channel := list[0].channel
	list, refused := s.queueOf(channel).admitted(list)
	s.delay(now, s.policy.ripeGroups(refused, false), "the outbox of channel "+channel+" is full")
	slices.SortStableFunc(list, func(x, y due) int { return cmp.Or(y.rank()-x.rank(), cmp.Compare(x.flood(), y.flood())) })
	var urgent, others [][]due
	for _, g := range s.policy.ripeGroups(list, s.traits[channel].PerAlert) {
		if g[0].critical() {
			urgent = append(urgent, g)
		} else {
			others = append(others, g)
		}
	}
	// If critical alerts would use up the limit, the others go with them, lest they wait forever.
	if len(urgent) > 0 && len(others) > 0 && list[0].route.Limit != nil {
		mine, _ := s.allowance(now, urgent[0][0])
		if theirs, _ := s.allowance(now, others[0][0]); mine > 0 && theirs <= len(urgent) {
			return s.sendGroups(now, slices.Concat(urgent, others), 1, budget)
		}
	}
	return s.sendGroups(now, others, maxQueued, s.sendGroups(now, urgent, maxQueued, budget))
}

// flood is how many full messages the alerts of its source would fill. Those of a flood go last.
func (d due) flood() int64 { return d.crowd / maxNotices }

func (d due) rank() int {
	if d.ends() {
		return 0
	}
	return max(0, d.priority().Rank())
}

// sendGroups queues a message for each group, or a digest if they are more than there is room for.
func (s *State) sendGroups(now time.Time, groups [][]due, room, budget int) int {
	if len(groups) == 0 {
		return budget
	}
	first := groups[0][0]
	r, backlog := first.route, s.queueOf(first.channel).backlog()
	allowed, next := s.allowance(now, first)
	if allowed == 0 {
		s.delay(now, groups, fmt.Sprintf("route %s has reached its limit of %d messages within %s on channel %s; a digest follows at %s",
			r.Name, r.Limit.Messages, r.Limit.Within.D(), first.channel, next.UTC().Format("2006-01-02 15:04:05 MST")))
		return budget
	}
	digest, queued := len(groups) > min(room, allowed, max(1, digestFrom-backlog)), 0
	if digest {
		groups = [][]due{slices.Concat(groups...)}
	}
	for _, g := range groups {
		g = g[:min(len(g), maxNotices)]
		if len(g) > budget {
			break
		}
		s.queue(now, g, digest)
		budget, queued = budget-len(g), queued+1
	}
	if r.Limit != nil && queued > 0 {
		s.use(now, first.lane(), r.Limit, queued)
		if first.critical() {
			s.use(now, first.lane()+criticalLane, r.Limit, queued)
		}
	}
	return budget
}

// delay records why notifications wait. An alert keeps its first reason until it is sent.
func (s *State) delay(now time.Time, groups [][]due, reason string) {
	for _, g := range groups {
		for _, d := range g {
			if d.alert.Delayed == "" && len(s.dirty) < maxChanges {
				d.alert.Delayed = reason
				s.log(d.alert, now, "delayed: "+reason)
			}
		}
	}
}

// ripeGroups groups notifications, and returns the groups whose wait is over.
func (p *policy) ripeGroups(list []due, byUrgency bool) (groups [][]due) {
	type key struct {
		grouping
		ending   string
		critical bool
	}
	index := map[key]int{}
	for _, d := range list {
		k := key{grouping: p.groupingOf(d), critical: byUrgency && d.critical()}
		if d.ends() || d.alert.Priority == Info {
			k.ending = string(d.alert.Priority)
		}
		if _, known := index[k]; !known {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], d)
	}
	// A deadline further away than the whole wait was set by a clock that was ahead.
	ripe := func(d due) bool { return passed(p.now, d.at, d.route.wait()) }
	return slices.DeleteFunc(groups, func(g []due) bool { return !slices.ContainsFunc(g, ripe) })
}

func (s *State) queue(now time.Time, group []due, digest bool) {
	s.counters.Messages++
	m := &Delivery{
		Number: s.counters.Messages, start: now,
		ID: fmt.Sprintf("%s-%d", s.nonce, s.counters.Messages), Route: group[0].route.Name, Channel: group[0].channel, At: now, Digest: digest,
	}
	s.addNotices(now, m, group)
	s.enqueue(m)
}

// addNotices puts notifications into a message, and records them in their alerts.
func (s *State) addNotices(now time.Time, m *Delivery, group []due) {
	for _, d := range group {
		a := d.alert
		n := Notice{ID: a.ID, Subject: a.Subject, Priority: a.Priority, Message: a.Message, Since: a.Since, Reason: d.reason, NoData: a.NoData, Flapping: a.Flapping}
		next, resent, job := a.Repeats, false, s.traits[m.Channel].Job
		if d.reason == "new" {
			next = 0
		}
		n.Unit, n.Fact, n.Session, n.Labels = a.Unit, a.Fact, a.Session, a.Labels
		n.Annotations = a.Annotations
		n.Onset, n.FirstSeen = a.onset, a.FirstSeen
		n.Beside = a.Beside
		if job && a.Origin.IsUnaccepted() {
			n.Origin = a.Origin
		}
		n.Group = s.groupKey(d)
		n.MoreLabels = s.moreLabels(a, m.Channel)
		if a.Ack != nil && a.Open() {
			n.Owner = a.Ack.Owner
		}
		if a.Priority.Closes() {
			n.EndedAt = a.ChangedAt
		}
		if i := a.notified(m.Channel); i >= 0 {
			n.Previous, next = a.Notified[i].Priority, a.Notified[i].Repeats+1
			if d.reason == "new" { // the last message was lost
				n.Previous, resent = "", true
			}
			mayBeAcknowledged := a.Notified[i].Owner != "" || resent
			n.Reopens = s.traits[m.Channel].Incidents && mayBeAcknowledged && a.Ack == nil && !d.ends()
			a.Notified = slices.Delete(a.Notified, i, i+1)
		}
		at := a.ChangedAt
		switch {
		case a.Priority == Info:
			a.Closed, n.Detail = append(a.Closed, m.Channel), a.Detail
		case d.ends():
			a.Closed = append(a.Closed, m.Channel)
			if again := s.open[a.SignalledAs()]; again != nil && !again.Quiet() {
				n.saying(alertfact.FailedAgain.New(again.ID, Said(n.Source, n.Message, n.Fact)))
				if len(a.Closed) == 1 {
					relapse := alertfact.FailedAgain.New(again.ID, nil)
					s.logFact(a, now, fact.Text(relapse), relapse)
				}
			}
		default:
			o := s.policy.occurrence(a, next, d.route, m.Channel)
			if d.peak {
				o.Problem, n.NoData, at = a.Peak.Problem, false, a.Peak.Since
			} else if !o.At.IsZero() || !a.Open() { // the alert has changed since
				at = o.At
			} else if d.reason == "changed" && a.DataChangedAt.After(at) {
				at = a.DataChangedAt
			}
			n.Priority, n.Message, n.Detail = o.Priority, o.Message, o.Detail
			n.Fact, n.Session = o.Fact, o.Session
			if o.Repeats > next && !job && !d.route.Strict {
				n.saying(alertfact.Unnotified.New(Said(n.Source, n.Message, n.Fact), o.Repeats-next, a.ID))
			}
			if isLast := o.Repeats == a.Repeats && !d.peak; isLast && !a.Open() && s.traits[m.Channel].Stateless {
				a.Closed = append(a.Closed, m.Channel) // the message says that it is already over
				break
			}
			a.Notified = append(a.Notified, Notified{Channel: m.Channel, Route: m.Route, Priority: n.Priority, NoData: n.NoData, Owner: n.Owner, Group: n.Group, At: now, Repeats: o.Repeats, Delivery: m.Number})
			a.Notified[len(a.Notified)-1].Outdated = s.outdates(a, o.Message)
		}
		if !at.Equal(a.Since) {
			n.ChangedAt = at
		}
		m.Alerts, a.Delayed = append(m.Alerts, n), ""
		a.dropPending(m.Channel)
		s.log(a, now, fmt.Sprintf("notification (%s) to channel %s by route %s", d.reason, m.Channel, m.Route)).Delivery = m.Number
	}
}

// enqueue adds a complete message to the outbox.
func (s *State) enqueue(m *Delivery) {
	slices.SortStableFunc(m.Alerts, func(x, y Notice) int { return y.Priority.Rank() - x.Priority.Rank() })
	m.Status = statusOf(m.Alerts)
	s.queueOf(m.Channel).add(m)
	s.store(Outbox, m)
}
