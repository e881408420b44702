package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// verdict is what conditions come to. A group of all is as good as its worst one, a group
// of any as its best.
type verdict int

const (
	never verdict = iota
	open
	met
)

// verdict judges the conditions of a job. The first one of a session has none: whoever
// starts a part of a unit wants it to run.
func (s *session) verdict(i int) verdict {
	if i == 0 {
		return met
	}
	links := 0
	return s.judge(i, s.jobs[i].def.When, &links)
}

// judge looks at every condition, so that each link has its number and each time its alarm.
func (s *session) judge(i int, w *futago.JobCondition, links *int) verdict {
	switch {
	case w == nil:
		return met
	case w.All != nil:
		v := met
		for k := range w.All {
			v = min(v, s.judge(i, &w.All[k], links))
		}
		return v
	case w.Any != nil:
		v := never
		for k := range w.Any {
			v = max(v, s.judge(i, &w.Any[k], links))
		}
		return v
	case w.Unit != "":
		*links++
		return decided(slices.Contains(s.jobs[i].Met, *links-1), open)
	case w.Job != "":
		k, ok := s.index[w.Job]
		if ok && !decides(w, &s.jobs[k].SessionJob) {
			return open
		}
		return decided(ok && fits(w, &s.jobs[k].SessionJob), never)
	case w.Variable != "":
		if k := s.source(w.Variable); k >= 0 && !decides(w, &s.jobs[k].SessionJob) {
			return open
		}
		// An unusable value rules nothing out. The job fails at its turn, see undecidable.
		return decided(s.unusable(w.Variable) != nil || s.compare(i, w), never)
	case w.Time != "":
		return decided(s.reached(i, s.Clock[w.Time]), open)
	default:
		return decided(s.reached(i, s.origin().Add(w.Elapsed.D())), open)
	}
}

func decided(yes bool, no verdict) verdict {
	if yes {
		return met
	}
	return no
}

// decides reports whether a job has an end that counts for a condition.
func decides(w *futago.JobCondition, j *futago.SessionJob) bool {
	return j.State == futago.JobEnded && (!w.UnlessStopped || j.Reason != futago.JobStopped)
}

// fits reports whether an end is what a condition asks for.
func fits(w *futago.JobCondition, j *futago.SessionJob) bool {
	if w.Values != "" && (j.Status == "" || !w.Values.Has(j.Value)) {
		return false
	}
	if w.Ended == nil {
		return w.Values != "" || j.Status == futago.JobNormal
	}
	return slices.Contains(w.Ended, futago.JobAny) || slices.Contains(w.Ended, j.Status)
}

// result is how a job ends by itself, once nothing in it is under way.
func (s *session) result(i int) end {
	if s.jobs[i].def.Jobs == nil {
		return s.runsResult(i)
	}
	seen := make([]bool, len(s.jobs))
	worst := futago.JobNormal
	decides := s.jobs[i].def.DecidedBy
	for k := i + 1; k <= s.jobs[i].last; k = s.jobs[k].last + 1 {
		isOwed := s.SafeDefaults && s.jobs[k].unfinished()
		byDefault := decides == nil && (!s.jobs[k].inner || isOwed)
		if byDefault || slices.Contains(decides, s.jobs[k].def.ID) {
			worst = worse(worst, s.weight(k, seen))
		}
	}
	value := map[futago.JobStatus]int{futago.JobWarning: 1, futago.JobAbnormal: -1}[worst]
	return end{reason: futago.JobRan, status: s.statusOf(s.jobs[i].def, value), value: &value}
}

// weight is what a job means for the end of its net. In place of one that could not run,
// those count for which it waited.
func (s *session) weight(i int, seen []bool) futago.JobStatus {
	j := &s.jobs[i]
	if j.unfinished() && s.recovers() {
		return futago.JobAbnormal // also if it was stopped before its turn
	}
	if seen[i] || j.Status != "" {
		return j.Status
	}
	seen[i] = true
	worst := futago.JobNormal
	j.def.When.Each(func(w *futago.JobCondition) {
		if k, ok := s.index[w.Job]; ok && w.Unit == "" {
			worst = worse(worst, s.weight(k, seen))
		}
	})
	for _, k := range j.finders {
		worst = worse(worst, s.weight(k, seen))
	}
	return worst
}

