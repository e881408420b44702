package alert

import (
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/limits/share"
)

const (
	// ownAlerts is the part of MaxLive that built-in alerts can always have.
	ownAlerts = 1000
	// ownMessages is the same for the messages of a channel.
	ownMessages = 20
	// memoryShare is the part of the smaller manager's memory that live alerts may take.
	memoryShare = 6
)

var overflow = Subject{Source: FromSystem, Name: "too-many-alerts"}

// holderOf returns who uses a limit for an alert: a monitor, a rule or a kind of built-in alert.
// Senders choose the names of their alerts, so all of them together are one source.
func holderOf(s Subject, p Priority) share.Holder {
	h := share.Holder{Source: string(s.Source) + " " + s.Name, Priority: p.Rank(), Own: s.Source == FromSystem}
	if s.Source == FromPrometheus {
		h.Source = string(s.Source)
	}
	return h
}

// capacity divides MaxLive and the alerts' memory among the sources.
type capacity struct {
	pool    share.Pool // counts alerts
	memory  share.Pool // counts their bytes
	holders map[uint64]share.Holder
	sizes   map[uint64]int64
	// alerts has the IDs of each holder, the newest last. It may still have some that have left.
	alerts map[share.Holder][]uint64
	// lost counts the alerts that were refused or displaced since the last report.
	lost uint64
	// refusedPosts counts the alerts of Prometheus servers that were refused.
	refusedPosts int64
}

func newCapacity() capacity {
	return capacity{
		pool: share.Pool{Limit: MaxLive, Reserve: ownAlerts}, memory: share.Pool{Limit: math.MaxInt64, Reserve: ownAlerts * alertBytes},
		holders: map[uint64]share.Holder{}, sizes: map[uint64]int64{}, alerts: map[share.Holder][]uint64{},
	}
}

// SetMemory gives the state the memory of the smaller manager. It limits new alerts, and closes none.
func (s *State) SetMemory(bytes int64) { s.capacity.memory.Limit = bytes / memoryShare }

// charge counts a live alert at the priority of its problem.
func (c *capacity) charge(a *Alert) {
	h := holderOf(a.Subject, a.LastProblem().Priority)
	if a.Subject == overflow || a.Hold == holdDisplaced {
		return
	}
	if c.holders[a.ID] != h {
		c.release(a.ID)
		c.holders[a.ID], c.alerts[h] = h, append(c.alerts[h], a.ID)
		c.pool.Add(h, 1)
	}
	c.weigh(a)
}

// weigh updates the size of an alert that has been charged.
func (c *capacity) weigh(a *Alert) {
	if h, found := c.holders[a.ID]; found {
		size := a.footprint()
		c.memory.Add(h, size-c.sizes[a.ID])
		c.sizes[a.ID] = size
	}
}

func (c *capacity) release(id uint64) {
	h, found := c.holders[id]
	if !found {
		return
	}
	delete(c.holders, id)
	c.pool.Remove(h, 1)
	c.memory.Remove(h, c.sizes[id])
	delete(c.sizes, id)
	switch held := int(c.pool.Held(h)); {
	case held == 0:
		delete(c.alerts, h)
	case len(c.alerts[h]) > 2*held:
		slices.Sort(c.alerts[h])
		c.alerts[h] = slices.DeleteFunc(slices.Compact(c.alerts[h]), func(id uint64) bool { return c.holders[id] != h })
	}
}

// newest returns the last alert of a holder that has any. It is the least likely to have been notified.
func (c *capacity) newest(h share.Holder) uint64 {
	list := c.alerts[h]
	for c.holders[list[len(list)-1]] != h {
		list = list[:len(list)-1]
	}
	c.alerts[h] = list
	return list[len(list)-1]
}

// admitBytes decides whether a holder gets so many more bytes.
func (c *capacity) admitBytes(h share.Holder, size int64) (_ share.Verdict, victim share.Holder) {
	held := c.memory.Held(h)
	c.memory.Add(h, size) // so that two equal sources do not displace each other
	defer c.memory.Remove(h, size)
	verdict, victim := c.memory.Admit(h)
	if victim == h && held == 0 {
		return share.Refused, share.Holder{}
	}
	return verdict, victim
}

// admit reports whether a signal may raise an alert. At a limit, it displaces less important ones.
// It frees no more than it needs, so alerts that exceed a lowered limit stay open.
func (s *State) admit(now time.Time, sig Signal) bool {
	if sig.Subject == overflow {
		return true
	}
	c := &s.capacity
	h, size := holderOf(sig.Subject, sig.Priority), sig.footprint()
	before := c.memory.Total()
	verdict, victim := c.pool.Admit(h)
	if verdict == share.Fits {
		verdict, victim = c.admitBytes(h, size)
	}
	if verdict == share.Refused {
		c.lost++
		if sig.Source == FromPrometheus {
			c.refusedPosts++
		}
		return false
	}
	for verdict == share.Displaces {
		c.lost++
		s.displace(s.live[c.newest(victim)], now)
		if before-c.memory.Total() >= size {
			break
		}
		verdict, victim = c.admitBytes(h, size)
	}
	return true
}

