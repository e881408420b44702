package forwarding

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const (
	pollInterval = time.Second
	busyInterval = 20 * time.Millisecond
	maxBackoff   = 30 * time.Second
	// alertAfter consecutive failures raise an alert. Unless a credential is refused, they must also last
	// for restartTime, because a receiver that restarts or throttles briefly loses nothing.
	alertAfter  = 3
	restartTime = time.Minute
	// A loss has an alert for lossAlert. Further losses are signalled once in lossInterval.
	lossAlert    = time.Hour
	lossInterval = 10 * time.Second

	batchBytes     = 256 << 10
	roundSamples   = 50_000 // compressed batches of that size may have many more
	requestSamples = 5000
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
	// deliveries counts the pages that the destination has taken.
	deliveries int
	// untouched says that no attempt at the page after the cursor has been made, by any leader.
	untouched bool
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
	failures, healthy := 0, false // an earlier leader may have left an alert open
	busy := false                 // the step before had a full page
	var failingSince time.Time
	for ctx.Err() == nil {
		s.signalLoss(ctx)
		before, more, err := s.deliveries, false, broken
		if err == nil {
			panicked := s.Env.Guard.Work(ctx, s.object, safemode.Running, func() { more, err = s.step(ctx) })
			err = errors.Join(err, panicked)
		}
		switch {
		case ctx.Err() != nil:
		case err != nil:
			if failures == 0 {
				failingSince = time.Now()
			}
			failures, healthy = failures+1, false
			isLasting := time.Since(failingSince) >= restartTime || errors.As(err, new(destination.CredentialError))
			if failures >= alertAfter && isLasting {
				s.failed(ctx, err)
			}
			task.Sleep(ctx, min(pollInterval<<min(failures-1, 8), maxBackoff))
		case !healthy && s.deliveries != before:
			failures, healthy = 0, s.submit(ctx, failure(s.to.Name, alert.OK, "the destination receives data again"))
		case !more:
			s.pause(ctx, busy)
		}
		busy = more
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
	in := failure(s.to.Name, alert.Warning, err.Error())
	if errors.As(err, new(destination.CredentialError)) {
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

// step sends one page and commits the cursor.
func (s *sender) step(ctx context.Context) (more bool, err error) {
	send, next := s.sendEvents, s.cursor
	if s.cursor.Samples {
		if !s.Gate.enter() {
			return false, nil
		}
		defer s.Gate.leave()
		send = s.sendSamples
	}
	if next.Last, more, err = send(ctx); err != nil {
		return false, err
	}
	if next.Last != s.cursor.Last {
		s.deliveries++
	}
	var moreRepeats bool
	if next.NextRepeats, moreRepeats, err = s.sendRepeats(ctx); err != nil || next == s.cursor {
		return false, err
	}
	more = more || moreRepeats
	s.committing.Lock()
	defer s.committing.Unlock()
	log := s.Env.RecordLog(s.replica)
	b, err := record.Begin(ctx, log, sequence)
	if err = errors.Join(err, destination.Cursors.Put(&b, s.to.Name, next)); err == nil {
		err = log.Write(ctx, b)
	}
	if err == nil {
		s.cursor, s.untouched = next, true
	}
	return more, err
}

func (s *sender) sendSamples(ctx context.Context) (last uint64, more bool, err error) {
	last = s.cursor.Last
	batches, err := s.replica.Metrics.Batches(ctx, last, batchBytes)
	if err != nil {
		return 0, false, err
	}
	if len(batches) > 0 && batches[0].Number > last+1 {
		s.lost(ctx, fmt.Sprintf("%d batches of samples were deleted before they could be sent; raise metrics.max_mib in the retention policy", batches[0].Number-last-1))
	}
	var list []timeseries.Sample
	var batchEnds []int
	size := 0
	for _, b := range batches {
		if list, err = timeseries.DecodeBatch(list, b.Data); err != nil {
			return 0, false, err
		}
		last, size, batchEnds = b.Number, size+len(b.Data), append(batchEnds, len(list))
		if len(list) >= roundSamples {
			break
		}
	}
	s.encoder.Reader, s.encoder.Labels = s.replica.Metrics, s.to.RemoteWrite.Labels
	more = size >= batchBytes || len(list) >= roundSamples
	inDoubt := !s.untouched
	s.untouched = len(list) == 0
	if inDoubt {
		return last, more, s.sendInDoubt(ctx, list, batchEnds)
	}
	for part := range slices.Chunk(list, requestSamples) {
		if err := s.sendRequest(ctx, part); err != nil {
			return 0, false, err
		}
	}
	return last, more, nil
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
	return newest, page.Next != 0, s.deliver(ctx, page.Events, s.client.SendEvents)
}

// deliver sends events with their nodes. It hides SNMP communities, as for a viewer.
func (s *sender) deliver(ctx context.Context, stored []futago.Event, send func(context.Context, []futago.Event) error) error {
	nodes, err := s.replica.Repository(ctx)
	if err == nil && s.to.Details {
		s.client.Names, err = s.names.Get(ctx, s.replica)
	}
	if err != nil {
		return err
	}
	events := community.Events(futago.RoleViewer, stored)
	for i := range events {
		events[i].Facilities = nodes.Trap(&events[i].Trap)
	}
	return send(ctx, events)
}
