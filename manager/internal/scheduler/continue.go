package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/jobs"
	"github.com/futago/futago/manager/internal/ledger"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

// keepsResults reports whether a session can name its work, and begin with the results of others.
func keepsResults(replica *task.Replica) bool {
	return replica.Machine.Version(private.Key{}) >= clusterversion.V4
}

// storable leaves out the work of a new session if the log cannot have it yet. It is derived again when it is read.
func storable(replica *task.Replica, js *futago.JobSession) *futago.JobSession {
	if !keepsResults(replica) && !js.Work.Continues {
		js.Work = nil
	}
	return js
}

func members(replica *task.Replica) work.Members { return replica.Machine.Index(private.Key{}).Members }

func find(ctx context.Context, l ledger.Ledger, id string) (*ledger.Entry, error) {
	e, err := l.Find(ctx, id)
	if e == nil && err == nil {
		err = owed.NotFound.Error(futago.CodeNotFound, id)
	}
	return e, err
}

// Continue returns the proposal that continues a piece of work, which is named by its ID or by
// one of its sessions. It resumes the latest session if that knows all that is done and owed.
// Otherwise a new session begins with the results of the others.
func (s *Scheduler) Continue(ctx context.Context, r Request, id string, op work.WorkOperation) (out work.WorkOutcome, _ command.Proposal, _ error) {
	l := ledger.Ledger{Replica: r.Replica}
	e, err := find(ctx, l, id)
	if err != nil {
		return out, nil, err
	}
	out.Work, out.Unit = e.ID, e.Unit
	if err := refuseUnsafe(ctx, l, e, op); err != nil {
		return out, nil, err
	}
	if op.Unknown && len(e.Open) == 0 {
		e.OweUnknown()
	}
	latest, inPlace, err := s.basis(ctx, l, e, op)
	if err != nil {
		return out, nil, err
	}
	js, err := s.nextAttempt(ctx, r, e.Record, latest)
	if err != nil {
		return out, nil, err
	}
	var notes []*futago.Fact
	if !op.Again {
		if notes, err = cautions(ctx, l, e.Record); err != nil {
			return out, nil, err
		}
	}
	if latest == nil {
		notes = append(notes, marks(e.Record, &js))
	}
	if op.Again {
		out.Plan = work.New(&js).Continue(new(js), members(r.Replica))
		e.Repeat(&js)
	} else {
		out.Plan = e.Continue(&js, members(r.Replica))
		err = cmp.Or(refuseUnknown(e, out.Plan), refuseRenamed(e, &js, out.Plan))
	}
	if err == nil && (len(out.Runs) == 0 || (!op.Again && len(e.Left()) == 0 && e.Complete())) {
		err = owed.NothingLeft.Error(futago.CodeConflict, e.ID, e.Last().Session)
	}
	notes = append(notes, continues(e.Record, out.Plan))
	if e.Parent != "" && !inPlace {
		notes = append(notes, owed.Nested.New(e.Parent))
	}
	out.Note = fact.Text(fact.All(notes...))
	if inPlace {
		out.Session = latest.Start.ID
		return out, &command.OperateSession{Operation: futago.JobOperation{Session: out.Session, Verb: batch.Resume, Comment: op.Comment}}, err
	}
	if !op.DryRun {
		out.Session = js.ID
	}
	return out, &command.StartSession{Session: js}, err
}

// basis returns the session whose definition continues a piece of work, or nil for the current
// one, and whether that session itself is resumed.
func (s *Scheduler) basis(ctx context.Context, l ledger.Ledger, e *ledger.Entry, op work.WorkOperation) (latest *batch.Session, inPlace bool, _ error) {
	latest, err := l.Session(ctx, e.Latest)
	if latest == nil || err != nil {
		return nil, false, cmp.Or(err, refuseOpen(e, ""))
	}
	err = refuseReplanned(ctx, l, latest, s.env.Now())
	if err != nil {
		return nil, false, err
	}
	has, resumes := e.Covers(latest)
	if op.Current || op.Again || !has {
		return nil, false, refuseOpen(e, "")
	}
	doubtful := slices.ContainsFunc(latest.Runs, func(r futago.SessionRun) bool { return r.Interrupted || r.End == futago.RunIndeterminate })
	if op.Unknown && doubtful && len(e.Open) == 0 { // the session itself would refuse
		resumes = false
	}
	if resumes && latest.Start.ClusterVersion >= clusterversion.V3 {
		err = refuseGoingOn(ctx, l, latest)
		if !isOvertaken(err) {
			return latest, true, err
		}
	}
	return latest, false, refuseOpen(e, "")
}

