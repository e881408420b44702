package alert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/record"
)

const (
	maxBackoff = 5 * time.Minute
	maxPause   = 30 * time.Second // between failed heartbeats or renewals

	suspectAfter = 3 // failures of one message
	probeAfter   = 8 // failures in a row

	// maxBlindSplits is how often a message is halved while nothing shows that the fault lies in it.
	maxBlindSplits = 2

	giveUpAfter = 24 * time.Hour
	// giveUpFailures keeps a clock that is ahead, or a day without a leader, from abandoning a message.
	giveUpFailures = 20
)

// Attempt is the result of sending a message.
type Attempt struct {
	Channel string
	Number  uint64
	// Routine says that the message was one without a number: a heartbeat or a renewal.
	Routine bool
	// Error is empty after a success.
	Error string
	// Credential names the fields with the credential that the receiver refused, if it did.
	Credential string
	peer.Failure
	// Crashed says that the receiver failed in a way that an outage or the content can cause.
	Crashed bool
	// Partial says that some recipients have the message, and that the others never will.
	Partial bool
	// Removed says that the channel no longer exists.
	Removed bool
	// Done names finished parts, and Only is the message's.
	Done, Only []string
	// Over has the alerts that the message has reported as already over.
	Over []uint64
}

func failingChannel(name string) Subject {
	return Subject{Source: FromSystem, Name: "channel-failing", Key: name}
}

func backoff(failures int, limit time.Duration) time.Duration {
	return min(time.Second<<min(max(failures, 1)-1, 10), limit)
}

// Record processes the result of an attempt.
func (s *State) Record(now time.Time, r Attempt) {
	q := s.queueOf(r.Channel)
	if r.Routine {
		s.recordRoutine(now, q, r)
		return
	}
	i := slices.IndexFunc(q.list, func(d *Delivery) bool { return d.Number == r.Number })
	if i < 0 {
		return
	}
	d := q.list[i]
	d.Attempts++
	d.Error = clip(r.Error, MaxText)
	ended := r.Error == "" || r.Partial
	if ended && r.Only != nil {
		r.Done = r.Only
	}
	progress := s.advance(now, q, d, r.Done)
	if progress || ended {
		q.receiver.Took()
		q.hasDelivered, q.outage, d.failures = true, streak{}, 0
	}
	if a := s.open[failingChannel(r.Channel)]; a != nil && progress && d.recipients() != nil {
		a.Partial = true
		s.touch(a)
	}
	switch {
	case r.Removed:
		s.abandon(now, d)
	case ended && r.Only != nil:
		s.store(Outbox, d)
	case r.Partial:
		d.Partial = true
		s.failing(now, r, true)
		s.abandon(now, d)
	case ended:
		isWhole := d.recipients() == nil
		s.delivered(now, q, d)
		if isWhole && s.traits[r.Channel].Stateless {
			s.dropEnds(now, r.Channel, r.Over)
		}
	default:
		s.failed(now, q, d, r, progress)
	}
	// Messages that some recipients have do not count as backlog, so they have their own limit.
	if len(q.list)-q.backlog() > maxQueued {
		oldest := q.list[slices.IndexFunc(q.list, func(d *Delivery) bool { return d.recipients() != nil })]
		oldest.Error = cmp.Or(oldest.Error, "too many messages wait for a recipient")
		s.abandon(now, oldest)
	}
}

// advance records finished parts, and reports whether any is new.
func (s *State) advance(now time.Time, q *queue, d *Delivery, done []string) bool {
	pending, known, unheard := d.pending(), len(d.Parts), d.recipients() == nil
	for _, part := range done {
		if !slices.Contains(d.Parts, part) {
			d.Parts = append(d.Parts, part)
		}
	}
	for _, n := range pending {
		if slices.Contains(d.Parts[known:], n.Part()) {
			q.release(d, n.Subject)
			s.heard(now, d, n)
		} else if unheard && d.recipients() != nil {
			s.heard(now, d, n)
		}
	}
	return len(d.Parts) > known
}

