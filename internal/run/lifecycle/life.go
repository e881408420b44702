package lifecycle

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// Start answers a request for the start of r, nil for "yes", and reports whether r
// changed. There is one way to a yes that is not a repetition: an order whose time has
// not run out.
func Start(r *futago.Run, s *futago.RunStart, at time.Time) (changed bool, refused *futago.Error) {
	no := func(format string, args ...any) *futago.Error {
		return futago.Errorf(futago.CodeConflict, "run %s "+format, append([]any{r.Name}, args...)...)
	}
	switch {
	case s.Request == "" || s.Facility != r.Facility:
		return false, futago.Errorf(futago.CodeInvalid, "a request %q to start run %s on node %s", s.Request, r.Name, s.Facility)
	case r.State == futago.RunStateGranted && r.Request != s.Request:
		return false, no("was granted to another request, of agent instance %s", r.Instance)
	case r.State == futago.RunStateGranted && r.Stop != nil:
		return false, no("is to be stopped")
	case r.State == futago.RunStateGranted:
		return false, nil
	case r.State.Over():
		return false, no("is over: %s", r.State)
	case expire(r, at):
		return true, no("had to start before %s", r.Batch.StartBefore.Format(time.RFC3339))
	}
	r.State, r.GrantedAt = futago.RunStateGranted, at
	r.Request, r.Instance, r.Agent = s.Request, s.Instance, s.Agent
	return true, nil
}

// expire ends an order whose time has run out, and reports whether it did.
func expire(r *futago.Run, at time.Time) bool {
	if r.State != futago.RunStateOrdered || at.Before(r.Batch.StartBefore) {
		return false
	}
	r.State, r.EndedAt = futago.RunStateExpired, at
	return true
}

// stop ends a run that was not started, and has the agent end one that may have been.
// By force that one is over, too: nobody waits for its agent any more.
func stop(r *futago.Run, s futago.RunStop) (changed bool) {
	switch {
	case r.State == futago.RunStateOrdered:
		r.State, r.EndedAt = futago.RunStateStopped, s.At
	case r.State == futago.RunStateGranted && s.Force:
		r.State, r.EndedAt = futago.RunStateIndeterminate, s.At
	case r.State == futago.RunStateGranted && r.Stop == nil:
	default:
		return false
	}
	r.Stop = &s
	return true
}

// End takes an agent's result, and reports whether r changed. The first one of the request that was granted, or of a
// run that nobody asked to start, is the end; what else says that something ran is
// evidence.
func End(r *futago.Run, res *futago.RunResult, at time.Time) (changed bool, refused *futago.Error) {
	if r.Facility != res.Facility {
		return false, futago.Errorf(futago.CodeInvalid, "node %s has a result of run %s", res.Facility, r.Name)
	}
	its := r.Request == "" || res.Request == "" || r.Request == res.Request
	switch {
	case its && !r.State.Over():
		r.State, r.EndedAt, r.Result = after(res.End), at, res
	case r.Evidence == nil && res.End != futago.RunNotStarted && !same(r.Result, res):
		r.Evidence = res
	default:
		return false, nil
	}
	return true, nil
}

// after is the state that an end leads to.
func after(e futago.RunEnd) futago.RunState {
	switch e {
	case futago.RunExited, futago.RunSignalled:
		return futago.RunStateEnded
	case futago.RunNotStarted:
		return futago.RunStateRefused
	default:
		return futago.RunStateIndeterminate
	}
}

// same reports whether b repeats a.
func same(a, b *futago.RunResult) bool {
	return a != nil && a.Request == b.Request && a.End == b.End && a.ExitCode == b.ExitCode && a.Signal == b.Signal &&
		a.EndedAt.Equal(b.EndedAt) && a.Stdout.Size == b.Stdout.Size && a.Stderr.Size == b.Stderr.Size
}
