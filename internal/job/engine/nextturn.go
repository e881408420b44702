package engine

import "github.com/futago/futago/internal/futago"

// needsRepair reports whether any job has failed or was cut short.
func (s *session) needsRepair() bool {
	for i := range s.jobs {
		if j := &s.jobs[i]; j.unfinished() || j.Status == futago.JobWarning {
			return true
		}
	}
	return false
}

// hasNextTurn reports whether a job has ended, and a repair of another may make it wait again.
func (s *session) hasNextTurn(i int, needsRepair bool) bool {
	j := &s.jobs[i]
	return s.recovers() && i > 0 && j.State == futago.JobEnded && (needsRepair || j.WasHeld || j.WasSkip) && (!j.unfinished() || j.StartedAt.IsZero())
}

// forNextTurn reports whether a verb only prepares the next turn of such a job.
func (s *session) forNextTurn(i int, verb futago.JobVerb) bool {
	return (verb == futago.JobVerbHold || verb == futago.JobVerbSkip || verb == futago.JobVerbRelease) &&
		s.jobs[i].State == futago.JobEnded && s.hasNextTurn(i, s.needsRepair())
}

// unmetAgain reports whether the repair has failed for which an unmet job was held. The job then
// ends as it did before, so that its net reports the failure.
func (s *session) unmetAgain(i int) bool {
	j := &s.jobs[i]
	return j.State == futago.JobWaiting && j.Held && j.WasHeld && i > 0 && s.jobs[j.parent].open() && s.holder(j.parent) < 0 &&
		(s.verdict(i) == never || s.failedFinder(i) >= 0)
}

// prepareTurn holds, skips or releases such a job. Nothing runs until the job waits again.
func (s *session) prepareTurn(i int, verb futago.JobVerb, by string) *futago.Error {
	switch j := &s.jobs[i]; {
	case verb == futago.JobVerbHold:
		j.WasHeld = true
	case verb == futago.JobVerbSkip:
		j.WasSkip, j.SkipDetail = true, by
	case j.WasHeld:
		j.WasHeld = false
	case j.WasSkip:
		j.WasSkip, j.SkipDetail = false, ""
	default:
		return s.nothingToRelease(i)
	}
	s.changed(i)
	return nil
}

func (s *session) nothingToRelease(i int) *futago.Error {
	return refuse("job %s is neither held nor to be skipped", s.jobs[i].def.ID).WithAction("%s", s.releaseHint(i))
}
