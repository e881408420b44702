package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// A job with at_once rolls through its nodes. The first failure ends the round, and the nodes
// that have not had their turn stay waiting, for a repetition or a retry.

func rolls(def *futago.Job) bool { return def.AtOnce > 0 }

func (r *run) failed() bool { return r.State == futago.JobEnded && r.Status == futago.JobAbnormal }

// nextRolling returns the waiting runs that have a place now, by their priority.
func nextRolling(j *job) (next []int) {
	free := j.def.AtOnce - j.busy
	if free <= 0 {
		return nil
	}
	for n := range j.runs {
		if j.runs[n].failed() {
			return nil
		}
		if j.runs[n].State == futago.JobWaiting {
			next = append(next, n)
		}
	}
	slices.SortStableFunc(next, func(a, b int) int { return cmp.Compare(j.runs[b].Priority, j.runs[a].Priority) })
	return next[:min(len(next), free)]
}

// rollOn continues after the end of a job's n-th run. After a failure, no run starts that waits for a slot on its node.
func (s *session) rollOn(i, n int) {
	j := &s.jobs[i]
	j.runs[n].Attempts++
	s.mark(i)
	if !j.runs[n].failed() {
		return
	}
	for k := range j.runs {
		if j.runs[k].State == futago.JobQueued {
			attempts := j.runs[k].Attempts
			s.dequeueRun(i, k)
			j.runs[k].Attempts = attempts
		}
	}
}

// countsAttempts reports whether each node of a job gets all its repetitions, whichever round first reaches it.
func countsAttempts(def *futago.Job) bool {
	return rolls(def) && def.Repeat != nil && len(def.Repeat.Until) > 0
}

// attemptsUsed returns how many of its repetitions such a job has used: those of the failed node
// that has had most, or without one, those of the unfinished node that has had fewest.
func attemptsUsed(j *job) int {
	var failed, others []int
	for n := range j.runs {
		r := &j.runs[n]
		if r.failed() {
			failed = append(failed, r.Attempts)
		} else if r.State == futago.JobEnded && !slices.Contains(j.def.Repeat.Until, r.Status) {
			others = append(others, r.Attempts)
		}
	}
	switch {
	case failed != nil:
		return slices.Max(failed)
	case others != nil:
		return slices.Min(others)
	}
	return j.Times
}

// unreached says how many nodes a failed job has not started on, or returns "".
func unreached(j *job) string {
	count := 0
	for n := range j.runs {
		if j.runs[n].State == futago.JobWaiting {
			count++
		}
	}
	if !rolls(j.def) || count == 0 {
		return ""
	}
	return fmt.Sprintf("not started on %d of %d nodes", count, len(j.runs))
}
