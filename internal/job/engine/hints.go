package engine

import (
	"cmp"
	"fmt"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// advisesRepair reports whether refusals name retry and accept. They are replicated state, so
// older sessions keep the wording of their release.
func (s *session) advisesRepair() bool { return s.ClusterVersion >= clusterversion.V6 }

func (s *session) repairHint() string {
	return fmt.Sprintf("use futago job retry %[1]s, or futago job accept %[1]s JOB", s.ID)
}

// orRepairHint returns the advice of earlier releases for their sessions, and otherwise repairHint.
func (s *session) orRepairHint(format string, args ...any) string {
	if s.advisesRepair() {
		return s.repairHint()
	}
	return fmt.Sprintf(format, args...)
}

// insteadOf suggests an alternative to an operation that a job's state does not allow.
func (s *session) insteadOf(i int, verb futago.JobVerb) string {
	j := &s.jobs[i]
	if s.advisesRepair() && j.unfinished() {
		return s.repairHint()
	}
	if s.recovers() && verb == futago.JobVerbSkip && j.unfinished() {
		return fmt.Sprintf("to continue without it, use futago session end %s %s --value 0", s.ID, j.Job)
	}
	if s.recovers() && j.unfinished() {
		return fmt.Sprintf("to retry what has failed, use futago session resume %s", s.ID)
	}
	return fmt.Sprintf("use one of %q", Verbs(j.State))
}

// releaseHint names the first held job in a net, if any.
func (s *session) releaseHint(i int) string {
	for k := i + 1; s.recovers() && k <= s.jobs[i].last; k++ {
		if j := &s.jobs[k]; j.Held && j.State != futago.JobEnded {
			return fmt.Sprintf("to release the held job, use futago session release %s %s", s.ID, j.Job)
		}
	}
	return ""
}

// insteadOfResume suggests an alternative to a resume that finds nothing to retry.
func (s *session) insteadOfResume(i int) string {
	if s.advisesRepair() && !s.over() {
		return cmp.Or(s.releaseHint(i), "it is already running; follow it with futago session "+s.ID)
	}
	if s.advisesRepair() {
		return cmp.Or(s.releaseHint(i), s.repairHint())
	}
	return cmp.Or(s.releaseHint(i), s.innerFailureHint(i), s.warningHint(i),
		"rerun a job with futago session start, or set its result with futago session end")
}

// innerFailureHint names the first failed job in a net that a resume would retry, if any.
func (s *session) innerFailureHint(i int) string {
	for k := i + 1; k <= s.jobs[i].last; k++ {
		if j := &s.jobs[k]; j.unfinished() && j.Status == futago.JobAbnormal && s.newRetries().closedNet(k) < 0 && !s.planResume(k).empty() {
			return fmt.Sprintf("to retry the failed job of an inner net, use futago session resume %s %s", s.ID, j.Job)
		}
	}
	return ""
}

// warningHint names the first job that ran and ended with a warning, if any. A resume never retries it.
func (s *session) warningHint(i int) string {
	for k := i; k <= s.jobs[i].last; k++ {
		if j := &s.jobs[k]; j.def.Jobs == nil && j.Reason == futago.JobRan && j.Status == futago.JobWarning && s.newRetries().closedNet(k) < 0 {
			return fmt.Sprintf("to rerun the job that ended with a warning, use futago session start %[1]s %[2]s; to accept its result, use futago session end %[1]s %[2]s --value 0", s.ID, j.Job)
		}
	}
	return ""
}

// closedNetHint suggests how to resume a job in a closed net. A resume of the session leaves out a net that was set to a success.
func (s *session) closedNetHint(net int) string {
	if j := &s.jobs[net]; j.overruled() && !j.unfinished() && s.newRetries().closedNet(net) < 0 {
		return fmt.Sprintf("to retry the failed job of an inner net, use futago session resume %s %s", s.ID, j.Job)
	}
	return "resume the whole session"
}
