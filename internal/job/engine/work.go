package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// keep gives a new session the runs that it takes over from earlier attempts at its work. A job
// whose runs have all ended takes its turn as usual, and ends by them without ordering anything.
func (s *session) keep() {
	for _, r := range s.Kept {
		i, found := s.index[r.Job]
		if !found {
			continue
		}
		j := &s.jobs[i]
		if r.Node == "" && !r.Resume && j.def.Repeat != nil {
			j.Times = j.def.Repeat.Times
		}
		if j.def.Jobs == nil {
			r.Session = s.ID
			j.runs = append(j.runs, run{SessionRun: r})
		}
	}
	s.Kept = nil
	begun := make([]bool, len(s.jobs))
	for i, j := range slices.Backward(s.jobs) {
		slices.SortFunc(j.runs, byNode)
		for n := range j.runs {
			s.changedRun(i, n)
			begun[i] = begun[i] || j.runs[n].From != "" || j.runs[n].Accepted != ""
		}
		if begun[i] && j.parent >= 0 {
			begun[j.parent] = true
		}
		s.jobs[i].Held = j.Held && !begun[i]
	}
	for _, l := range s.links { // what has begun was released, and has had its conditions met
		if begun[l.i] {
			s.jobs[l.i].Met = append(s.jobs[l.i].Met, l.n)
		}
	}
}

// accepted returns who has counted the job as done before the session began, or "".
func (j *job) accepted() string {
	if len(j.runs) != 1 {
		return ""
	}
	return j.runs[0].Accepted
}

// allKept reports whether a job or net has results, and all of them are from earlier sessions.
func (s *session) allKept(i int) bool {
	if s.Work == nil || !s.Work.Continues {
		return false
	}
	kept := false
	for k := i; k <= s.jobs[i].last; k++ {
		for n := range s.jobs[k].runs {
			if s.jobs[k].runs[n].From == "" {
				return false
			}
			kept = true
		}
	}
	return kept
}

// otherAttempt refuses to open a session while another is open for the same work.
func (e *Engine) otherAttempt(s *futago.JobSession) *futago.Error {
	open := ""
	for id, other := range e.sessions {
		if id != s.ID && sameWork(s, &other.JobSession) && !other.over() {
			open = max(open, id)
		}
	}
	if open == "" {
		return nil
	}
	return refuse("session %s is still open for the same work", open).WithAction("wait for that session, or stop it")
}

// HeldAttempt returns the session of the same work that a lost history has held, or "".
func (e *Engine) HeldAttempt(s *futago.JobSession) (held string) {
	for id, other := range e.sessions {
		whole := &other.jobs[0]
		if whole.Held && !whole.Lost.IsZero() && !other.over() && sameWork(s, &other.JobSession) {
			held = max(held, id)
		}
	}
	return held
}

func sameWork(a, b *futago.JobSession) bool {
	return a.Work != nil && b.Work != nil && a.Work.ID == b.Work.ID
}

// lateAttempt is how long after its due time a new attempt at a session makes up a past run.
const lateAttempt = 24 * time.Hour

// otherDay reports whether an end in another session makes up a run that a condition does not
// wait for: one of another business day, which was not due within the condition's period either.
func (s *session) otherDay(l link, ended *futago.SessionJob) bool {
	if s.ClusterVersion < clusterversion.V4 {
		return false
	}
	var other futago.JobSession
	open := s.e.sessions[ended.Session]
	if open != nil {
		other = open.JobSession
	} else {
		stored, found := s.e.stored(ended.Session)
		if !found {
			return false
		}
		other = stored.Start
	}
	isNarrower := len(other.Trigger.Nodes) > 0 && !slices.Equal(other.Trigger.Nodes, s.Trigger.Nodes) // it has not done the day's work
	if isNarrower || s.awaitsOwnDay(l, &other) {
		return true
	}
	before := s.Due().Sub(other.Due())
	if other.Day == s.Day || (before >= 0 && before <= l.when.Within.D()) {
		return false
	}
	began := s.e.wholeOf(other.ID).StartedAt
	if ended.Forced {
		began = ended.StartedAt
	}
	return batch.ForDay(other.Trigger) || (other.Work != nil && other.Work.MakeUp) || began.Sub(other.Due()) > lateAttempt
}

// makesUp reports whether the session is an attempt at the same work and the same jobs as another.
func (s *session) makesUp(other *futago.JobSession) bool {
	switch {
	case s.jobs[0].Job != cmp.Or(other.Job, other.Unit.ID):
		return false
	case s.Work == nil || other.Work == nil:
		return sameRunV3(other, &s.JobSession)
	}
	return s.ID != other.ID && sameWork(&s.JobSession, other)
}

// awaitsOwnDay reports whether a session of another day cannot stand for this one's: both use
// their day, and the other unit has unfinished work for this day, or has left it out.
func (s *session) awaitsOwnDay(l link, other *futago.JobSession) bool {
	usesDay := func(x *futago.JobSession) bool { return x.Work != nil && work.Dated(work.Inputs(x)) }
	applies := s.ClusterVersion >= clusterversion.V5 && other.Day != s.Day && other.Unit.ID != s.Unit.ID
	if !applies || !usesDay(&s.JobSession) || !usesDay(other) {
		return false
	}
	for _, o := range s.e.sessions {
		if o.Unit.ID == other.Unit.ID && o.Day == s.Day && !o.over() {
			return true
		}
	}
	debts, known := s.e.world.(batch.Debts)
	if !known {
		return false
	}
	// A session before midnight may wait for a run after it. That run is the next day's if the same
	// one a day earlier would have been within the condition's period.
	later := other.Day > s.Day && other.Due().Sub(s.Due())+l.when.Within.D() >= 24*time.Hour
	return debts.Owes(other.Unit.ID, s.Day) || (later && debts.Lacks(other.Unit.ID, s.Day))
}

// sameTrigger reports whether another session is of this one's trigger, or continues its work.
func (s *session) sameTrigger(o *session) bool {
	continues := s.ClusterVersion >= clusterversion.V5 && o.Trigger.Kind == "manual" && o.Trigger.Values["name"] == s.Trigger.By
	return continues || (o.Trigger.Kind == s.Trigger.Kind && o.Trigger.By == s.Trigger.By)
}
