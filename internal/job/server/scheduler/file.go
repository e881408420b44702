package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/store"
)

// outermost returns the work around nested work, which has its file, as far as that is known.
func outermost(ctx context.Context, l ledger.Ledger, of *work.Record) (*work.Record, error) {
	for of.Parent != "" {
		outer, err := l.Find(ctx, of.Parent)
		if outer == nil || err != nil {
			return of, err
		}
		of = outer.Record
	}
	return of, nil
}

// workFile is the file of a piece of work, as far as the leader knows it. The agent finds what is not known yet.
type workFile struct {
	work  string // the outermost
	name  string
	state ledger.FileState
	// overtaken says that the file is gone, and that a later one has had its path.
	overtaken bool
	asIs      bool
	// check is for a new session. It is nil for work without a file.
	check *futago.SessionFile
}

// readFile returns the file of some work, also of nested work.
func readFile(ctx context.Context, l ledger.Ledger, of *work.Record, asIs bool) (workFile, error) {
	of, err := outermost(ctx, l, of)
	if err != nil {
		return workFile{}, err
	}
	f := workFile{work: of.ID, name: of.Cause.Values["file"], asIs: asIs}
	f.check, f.state, err = l.SessionFile(ctx, of)
	if f.check == nil || err != nil {
		return f, err
	}
	f.check.AsIs = asIs
	if f.check.Identity == "" { // no watch has it at its path
		f.overtaken, err = l.HasLaterFile(ctx, of)
	}
	return f, err
}

// refuseOther refuses to run work that could get other content than that of its arrival.
func (f workFile) refuseOther() error {
	switch {
	case f.state == ledger.FileReplaced:
		return workfact.FileReplaced.Error(futago.CodeConflict, f.work)
	case f.asIs:
	case f.state == ledger.FileChanged:
		return workfact.FileChanged.Error(futago.CodeConflict, f.work)
	case f.overtaken:
		return workfact.FileOvertaken.Error(futago.CodeConflict, f.work)
	}
	return nil
}

// refuseOtherFile is refuseOther for an operation within a session.
func refuseOtherFile(ctx context.Context, l ledger.Ledger, of *work.Record) error {
	f, err := readFile(ctx, l, of, false)
	return cmp.Or(err, f.refuseOther())
}

// inheritFile passes a session's file on to one that it starts.
func inheritFile(parent *store.Session, js *futago.JobSession) {
	if parent.Start.Work == nil || parent.Start.Work.File == nil {
		return
	}
	hasRun := func(r futago.SessionRun) bool {
		return r.State == futago.JobEnded && r.Run != "" && r.From == "" && (r.Node != "" || r.Child != "")
	}
	retried := slices.ContainsFunc(parent.Jobs, func(j futago.SessionJob) bool { return j.Retried })
	file := *parent.Start.Work.File
	file.Begun = !retried && (file.Begun || slices.ContainsFunc(parent.Runs, hasRun))
	js.Work.File = &file
}

// checkFile also refuses a plan that would do all of the work without its file. The fact says
// what the jobs that a plan keeps may have done with the file.
func (x *repair) checkFile(ctx context.Context, plan repairPlan) (note *futago.Fact, _ error) {
	f := x.file
	switch {
	case plan.doneWithFile != nil && f.asIs:
		return workfact.Replaced.New(), nil
	case plan.doneWithFile != nil:
		return nil, workfact.ReplacedAfterUse.Error(futago.CodeConflict, f.work, work.Names(plan.doneWithFile))
	}
	partlyDone := len(plan.Kept)+len(plan.Accepted)+len(x.e.Nested) > 0 || x.e.Parent != ""
	switch {
	case f.state == ledger.FileGone && !partlyDone && !f.asIs:
		return nil, workfact.FileGone.Error(futago.CodeConflict, f.work)
	case f.state == ledger.FileGone:
		note = workfact.Gone.New(work.Names(plan.Kept))
	case f.mayHaveChanged() && len(plan.Kept) > 0:
		note = workfact.ChangeNotRead.New(work.Names(plan.Kept), x.e.ID)
	}
	return note, cmp.Or(x.refuseOlderRead(ctx, plan), f.refuseOther())
}

// doneWith returns the jobs that have had a file which was replaced since, unless the plan runs one that gets it.
func (f workFile) doneWith(js *futago.JobSession, plan work.Plan) []futago.JobID {
	if f.state != ledger.FileReplaced {
		return nil
	}
	variables := work.FileVariables(js.Given, f.name)
	getsFile := func(id futago.JobID) bool { return work.GetsFile(batch.Find(&js.Unit.Job, id), variables) }
	done := slices.DeleteFunc(slices.Concat(plan.Kept, plan.Accepted), func(id futago.JobID) bool { return !getsFile(id) })
	if len(done) == 0 || slices.ContainsFunc(plan.Runs, getsFile) {
		return nil
	}
	return done
}

// mayHaveChanged takes --as-is as evidence of a change in place, because the watch reports one only later.
func (f workFile) mayHaveChanged() bool {
	return f.state == ledger.FileChanged || (f.check != nil && f.asIs && f.state == ledger.FileSame)
}

// refuseOlderRead refuses to keep a job that has read a file before its change, unless the operator
// has said where to begin. That job may also be in the work around or within this one.
func (x *repair) refuseOlderRead(ctx context.Context, plan repairPlan) error {
	told := x.op.From != "" || x.op.Again || x.accepts()
	if told || x.file.check == nil || !x.file.mayHaveChanged() {
		return nil
	}
	related := withNested(x.e)
	for related[0].Parent != "" {
		outer, err := x.l.Find(ctx, related[0].Parent)
		if err != nil {
			return err
		}
		if outer == nil {
			break
		}
		related = slices.Insert(related, 0, outer)
	}
	failed := innermost(x.e, nil)
	next := cmp.Or(cmp.Or(failed.Troubles()...), plan.Runs[0])
	for _, e := range related {
		js, err := x.definitionOf(ctx, e)
		if err != nil {
			return err
		}
		readers := e.Readers(&js, x.file.check.Path)
		if e == x.e {
			readers = slices.DeleteFunc(readers, func(id futago.JobID) bool { // a clean-up has them repeated
				return e.Job(id).State == work.Done && slices.Contains(plan.Runs, id)
			})
		}
		if len(readers) > 0 {
			return workfact.OlderFileRead.Error(futago.CodeConflict, work.Names(readers), e.ID, work.Origin(&js, readers), failed.ID, next)
		}
	}
	return nil
}

// definitionOf returns the start of the latest session of some work, or that of a new one if it has expired.
func (x *repair) definitionOf(ctx context.Context, e *ledger.Entry) (futago.JobSession, error) {
	latest, err := x.l.Session(ctx, e.Latest)
	switch {
	case err != nil:
		return futago.JobSession{}, err
	case latest == nil:
		return x.nextAttempt(ctx, x.Request, e.Record, nil)
	}
	return latest.Start, nil
}

func withNested(e *ledger.Entry) []*ledger.Entry {
	list := []*ledger.Entry{e}
	for _, job := range slices.Sorted(maps.Keys(e.Nested)) {
		list = append(list, withNested(e.Nested[job])...)
	}
	return list
}
