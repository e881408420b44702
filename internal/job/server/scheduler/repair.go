package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
)

// repair is one retry or accept of a piece of work.
type repair struct {
	*Scheduler
	Request
	op   work.WorkOperation
	l    ledger.Ledger
	e    *ledger.Entry
	file workFile
	// latest is the work's latest session, or nil. open says that it has not ended.
	latest *batch.Session
	open   bool
	// changed says that its unit, or that of its nested work, has changed since that session.
	// undone says that a clean-up of the nested work must run again.
	changed, undone bool
}

// Repair returns the proposal that retries or accepts a [Target]. It continues in the latest session
// if that has the same effect as a new one, which begins with the results of the others.
func (s *Scheduler) Repair(ctx context.Context, r Request, target string, op work.WorkOperation) (work.WorkOutcome, command.Proposal, error) {
	x := &repair{Scheduler: s, Request: r, op: op, l: ledger.Ledger{Replica: r.Replica}}
	if err := x.load(ctx, target); err != nil {
		return work.WorkOutcome{}, nil, err
	}
	finished := x.e.Listed(false).Finished() // the decision forgets the results that it repeats
	plan, proposal, err := x.decide(ctx)
	out := work.WorkOutcome{Work: x.e.ID, Unit: x.e.Unit, Plan: plan.Plan}
	out.Repeated = slices.DeleteFunc(finished, func(id futago.JobID) bool { return !slices.Contains(plan.Runs, id) })
	var ofFile *futago.Fact
	if err == nil && len(plan.Runs) > 0 {
		ofFile, err = x.checkFile(ctx, plan)
	}
	if err != nil {
		return out, nil, err
	}
	if x.file.check != nil && len(plan.Runs) > 0 && plan.doneWithFile == nil {
		out.FileNode = x.file.check.Node
	}
	start, starts := proposal.(*command.StartSession)
	switch {
	case !starts:
		out.Session = x.latest.Start.ID
	case !op.DryRun:
		out.Session = start.Session.ID
	}
	said, err := x.describe(ctx, plan, starts)
	out.Say(said, ofFile)
	return out, proposal, err
}

// repairPlan is what a repair runs and keeps.
type repairPlan struct {
	work.Plan
	// current says that it uses the unit as it is now, and marks how it applies the plan's holds and skips.
	current bool
	marks   *futago.Fact
	// doneWithFile are the jobs that have had a replaced file, if none of those to run gets it.
	doneWithFile []futago.JobID
	// corrections names the inputs that have new values.
	corrections *futago.Fact
}

func (x *repair) accepts() bool { return x.op.Verb == work.VerbAccept }

// load reads the work, and checks what does not depend on the plan.
func (x *repair) load(ctx context.Context, target string) (err error) {
	if err := checkOptions(x.op); err != nil {
		return err
	}
	if x.e, err = Target(ctx, x.l, target); err != nil {
		return err
	}
	if x.accepts() {
		x.e = innermost(x.e, x.op.Jobs)
	}
	if err := refuseUnsafe(ctx, x.l, x.e, x.op); err != nil {
		return err
	}
	for _, held := range x.e.Held {
		if x.Survives != nil && x.Survives(held) {
			return workfact.StillRuns.Error(futago.CodeConflict, held)
		}
	}
	if x.latest, err = x.l.Session(ctx, x.e.Latest); err != nil {
		return err
	}
	if x.file, err = readFile(ctx, x.l, x.e.Record, x.op.AsIs); err != nil {
		return err
	}
	x.open = slices.Contains(x.e.Open, x.e.Latest)
	if x.latest != nil {
		err = refuseReplanned(ctx, x.l, x.latest, x.env.Now())
	}
	return cmp.Or(err, x.compareUnits(ctx, x.e))
}

func checkOptions(op work.WorkOperation) error {
	accepts := op.Verb == work.VerbAccept
	switch {
	case accepts && (op.Again || op.Unknown || op.From != ""), !accepts && len(op.Jobs) > 0:
		return futago.Errorf(futago.CodeInvalid, "jobs is only for accept, and again, from and unknown are only for retry")
	case op.Again && op.From != "":
		return futago.Errorf(futago.CodeInvalid, "again and from exclude each other")
	}
	return nil
}

// innermost returns the nested work in which the jobs to accept have failed, or else the work itself.
func innermost(e *ledger.Entry, jobs []futago.JobID) *ledger.Entry {
	troubles := e.Troubles()
	for _, id := range troubles {
		nested := e.Nested[id]
		switch {
		case nested == nil || !nested.Unfinished():
		case len(jobs) == 0 && len(troubles) == 1:
			return innermost(nested, nil)
		case len(jobs) > 0 && e.Job(jobs[0]) == nil && innermost(nested, jobs).Job(jobs[0]) != nil:
			return innermost(nested, jobs)
		}
	}
	return e
}

