package forwarding

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/text/shorten"
)

const (
	pollInterval = time.Second
	busyInterval = 20 * time.Millisecond
	// A loss has an alert for lossAlert. Further losses are signalled once in lossInterval.
	lossAlert    = time.Hour
	lossInterval = 10 * time.Second
	// maxProblem bounds the failure that a cursor names.
	maxProblem = 500
)

// sender serves one destination.
type sender struct {
	Runner
	replica    *task.Replica
	committing task.Mutex // all cursors share one sequence
	to         destination.Destination
	object     safemode.Object
	cursor     destination.Cursor
	client     *destination.Client
	encoder    timeseries.RemoteWriter
	// loss describes the latest loss that has yet to be signalled, and lostAt is the time of the last signal.
	loss     string
	lostAt   time.Time
	names    *task.View[*mib.Table]
	ripening ripening
	receiver peer.Receiver
	// healthy says that no alert about the receiver is open. An earlier leader may have left one.
	healthy bool
	// stored is the cursor as the log has it.
	stored destination.Cursor
	// entered says that the sender is inside the gate.
	entered bool
	series
	holding
}

// loadCursor adds a new cursor to the batch if there is none for this type of data.
func (s *sender) loadCursor(ctx context.Context, b *record.Batch) (err error) {
	found, ofSamples := false, s.to.RemoteWrite != nil
	if s.cursor, found, err = destination.Cursors.Get(ctx, s.replica.Records(), s.to.Name); err != nil || found && s.cursor.Samples == ofSamples {
		return err
	}
	s.cursor = destination.Cursor{Samples: ofSamples}
	if ofSamples {
		var head timeseries.Head
		head, _, err = s.replica.Metrics.State(ctx)
		s.cursor.Last = head.Through
	} else if !s.to.Backfill {
		s.cursor.Last, err = s.replica.Store.NewestEvent(ctx)
	}
	return errors.Join(err, destination.Cursors.Put(b, s.to.Name, s.cursor))
}

func (s *sender) run(ctx context.Context) {
	broken := resource.Open(&s.to, s.Keys)
	s.client = destination.NewClient(&s.to, s.Dial)
	defer s.client.Close()
	s.stored = s.cursor
	busy := false // the step before had a full page
	for ctx.Err() == nil {
		s.signalLoss(ctx)
		more, err := false, broken
		if err == nil {
			panicked := s.Env.Guard.Work(ctx, s.object, safemode.Running, func() { more, err = s.step(ctx) })
			err = errors.Join(err, panicked)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil:
			s.receiver.Failed(time.Now(), destination.ReplyOf(err).Failure, new(peer.Doubt))
			s.backOff(ctx, err)
		case !more:
			s.pause(ctx, busy)
		}
		busy = more
	}
}

// took follows each request that the receiver has accepted.
func (s *sender) took(ctx context.Context) {
	s.receiver.Took()
	if !s.healthy && len(s.cursor.Held) == 0 {
		s.healthy = s.submit(ctx, failure(s.to.Name, alert.OK, "the destination receives data again"))
	}
}

// backOff reports a failure that lasts, and waits until the receiver may be tried again.
func (s *sender) backOff(ctx context.Context, err error) {
	if s.receiver.Stuck(time.Now()) {
		s.failed(ctx, err)
	}
	s.noteProblem(err)
	s.rest(ctx, s.receiver.NextAttempt())
}

// noteProblem keeps a failure for the destination's status.
func (s *sender) noteProblem(err error) {
	if s.hasVersion9() {
		s.cursor.Problem = shorten.Marked(err.Error(), maxProblem)
	}
}

func (s *sender) hasVersion9() bool { return s.replica.Machine.Version() >= clusterversion.V9 }

// rest waits outside the gate.
func (s *sender) rest(ctx context.Context, until time.Time) {
	wasInside := s.entered
	s.leaveGate()
	s.signalLoss(ctx)
	if s.cursor.Problem != s.stored.Problem {
		_ = s.commit(ctx) // the step's own commit reports an error
	}
	task.Sleep(ctx, time.Until(until))
	for wasInside && !s.enterGate() && ctx.Err() == nil {
		task.Sleep(ctx, pollInterval)
	}
}

func refusesCredential(err error) bool {
	return peer.OfStatus(destination.ReplyOf(err).Status) == peer.CredentialRefused
}

func (s *sender) enterGate() bool {
	s.entered = s.Gate.enter()
	return s.entered
}

func (s *sender) leaveGate() {
	if s.entered {
		s.Gate.leave()
		s.entered = false
	}
}

