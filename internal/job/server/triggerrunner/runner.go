// Package triggerrunner starts job sessions from schedules, events and files, on the
// leader. The rules are in package triggers.
package triggerrunner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task"
	patterns "github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/raftfsm/command"
)

// Runner evaluates triggers for one leadership term. The state machine rejects a transition
// if another leader committed one first. After any error the runner reloads the committed
// state, so it retries everything that was not handled.
type Runner struct {
	// Alerts, if set before Run, is told when the triggers fall behind the events.
	Alerts alert.Sink
	// Ignored, if set before Run, is told of the senders whose events start no job.
	Ignored *origin.Ignored

	env       task.Env
	scheduler *scheduler.Scheduler
	notify    func(...futago.FacilityID)
	pauses    *task.View[[]batch.Pause]
	sources   task.Sources // of the triggers and the nodes

	mu                task.Mutex // guards the fields below; held throughout a state transition
	replica           *task.Replica
	loaded            task.Revision
	written           task.Cursor // of the triggers that were loaded
	active            map[string]*activeTrigger
	disabled          map[string]*futago.TriggerFile // file triggers, which still watch
	sorted, listening []*activeTrigger               // all active ones, and those for events, by name
	scanned           uint64                         // ID of the last event scanned
	checkpointed      time.Time
	allowance         patterns.Allowance
	skips             map[string]*skips // by trigger
	lagReported       time.Time
	progressPruned    bool // since the watches last changed
	arrivals

	wake chan struct{} // an arrival waits

	watches atomic.Pointer[watches] // nil until the triggers are loaded
	backlog atomic.Uint64
}

// activeTrigger is a trigger that is enabled and valid.
type activeTrigger struct {
	*trigger.Trigger
	state   futago.TriggerState // committed, or ahead in ways that need no log entry
	next    time.Time           // of the next evaluation; zero for never
	origins []*futago.Origins   // nil for every sender
	checked bool                // for a restore
}

// New creates a runner. It calls notify with the nodes whose file watches have changed.
func New(env task.Env, jobs *scheduler.Scheduler, notify func(...futago.FacilityID)) *Runner {
	return &Runner{
		env: env, scheduler: jobs, notify: notify, sources: task.From(task.TriggerSources, task.Nodes),
		pauses: task.WatchAll(batch.StoredPauses),
		skips:  map[string]*skips{}, mu: task.NewMutex(), wake: make(chan struct{}, 1),
	}
}

// Run evaluates triggers until ctx is done.
func (r *Runner) Run(ctx context.Context) { r.env.Loop(ctx, "trigger runner", r.follow) }

