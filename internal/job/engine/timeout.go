package engine

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// knowsStarts reports whether the session stores when its runs have begun on their nodes.
func (s *session) knowsStarts() bool { return s.ClusterVersion >= clusterversion.V8 }

// Began takes the start of a run on its node. One that is no longer waited for changes nothing.
func (e *Engine) Began(now time.Time, name string) Effects {
	e.advanceWithin(now, resultBudget)
	s, i, n := e.find(name)
	if s == nil || !s.knowsStarts() || !s.jobs[i].runs[n].awaitsAgent() {
		return e.done()
	}
	s.jobs[i].runs[n].BeganAt = now
	s.changedRun(i, n)
	for k := i; k >= 0 && s.jobs[k].BeganAt.IsZero(); k = s.jobs[k].parent {
		s.jobs[k].BeganAt = now
		s.changed(k)
	}
	if s.jobs[i].def.Timeout > 0 {
		s.mark(i)
	}
	return e.done()
}

// underWay reports whether a run is ordered, and nothing is known of its end.
func (r *run) underWay() bool { return r.State == futago.JobRunning && r.End == "" }

// awaitsAgent reports whether a run is ordered, and has not begun on its node.
func (r *run) awaitsAgent() bool { return r.underWay() && r.Node != "" && r.BeganAt.IsZero() }

// timeouts stops the runs of a job that have reached its timeout.
func (s *session) timeouts(i int) {
	j := &s.jobs[i]
	if j.def.Timeout == 0 || j.Stopping || j.Deferred {
		return
	}
	for n := range j.runs {
		r := &j.runs[n]
		limited := r.underWay() && !r.BeganAt.IsZero() && r.TimedOutAt.IsZero()
		if !limited || !s.reached(i, r.BeganAt.Add(j.def.Timeout.D())) {
			continue
		}
		if s.afford(i, 1, haltCost+sizeCost(j.def)) == 0 {
			return
		}
		r.TimedOutAt = s.e.now
		s.changedRun(i, n)
		s.e.act(Action{Stop: &Stop{Run: r.Run}})
	}
}

// timedOut reports whether the stop at a run's timeout may have reached it. That is not so if the
// result was only late, by both of the agent's clocks, or if the stop has not left the manager.
func (s *session) timedOut(r *run, res *futago.RunResult) bool {
	if r.TimedOutAt.IsZero() || r.TimedOutAt.Equal(s.e.now) {
		return false
	}
	safelyBefore := r.TimedOutAt.Add(-usualDelivery)
	endedBefore := !res.EndedAt.IsZero() && res.EndedAt.Before(safelyBefore) && r.BeganAt.Add(res.Elapsed.D()).Before(safelyBefore)
	return !endedBefore
}

// afterTimeout returns the result of a run that its timeout has stopped. One that claims success
// may not have finished its work, so its outcome is unknown.
func (s *session) afterTimeout(def *futago.Job, res futago.RunResult) *futago.RunResult {
	limit := def.Timeout.D()
	switch {
	case res.End == futago.RunExited && s.statusOf(def, res.ExitCode) != futago.JobAbnormal:
		res.End = futago.RunIndeterminate
		res.Detail = fmt.Sprintf("it exited with %d while it was being stopped at its timeout of %s", res.ExitCode, limit)
	case res.End == futago.RunIndeterminate:
	default:
		res.Detail = fmt.Sprintf("stopped at its timeout of %s", limit)
	}
	return &res
}