func (s *State) delivered(now time.Time, q *queue, d *Delivery) {
	if d.recipients() == nil {
		for _, n := range d.pending() {
			s.heard(now, d, n)
		}
	}
	acted := slices.ContainsFunc(d.Alerts, func(n Notice) bool { return !slices.Contains(d.Parts, n.Skipped()) })
	s.finish(now, d)
	if !acted { // it shows nothing about the channel
		return
	}
	q.overtake()
	s.working(now, d.Channel)
}

func (s *State) failed(now time.Time, q *queue, d *Delivery, r Attempt, progress bool) {
	if d.failures == 0 {
		d.waited = now.Sub(d.start)
	}
	if !progress {
		d.failures++
	}
	if progress && d.recipients() == nil && (r.Verdict == peer.Refused || r.Crashed) { // by its own other alerts
		d.overtaken = true
	}
	wasWorking := q.receiver.Failures == 0
	q.receiver.Failed(now, r.Failure, &d.doubt)
	q.lastFailed, d.RetryAt = d.Number, now.Add(backoff(d.failures, maxBackoff))
	if q.receiver.Paused() {
		s.pause(now, q, d, r)
		return
	}
	isRefused := r.Verdict == peer.Refused
	d.suspect = isRefused || d.overtaken && d.failures >= suspectAfter
	isDivisible := len(d.Alerts) > 1 && len(d.Parts) == 0 && !s.traits[d.Channel].PerAlert
	isUnacceptable := isRefused && !r.Forbidden && d.doubt.Unacceptable() && !isDivisible
	if isUnacceptable {
		s.failing(now, r, d.recipients() != nil)
	} else {
		s.reportFailure(now, q, d, r)
	}
	// Without another message to compare it with, only its halves can show where the fault lies.
	crashesAlone := r.Crashed && d.failures >= suspectAfter && d.Order == 0 && q.receiver.Failures == d.failures
	isAtFault := d.suspect && (wasWorking || d.overtaken && !isRefused)
	mayBeAtFault := crashesAlone || isRefused && d.splits < maxBlindSplits && d.failures >= suspectAfter
	switch {
	case isDivisible && (isAtFault || mayBeAtFault) && s.splittable(d):
		s.split(now, d, d.Alerts[:len(d.Alerts)/2], d.Alerts[len(d.Alerts)/2:])
	case isUnacceptable:
		s.abandon(now, d)
	default:
		s.keep(now, q, d)
	}
}

// pause follows a reply that says that the receiver is busy, or refuses its credential.
func (s *State) pause(now time.Time, q *queue, d *Delivery, r Attempt) {
	d.suspect = d.suspect || d.overtaken && d.failures >= probeAfter
	if !d.suspect || d.RetryAt.Before(q.receiver.PausedUntil) {
		d.RetryAt = q.receiver.PausedUntil
	}
	if !q.hasDelivered && d.failures > q.receiver.Failures { // it has failed under an earlier leader too
		q.receiver.FailingSince = d.start
	}
	if q.receiver.Stuck(now) {
		s.failing(now, r, d.recipients() != nil)
	}
	s.keep(now, q, d)
}

// keep stores a message that has failed, unless it has expired. The ends of the problems that then stay untold expire with it.
func (s *State) keep(now time.Time, q *queue, d *Delivery) {
	if !s.outdated(now, q, d) {
		s.store(Outbox, d)
		return
	}
	untold := map[uint64]bool{}
	for _, n := range d.pending() {
		untold[n.ID] = n.Previous == "" && d.recipients() == nil
	}
	s.abandon(now, d)
	for _, later := range slices.Clone(q.list) {
		if !slices.ContainsFunc(later.Alerts, func(n Notice) bool { return !untold[n.ID] }) {
			later.Error = d.Error
			s.abandon(now, later)
		}
	}
	if q.isStuck(d) {
		s.working(now, d.Channel)
	}
}

// outdated reports whether a message has failed for too long. One about a problem that persists never has,
// unless another recipient got it. One about the end of a problem outlasts any outage.
func (s *State) outdated(now time.Time, q *queue, d *Delivery) bool {
	isOwed := func(n Notice) bool {
		isOpen := s.live[n.ID] != nil && s.live[n.ID].Open()
		return isOpen || n.Priority.Closes() && !q.isStuck(d)
	}
	return now.Sub(d.start) > giveUpAfter && d.failures >= giveUpFailures && (d.recipients() != nil || !slices.ContainsFunc(d.pending(), isOwed))
}

