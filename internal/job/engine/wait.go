package engine

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// Waits returns what a session waits for that has not ended, in the order of its jobs.
// There is always something. An engine without a World will do, that has loaded the session.
func (e *Engine) Waits(now time.Time, session string) (list []futago.JobWait) {
	s := e.sessions[session]
	if s == nil {
		return nil
	}
	for i := range s.jobs {
		list = append(list, s.waits(now, i)...)
	}
	return list
}

func (s *session) waits(now time.Time, i int) []futago.JobWait {
	j := &s.jobs[i]
	one := func(what string, until time.Time, detail string) []futago.JobWait {
		return []futago.JobWait{{Job: j.def.ID, For: what, Until: until, Detail: detail}}
	}
	switch {
	case j.State == futago.JobEnded, j.State != futago.JobRunning && j.parent >= 0 && !s.jobs[j.parent].open():
		return nil
	case j.Deferred:
		return one("time", now, "it continues with more nodes")
	case j.Held:
		return one("person", time.Time{}, "it is held")
	case j.HeldBy != "":
		return one("session", time.Time{}, "the release of session "+j.HeldBy)
	case s.holder(i) >= 0 && (j.State != futago.JobRunning || !j.NextAt.IsZero()):
		return nil
	case j.State == futago.JobQueued:
		return one("room", time.Time{}, "queue "+j.def.Queue)
	case !j.NextAt.IsZero():
		return one("time", j.NextAt, "it is repeated")
	case j.State == futago.JobWaiting && i == 0 && s.origin().IsZero():
		return one("session", time.Time{}, "the success of session "+s.After)
	case j.State == futago.JobWaiting && i == 0 && s.takesTurns():
		return one("session", time.Time{}, "the running session of unit "+string(s.Unit.ID))
	case j.State == futago.JobWaiting:
		var list []futago.JobWait
		j.def.When.Each(func(w *futago.JobCondition) {
			if w.Time != "" && now.Before(s.Clock[w.Time]) {
				list = append(list, one("time", s.Clock[w.Time], "")...)
			}
			if at := s.origin().Add(w.Elapsed.D()); w.Elapsed != 0 && now.Before(at) {
				list = append(list, one("time", at, "")...)
			}
			if k := s.stoppedSource(w); k >= 0 {
				list = append(list, one("person", time.Time{}, fmt.Sprintf("job %s was stopped; resume or end it", s.jobs[k].def.ID))...)
			}
			if w.Unit == s.Unit.ID && w.Job == "" && w.Values == batch.NoValue {
				list = append(list, one("session", time.Time{}, "an operator's start or end if its conditions fail")...)
			} else if w.Unit != "" {
				l := link{when: w}
				list = append(list, one("session", time.Time{}, fmt.Sprintf("job %s of unit %s", l.job(), w.Unit))...)
			}
		})
		return list
	}
	return s.runWaits(i)
}

// stoppedSource returns the stopped job of this session that keeps a condition open, or -1.
func (s *session) stoppedSource(w *futago.JobCondition) int {
	k, known := s.index[w.Job]
	if !known {
		k = s.source(w.Variable)
	}
	if k < 0 || w.Unit != "" || s.jobs[k].State != futago.JobEnded || decides(w, &s.jobs[k].SessionJob) {
		return -1
	}
	return k
}

// runWaits says what the runs of a job wait for.
func (s *session) runWaits(i int) (list []futago.JobWait) {
	j := &s.jobs[i]
	for n := range j.runs {
		r := &j.runs[n]
		w := futago.JobWait{Job: j.def.ID, Node: r.Node, For: "run", Detail: r.Run}
		switch {
		case r.State == futago.JobQueued:
			w.For, w.Detail = "room", "node "+string(r.Node)
		case r.State != futago.JobRunning:
			continue
		case j.def.Approval != nil, r.End == futago.RunIndeterminate:
			w.For, w.Detail = "person", r.Detail
		default:
			w.Agent = s.knowsStarts() && r.awaitsAgent() && j.def.Monitor == nil && j.def.Balancer.IsZero()
		}
		list = append(list, w)
	}
	return list
}