// rank orders statuses from good to bad.
func rank(s futago.JobStatus) int {
	return slices.Index([]futago.JobStatus{futago.JobNormal, futago.JobWarning, futago.JobAbnormal}, s)
}

// worse returns the worse of two statuses.
func worse(a, b futago.JobStatus) futago.JobStatus {
	if rank(b) > rank(a) {
		return b
	}
	return a
}

// lookBack meets the conditions that an end in another session met before this one began.
func (s *session) lookBack() {
	for _, l := range s.links {
		for _, j := range s.e.world.Ended(l.when.Unit, l.job(), s.StartedAt.Add(-l.when.Within.D())) {
			s.link(l, &j)
		}
	}
}

// job is the one that a link waits for; that of a whole unit has the unit's id.
func (l *link) job() futago.JobID {
	if l.when.Job == "" {
		return l.when.Unit
	}
	return l.when.Job
}

// link notes an end in another session, if it is what the condition asks for.
func (s *session) link(l link, ended *futago.SessionJob) {
	if ended.Kept { // the session that ran it has its real end
		return
	}
	if j := &s.jobs[l.i]; ended.Session != s.ID && !slices.Contains(j.Met, l.n) && decides(l.when, ended) && fits(l.when, ended) && !s.otherDay(l, ended) {
		j.Met = append(slices.Clip(j.Met), l.n)
		s.changed(l.i)
		s.mark(l.i)
	}
}

// tell lets other sessions know that a job has ended.
func (e *Engine) tell(of *session, i int) {
	j := &of.jobs[i]
	for _, id := range e.linked {
		s := e.sessions[id]
		for _, l := range s.links {
			if l.when.Unit == of.Unit.ID && l.job() == j.def.ID {
				s.link(l, &j.SessionJob)
			}
		}
	}
}

// deadlines does what follows when a job has not started or ended in time.
func (s *session) deadlines(i int) {
	for n, d := range s.jobs[i].def.Deadlines {
		j := &s.jobs[i]
		if j.State == futago.JobEnded || d.Must == "start" && j.State == futago.JobRunning || slices.Contains(j.Passed, n) {
			continue
		}
		by := s.by(i, &d)
		if by.IsZero() || !s.reached(i, by) || s.awaitsResults(i, &d) {
			continue
		}
		s.miss(i, n, &d, by)
	}
}

// miss reports a job's n-th deadline, and does its else.
func (s *session) miss(i, n int, d *futago.JobDeadline, by time.Time) {
	j := &s.jobs[i]
	j.Passed = append(slices.Clip(j.Passed), n)
	s.changed(i)
	text := fmt.Sprintf("%s did not %s by %s", s.title(i), d.Must, by.Format(time.RFC3339))
	if slices.Contains(j.Late, d.Must) { // this wording raises no alert
		text = fmt.Sprintf("%s also missed its deadline %s", s.title(i), by.Format(time.RFC3339))
	} else if slices.Contains(j.def.Notify, "late") {
		j.Late = append(slices.Clip(j.Late), d.Must)
	}
	if d.Else != "" {
		text += "; now: " + string(d.Else)
	}
	s.report(futago.SeverityWarning, i, text)
	if d.Else != "" {
		if refused := s.operate(i, futago.JobOperation{Verb: d.Else, By: "its deadline"}); refused != nil {
			s.report(futago.SeverityWarning, i, refused.Error())
		}
	}
}

// by is when a deadline passes, zero when that depends on a start that has not been.
func (s *session) by(i int, d *futago.JobDeadline) time.Time {
	switch {
	case d.Time != "":
		return s.Clock[d.Time]
	case s.origin().IsZero():
		return time.Time{}
	case d.Elapsed != 0:
		return s.origin().Add(d.Elapsed.D())
	case s.jobs[i].StartedAt.IsZero():
		return time.Time{}
	default:
		return s.jobs[i].StartedAt.Add(d.Running.D())
	}
}

// excuse takes the deadlines as met that have passed before a job could do anything about
// them: whoever starts it on the next day wants it to run.
func (s *session) excuse(i int) {
	j := &s.jobs[i]
	j.Passed, j.Late = nil, nil
	for n, d := range j.def.Deadlines {
		if by := s.by(i, &d); !by.IsZero() && !s.e.now.Before(by) {
			j.Passed = append(j.Passed, n)
		}
	}
}