func (s *State) finish(now time.Time, d *Delivery) {
	s.outbox[d.Channel].remove(d)
	d.EndedAt = now
	for _, n := range d.Alerts {
		a, state := s.live[n.ID], d.outcomeFor(n.ID).State
		if a != nil && (state == StateSkipped || state == StatePartial) && !s.owes(d.Channel, n.Subject) && a.notified(d.Channel) >= 0 {
			a.Notified[a.notified(d.Channel)].State = state
			s.touch(a)
		}
	}
	d.RetryAt, d.Alerts = time.Time{}, []Notice{}
	Outbox.Delete(&s.batch, DocName(d.Number))
	s.store(Sent, d)
}

// abandon gives a message up, and says so in an event and in its alerts.
func (s *State) abandon(now time.Time, d *Delivery) {
	lost := d.pending()
	s.outbox[d.Channel].hasAbandoned = true
	d.Partial = d.Partial || d.recipients() != nil
	lines := []string{fmt.Sprintf("message %s to channel %s was abandoned: %s", d.ID, d.Channel, d.Error)}
	for _, n := range lost[:min(len(lost), 10)] {
		lines = append(lines, fmt.Sprintf("alert %d, %s: %s", n.ID, n.Priority, n.Title()))
	}
	s.batch.Events = append(s.batch.Events, record.Event{Topic: "alerts", Severity: futago.SeverityWarning, Message: strings.Join(lines, "\n")})
	s.finish(now, d)
	for _, n := range lost {
		if a := s.live[n.ID]; a != nil && !d.Partial && !s.owes(d.Channel, n.Subject) && a.notified(d.Channel) >= 0 {
			a.Notified[a.notified(d.Channel)].Lost = &Loss{clip(d.Error, maxKey), s.traits[d.Channel].Revision}
			s.touch(a)
		}
	}
}

func (s *State) splittable(d *Delivery) bool {
	return len(d.Alerts) > 1 && len(d.Parts) == 0 && len(s.outbox[d.Channel].list) < maxQueued
}

// split replaces a message with two, so that one alert's text does not hold up the others.
func (s *State) split(now time.Time, d *Delivery, first, second []Notice) {
	d.Split = &Split{First: s.counters.Messages + 1}
	for _, n := range first {
		d.Split.IDs = append(d.Split.IDs, n.ID)
	}
	s.finish(now, d)
	for i, notices := range [][]Notice{first, second} {
		s.counters.Messages++
		part := &Delivery{Number: s.counters.Messages, Message: d.Message, Order: d.place(), start: d.start, splits: d.splits + 1}
		part.ID, part.Alerts, part.Status = fmt.Sprint(d.ID, ".", i+1), notices, statusOf(notices)
		s.outbox[d.Channel].add(part)
		s.store(Outbox, part)
	}
}

// statusOf returns the status of a message.
func statusOf(notices []Notice) string {
	has := func(is func(Priority) bool) bool {
		return slices.ContainsFunc(notices, func(n Notice) bool { return is(n.Priority) })
	}
	switch {
	case has(func(p Priority) bool { return p.Rank() > 0 }):
		return Firing
	case has(func(p Priority) bool { return p == Removed }):
		return string(Removed)
	case has(Priority.Closes):
		return Resolved
	}
	return string(Info)
}

// unblock splits one message that waits behind a suspect one and is also about other subjects.
func (s *State) unblock(now time.Time, q *queue) bool {
	for _, suspect := range q.list {
		if !suspect.suspect || suspect.recipients() != nil {
			continue
		}
		behind := func(n Notice) bool { return slices.Contains(q.waiting[n.strand()], suspect) }
		for _, n := range suspect.Alerts {
			for _, d := range q.waiting[n.strand()] {
				if !behind(n) || d.place() <= suspect.place() || !s.splittable(d) {
					continue
				}
				if free := slices.DeleteFunc(slices.Clone(d.Alerts), behind); len(free) > 0 {
					s.split(now, d, free, slices.DeleteFunc(slices.Clone(d.Alerts), func(n Notice) bool { return !behind(n) }))
					return true
				}
			}
		}
	}
	return false
}
