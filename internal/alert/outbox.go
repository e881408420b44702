package alert

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/record"
)

// Limits of the outbox.
const (
	maxNotices = 200  // alerts in one message, and in the messages of one batch
	digestFrom = 100  // queued messages of a channel from which new ones are merged
	maxQueued  = 1000 // beyond that, notifications wait in their alerts

	maxBackoff   = 5 * time.Minute
	giveUpAfter  = 24 * time.Hour
	failingAfter = 3 // attempts
)

// Delivery is a message with the state of its delivery.
type Delivery struct {
	Number uint64 `json:"number"`
	Message
	Attempts int       `json:"attempts"`
	Error    string    `json:"error,omitempty"`
	RetryAt  time.Time `json:"retry_at,omitzero"`
	// EndedAt is when it was delivered or, with Error set, abandoned.
	EndedAt time.Time `json:"ended_at,omitzero"`
}

// The stored classes of deliveries.
const (
	Outbox record.Class[Delivery] = "outbox"
	// Sent holds finished deliveries, without their alerts.
	Sent record.Class[Delivery] = "sent message"
)

// usage is when a rate-limited route last sent on a channel.
type usage struct {
	Lane string      `json:"lane"`
	Sent []time.Time `json:"sent"`
}

const classUsage record.Class[usage] = "route usage"

// send queues what one route owes one channel, and returns the remaining budget of notices.
func (s *State) send(now time.Time, lane string, list []due, budget int) int {
	r, channel := list[0].route, list[0].channel
	groups := ripeGroups(now, list)
	room := max(1, digestFrom-len(s.outbox[channel]))
	var sent []time.Time
	if r.Limit != nil {
		sent = since(s.usage[lane].Sent, now.Add(-r.Limit.Within.D()))
		room = min(room, r.Limit.Messages-len(sent))
	}
	if room < 1 || len(s.outbox[channel]) >= maxQueued {
		return budget
	}
	digest, before := len(groups) > room, budget
	if digest {
		groups = [][]due{slices.Concat(groups...)}
	}
	for _, g := range groups {
		if g = g[:min(len(g), maxNotices)]; len(g) > budget {
			break
		}
		s.queue(now, g, digest)
		budget, sent = budget-len(g), append(sent, now)
	}
	if r.Limit != nil && budget < before {
		s.usage[lane] = usage{lane, sent}
		put(s, classUsage, lane, s.usage[lane])
	}
	return budget
}

// ripeGroups groups notifications, and returns the groups whose wait is over.
func ripeGroups(now time.Time, list []due) (groups [][]due) {
	type key struct {
		id         uint64
		name, node string
		priority   Priority
		ending     string
	}
	index := map[key]int{}
	for _, d := range list {
		var k key
		if d.ends() || d.alert.Priority == Info {
			k.ending = d.reason
		}
		if d.route.wait() == 0 {
			k.id = d.alert.ID
		}
		for _, by := range d.route.GroupBy {
			switch by {
			case "name":
				k.name = d.alert.Name
			case "node":
				k.node = d.alert.Node
			case "priority":
				k.priority = d.alert.LastProblem().Priority
			}
		}
		if _, known := index[k]; !known {
			index[k], groups = len(groups), append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], d)
	}
	// A deadline further away than the whole wait was set by a clock that was ahead.
	ripe := func(d due) bool { return !now.Before(d.at) || d.at.Sub(now) > d.route.wait() }
	return slices.DeleteFunc(groups, func(g []due) bool { return !slices.ContainsFunc(g, ripe) })
}

