// Package expiry enforces the retention policy. The leader selects what has expired and
// deletes it through the log; each member compresses and shrinks its own database.
package expiry

import (
	"cmp"
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	sizeInterval = 500 * time.Millisecond
	passInterval = 10 * time.Minute
	archiveRetry = 3 * time.Second
	// sizesValid bounds how long growth of other tables is attributed to events.
	sizesValid = 10 * time.Second
	// minMilestoneDays keeps replay possible when events expire sooner.
	minMilestoneDays = 90
	// minRunAge lets clients and waiting jobs read a result.
	minRunAge = time.Minute
	// Measuring runs reads all their pages, so it gets one part in measureShare of the time.
	measureShare = 50

	runsPerEntry     = 200
	sessionsPerEntry = 10
)

// Enforcer is the leader task.
type Enforcer struct {
	Env    task.Env
	Alerts alert.Sink // only Run needs it
	// Free returns the free bytes of the data disk.
	Free func() (uint64, error)
}

// Run works until ctx is done. The loops are separate, so that a long pass over old data
// does not delay the size limit.
func (e Enforcer) Run(ctx context.Context) {
	var loops sync.WaitGroup
	loops.Go(func() { e.repeat(ctx, "retention by size", sizeInterval, (*worker).limitEventSize) })
	loops.Go(func() { e.repeat(ctx, "retention of runs", sizesValid, (*worker).limitRunSize) })
	e.repeat(ctx, "retention by age", passInterval, (*worker).pass)
	loops.Wait()
}

// worker is the state of one loop on one replica.
type worker struct {
	Enforcer
	replica *task.Replica
	history retention.History
	policy  retention.HistoryPolicy
	stored  *task.View[retention.HistoryPolicy]

	swept    retention.Swept
	sizes    retention.Sizes
	measured time.Time
	runsDue  time.Time
}

func (e Enforcer) on(r *task.Replica) *worker {
	return &worker{Enforcer: e, replica: r, history: r.Store.History(), stored: watchPolicy()}
}

// repeat calls work at an interval, when the policy changes, and when a jump of the clock is confirmed.
func (e Enforcer) repeat(ctx context.Context, name string, interval time.Duration, work func(*worker, context.Context) error) {
	e.Env.Loop(ctx, name, func(ctx context.Context, r *task.Replica) error {
		w := e.on(r)
		var last, lastDate time.Time
		for ; ctx.Err() == nil; task.Sleep(ctx, task.Beat(sizeInterval)) {
			changed, err := w.loadPolicy(ctx)
			if date := e.Env.Expiry().Round(0); err == nil && (changed || time.Since(last) >= interval || date.Sub(lastDate) > clock.MaxJump) {
				last, lastDate = time.Now(), date
				err = work(w, ctx)
			}
			if errors.Is(err, errArchive) {
				err = errors.Join(err, e.Alerts.Submit(ctx, alert.Input{Signals: []alert.Signal{{
					Source: alert.FromSystem, Name: "archive-failed", Priority: alert.Warning, Message: err.Error(), Expire: time.Minute,
				}}}))
				task.Sleep(ctx, archiveRetry)
			}
			if err != nil && !errors.Is(err, errPolicyChanged) {
				return err
			}
		}
		return nil
	})
}

func (w *worker) pass(ctx context.Context) error {
	return errors.Join(w.expireEvents(ctx), w.expireMilestones(ctx), w.expireRecords(ctx))
}

func (w *worker) write(ctx context.Context, sequence string, fill func(*record.Batch) error) error {
	log := w.Env.RecordLog(w.replica)
	b, err := record.Begin(ctx, log, sequence)
	if err == nil {
		err = fill(&b)
	}
	if err != nil || len(b.Writes) == 0 {
		return err
	}
	return log.Write(ctx, b)
}

func (w *worker) propose(ctx context.Context, p command.Proposal) error {
	if err := w.checkPolicy(ctx); err != nil {
		return err
	}
	return w.Env.Propose(ctx, w.replica, task.NewID(), p)
}

// delete moves the horizon of a history, and then proposes the entry that deletes from it.
func (w *worker) delete(ctx context.Context, d retention.Deletion, p command.Proposal) error {
	if err := w.checkPolicy(ctx); err != nil {
		return err
	}
	if err := w.Env.Announce(ctx, w.replica, d); err != nil {
		return err
	}
	return w.propose(ctx, p)
}

func (w *worker) daysAgo(days int64) time.Time {
	return w.Env.Expiry().Add(-time.Duration(days) * retention.Day)
}

