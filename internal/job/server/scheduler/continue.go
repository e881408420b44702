package scheduler

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/secretvar"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task"
)

func members(replica *task.Replica) work.Members { return replica.Machine.Index().Members }

// nextAttempt prepares a session with a record's inputs, and with the definition of an earlier one if that is not nil.
func (s *Scheduler) nextAttempt(ctx context.Context, r Request, of *work.Record, like *batch.Session) (futago.JobSession, error) {
	cause := futago.JobTrigger{Kind: "manual", By: r.User, Values: of.Cause.Values, Due: of.Due, Nodes: of.Cause.Nodes}
	if like != nil {
		js := like.Start
		js.ID, js.StartedAt, js.Trigger, js.After, js.Alone = sessionID(r.ID), s.env.Now().UTC(), cause, "", false
		js.Work = &futago.JobWork{Uses: of.Uses, LogNames: of.LogNames, MakeUp: true}
		var err error
		js.Given, err = s.sealHidden(of, &js.Unit, js.Given)
		return js, cmp.Or(err, access.CheckStart(&js.Unit, js.Job, cause))
	}
	u, err := r.Replica.Store.JobUnit(ctx, of.Unit)
	if err != nil {
		return futago.JobSession{}, err
	}
	start := futago.JobStart{Unit: of.Unit, Job: of.Part, Variables: map[string]string{}}
	for _, v := range u.Variables {
		value, given := of.Given[v.Name]
		if v.Type == futago.JobTypeSecret && futago.Secret(value).Sealed() {
			value = engine.SealedText(futago.Secret(value))
		}
		if given && (v.Ask != "" || v.Job != "") {
			start.Variables[v.Name] = value
		}
	}
	if start.Variables, err = s.sealHidden(of, &u, start.Variables); err != nil {
		return futago.JobSession{}, err
	}
	return s.prepare(ctx, r.Replica, r.ID, start, cause, of.Day)
}

// sealHidden returns the values of an attempt at nested work. A password that an outer unit
// has passed on in clear is sealed, as that unit would pass it now.
func (s *Scheduler) sealHidden(of *work.Record, u *futago.JobUnit, given map[string]string) (map[string]string, error) {
	if of.Parent == "" {
		return given, nil
	}
	given = maps.Clone(given)
	for _, v := range u.Variables {
		value, isGiven := given[v.Name]
		takesSecret := v.Type == "" && v.Choices == nil && !secretvar.IsRead(&u.Job, v.Name)
		if !isGiven || !takesSecret || !of.Hides(v.Name) || strings.Contains(value, futago.SealedPrefix) {
			continue
		}
		v.Type = futago.JobTypeSecret
		sealed, err := s.seal(&futago.JobUnit{Variables: []futago.JobVariable{v}}, map[string]string{v.Name: value})
		if err != nil {
			return nil, err
		}
		given[v.Name] = engine.SealedText(futago.Secret(sealed[v.Name]))
	}
	return given, nil
}

// continueIn makes a prepared session run what a piece of work owes. It refuses a plan that may repeat a job unasked,
// or that waived work keeps from doing anything.
func continueIn(e *ledger.Entry, js *futago.JobSession, replica *task.Replica) (work.Plan, error) {
	plan := e.Continue(js, members(replica))
	return plan, cmp.Or(refuseUnknown(e, plan), refuseRenamed(e, js, plan), refuseNewJobs(e, plan), refuseWaived(e, plan))
}

// refuseWaived refuses a retry whose jobs all need nested work that was waived, at any depth.
func refuseWaived(e *ledger.Entry, plan work.Plan) error {
	if plan.Accepted != nil || len(e.Runnable()) == 0 {
		return nil
	}
	isOwed := func(id futago.JobID) bool { return e.Job(id) == nil || e.Job(id).State == work.Owed } // and not only repeated for a clean-up
	inner := innermost(e, nil)
	switch {
	case plan.GivenUp != nil && !slices.ContainsFunc(plan.Runs, isOwed):
		return needsWaived(e, plan.GivenUp...)
	case inner != e && inner.BehindWaiver() != nil:
		return needsWaived(inner, inner.BehindWaiver()...)
	}
	return nil
}

func needsWaived(e *ledger.Entry, jobs ...futago.JobID) error {
	return workfact.NeedsWaived.Error(futago.CodeConflict, e.ID, work.Arguments(jobs))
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
	inherited := js.Work.File
	plan := e.Continue(js, members(l.Replica))
	js.Work.File = inherited
	if plan.Unknown != nil {
		return workfact.Undecided.Error(futago.CodeInvalid, work.Names(plan.Unknown), e.Unit, e.ID)
	}
	return nil
}

// refuseOpen refuses while a session, other than one, works on a piece of work or on what it has started.
func refuseOpen(e *ledger.Entry, except string) error {
	for _, id := range e.Open {
		if id != except {
			return workfact.StillOpen.Error(futago.CodeConflict, id)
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
	if plan.Unknown != nil {
		return workfact.Undecided.Error(futago.CodeConflict, work.Names(plan.Unknown), e.Unit, e.ID)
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