// follow evaluates the triggers after each commit and whenever one is due.
func (r *Runner) follow(ctx context.Context, replica *task.Replica) error {
	sub := replica.Machine.Subscribe(1) // one pending notification is enough
	defer sub.Close()
	for {
		next, err := r.evaluate(ctx, replica)
		if err != nil {
			return err
		}
		wait := time.NewTimer(task.MaxWait)
		if !next.IsZero() {
			wait.Reset(min(next.Sub(r.env.Now()), task.MaxWait))
		}
		select {
		case <-sub.C:
		case <-r.wake:
		case <-wait.C:
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		wait.Stop()
	}
}

// evaluate handles what is due and returns when to evaluate again; zero for never.
func (r *Runner) evaluate(ctx context.Context, replica *task.Replica) (next time.Time, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer func() { r.invalidateOn(err) }()
	if err := r.load(ctx, replica); err != nil {
		return next, err
	}
	now := r.clock()
	for _, a := range r.sorted {
		if err := r.noteRestore(ctx, a); err != nil {
			return next, err
		}
		if a.pending(now) {
			if err := r.fireDue(ctx, a); err != nil {
				return next, err
			}
		}
		if err := r.removeSpent(ctx, a, now); err != nil {
			return next, err
		}
		if !a.next.IsZero() && (next.IsZero() || a.next.Before(next)) {
			next = a.next
		}
	}
	turn, err := r.takeTurns(ctx)
	if err != nil {
		return next, err
	}
	if !turn.IsZero() && (next.IsZero() || turn.Before(next)) {
		next = turn
	}
	if err := r.expireHistories(ctx); err != nil {
		return next, err
	}
	more, err := r.scanEvents(ctx)
	if err != nil {
		return next, err
	}
	unreported, err := r.reportSkips(ctx)
	if more || unreported {
		next = r.env.Now()
	}
	return next, err
}

// invalidateOn forces a reload after an error, because the failed transition or a competing
// one may have been committed. The caller holds mu.
func (r *Runner) invalidateOn(err error) {
	if err != nil {
		r.loaded, r.written, r.active = task.Revision{}, task.Cursor{}, nil
	}
}

// Load reads the triggers without firing any. It returns the names of the active ones
// and the number of nodes with file watches.
func (r *Runner) Load(ctx context.Context, replica *task.Replica) (active []string, nodes int, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := r.load(ctx, replica); err != nil {
		return nil, 0, err
	}
	return slices.Sorted(maps.Keys(r.active)), len(*r.watches.Load()), nil
}

// load reads the triggers that have changed, or all after they were invalidated. The caller holds mu.
func (r *Runner) load(ctx context.Context, replica *task.Replica) error {
	current := r.sources.Revision(replica) // before reading, so that no change is missed
	if r.loaded == current {
		return nil
	}
	nodes, err := replica.Repository(ctx)
	if err != nil {
		return err
	}
	written, cursor, known := r.written.Written(replica, string(task.Triggers))
	stored, err := task.CompiledTriggers.Of(replica).Get(ctx, replica)
	if err != nil {
		return err
	}
	before := r.active
	// continued returns the entry of a trigger whose definition and state are those that were loaded.
	continued := func(t *task.CompiledTrigger) *activeTrigger {
		a := before[t.Name]
		if _, isWritten := slices.BinarySearch(written, t.Name); !known || isWritten || a == nil || a.Trigger != t.Ready {
			return nil
		}
		return a
	}
	states := map[string]futago.TriggerState{}
	for _, t := range stored.List {
		if continued(t) != nil || t.Disabled && t.File == nil {
			continue
		}
		state, found, err := replica.Store.TriggerState(ctx, t.Name)
		if err != nil {
			return err
		}
		if found {
			states[t.Name] = state
		}
	}
	if r.replica != replica {
		before, r.scanned = nil, replica.Machine.Applied().NextEvent-1
	}
	if err := r.loadArrivals(ctx, replica); err != nil {
		return err
	}
	all, places := make(map[string]*activeTrigger, len(stored.List)), origins{}
	r.sorted, r.listening, r.disabled = make([]*activeTrigger, 0, len(stored.List)), nil, map[string]*futago.TriggerFile{}
	for _, t := range stored.List {
		state, hasState := states[t.Name]
		if t.Disabled && t.File != nil {
			r.disabled[t.Name] = t.File
			r.paused[t.Name] = &activeTrigger{Trigger: &trigger.Trigger{Trigger: t.Trigger}, state: state}
		}
		a := continued(t)
		isNew := a == nil
		if t.Disabled || isNew && !hasState {
			continue
		}
		if isNew {
			a = &activeTrigger{Trigger: t.Ready, state: state}
		}
		err = t.Invalid
		if err == nil && t.Event != nil && t.Event.From != nil {
			a.origins, err = places.of(nodes, t.Event.From)
		}
		if err != nil { // also reported by futago triggers
			r.env.Log.Error("skipping invalid trigger", "trigger", t.Name, "err", err)
			continue
		}
		if isNew {
			r.resume(a, before[t.Name])
		}
		all[t.Name], r.sorted = a, append(r.sorted, a)
		if a.Event != nil {
			r.listening = append(r.listening, a)
		}
	}
	r.replica, r.loaded, r.written, r.active = replica, current, cursor, all
	r.updateWatches(nodes)
	if err := r.pruneProgress(ctx, stored.List); err != nil {
		r.invalidateOn(err) // no agent may claim a record that is half inherited
		return err
	}
	return r.forgetIgnored(ctx, replica)
}

// resume carries uncommitted progress across a reload, so that a period in which nothing was
// due is not evaluated again under changed calendars.
func (r *Runner) resume(a, before *activeTrigger) {
	now := r.clock()
	if before != nil && before.state.Step == a.state.Step {
		a.state = before.state
		if a.Schedule != nil && now.Before(before.next) && now.After(a.state.Seen) {
			a.state.Seen = now
		}
	} else if a.Event != nil {
		r.scanned = min(r.scanned, a.state.Event)
	}
	a.next = a.Next(a.state)
}

// clock returns wall-clock time without a monotonic reading, so clock changes are visible.
func (r *Runner) clock() time.Time { return r.env.Now().UTC().Round(0) }

// pending reports whether the trigger is due, or the clock was set back. It costs no query.
func (a *activeTrigger) pending(now time.Time) bool {
	return a.Schedule != nil && now.Before(a.state.Seen) || !a.next.IsZero() && !now.Before(a.next)
}

// fireDue starts the sessions that a schedule has due and reports skipped starts.
func (r *Runner) fireDue(ctx context.Context, a *activeTrigger) error {
	for {
		now, err := r.now(ctx, a)
		if err != nil || !a.pending(now.Time) {
			return err
		}
		step := trigger.Step{State: a.state}
		if a.Schedule != nil {
			if now.EveryRun, err = r.everyRunCounts(ctx, a); err != nil {
				return err
			}
			step = a.Due(a.state, now)
		}
		if !step.Worth() {
			step = a.Tell(step.State, now)
		}
		if step.Worth() {
			err = r.commit(ctx, a, step, nil)
		} else {
			a.state = step.State
		}
		a.next = a.Next(a.state)
		if err != nil || !step.Worth() {
			return err
		}
	}
}

// now returns the time and, if the trigger forbids overlap, whether its last session is open.
func (r *Runner) now(ctx context.Context, a *activeTrigger) (now trigger.Now, err error) {
	now.Time = r.clock()
	if now.Pauses, err = r.pausesOf(ctx, a); err != nil {
		return now, err
	}
	if a.IfBusy == batch.SkipIfBusy {
		open, err := r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: a.Start.Unit, Open: true, Limit: 1})
		now.Running = len(open.Sessions) > 0
		return now, err
	}
	if a.Alone && a.state.Session != "" {
		now.Running, err = r.replica.Store.SessionOpen(ctx, a.state.Session)
	}
	if a.Alone && !now.Running && err == nil {
		var continuing string
		continuing, err = ledger.Ledger{Replica: r.replica}.Running(ctx, &a.Trigger.Trigger, "")
		if continuing != "" {
			now.Running = true
			a.state.Session = continuing
		}
	}
	return now, err
}

