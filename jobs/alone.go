package jobs

import "github.com/futago/futago"

// overlap refuses to start or resume a session of a unit that must run alone while another is open.
func (e *Engine) overlap(s *futago.JobSession) *futago.Error {
	if !s.Unit.Alone {
		return nil
	}
	open := ""
	for id, other := range e.sessions {
		if id != s.ID && other.Unit.ID == s.Unit.ID && other.jobs[0].State != futago.JobEnded {
			open = max(open, id)
		}
	}
	if open == "" {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "unit %q runs alone, and its session %s is still open", s.Unit.ID, open).WithAction("wait for that session, or stop it")
}
