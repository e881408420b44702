package engine

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Tree returns the jobs of a session, made from its stored parts, with what each of them
// waits for. It is empty when the parts are not of one session.
func Tree(now time.Time, start futago.JobSession, jobs []futago.SessionJob, runs []futago.SessionRun) futago.SessionTree {
	e := New(nil)
	e.Load(start, jobs, runs)
	s := e.sessions[start.ID]
	if s == nil {
		return futago.SessionTree{}
	}
	return s.tree(now, 0, s.needsRepair())
}

func (s *session) tree(now time.Time, i int, needsRepair bool) futago.SessionTree {
	j := &s.jobs[i]
	t := futago.SessionTree{SessionJob: j.SessionJob, Name: j.def.Name, NextTurn: s.hasNextTurn(i, needsRepair), Waits: append(s.before(i), s.waits(now, i)...)}
	for n := range j.runs {
		t.Runs = append(t.Runs, j.runs[n].SessionRun)
	}
	for k := i + 1; k <= j.last; k = s.jobs[k].last + 1 {
		t.Jobs = append(t.Jobs, s.tree(now, k, needsRepair))
	}
	return t
}

// before returns the jobs that have to end first, while it is their net's turn.
func (s *session) before(i int) (list []futago.JobWait) {
	j := &s.jobs[i]
	if i == 0 || j.State != futago.JobWaiting || !s.jobs[j.parent].open() || s.holder(i) >= 0 {
		return nil
	}
	for k := range s.jobs {
		if s.jobs[k].State != futago.JobEnded && slices.Contains(s.jobs[k].after, i) {
			list = append(list, futago.JobWait{Job: j.def.ID, For: "job", Detail: string(s.jobs[k].def.ID)})
		}
	}
	return list
}