func (s *State) queue(now time.Time, group []due, digest bool) {
	s.counters.Messages++
	m := &Delivery{Number: s.counters.Messages, Message: Message{
		ID: fmt.Sprintf("%s-%d", s.nonce, s.counters.Messages), Status: string(Info), Route: group[0].route.Name, Channel: group[0].channel, At: now, Digest: digest,
	}}
	for _, d := range group {
		a := d.alert
		n := Notice{ID: a.ID, Subject: a.Subject, Priority: a.Priority, Message: a.Message, Since: a.Since, Reason: d.reason, NoData: a.NoData, Flapping: a.Flapping}
		o := a.occurrence(a.Repeats)
		if d.reason == "new" {
			o = a.occurrence(0)
		}
		if n.Unit = a.Unit; a.Priority.Closes() && s.v3() {
			n.EndedAt = a.ChangedAt
		}
		if i := a.notified(m.Channel); i >= 0 {
			n.Previous, o = a.Notified[i].Priority, a.occurrence(a.Notified[i].Repeats+1)
			a.Notified = slices.Delete(a.Notified, i, i+1)
		}
		switch {
		case a.Priority == Info:
			a.Closed, n.Detail = append(a.Closed, m.Channel), a.Detail
		case d.ends():
			if a.Closed = append(a.Closed, m.Channel); m.Status == Resolved || m.Status == string(Info) {
				m.Status = d.reason
			}
		default:
			m.Status, n.Priority, n.Message, n.Detail = Firing, o.Priority, o.Message, o.Detail
			a.Notified = append(a.Notified, Notified{m.Channel, m.Route, n.Priority, now, o.Repeats})
		}
		m.Alerts = append(m.Alerts, n)
		s.log(a, now, fmt.Sprintf("notification (%s) to channel %s by route %s", d.reason, m.Channel, m.Route)).Delivery = m.Number
	}
	slices.SortStableFunc(m.Alerts, func(x, y Notice) int { return y.Priority.Rank() - x.Priority.Rank() })
	s.outbox[m.Channel] = append(s.outbox[m.Channel], m)
	put(s, Outbox, DocName(m.Number), *m)
}

// Ready returns the oldest message of each channel that is not in backoff. Messages of a
// channel are sent one at a time, so a recovery never overtakes its problem.
func (s *State) Ready(now time.Time) (list []Delivery) {
	for _, q := range s.outbox {
		if wait := q[0].RetryAt.Sub(now); wait <= 0 || wait > time.Hour {
			list = append(list, *q[0])
		}
	}
	return list
}

// Retry ends the backoff of a channel whose settings have changed.
func (s *State) Retry(channel string) {
	if q := s.outbox[channel]; len(q) > 0 {
		q[0].RetryAt = time.Time{}
	}
}

// Attempt is the result of sending a message.
type Attempt struct {
	Channel string
	Number  uint64
	// Error is empty after a success.
	Error string
	// Permanent says that the receiver will never take this message.
	Permanent  bool
	RetryAfter time.Duration
	// Partial says that some recipients have the message, so it is not sent again.
	Partial bool
	// Removed says that the channel no longer exists.
	Removed bool
}

func failingChannel(name string) Subject {
	return Subject{Source: FromSystem, Name: "channel-failing", Key: name}
}

// Record processes the result of an attempt.
func (s *State) Record(now time.Time, r Attempt) {
	q := s.outbox[r.Channel]
	if len(q) == 0 || q[0].Number != r.Number {
		return
	}
	d := q[0]
	d.Attempts++
	d.Error = clip(r.Error, MaxText)
	failed := r.Error != "" && !r.Removed
	switch {
	case r.Removed:
		s.signal(now, Signal{Subject: failingChannel(r.Channel), Priority: Removed, Message: "the channel was removed"})
	case !failed:
		s.signal(now, Signal{Subject: failingChannel(r.Channel), Priority: OK, Message: "a message was delivered"})
	case d.Attempts >= failingAfter || r.Partial:
		s.signal(now, Signal{Subject: failingChannel(r.Channel), Priority: Critical, Message: "channel " + r.Channel + " cannot deliver: " + r.Error})
	}
	if hopeless := r.Permanent || now.Sub(d.At) > giveUpAfter; failed && !r.Partial && (d.Attempts < failingAfter || !hopeless) {
		backoff := min(time.Second<<min(d.Attempts-1, 10), maxBackoff)
		d.RetryAt = now.Add(max(backoff, min(r.RetryAfter, time.Hour)))
		put(s, Outbox, DocName(d.Number), *d)
		return
	}
	if s.outbox[r.Channel] = q[1:]; len(q) == 1 {
		delete(s.outbox, r.Channel)
	}
	d.EndedAt, d.RetryAt, d.Alerts = now, time.Time{}, []Notice{}
	Outbox.Delete(&s.batch, DocName(d.Number))
	put(s, Sent, DocName(d.Number), *d)
}
