package alert

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/record"
)

// Limits of the outbox.
const (
	maxNotices      = 200  // alerts in one message, and in the messages of one batch
	digestFrom      = 100  // queued messages of a channel from which new ones are merged
	maxQueued       = 1000 // beyond that, notifications wait in their alerts
	criticalReserve = 100  // of maxQueued
)

// Delivery is a message with the state of its delivery.
type Delivery struct {
	Number uint64 `json:"number"`
	Message
	Attempts int       `json:"attempts"`
	Error    string    `json:"error,omitempty"`
	RetryAt  time.Time `json:"retry_at,omitzero"`
	// EndedAt is when it was delivered, split or, with Error set, abandoned.
	EndedAt time.Time `json:"ended_at,omitzero"`
	// Parts are those that are finished: recipients, or alerts as [Notice.Part] names them.
	Parts []string `json:"parts,omitzero"`
	// Partial says that it ended with some recipients having it and others not.
	Partial bool `json:"partial,omitzero"`
	// Split names the messages that replaced it. They keep its place in the queue as Order.
	Split *Split `json:"split,omitzero"`
	Order uint64 `json:"order,omitzero"`

	start     time.Time     // At, adjusted for clock steps
	waited    time.Duration // from start to the first of its failures
	failures  int           // attempts since the last progress
	overtaken bool          // the channel accepted another message after this one failed
	suspect   bool          // the fault seems to lie in this message, not in the channel
	doubt     peer.Doubt
	splits    int // that have led to it
}

// Split says that the alerts IDs went to the message First, and the others to First+1.
type Split struct {
	First uint64   `json:"first"`
	IDs   []uint64 `json:"ids"`
}

// The stored classes of deliveries.
const (
	Outbox record.Class[Delivery] = "outbox"
	// Sent holds finished deliveries, without their alerts.
	Sent record.Class[Delivery] = "sent message"
)

const alertPart, skippedPart = "alert ", "skipped "

// Part names the notice in [Message.Done], for a transport that sends each on its own.
func (n Notice) Part() string { return alertPart + strconv.FormatUint(n.ID, 10) }

// Skipped is Part for a notice that a job channel did not act on.
func (n Notice) Skipped() string { return skippedPart + strconv.FormatUint(n.ID, 10) }

// recipients returns the finished parts that are not alerts.
func (d *Delivery) recipients() []string {
	if len(d.Parts) == 0 || strings.HasPrefix(d.Parts[0], alertPart) || strings.HasPrefix(d.Parts[0], skippedPart) {
		return nil
	}
	return d.Parts
}

// pending returns the notices that the receiver does not have yet.
func (d *Delivery) pending() []Notice {
	if len(d.Parts) == 0 {
		return d.Alerts
	}
	return slices.DeleteFunc(slices.Clone(d.Alerts), func(n Notice) bool { return slices.Contains(d.Parts, n.Part()) })
}

func (d *Delivery) place() uint64 { return cmp.Or(d.Order, d.Number) }

// urgency is the rank of the worst notice, which is the first.
func (d *Delivery) urgency() int { return max(0, d.Alerts[0].Priority.Rank()) }

func (s *State) store(class record.Class[Delivery], d *Delivery) {
	put(s, class, DocName(d.Number), *d)
}

const jobStarted = "job-started"

// strand is the subject, except that the start, end and failure of a job share one, and so do the problems of an item.
func (s Subject) strand() Subject {
	s.Concern = ""
	if s.Source == FromSystem && (s.Name == "job-ended" || s.Name == "job-result") {
		s.Name, s.Work = jobStarted, ""
	}
	return s
}

// queue is the messages of one channel. Only those of the same strand keep their order.
type queue struct {
	list    []*Delivery             // oldest first
	waiting map[Subject][]*Delivery // those with a pending notice, oldest first

	receiver     peer.Receiver
	hasDelivered bool   // under this leader
	hasAbandoned bool   // since the channel last worked
	outage       streak // of the messages that no other has overtaken
	lastFailed   uint64
	routine      routine
}

func (s *State) queueOf(channel string) *queue {
	if s.outbox[channel] == nil {
		s.outbox[channel] = &queue{waiting: map[Subject][]*Delivery{}}
	}
	return s.outbox[channel]
}

