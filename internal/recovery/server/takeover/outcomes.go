package takeover

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/evidence"
	"github.com/futago/futago/internal/run/runoutput"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// FileRecorder makes the files that only a lost history has taken unknown work.
type FileRecorder func(ctx context.Context, files []evidence.File) error

// Take stores what an agent's account says about its own nodes. Repeating it changes nothing.
func (a *Accounts) Take(ctx context.Context, agent futago.Agent, in *evidence.Account, recordFiles FileRecorder) error {
	r, err := a.env.Replica()
	if err != nil {
		return err
	}
	current, former, errServed := a.agents.Served(agent)
	lost, errLosses := a.recentLosses(ctx, r)
	if err := cmp.Or(errServed, errLosses); err != nil || !samePeriod(lost, in.Lost) { // it is asked again
		return err
	}
	isOwn := func(node futago.FacilityID) bool {
		return slices.Contains(current, node) || slices.Contains(former, node) || ledger.MayHaveServed(r.Machine.Index(), &agent, node)
	}
	ahead := a.env.Now().Sub(in.Now)
	files := slices.DeleteFunc(slices.Clone(in.Files), func(f evidence.File) bool { return !isOwn(f.Facility) })
	for i := range files {
		files[i].At = files[i].At.Add(ahead).UTC()
	}
	if err := recordFiles(ctx, files); err != nil {
		return err
	}
	a.writing.Lock()
	defer a.writing.Unlock()
	log := a.env.RecordLog(r)
	b, err := record.Begin(ctx, log, string(work.Outcomes))
	latest := map[string]work.Outcome{}
	for i := 0; err == nil && i < len(in.Runs); i++ {
		if isOwn(in.Runs[i].Node) {
			err = a.takeRun(ctx, r, &in.Runs[i], lost, latest)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		err = cmp.Or(err, putOutcome(ctx, r, &b, latest[name]))
	}
	for i := 0; err == nil && in.Complete && i < len(current); i++ {
		err = work.Accounted.Put(&b, string(current[i]), lost)
	}
	if err == nil && in.Complete {
		err = work.Accounted.Put(&b, work.AccountOf(agent.ID), lost)
	}
	if err != nil || len(b.Writes) == 0 {
		return err
	}
	return log.Write(ctx, b)
}

// takeRun adds the outcome of a run whose result the log lacks.
func (a *Accounts) takeRun(ctx context.Context, r *task.Replica, told *evidence.Run, lost futago.Period, latest map[string]work.Outcome) error {
	session, job := sessionAndJob(told.Run)
	run, err := r.Store.Run(ctx, told.Run)
	logged := err == nil
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	hasResult := run.Request == told.Request && run.State != futago.RunStateIndeterminate
	deleted := !logged && told.At.Before(lost.From)
	if job == "" || told.Work == "" || told.End == futago.RunNotStarted || hasResult || deleted {
		return nil
	}
	o := work.Outcome{Work: told.Work, Job: job, Node: told.Node, Session: session, End: told.End, ExitCode: told.ExitCode, Granted: told.At, Lost: lost.Until}
	latest[o.Name()] = o
	if !logged || !awaits(&run, told) {
		return nil
	}
	return a.env.Propose(ctx, r, task.NewID(), &command.EndRun{Result: futago.RunResult{
		Run: told.Run, Facility: told.Node, Request: told.Request, End: told.End, ExitCode: told.ExitCode, Signal: told.Signal,
	}})
}

// awaits reports whether an agent's memory is the whole result of a run that the log has given up.
func awaits(run *futago.Run, told *evidence.Run) bool {
	order := run.Batch.Order
	order.Env = maps.Clone(order.Env)
	_, sought := runoutput.Take(&order)
	isPlain := len(sought.Patterns) == 0 && order.Task == nil
	isOpen := run.State == futago.RunStateIndeterminate && run.Evidence == nil && run.Facility == told.Node
	return told.End != "" && isPlain && isOpen
}

// putOutcome stores an outcome, unless it is known or a later run is.
func putOutcome(ctx context.Context, r *task.Replica, b *record.Batch, o work.Outcome) error {
	old, found, err := work.Outcomes.Get(ctx, r.Records(), o.Name())
	known := old.Granted.After(o.Granted) || (old.Granted.Equal(o.Granted) && old.End == o.End)
	if err != nil || (found && known && old.Lost.Equal(o.Lost)) {
		return err
	}
	return work.Outcomes.Put(b, o.Name(), o)
}
