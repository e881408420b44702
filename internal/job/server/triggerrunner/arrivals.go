package triggerrunner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// turnInterval is how often the waiting arrivals are offered to their triggers, besides after each session's end.
	turnInterval = time.Second
	// turnPause bounds that for commits in quick succession.
	turnPause = 20 * time.Millisecond
	// maxTurns is how many arrivals of one trigger start or are missed before other triggers have their turn.
	maxTurns = 50
	// countInterval is how often the unfinished work of the units is counted.
	countInterval = time.Minute
)

// arrivals is the files whose sessions have not started. An operator may have started or waived any of them.
type arrivals struct {
	queues  map[string][]work.Record  // by trigger, the oldest first
	paused  map[string]*activeTrigger // the disabled file triggers, which only record
	offered time.Time

	unfinished map[futago.JobID]int // as of counted
	counted    time.Time

	expired     time.Time // when histories were last expired
	expiredUpTo string    // the last key that was read then
}

// loadArrivals reads the queues. The caller holds mu.
func (r *Runner) loadArrivals(ctx context.Context, replica *task.Replica) error {
	waiting, err := ledger.Ledger{Replica: replica}.Waiting(ctx)
	r.queues, r.paused = map[string][]work.Record{}, map[string]*activeTrigger{}
	for _, x := range waiting {
		r.queues[x.Cause.By] = append(r.queues[x.Cause.By], x)
	}
	return err
}

// recordArrival stores a file as a piece of work, and starts its session if it is its turn.
func (r *Runner) recordArrival(ctx context.Context, f foundFile) (err error) {
	a := r.active[f.Trigger]
	if a == nil {
		a = r.paused[f.Trigger]
	}
	if err := r.refuseFull(ctx, a); err != nil {
		return err
	}
	values := a.FileValues(&f.FileFound)
	miss := work.Miss{Cause: a.Cause(values, time.Time{})}
	switch {
	case f.replaced:
		miss.Obstacle = workfact.Replaced.New()
	case !a.Disabled && a.TooLate(f.Age.D()):
		miss.Obstacle = workfact.TooLate.New()
	}
	start := futago.JobStart{Unit: a.Start.Unit, Job: a.Start.Job, Variables: a.Variables(values)}
	if f.doubted, err = r.mayBeTaken(ctx, &f); err != nil {
		return err
	}
	state := work.Owed
	if f.doubted {
		state = work.Unknown
	}
	x, err := r.scheduler.Missed(ctx, r.replica, start, miss, state)
	if err != nil {
		return err
	}
	x.ID = work.ArrivalID(&f.FileFound)
	entry, err := r.arrivalEntry(ctx, a, &f, x)
	if err != nil {
		return err
	}
	defer func() { r.invalidateOn(err) }()
	if err := r.commit(ctx, a, trigger.Step{State: a.state}, entry); err != nil || entry.Arrived == nil {
		return err
	}
	r.queues[a.Name] = append(r.queues[a.Name], *x)
	select {
	case r.wake <- struct{}{}:
	default:
	}
	return r.offer(ctx, a.Name)
}

// refuseFull has the agent keep a file while too many of its trigger wait.
func (r *Runner) refuseFull(ctx context.Context, a *activeTrigger) error {
	if len(r.queues[a.Name]) < work.MaxWaiting {
		return nil
	}
	waiting, err := ledger.Ledger{Replica: r.replica}.Waiting(ctx) // operators may have taken some
	if err != nil {
		return err
	}
	r.queues[a.Name] = slices.DeleteFunc(waiting, func(x work.Record) bool { return x.Cause.By != a.Name })
	if len(r.queues[a.Name]) < work.MaxWaiting {
		return nil
	}
	return futago.Errorf(futago.CodeUnavailable, "%d files already wait for trigger %s", work.MaxWaiting, a.Name).WithAction("the file waits")
}

// takeTurns offers the waiting arrivals to their triggers. It returns when to do that again; zero for never.
func (r *Runner) takeTurns(ctx context.Context) (next time.Time, _ error) {
	if !r.anyWaits() {
		return next, nil
	}
	if time.Since(r.offered) < turnPause {
		return r.env.Now().Add(turnPause), nil
	}
	for _, name := range slices.Sorted(maps.Keys(r.queues)) {
		if err := r.offer(ctx, name); err != nil {
			return next, err
		}
	}
	r.offered = time.Now()
	return r.env.Now().Add(turnInterval), nil
}

// anyWaits reports whether a trigger that is not disabled has a queue.
func (r *Runner) anyWaits() bool {
	for name, queue := range r.queues {
		if len(queue) > 0 && r.paused[name] == nil {
			return true
		}
	}
	return false
}

// offer takes the arrivals of one trigger in order, as far as that may start sessions.
// It passes over one whose path an open session has, because their jobs could mix the files up.
func (r *Runner) offer(ctx context.Context, trigger string) error {
	if r.paused[trigger] != nil || len(r.queues[trigger]) == 0 {
		return nil
	}
	inUse, err := r.filesInUse(ctx, r.active[trigger])
	if err != nil {
		return err
	}
	for i, turns := 0, 0; i < len(r.queues[trigger]) && turns < maxTurns; {
		x := r.queues[trigger][i]
		own := work.ArrivalOf(x.Cause)
		if slices.ContainsFunc(inUse, func(earlier work.Arrival) bool { return succeeds(own, earlier) }) {
			i++
			continue
		}
		taken, err := r.takeTurn(ctx, r.active[trigger], x)
		if !taken || err != nil {
			return err
		}
		r.queues[trigger] = slices.Delete(r.queues[trigger], i, i+1)
		turns++
	}
	return nil
}