// withinMemory returns the signal for an open alert. While the alerts' memory is full, a sender
// cannot make its alert much larger: the alert then keeps its labels, annotations and detail.
func (s *State) withinMemory(a *Alert, sig Signal) Signal {
	const slack = 512
	full := s.capacity.memory.Total() >= s.capacity.memory.Limit
	if !full || sig.Source != FromPrometheus {
		return sig
	}
	current := Signal{Subject: a.Subject, Message: sig.Message, Detail: a.Detail, Labels: a.Labels, Annotations: a.Annotations}
	if a.Labels != nil && sig.footprint() > current.footprint()+slack {
		sig.Detail, sig.Labels, sig.Annotations = a.Detail, a.Labels, a.Annotations
	}
	return sig
}

// displace ends an alert for good. Only the channels that were told of it hear more.
func (s *State) displace(a *Alert, now time.Time) {
	if a.Open() {
		s.closeUnsignalled(a, now, string(Removed), alertfact.Displaced.New())
	}
	a.Earlier, a.Peak = nil, nil
	s.withhold(a, now, withholding{hold: holdDisplaced, reason: "too many alerts are open"})
	s.capacity.release(a.ID)
}

// largest returns the source that has the most of the limit that is reached, with its number of alerts.
func (c *capacity) largest() share.Usage {
	if c.pool.Total() < c.pool.Limit {
		heaviest := c.memory.Largest().Source
		for _, u := range c.pool.Top() {
			if u.Source == heaviest {
				return u
			}
		}
	}
	return c.pool.Largest()
}

// reportOverflow raises too-many-alerts, whose count is that of the alerts which were lost.
func (s *State) reportOverflow(now time.Time) {
	c := &s.capacity
	if c.lost == 0 {
		return
	}
	largest := c.largest()
	why := alertfact.Overflow.New(c.pool.Total(), largest.Source, largest.Amount)
	s.signal(now, Signal{Subject: overflow, Priority: Critical, Expire: time.Hour}.Saying(why))
	s.open[overflow].Count += c.lost - 1
	c.lost = 0
}

// TakeRefusedPosts returns how many alerts of Prometheus servers have found no space since the last call.
func (s *State) TakeRefusedPosts() (n int64) {
	n, s.capacity.refusedPosts = s.capacity.refusedPosts, 0
	return n
}

// full reports whether only the outbox's last part is left.
func (q *queue) full() bool { return q.backlog() >= maxQueued-criticalReserve }

// shares counts each message that no recipient has for the source of its worst alert.
func (q *queue) shares() *share.Pool {
	pool := &share.Pool{Limit: maxQueued, Reserve: ownMessages}
	for _, d := range q.list {
		if d.recipients() == nil {
			pool.Add(holderOf(d.Alerts[0].Subject, d.Alerts[0].Priority), 1)
		}
	}
	return pool
}

// reportOutbox keeps too-many-messages open from when a channel's outbox is full until it needs no digests.
func (s *State) reportOutbox(now time.Time, channel string, q *queue) {
	subject := Subject{Source: FromSystem, Name: "too-many-messages", Key: channel}
	switch open := s.open[subject] != nil; {
	case !open && !s.Alone && q.full():
		largest := q.shares().Largest()
		s.signal(now, Signal{Subject: subject, Priority: Critical}.Saying(alertfact.OutboxFull.New(channel, largest.Source, largest.Amount)))
	case open && q.backlog() < digestFrom:
		s.signal(now, Signal{Subject: subject, Priority: OK}.Saying(alertfact.OutboxDrained.New()))
	}
}

// admitted returns the notifications for which a channel's outbox has space. Its last part is for
// critical alerts, and there each source leaves space for the next. A queued message is never evicted.
func (q *queue) admitted(list []due) (accepted, refused []due) {
	if !q.full() {
		return list, nil
	}
	pool := q.shares()
	accepts := map[share.Holder]bool{}
	for _, d := range list {
		h := holderOf(d.alert.Subject, Critical)
		if _, known := accepts[h]; !known {
			accepts[h] = pool.Accepts(h, 1)
		}
		if d.critical() && accepts[h] {
			accepted = append(accepted, d)
		} else {
			refused = append(refused, d)
		}
	}
	return accepted, refused
}