// pausesOf returns the pauses of a trigger, which may be nil.
func (r *Runner) pausesOf(ctx context.Context, a *activeTrigger) (batch.Pauses, error) {
	if a == nil {
		return nil, nil
	}
	all, err := r.pauses.Get(ctx, r.replica)
	return batch.Pauses(all).OfTrigger(&a.Trigger.Trigger), err
}

// commit proposes a state transition and the session it starts. e is nil, or the entry with its
// file or arrival. The caller holds mu.
func (r *Runner) commit(ctx context.Context, a *activeTrigger, step trigger.Step, e *command.StepTrigger) error {
	id := task.NewID()
	e = cmp.Or(e, &command.StepTrigger{})
	e.State = step.State
	e.State.Step = a.state.Step + 1
	cause := a.Cause(step.Start, step.Due)
	propose := func(id command.ID) error {
		if err := r.reportMisses(ctx, e, a, step, work.Owed); err != nil {
			return err
		}
		return r.env.Propose(ctx, r.replica, id, e)
	}
	fail := func(err error) {
		e.Session, e.State.Session, e.State.Problem = nil, a.state.Session, err.Error()
		step.Add(runfact.SessionRefused.New(a.Name, fact.Of(err)))
		step.Missed = append(step.Missed, work.Miss{Cause: cause, Obstacle: fact.Of(err)})
	}
	if step.Start != nil {
		js, err := r.scheduler.Prepare(ctx, r.replica, id, futago.JobStart{Unit: a.Start.Unit, Job: a.Start.Job, Variables: a.Variables(step.Start)}, cause)
		js.Alone = a.IfBusy == "wait"
		if i := batch.IndexOf(a.state.Changes, step.Due); i >= 0 && err == nil {
			err = batch.Mark(&js.Unit, js.Job, a.state.Changes[i])
		}
		if e.Takes != "" && err == nil {
			err = r.attach(ctx, a, e.Takes, &js)
		}
		skips := false
		if err == nil {
			skips, err = r.leavesOut(ctx, a, &js, &step)
		}
		switch futago.CodeOf(err) {
		case "":
			if skips {
				break
			}
			e.Session, e.State.Session = &js, js.ID
		case futago.CodeInvalid, futago.CodeNotFound:
			fail(err)
		default: // database error
			return err
		}
	}
	err := propose(id)
	if futago.CodeOf(err) == futago.CodeInvalid && e.Session != nil { // the session exceeds a limit
		fail(err)
		err = propose(task.NewID())
	}
	if err == nil {
		a.state = e.State
	}
	return err
}