// compareUnits sets changed and undone.
func (x *repair) compareUnits(ctx context.Context, e *ledger.Entry) error {
	latest, err := x.l.Session(ctx, e.Latest)
	if latest == nil || err != nil {
		return err
	}
	u, err := x.l.Store.JobUnit(ctx, e.Unit)
	if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
		return err
	}
	x.changed = x.changed || (err == nil && u.Revision != latest.Start.Unit.Revision)
	x.undone = x.undone || (e != x.e && e.Undone(&latest.Start.Unit) != nil)
	for _, nested := range e.Nested {
		if err := x.compareUnits(ctx, nested); err != nil {
			return err
		}
	}
	return nil
}

// decide plans the repair, and chooses the session for it.
func (x *repair) decide(ctx context.Context) (plan repairPlan, _ command.Proposal, _ error) {
	retries := x.op.Verb == work.VerbRetry
	if retries && x.open && x.changed {
		return plan, nil, workfact.OpenWithFormerUnit.Error(futago.CodeConflict, x.e.Latest, x.e.Unit)
	}
	unknown := undecided(x.latest)
	if x.op.Unknown && x.open && unknown != nil && len(x.op.Variables) == 0 {
		return x.startUnknown(unknown)
	}
	if retries && !x.e.Troubled && unknown == nil && len(x.e.Open) > 0 { // nothing has failed yet
		return plan, nil, refuseOpen(x.e, "")
	}
	if x.op.Unknown && x.e.Doubted() && len(x.e.Open) > 0 {
		return plan, nil, refuseOpen(x.e, "")
	}
	if !x.accepts() && !x.op.Again && x.op.From == "" {
		if err := refuseUndone(ctx, x.l, x.e); err != nil {
			return plan, nil, err
		}
	}
	if x.op.Unknown && len(x.e.Open) == 0 {
		x.e.OweUnknown()
	}
	has, resumes := false, false
	if x.latest != nil {
		has, resumes = x.e.Covers(x.latest)
	}
	corrected, err := x.correctInputs(ctx)
	if err != nil {
		return plan, nil, err
	}
	wantsCurrent := corrected != nil || x.op.Current || x.op.Again || (x.changed && !x.open && (retries || x.accepts()))
	plan.current = wantsCurrent || !has
	js, err := x.prepareSession(ctx, &plan)
	if err != nil {
		return plan, nil, err
	}
	if err := x.setValues(&js, corrected); err != nil {
		return plan, nil, err
	}
	plan.corrections = corrections(&js, plan.Plan, corrected)
	plan.doneWithFile = x.file.doneWith(&js, plan.Plan)
	if plan.doneWithFile == nil {
		js.Work.File = x.file.check
	}
	if x.situation(plan).NeedsSession() == work.InLatest {
		op, err := x.inPlace(ctx, plan.Plan, resumes)
		if op != nil {
			return plan, &command.OperateSession{Operation: *op}, cmp.Or(err, x.refuseMissingValue(&js, plan.Plan, x.latest.Runs))
		}
	}
	err = refuseOpen(x.e, "")
	if x.accepts() && err == nil {
		err = access.CheckApprover(&js.Unit, x.User, "accept a job in a new session")
	}
	return plan, &command.StartSession{Session: js}, cmp.Or(err, x.refuseMissingValue(&js, plan.Plan, js.Kept))
}

// situation returns what decides between the latest session and a new one.
func (x *repair) situation(plan repairPlan) work.Repair {
	return work.Repair{
		NoSession:   x.latest == nil || x.latest.Start.ClusterVersion < clusterversion.V3,
		SpansLoss:   spansLoss(x.e),
		Current:     plan.current,
		NewValues:   len(x.op.Variables) > 0,
		NewFileRule: x.file.check != nil && x.op.AsIs && !x.open,
		Repeats:     x.op.From != "" || x.undone || plan.Undone != nil,
		Ended:       x.latest != nil && !x.open && staysAsItIs(&x.latest.Start),
	}
}

// staysAsItIs reports whether a session that has ended is repaired in a new one. A nested session is not,
// because its parent continues only with it, nor one with a binding approval, which a new one would ask again.
func staysAsItIs(s *futago.JobSession) bool {
	binding := batch.First(&s.Unit.Job, func(j *futago.Job) bool { return j.Approval != nil && j.Approval.Binding })
	return s.Trigger.Run == "" && binding == nil
}