// pause waits for the next poll. A busy sender of events continues as soon as a page is full,
// while the store still has those events decoded for the other followers.
func (s *sender) pause(ctx context.Context, busy bool) {
	if !busy || s.cursor.Samples {
		task.Sleep(ctx, pollInterval)
		return
	}
	for range pollInterval / busyInterval {
		task.Sleep(ctx, busyInterval)
		if newest, err := s.replica.Store.NewestEvent(ctx); err != nil || newest >= s.cursor.Last+futago.MaxPage {
			return
		}
	}
}

func (s *sender) submit(ctx context.Context, in alert.Input) bool {
	err := s.Alerts.Submit(ctx, in)
	if err != nil && ctx.Err() == nil {
		s.Env.Log.Warn("the state of a destination cannot be recorded", "destination", s.to.Name, "err", err)
	}
	return err == nil
}

func (s *sender) failed(ctx context.Context, err error) {
	s.healthy = false
	in := failure(s.to.Name, alert.Warning, err.Error())
	if refusesCredential(err) {
		in.Signals[0] = in.Signals[0].Saying(alertfact.CheckCredential.New(fact.Sentence(err.Error()), destination.CredentialFields))
	}
	s.submit(ctx, in)
}

func (s *sender) lost(ctx context.Context, message string) {
	s.loss = message
	s.signalLoss(ctx)
}

func (s *sender) signalLoss(ctx context.Context) {
	isDue := s.loss != "" && time.Since(s.lostAt) >= lossInterval
	if isDue && s.submit(ctx, gap(s.to.Name, alert.Warning, s.loss, lossAlert)) {
		s.loss, s.lostAt = "", time.Now()
	}
}

// step sends one request's worth of data, and commits the cursor. What was accepted is not sent again if the rest fails.
func (s *sender) step(ctx context.Context) (more bool, _ error) {
	send := s.sendEvents
	if s.cursor.Samples {
		if !s.enterGate() {
			return false, nil
		}
		defer s.leaveGate()
		send = s.sendSamples
	}
	moreHeld, err := s.retryHeld(ctx)
	if err != nil {
		return false, err
	}
	last, more, err := send(ctx)
	if err != nil {
		return false, errors.Join(err, s.commit(ctx))
	}
	hasCaughtUp := !more && s.receiver.Failures == 0 && len(s.cursor.Held) == 0
	if hasCaughtUp {
		s.cursor.Problem = ""
	}
	nextRepeats, moreRepeats, err := s.sendRepeats(ctx)
	if err == nil {
		s.cursor.NextRepeats = nextRepeats
	}
	s.cursor.Last = last
	return more || moreRepeats || moreHeld, errors.Join(err, s.commit(ctx))
}

func (s *sender) commit(ctx context.Context) error {
	if reflect.DeepEqual(s.cursor, s.stored) {
		return nil
	}
	s.committing.Lock()
	defer s.committing.Unlock()
	log := s.Env.RecordLog(s.replica)
	b, err := record.Begin(ctx, log, sequence)
	if err = errors.Join(err, destination.Cursors.Put(&b, s.to.Name, s.cursor)); err == nil {
		err = log.Write(ctx, b)
	}
	if err == nil {
		s.stored = s.cursor
	}
	return err
}

func (s *sender) sendEvents(ctx context.Context) (last uint64, more bool, err error) {
	page, err := s.replica.Store.FollowPage(ctx, s.cursor.Last)
	if err != nil || len(page.Events) == 0 {
		return s.cursor.Last, false, err
	}
	newest := page.Events[len(page.Events)-1].ID
	if missing := newest - cmp.Or(s.cursor.Last, page.Events[0].ID-1) - uint64(len(page.Events)); missing > 0 {
		s.lost(ctx, fmt.Sprintf("retention deleted %d events before they could be sent", missing))
	}
	err = s.deliver(ctx, page.Events, s.client.SendEvents)
	if err != nil {
		return s.overtakeEvents(ctx, page.Events, err)
	}
	return newest, page.Next != 0, nil
}

// deliver sends events with their nodes. It hides SNMP communities, as for a viewer.
func (s *sender) deliver(ctx context.Context, stored []futago.Event, send func(context.Context, []futago.Event) error) error {
	nodes, err := s.replica.Repository(ctx)
	if err == nil && s.to.HasDetails() {
		s.client.Names, err = s.names.Get(ctx, s.replica)
	}
	if err != nil {
		return err
	}
	events := community.Events(futago.RoleViewer, stored)
	for i := range events {
		events[i].Facilities = nodes.Trap(&events[i].Trap)
	}
	if err := send(ctx, events); err != nil {
		return err
	}
	s.took(ctx)
	return nil
}
