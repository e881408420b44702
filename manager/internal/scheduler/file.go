package scheduler

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/manager/internal/ledger"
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
	f := workFile{work: of.ID, asIs: asIs}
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
		return owed.FileReplaced.Error(futago.CodeConflict, f.work)
	case f.asIs:
	case f.state == ledger.FileChanged:
		return owed.FileChanged.Error(futago.CodeConflict, f.work)
	case f.overtaken:
		return owed.FileOvertaken.Error(futago.CodeConflict, f.work)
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
func (x *repair) checkFile(plan repairPlan) (note *futago.Fact, _ error) {
	f := x.file
	partlyDone := len(plan.Kept)+len(plan.Accepted)+len(x.e.Nested) > 0 || x.e.Parent != ""
	switch {
	case f.state == ledger.FileGone && !partlyDone && !f.asIs:
		return nil, owed.FileGone.Error(futago.CodeConflict, f.work)
	case f.state == ledger.FileGone:
		note = owed.Gone.New(work.Names(plan.Kept))
	case f.state == ledger.FileChanged && len(plan.Kept) > 0:
		note = owed.ChangeNotRead.New(work.Names(plan.Kept), x.e.ID)
	}
	return note, f.refuseOther()
}