func (q *queue) add(d *Delivery) {
	insert := func(list []*Delivery) []*Delivery {
		i := len(list)
		for i > 0 && list[i-1].place() > d.place() {
			i--
		}
		return slices.Insert(list, i, d)
	}
	q.list = insert(q.list)
	for _, n := range d.pending() {
		q.waiting[n.strand()] = insert(q.waiting[n.strand()])
	}
}

func (q *queue) release(d *Delivery, subject Subject) {
	subject = subject.strand()
	q.waiting[subject] = slices.DeleteFunc(q.waiting[subject], func(x *Delivery) bool { return x == d })
	if len(q.waiting[subject]) == 0 {
		delete(q.waiting, subject)
	}
}

func (q *queue) remove(d *Delivery) {
	q.list = slices.DeleteFunc(q.list, func(x *Delivery) bool { return x == d })
	for _, n := range d.Alerts {
		q.release(d, n.Subject)
	}
}

// backlog counts the messages that no recipient has.
func (q *queue) backlog() (n int) {
	for _, d := range q.list {
		if d.recipients() == nil {
			n++
		}
	}
	return n
}

// owes reports whether a channel has a message about a subject that no recipient has.
func (s *State) owes(channel string, subject Subject) bool {
	q := s.outbox[channel]
	return q != nil && slices.ContainsFunc(q.waiting[subject.strand()], func(d *Delivery) bool { return d.recipients() == nil && d.about(subject) })
}

// about reports whether a message has a pending notice of a subject, and not just of its strand.
func (d *Delivery) about(subject Subject) bool {
	return slices.ContainsFunc(d.Alerts, func(n Notice) bool { return n.Subject == subject && !slices.Contains(d.Parts, n.Part()) })
}

// before returns, for each subject of d that has one, the message that precedes d.
func (q *queue) before(d *Delivery) (list []*Delivery) {
	for _, n := range d.Alerts {
		if i := slices.Index(q.waiting[n.strand()], d); i > 0 && !slices.Contains(list, q.waiting[n.strand()][i-1]) {
			list = append(list, q.waiting[n.strand()][i-1])
		}
	}
	return list
}

// next returns the message to send now: the most urgent one, or one that it waits for. Behind
// a message that some recipients have, it goes only to those.
func (q *queue) next(now time.Time) (_ *Delivery, only []string) {
	seen := map[*Delivery]bool{}
	var try func(d *Delivery) (*Delivery, []string)
	try = func(d *Delivery) (*Delivery, []string) {
		if seen[d] {
			return nil, nil
		}
		seen[d] = true
		earlier := q.before(d)
		if only := sharedRecipients(d, earlier); (earlier == nil || len(only) > 0) && q.ripe(now, d) {
			return d, only
		}
		for _, e := range earlier {
			if found, only := try(e); found != nil {
				return found, only
			}
		}
		return nil, nil
	}
	list := slices.SortedStableFunc(slices.Values(q.list), byUrgency)
	// A receiver that has been refusing one message for long may take another.
	if q.receiver.Failures >= probeAfter && q.receiver.Failures%2 == 0 {
		if i := slices.IndexFunc(list, func(d *Delivery) bool { return d.Number == q.lastFailed }); i >= 0 {
			last := list[i]
			list = append(slices.Delete(list, i, i+1), last)
		}
	}
	if i := slices.IndexFunc(list, q.awaitsVerdict); i >= 0 {
		list = slices.Insert(list, 0, list[i])
	}
	for _, d := range list {
		if found, only := try(d); found != nil {
			return found, only
		}
	}
	return nil, nil
}

// byUrgency lets suspect messages take turns after all others.
func byUrgency(x, y *Delivery) int {
	switch {
	case x.suspect && y.suspect:
		return x.RetryAt.Compare(y.RetryAt)
	case x.suspect:
		return 1
	case y.suspect:
		return -1
	}
	return y.urgency() - x.urgency()
}

// sharedRecipients returns those that have all the earlier messages, but not d.
func sharedRecipients(d *Delivery, earlier []*Delivery) []string {
	if earlier == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(earlier[0].recipients()), func(r string) bool {
		return slices.Contains(d.Parts, r) || slices.ContainsFunc(earlier, func(e *Delivery) bool { return !slices.Contains(e.Parts, r) })
	})
}

