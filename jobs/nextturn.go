package jobs

import "github.com/futago/futago"

// missedTurn reports whether a job was unmet or cut short before it began, so that a repair may still run it.
func (s *session) missedTurn(i int) bool {
	j := &s.jobs[i]
	return s.recovers() && i > 0 && j.State == futago.JobEnded && j.StartedAt.IsZero() && j.Reason != futago.JobSkipped
}

// forNextTurn reports whether a verb only prepares the next turn of a job that ended without one.
func (s *session) forNextTurn(i int, verb futago.JobVerb) bool {
	return s.missedTurn(i) && (verb == futago.JobVerbHold || verb == futago.JobVerbSkip || verb == futago.JobVerbRelease)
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