// keepHolds gives a new attempt the holds that operators have set for the next turn of the latest one's jobs.
func (x *repair) keepHolds(js *futago.JobSession) {
	for i := 0; x.latest != nil && !x.open && i < len(x.latest.Jobs); i++ {
		j := &x.latest.Jobs[i]
		if def := batch.Find(&js.Unit.Job, j.Job); def != nil && j.WasHeld && j.Job != cmp.Or(js.Job, js.Unit.ID) {
			def.Hold = true
		}
	}
}

// spansLoss reports whether a lost history concerns some work, or that within it.
func spansLoss(e *ledger.Entry) bool {
	return e.SpansLoss() || len(e.Held) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(e.Nested)), spansLoss)
}

// undecided returns the jobs of a session that wait for a decision about an unknown outcome. s may be nil.
func undecided(s *batch.Session) (jobs []futago.JobID) {
	for i := 0; s != nil && i < len(s.Runs); i++ {
		r := &s.Runs[i]
		if r.State == futago.JobRunning && r.End == futago.RunIndeterminate && !slices.Contains(jobs, r.Job) {
			jobs = append(jobs, r.Job)
		}
	}
	return jobs
}

// startUnknown runs the jobs again that the open session waits for.
func (x *repair) startUnknown(jobs []futago.JobID) (plan repairPlan, _ command.Proposal, _ error) {
	plan.Runs = jobs
	for _, j := range x.e.Jobs {
		if j.State == work.Done && !j.Net {
			plan.Kept = append(plan.Kept, j.Job)
		}
	}
	op := futago.JobOperation{Session: x.latest.Start.ID, Verb: futago.JobVerbStart, IfUnknown: true, Comment: x.op.Comment}
	err := access.CheckOperation(&x.latest.Start, x.latest.Jobs, op, x.User)
	failedToo := func(r futago.SessionRun) bool { return r.Status == futago.JobAbnormal && slices.Contains(jobs, r.Job) }
	if x.latest.Start.ClusterVersion >= clusterversion.V6 && slices.ContainsFunc(x.latest.Runs, failedToo) {
		op.Verb = batch.Resume
	}
	return plan, &command.OperateSession{Operation: op}, err
}

// prepareSession returns the new session that would do the repair, and completes the plan.
func (x *repair) prepareSession(ctx context.Context, plan *repairPlan) (futago.JobSession, error) {
	like, e := x.latest, x.e
	if plan.current {
		like = nil
	}
	js, err := x.nextAttempt(ctx, x.Request, e.Record, like)
	if err != nil {
		return js, err
	}
	if err := openCalendars(ctx, x.l, &js, x.file.work); err != nil {
		return js, err
	}
	if plan.current {
		plan.marks = marks(e.Record, &js)
	}
	if !plan.current {
		x.keepHolds(&js)
	}
	if x.op.Again {
		plan.Plan = work.New(&js).Continue(new(js), members(x.Replica))
		e.Repeat(&js)
		return js, nil
	}
	if err := x.markJobs(&js); err != nil {
		return js, err
	}
	plan.Plan, err = continueIn(e, &js, x.Replica)
	nothingToRun := len(plan.Runs) == 0 || (len(e.Left()) == 0 && e.Complete())
	switch warned := e.Warned(); {
	case err != nil || x.accepts() || !nothingToRun:
	case warned != nil && x.op.Verb == work.VerbRetry:
		err = workfact.OnlyWarned.Error(futago.CodeConflict, e.ID, work.Arguments(warned), warned[0])
	default:
		err = workfact.NothingLeft.Error(futago.CodeConflict, e.ID, e.Last().Session)
	}
	return js, err
}

// markJobs enters in the record which jobs the operator wants repeated or accepted.
func (x *repair) markJobs(js *futago.JobSession) error {
	e, top := x.e, batch.Find(&js.Unit.Job, js.Job)
	if x.op.From != "" {
		def := batch.Find(top, x.op.From)
		if def == nil {
			return workfact.NoSuchJob.Error(futago.CodeNotFound, e.ID, x.op.From)
		}
		e.OweFrom(&js.Unit, def)
	}
	if !x.accepts() {
		return nil
	}
	named := x.op.Jobs
	if len(named) == 0 {
		named = e.Troubles()
		if len(named) != 1 {
			return workfact.WhichJob.Error(futago.CodeConflict, e.ID, work.Names(named))
		}
	}
	var accepted []futago.JobID
	for _, id := range named {
		def := batch.Find(top, id)
		if def == nil || id == "" {
			return workfact.NoSuchJob.Error(futago.CodeNotFound, e.ID, id)
		}
		left := slices.DeleteFunc(work.Leaves(def), func(leaf futago.JobID) bool { return !e.Acceptable(leaf) })
		if len(left) == 0 {
			return workfact.NotLeft.Error(futago.CodeConflict, e.ID, id)
		}
		accepted = append(accepted, left...)
	}
	by := "by " + x.User // as the engine notes an operator
	if x.op.Comment != "" {
		by += ": " + x.op.Comment
	}
	e.Accept(accepted, by)
	return nil
}

