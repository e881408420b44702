package access

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

func binds(j *futago.Job, user string) bool {
	return j.Approval != nil && j.Approval.Binding && !slices.Contains(j.Approval.Users, user)
}

func approversOnly(j *futago.Job, action string) error {
	return futago.Errorf(futago.CodeForbidden, "approval %s is binding, so only %q may %s", j.ID, j.Approval.Users, action)
}

// CheckApprover refuses an action unless every binding approval of the unit names the user.
func CheckApprover(u *futago.JobUnit, user, action string) error {
	for j := range allJobs(&u.Job) {
		if binds(j, user) {
			return approversOnly(j, action)
		}
	}
	return nil
}

// CheckOperation refuses an operation that could get a job session past a binding approval.
// Forcing or ending any job could, because other jobs may wait for that one.
func CheckOperation(s *futago.JobSession, states []futago.SessionJob, op futago.JobOperation, user string) error {
	switch op.Verb {
	case futago.JobVerbApprove, futago.JobVerbDeny, futago.JobVerbHold, futago.JobVerbRelease, batch.Resume:
		return nil
	case futago.JobVerbStop:
		if op.Value == nil && (op.Job == "" || op.Job == s.Unit.ID) {
			return nil
		}
	default:
	}
	for j := range allJobs(&s.Unit.Job) {
		approved := func(st futago.SessionJob) bool {
			return st.Job == j.ID && st.State == futago.JobEnded && st.Reason == futago.JobRan && st.Value == 0
		}
		if binds(j, user) && (op.Job == j.ID || !slices.ContainsFunc(states, approved)) {
			return approversOnly(j, string(op.Verb)+" this job now")
		}
	}
	return nil
}

// CheckStart refuses to start a part of a unit, which would not wait for its binding approvals.
func CheckStart(u *futago.JobUnit, part futago.JobID, by futago.JobTrigger) error {
	if part == "" || part == u.ID {
		return nil
	}
	if by.Kind != "manual" {
		by.By = "" // a trigger may be named like an approver
	}
	if err := CheckApprover(u, by.By, "start a part of this job unit"); err == nil || by.Kind == "manual" {
		return err
	}
	return futago.Errorf(futago.CodeInvalid, "job unit %s has a binding approval, so triggers and jobs can only start all of it", u.ID)
}
