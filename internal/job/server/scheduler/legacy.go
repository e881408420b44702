package scheduler

import (
	"cmp"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/task"
)

// withOldPreconditions checks the preconditions of a start below cluster version 6, where apply
// cannot, and returns the operation without them.
func withOldPreconditions(replica *task.Replica, s *batch.Session, op futago.JobOperation) (futago.JobOperation, error) {
	if replica.Machine.Version() >= clusterversion.V6 {
		return op, nil
	}
	failed := slices.ContainsFunc(s.Runs, func(r futago.SessionRun) bool { return s.Job(r.Job).Status == futago.JobAbnormal })
	if op.IfFailed && !failed {
		return op, futago.Errorf(futago.CodeConflict, "the session has no failed job, so nothing was started").WithAction("see futago session %s", op.Session)
	}
	if op.IfUnknown {
		within := batch.Find(&s.Start.Unit.Job, op.Job)
		jobs := slices.DeleteFunc(undecided(s), func(id futago.JobID) bool { return batch.Find(within, id) == nil })
		if len(jobs) == 0 {
			return op, futago.Errorf(futago.CodeConflict, "job %q has no unknown outcome, so it was not started", cmp.Or(op.Job, s.Start.Unit.ID)).
				WithAction("see futago session %s", op.Session)
		}
		op.Job = jobs[0]
	}
	op.IfUnknown, op.IfFailed = false, false
	return op, nil
}
