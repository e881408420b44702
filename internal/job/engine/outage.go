package engine

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/outage"
)

// These are rules of apply from cluster version 5.
const (
	// catchUp is the time for agents to deliver their results after an outage. They retry every 5 seconds.
	catchUp = 15 * time.Second
	// usualDelivery is the age up to which a result has not waited.
	usualDelivery = time.Second
)

// caughtUp returns when the results are due that the latest outage has held back, or zero if the job started after it.
func (s *session) caughtUp(i int) time.Time {
	source, known := s.e.world.(outage.Source)
	if !known || s.ClusterVersion < clusterversion.V5 {
		return time.Time{}
	}
	list := source.Outages()
	if len(list) == 0 {
		return time.Time{}
	}
	resumed := list[len(list)-1].Until
	if !s.jobs[i].StartedAt.Before(resumed) || s.e.now.Before(resumed) {
		return time.Time{}
	}
	return resumed.Add(catchUp)
}

// backdate gives a run that has just ended the time of its result, if an outage has held that back.
func (s *session) backdate(i, n int, res *futago.RunResult) {
	j := &s.jobs[i]
	ended := res.EndedAt.UTC()
	earliest := j.StartedAt.Add(max(0, res.Elapsed.D())) // whatever the agent's clock says
	if ended.Before(earliest) {
		ended = earliest
	}
	waited := !res.EndedAt.IsZero() && s.e.now.Sub(ended) > usualDelivery
	if waited && ended.Before(s.caughtUp(i)) {
		j.runs[n].EndedAt = ended
		s.e.backdating = true
	}
}

// endOfWork returns when a job has ended that has nothing left to do.
func (s *session) endOfWork(i int) time.Time {
	if !s.e.backdating {
		return s.e.now
	}
	j := &s.jobs[i]
	ends := []time.Time{j.StartedAt}
	for n := range j.runs {
		ends = append(ends, j.runs[n].EndedAt)
	}
	for k := i + 1; k <= j.last; k++ {
		if !s.jobs[k].StartedAt.IsZero() {
			ends = append(ends, s.jobs[k].EndedAt)
		}
	}
	return slices.MaxFunc(ends, time.Time.Compare)
}

// awaitsResults reports whether a deadline that has come is judged later, because the job may have
// ended in an outage. One with an else waits only while no more work starts: see overrun.
func (s *session) awaitsResults(i int, d *futago.JobDeadline) bool {
	j := &s.jobs[i]
	if d.Must != "end" || j.State != futago.JobRunning {
		return false
	}
	// The decision is stored, because a change within a net does not have its deadlines looked at.
	due := &j.ResultsDue
	if d.Else != "" {
		due = &j.ElseDue
	}
	if !s.reached(i, *due) {
		return true
	}
	until := s.caughtUp(i)
	if !s.e.now.Before(until) || d.Else != "" && s.hasBacklog(i) {
		return false
	}
	*due = until
	s.changed(i)
	return !s.reached(i, until)
}

// hasBacklog reports whether a job has work that waits for a queue, a node or its next repetition.
func (s *session) hasBacklog(i int) bool {
	for k := i; k <= s.jobs[i].last; k++ {
		j := &s.jobs[k]
		if j.State == futago.JobQueued || j.Listing || j.Deferred || !j.NextAt.IsZero() {
			return true
		}
		if j.State == futago.JobRunning && (slices.ContainsFunc(j.runs, s.e.isBacklog) || unreached(j) != "") {
			return true
		}
	}
	return false
}

func (e *Engine) isBacklog(r run) bool {
	if r.Start == nil || r.State != futago.JobRunning {
		return r.State == futago.JobQueued
	}
	child := e.sessions[r.Child]
	return child == nil || child.jobs[0].State != futago.JobRunning || child.hasBacklog(0)
}

// triesNextNode reports whether a job that runs on one node at a time is about to order another run.
func (s *session) triesNextNode(i int) bool {
	j := &s.jobs[i]
	if s.ClusterVersion < clusterversion.V5 || !oneByOne(j.def) || j.busy > 0 || j.Stopping {
		return false
	}
	if j.turns == nil {
		j.turns = turns(j)
	}
	return len(j.turns) > 0
}

// overrun is called before a job starts more work, which proves that it and the jobs around it have
// not ended in time. It applies each else that waits for results, and reports whether there was one.
func (s *session) overrun(i int) (applied bool) {
	for ; i >= 0; i = s.jobs[i].parent {
		j := &s.jobs[i]
		for n, d := range j.def.Deadlines {
			waits := !j.ElseDue.IsZero() && d.Must == "end" && d.Else != "" && !slices.Contains(j.Passed, n)
			if by := s.by(i, &d); waits && !by.IsZero() && !s.e.now.Before(by) {
				s.miss(i, n, &d, by)
				applied = true
			}
		}
		if applied {
			j.ElseDue = time.Time{}
			return true
		}
	}
	if s.Trigger.Run == "" {
		return false
	}
	caller, k, _ := s.e.find(s.Trigger.Run)
	return caller != nil && caller.overrun(k)
}

// judgeAwaited reports the deadlines that have waited for a job's end, if that was too late. Their else has nothing left to act on.
func (s *session) judgeAwaited(i int) {
	j := &s.jobs[i]
	if j.ResultsDue.IsZero() && j.ElseDue.IsZero() {
		return
	}
	j.ResultsDue = time.Time{}
	j.ElseDue = time.Time{}
	for n, d := range j.def.Deadlines {
		by := s.by(i, &d)
		missed := d.Must == "end" && !by.IsZero() && !j.EndedAt.Before(by)
		if missed && !slices.Contains(j.Passed, n) {
			d.Else = ""
			s.miss(i, n, &d, by)
		}
	}
}