// inPlace returns the operation that carries out a plan in the latest session, or nil if none does.
func (x *repair) inPlace(ctx context.Context, plan work.Plan, resumes bool) (*futago.JobOperation, error) {
	op := &futago.JobOperation{Session: x.latest.Start.ID, Verb: batch.Resume, Comment: x.op.Comment}
	var err error
	switch {
	case x.accepts() && x.endSuffices(plan):
		op.Verb, op.Job = futago.JobVerbEnd, plan.Accepted[0]
		op.Value = new(work.NormalValue(batch.Find(&x.latest.Start.Unit.Job, op.Job)))
		err = cmp.Or(access.CheckOperation(&x.latest.Start, x.latest.Jobs, *op, x.User), refuseEnd(ctx, x.l, x.latest, op.Job))
	case x.accepts(), !resumes, x.op.Unknown && !x.open && hasDoubtfulRun(x.latest): // the session would refuse that
		return nil, nil //nolint:nilnil // as documented
	default:
		err = refuseGoingOn(ctx, x.l, x.latest)
	}
	if isOvertaken(err) {
		return nil, nil //nolint:nilnil // as documented
	}
	return op, err
}

func hasDoubtfulRun(s *batch.Session) bool {
	return slices.ContainsFunc(s.Runs, func(r futago.SessionRun) bool { return r.Interrupted || r.End == futago.RunIndeterminate })
}

// endSuffices reports whether ending one job of the latest session interrupts no command, and
// gives every job of the plan its turn.
func (x *repair) endSuffices(plan work.Plan) bool {
	if len(plan.Accepted) != 1 || slices.Contains(plan.Runs, plan.Accepted[0]) {
		return false
	}
	id := plan.Accepted[0]
	job := x.latest.Job(id)
	executes := slices.ContainsFunc(x.latest.Runs, func(r futago.SessionRun) bool {
		return r.Job == id && r.State != futago.JobEnded && r.End != futago.RunIndeterminate
	})
	if job.StartedAt.IsZero() || job.Kept || (job.State != futago.JobEnded && (executes || !slices.Contains(undecided(x.latest), id))) {
		return false
	}
	return x.open || !slices.ContainsFunc(plan.Runs, func(next futago.JobID) bool { return x.latest.Job(next).Reason != futago.JobUnmet })
}

// describe says what a repair runs and keeps, and what the operator may not expect.
func (x *repair) describe(ctx context.Context, plan repairPlan, starts bool) (*futago.Fact, error) {
	e, runs, kept := x.e, work.Names(plan.Runs), work.Names(plan.Kept)
	notes := []*futago.Fact{workfact.Retries.New(e.ID, e.Day, runs, kept)}
	switch x.op.Verb {
	case work.VerbAccept:
		notes[0] = workfact.Accepts.New(work.Names(plan.Accepted), e.ID, e.Day, runs, kept)
	case work.VerbContinue:
		notes[0] = continues(e.Record, plan.Plan)
	}
	if e.Waiver != nil && !e.Superseded() {
		notes = append(notes, workfact.WasWaived.New(e.Waiver.By, e.Waiver.Comment))
	}
	switch {
	case plan.Left == nil:
	case slices.ContainsFunc(plan.Left, func(id futago.JobID) bool { return e.Job(id).State == work.Unknown }):
		notes = append(notes, workfact.StaysUnknown.New(work.Names(plan.Left)))
	default:
		notes = append(notes, workfact.StaysOwed.New(work.Names(plan.Left)))
	}
	if plan.GivenUp != nil {
		notes = append(notes, workfact.NestedWaived.New(work.Names(plan.GivenUp)))
	}
	notes = append(notes, redoes(plan.Plan), plan.marks, plan.corrections)
	switch {
	case x.changed && plan.current:
		notes = append(notes, workfact.NewUnit.New(e.Unit))
	case x.changed:
		notes = append(notes, workfact.FormerUnit.New(e.Unit))
	}
	var err error
	if !x.op.Again && x.op.From == "" {
		var more []*futago.Fact
		more, err = cautions(ctx, x.l, e.Record)
		notes = append(notes, more...)
	}
	if e.Parent != "" && starts {
		notes = append(notes, workfact.Nested.New(e.Parent))
	}
	return fact.All(notes...), err
}

func redoes(plan work.Plan) *futago.Fact {
	var notes []*futago.Fact
	for _, pair := range plan.Undone {
		notes = append(notes, workfact.Redoes.New(pair.Cleanup, pair.Undoes))
	}
	return fact.All(notes...)
}
