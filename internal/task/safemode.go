package task

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/replica/record"
)

// pendingRetry is short because a suspension must reach the next leader before the suspect crashes it too.
const pendingRetry = 20 * time.Millisecond

// SyncSafeMode exchanges suspensions with the log until ctx is done. Every member calls it.
func (e Env) SyncSafeMode(ctx context.Context) {
	stored := From(Class(safemode.Class))
	objects := From(Class(safemode.Monitors.Class()), Class(safemode.Rules.Class()), Class(safemode.Destinations.Class()), Class(safemode.Retention.Class()), Class(safemode.Class))
	var loaded, checked Revision
	var poll Poller
	e.loop(ctx, "safe mode", memberWait, func(ctx context.Context, r *Replica) error {
		if now := stored.Revision(r); now != loaded {
			if err := e.Guard.Load(ctx, r.Records()); err != nil {
				return err
			}
			loaded = now
		}
		// A standby may lag, but then its batch names an old step or the leader corrects it.
		leader, known := r.Raft.Leader()
		if now := objects.Revision(r); known && (e.Guard.Pending() || leader == e.Member && now != checked) {
			switch err := e.Guard.Store(ctx, e.RecordLog(r)); {
			case err == nil:
				checked = now
			case futago.CodeOf(err) != futago.CodeConflict: // a conflict is retried in the next round
				return err
			}
		}
		e.Guard.Age()
		if e.Guard.Pending() {
			Sleep(ctx, pendingRetry)
		} else {
			poll.Wait(ctx, r)
		}
		return nil
	})
}

// Unless returns a task that calls run whenever t is not suspended.
func (e Env) Unless(t safemode.Task, run func(context.Context)) func(context.Context) {
	await := func(ctx context.Context, suspended bool) {
		for ctx.Err() == nil && e.Guard.Suspended(safemode.Object{Task: t}) != suspended {
			Sleep(ctx, Beat(time.Second))
		}
	}
	return func(ctx context.Context) {
		for await(ctx, false); ctx.Err() == nil; await(ctx, false) {
			running, stop := context.WithCancel(ctx)
			go func() {
				defer stop()
				await(running, true)
			}()
			run(running)
			<-running.Done()
		}
	}
}

// WatchObjects is [WatchEach] for the objects of a task that safe mode protects. For a
// suspended object it calls omit, which must do no costly work, instead of build. revise is nil except for monitors,
// and guards its own work.
func WatchObjects[T any](t safemode.Task, build, omit func(record.Doc) (T, error), revise Reviser[T]) *View[[]T] {
	suspended := func(r *Replica, d record.Doc) bool {
		return len(r.Guard.Suspensions()) > 0 && r.Guard.Suspended(safemode.Of(t, d))
	}
	return watchEach(t.Class(), suspended, func(ctx context.Context, r *Replica, d record.Doc, omitted bool) (v T, err error) {
		if omitted || r.Guard.Work(ctx, safemode.Of(t, d), safemode.Loading, func() { v, err = build(d) }) != nil {
			return omit(d)
		}
		return v, err
	}, revise)
}

// Lead runs a leader task once the clock has been reviewed, and again after a panic.
func (e Env) Lead(ctx context.Context, run func(context.Context)) {
	e.Clock.Await(ctx)
	for e.Guard.Recover("leader", func() error { run(ctx); return nil }) != nil && ctx.Err() == nil {
		Sleep(ctx, retryDelay)
	}
}