// filesInUse returns the arrivals of the open sessions that a trigger's files wait for. a may be nil.
func (r *Runner) filesInUse(ctx context.Context, a *activeTrigger) (list []work.Arrival, _ error) {
	if a == nil || a.File == nil || a.File.Changed {
		return nil, nil
	}
	open, err := ledger.Sessions(ctx, r.replica, futago.SessionQuery{Unit: a.Start.Unit, Open: true})
	for i := range open {
		list = append(list, work.ArrivalOf(open[i].Trigger))
	}
	return list, err
}

// succeeds reports whether an arrival is another file at the path of an earlier one.
func succeeds(own, earlier work.Arrival) bool {
	isAnother := earlier.Trigger == own.Trigger || earlier.Size != own.Size || earlier.Changed != own.Changed
	return isAnother && earlier.Node == own.Node && earlier.Path == own.Path
}

// takeTurn starts the session of an arrival, or makes it a missed start. It reports false if
// the arrival still waits. a is nil if its trigger is gone.
func (r *Runner) takeTurn(ctx context.Context, a *activeTrigger, x work.Record) (taken bool, _ error) {
	trigger, err := r.waitsFor(ctx, x.ID)
	if trigger != x.Cause.By || err != nil {
		return true, err
	}
	missed, err := r.judge(ctx, a, &x)
	if err != nil {
		return false, err
	}
	if missed {
		var b record.Batch
		work.Waiting.Delete(&b, x.ID)
		if err := work.Missed.Put(&b, x.ID, x); err != nil {
			return false, err
		}
		return true, r.writeProgress(ctx, b)
	}
	now, err := r.now(ctx, a)
	step, free := a.Turn(a.state, x.Cause.Values, now)
	if free && err == nil {
		free, err = r.unitIsFree(ctx, a)
	}
	if !free || err != nil {
		return false, err
	}
	return true, r.commit(ctx, a, step, &command.StepTrigger{Takes: x.ID})
}

// waitsFor returns the trigger that an arrival waits for, or "" once it is started, missed or waived.
func (r *Runner) waitsFor(ctx context.Context, arrival string) (string, error) {
	waiver, err := r.replica.Records().Get(ctx, string(work.Waivers), arrival)
	if waiver != nil || err != nil {
		return "", err
	}
	x, _, err := work.Waiting.Get(ctx, r.replica.Records(), arrival)
	return x.Cause.By, err
}

// attach makes a new session the first attempt at a waiting arrival.
func (r *Runner) attach(ctx context.Context, a *activeTrigger, arrival string, js *futago.JobSession) (err error) {
	l := ledger.Ledger{Replica: r.replica}
	closed, err := scheduler.ClosedToFile(ctx, l, js)
	if err != nil {
		return err
	}
	if closed != nil { // the session would succeed without loading the file
		return workfact.CalendarClosed.Error(futago.CodeInvalid, work.Names(closed))
	}
	js.Work.ID = arrival
	waiting, _, err := work.Waiting.Get(ctx, r.replica.Records(), arrival)
	if err != nil {
		return err
	}
	js.Work.Arrived = waiting.Since
	js.Work.File, _, err = l.SessionFile(ctx, work.New(js))
	if js.Work.File != nil {
		js.Work.File.EachChange = a.File.Changed
	}
	return err
}

// judge reports whether an arrival cannot start by itself any more, and notes why in its record.
func (r *Runner) judge(ctx context.Context, a *activeTrigger, x *work.Record) (missed bool, _ error) {
	file, errFile := ledger.Ledger{Replica: r.replica}.FileState(ctx, x)
	losses, errLosses := work.ReadLosses(ctx, r.replica.Records())
	pauses, err := r.pausesOf(ctx, a)
	if err != nil {
		return false, err
	}
	switch {
	case x.Obstacle != nil, x.Start == work.Unknown:
	case losses.Precedes(x.Unit, x.Since): // the lost history may have run it
		x.Start = work.Unknown
	case file == ledger.FileReplaced:
		x.Obstacle = workfact.Replaced.New()
	case file == ledger.FileGone && x.OfFile():
		x.Obstacle = workfact.Gone.New("")
	case a == nil || a.File == nil:
		x.Obstacle = workfact.WasRemoved.New(x.Cause.By)
	case pauses.At(x.Since, r.clock()) != nil:
		x.Obstacle = workfact.WasPaused.New(a.Name)
	case x.Since.Before(a.state.Seen): // which is when the trigger was last enabled
		x.Obstacle = workfact.WasDisabled.New(a.Name)
	default:
		return false, cmp.Or(errFile, errLosses)
	}
	return true, cmp.Or(errFile, errLosses)
}

// unitIsFree reports whether a trigger's unit can take another session. One that would only wait
// for its turn is not started, because its file may be replaced meanwhile.
func (r *Runner) unitIsFree(ctx context.Context, a *activeTrigger) (bool, error) {
	if err := r.countUnfinished(ctx); err != nil || r.unfinished[a.Start.Unit] >= work.MaxUnfinished {
		return false, err
	}
	u, err := r.replica.Store.JobUnit(ctx, a.Start.Unit)
	if err != nil || !u.Alone {
		return true, err
	}
	open, err := r.replica.Store.Sessions(ctx, futago.SessionQuery{Unit: u.ID, Open: true, Limit: 1})
	return len(open.Sessions) == 0, err
}

// countUnfinished counts the unfinished work by unit if that is due. No limit waives an arrival,
// so a unit that has too much starts no further ones.
func (r *Runner) countUnfinished(ctx context.Context) error {
	if time.Since(r.counted) < countInterval {
		return nil
	}
	r.counted, r.unfinished = time.Now(), map[futago.JobID]int{}
	active, err := work.Active.Scan(ctx, r.replica.Records(), record.Range{})
	for i := range active {
		r.unfinished[active[i].Unit]++
	}
	return err
}