// nextAttempt prepares a session with a record's inputs, and with the definition of an earlier one if that is not nil.
func (s *Scheduler) nextAttempt(ctx context.Context, r Request, of *work.Record, like *batch.Session) (futago.JobSession, error) {
	cause := futago.JobTrigger{Kind: "manual", By: r.User, Values: of.Cause.Values, Due: of.Due}
	if like != nil {
		js := like.Start
		js.ID, js.StartedAt, js.Trigger, js.After, js.Alone = sessionID(r.ID), s.env.Now().UTC(), cause, "", false
		js.Work = &futago.JobWork{Uses: of.Uses, MakeUp: true}
		return js, access.CheckStart(&js.Unit, js.Job, cause)
	}
	u, err := r.Replica.Store.JobUnit(ctx, of.Unit)
	if err != nil {
		return futago.JobSession{}, err
	}
	start := futago.JobStart{Unit: of.Unit, Job: of.Part, Variables: map[string]string{}}
	for _, v := range u.Variables {
		value, given := of.Given[v.Name]
		if v.Type == futago.JobTypeSecret && futago.Secret(value).Sealed() {
			value = jobs.SealedText(futago.Secret(value))
		}
		if given && (v.Ask != "" || v.Job != "") {
			start.Variables[v.Name] = value
		}
	}
	return s.prepare(ctx, r.Replica, r.ID, start, cause, of.Day)
}

// continueNested makes the session of a job continue its unit's work, if the job's own session continues.
func continueNested(ctx context.Context, l ledger.Ledger, js *futago.JobSession) error {
	id, _, _ := strings.Cut(js.Trigger.Run, "~")
	parent, err := l.Session(ctx, id)
	if parent == nil || err != nil {
		return err
	}
	if !slices.ContainsFunc(parent.Runs, func(r futago.SessionRun) bool { return r.Run == js.Trigger.Run && r.Resume }) {
		return nil
	}
	e, err := l.Load(ctx, js.Unit.ID, js.Day, js.Work.ID)
	if e == nil || err != nil {
		return err
	}
	plan := e.Continue(js, members(l.Replica))
	if plan.Unknown != nil {
		return owed.Undecided.Error(futago.CodeInvalid, work.Names(plan.Unknown), e.Unit, e.ID)
	}
	return nil
}

// refuseOpen refuses while a session, other than one, works on a piece of work or on what it has started.
func refuseOpen(e *ledger.Entry, except string) error {
	for _, id := range e.Open {
		if id != except {
			return owed.StillOpen.Error(futago.CodeConflict, id)
		}
	}
	for _, job := range slices.Sorted(maps.Keys(e.Nested)) {
		err := refuseOpen(e.Nested[job], "")
		if err != nil && except == "" {
			return err
		}
	}
	return nil
}

// refuseUnknown refuses to decide about a job that may have done its work, also in nested work.
func refuseUnknown(e *ledger.Entry, plan work.Plan) error {
	if plan.Unknown != nil && slices.Contains(e.Open, e.Latest) { // it can be neither waived nor repeated yet
		return owed.UndecidedOpen.Error(futago.CodeConflict, work.Names(plan.Unknown), e.Unit, e.Latest)
	}
	if plan.Unknown != nil {
		return owed.Undecided.Error(futago.CodeConflict, work.Names(plan.Unknown), e.Unit, e.ID)
	}
	for _, job := range plan.Runs {
		nested := e.Nested[job]
		if nested == nil {
			continue
		}
		var inner work.Plan
		for _, j := range nested.Runnable() {
			inner.Runs = append(inner.Runs, j.Job)
			if j.State == work.Unknown {
				inner.Unknown = append(inner.Unknown, j.Job)
			}
		}
		err := refuseUnknown(nested, inner)
		if err != nil {
			return err
		}
	}
	return nil
}

// WaiverSequence orders the operators' waivers.
const WaiverSequence = "work waivers"

// Waive adds the waiver of a piece of work, which is named as for [Scheduler.Continue], to a batch of [WaiverSequence].
func (s *Scheduler) Waive(ctx context.Context, r Request, id, comment string, b *record.Batch) (out work.WorkOutcome, _ error) {
	e, err := find(ctx, ledger.Ledger{Replica: r.Replica}, id)
	if err != nil {
		return out, err
	}
	out.Work, out.Unit = e.ID, e.Unit
	if !e.Unfinished() {
		return out, cmp.Or(refuseOpen(e, ""), error(owed.Finished.Error(futago.CodeConflict, e.ID)))
	}
	said := fact.All(owed.Failed.New(e.Unit), e.Subject(), e.Listed(false).Left(), owed.Waived.New(r.User, comment))
	b.Events = append(b.Events, record.Event{Topic: "work", Severity: futago.SeverityNotice, Message: fact.Text(said)})
	out.Note = fact.Text(fact.All(e.Subject(), e.Listed(false).Left()))
	return out, work.Waivers.Put(b, e.ID, work.Waiver{Work: e.ID, Why: work.ByOperator, By: r.User, Comment: comment, At: s.env.Now().UTC()})
}