// deleteEvents archives and deletes one selection.
func (w *worker) deleteEvents(ctx context.Context, q retention.Query, bySize bool) (retention.Selection, error) {
	sel, err := w.history.Expired(ctx, q)
	if err != nil || sel.Count == 0 {
		return sel, err
	}
	if err := archive(w, "events", sel.Ranges[0][0], sel.Events); err != nil {
		return sel, err
	}
	deletion := retention.Deletion{History: retention.Events, Through: time.Unix(0, sel.Newest), BySize: bySize}
	return sel, w.delete(ctx, deletion, command.Of(entry.Expire{Events: sel.Ranges}))
}

func (w *worker) query(c *retention.Cutoffs) retention.Query {
	return retention.Query{Cutoffs: c, From: 1, WithEvents: w.policy.Archive != ""}
}

func (w *worker) expireEvents(ctx context.Context) error {
	newest, err := w.replica.Store.NewestEvent(ctx)
	misdated, errClock := w.Env.Clock.Misdated(ctx, w.replica.Records())
	q, err := w.query(w.policy.Events.Cutoffs(w.Env.Expiry())), errors.Join(err, errClock)
	// The clock may have been set back since that review.
	q.Younger = append(misdated, retention.Span{First: newest + 1, Last: math.MaxUint64, At: math.MaxInt64}) //nolint:gocritic // misdated is a copy
	for q.Swept = w.swept; err == nil && q.From != 0; {
		var sel retention.Selection
		sel, err = w.deleteEvents(ctx, q, false)
		q.From = sel.Next
	}
	if err == nil {
		w.swept = retention.Swept{Cutoffs: q.Cutoffs, Below: min(newest, q.Younger[0].First)}
	}
	return err
}

func (w *worker) limitEventSize(ctx context.Context) error {
	limit := w.policy.Events.MaxMiB << 20
	for q := w.query(retention.EventClass{}.Before(math.MaxInt64)); limit > 0 && q.From != 0; {
		used, err := w.history.Used(ctx)
		valid := passInterval // measuring reads most tables, so only a deletion needs fresh sizes
		if used-w.sizes.NonEvents > limit {
			valid = sizesValid
		}
		if err == nil && used > limit && time.Since(w.measured) > valid {
			if w.sizes, err = w.history.Sizes(ctx); err == nil {
				w.measured = time.Now()
				continue
			}
		}
		if err != nil || used-w.sizes.NonEvents <= limit {
			return err
		}
		sel, err := w.deleteEvents(ctx, q, true)
		if err != nil {
			return err
		}
		q.From = sel.Next
	}
	return nil
}

func (w *worker) expireMilestones(ctx context.Context) error {
	if w.policy.Name == "" {
		return nil
	}
	before := w.daysAgo(max(cmp.Or(w.policy.Events.Days, retention.DefaultDays), minMilestoneDays))
	for {
		through, err := w.history.OldMilestones(ctx, before)
		if err != nil || through == 0 {
			return err
		}
		if err := w.propose(ctx, command.Of(entry.Expire{Milestones: through})); err != nil {
			return err
		}
	}
}

// limitRunSize deletes the oldest runs and job sessions in proportion to the excess.
func (w *worker) limitRunSize(ctx context.Context) error {
	limit := w.policy.Runs.MaxMiB << 20
	began := time.Now()
	if limit == 0 || began.Before(w.runsDue) {
		return nil
	}
	if used, err := w.history.Used(ctx); err != nil || used <= limit {
		return err
	}
	sizes, err := w.history.Sizes(ctx)
	w.runsDue = began.Add(min(measureShare*time.Since(began), passInterval))
	if err != nil || sizes.Runs <= limit {
		return err
	}
	before, err := w.history.RunsEnded(ctx, 1-float64(limit)/float64(sizes.Runs))
	if latest := w.Env.Now().Add(-minRunAge).UTC(); before.After(latest) {
		before = latest
	}
	for err == nil {
		runs, err1 := w.replica.Store.RunsDue(ctx, before, before)
		sessions, err2 := w.replica.Store.SessionsDue(ctx, before)
		switch err = errors.Join(err1, err2); {
		case runs:
			err = w.delete(ctx, retention.Deletion{History: retention.Runs, Through: before, BySize: true}, &command.TidyRuns{Before: before, Limit: runsPerEntry})
		case sessions:
			err = w.delete(ctx, retention.Deletion{History: retention.Sessions, Through: before, BySize: true}, &command.TidySessions{Before: before, Limit: sessionsPerEntry})
		default:
			return err
		}
	}
	return err
}