// delivers reports whether the last attempt reached the receiver.
func (q *queue) delivers() bool { return q.hasDelivered && q.receiver.Failures == 0 }

// awaitsVerdict reports whether a refused message goes next, because the receiver has just taken another.
func (q *queue) awaitsVerdict(d *Delivery) bool { return d.doubt.Suspected() && q.delivers() }

func (q *queue) ripe(now time.Time, d *Delivery) bool {
	if d.Error == "" || q.awaitsVerdict(d) {
		return true
	}
	over := func(t time.Time) bool { return passed(now, t, peer.MaxRetryAfter) }
	return over(d.RetryAt) && over(q.receiver.RetryAt) && (!d.suspect || over(q.receiver.ProbeAt))
}

// passed reports whether a deadline is over, or so far away that another clock must have set it.
func passed(now, deadline time.Time, longest time.Duration) bool {
	return !now.Before(deadline) || deadline.Sub(now) > longest
}

// Ready returns the next message of each channel that has one. A channel sends one at a time.
func (s *State) Ready(now time.Time) (list []Delivery) {
	for _, channel := range slices.Sorted(maps.Keys(s.outbox)) {
		q := s.outbox[channel]
		if !passed(now, q.receiver.PausedUntil, peer.MaxRetryAfter) {
			continue
		}
		if d, due := s.routineMessage(now, channel); due {
			list = append(list, d)
		} else if d, only := q.next(now); d != nil {
			list = append(list, s.outgoing(now, q, d, only))
		}
	}
	return list
}

// PauseEnd returns when the next pause of a busy receiver ends, or the zero time.
func (s *State) PauseEnd(now time.Time) (end time.Time) {
	for _, q := range s.outbox {
		if q.receiver.PausedUntil.After(now) && (end.IsZero() || q.receiver.PausedUntil.Before(end)) {
			end = q.receiver.PausedUntil
		}
	}
	return end
}

// outgoing returns a copy of a message with what has become known since it was queued.
func (s *State) outgoing(now time.Time, q *queue, d *Delivery, only []string) Delivery {
	out := *d
	out.Alerts, out.Done, out.Only, out.ValidUntil = slices.Clone(d.Alerts), slices.Clone(d.Parts), only, now.Add(renewLife)
	out.Groups = s.groupsOf(&d.Message)
	for i := range out.Alerts {
		n := &out.Alerts[i]
		switch a := s.live[n.ID]; {
		case a != nil && a.Quiet() && s.traits[d.Channel].Job:
			n.EndedAt = now
		case !n.EndedAt.IsZero() || n.Priority == Info || a != nil && a.Open():
		case a != nil:
			n.EndedAt = a.ChangedAt
		default:
			n.EndedAt = cmp.Or(q.endOf(*n), d.At)
		}
	}
	return out
}

// endOf returns when an archived alert ended, which its queued recovery knows.
func (q *queue) endOf(problem Notice) time.Time {
	for _, d := range q.waiting[problem.strand()] {
		if i := slices.IndexFunc(d.Alerts, func(n Notice) bool { return n.ID == problem.ID && n.Priority.Closes() }); i >= 0 {
			return cmp.Or(d.Alerts[i].EndedAt, d.At)
		}
	}
	return time.Time{}
}

// Retry ends the backoff of a channel whose settings have changed.
func (s *State) Retry(channel string) {
	if q := s.outbox[channel]; q != nil {
		q.receiver.Resume()
		q.routine.at = time.Time{}
		for _, d := range q.list {
			d.RetryAt = time.Time{}
		}
	}
}

// reopen follows a message that a channel has delivered outside the outbox, as in a test.
// It sends what waits, and the open alerts whose messages were abandoned.
func (s *State) reopen(now time.Time, channel string) {
	q := s.queueOf(channel)
	q.receiver.Took()
	q.hasDelivered, q.outage = true, streak{}
	q.overtake()
	s.Retry(channel)
	for _, a := range s.live {
		if i := a.notified(channel); i >= 0 && a.Open() && a.Notified[i].Lost != nil {
			a.Notified[i].Lost.Revision = ""
			s.touch(a)
		}
	}
	s.working(now, channel)
}
