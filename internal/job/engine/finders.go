package engine

import (
	"iter"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/run/found"
)

// failedFinder returns a job that has failed, or was kept from running by a failure, and whose value
// job i uses without admitting that. It returns -1 for none.
func (s *session) failedFinder(i int) int {
	for _, k := range s.jobs[i].finders {
		finder := &s.jobs[k]
		if finder.State == futago.JobEnded && !batch.Succeeded(&finder.SessionJob) && s.followsFailure(k, map[int]bool{}) && !s.admitsFailure(i, k) {
			return k
		}
	}
	return -1
}

// followsFailure reports whether a job has failed, or a failure has made it or a net around it unmet.
// It looks only at what has ruled the job out, because its other predecessors may end in any order.
func (s *session) followsFailure(k int, seen map[int]bool) bool {
	j := &s.jobs[k]
	if seen[k] {
		return false
	}
	seen[k] = true
	if j.unfinished() && s.recovers() || j.Status == futago.JobAbnormal {
		return true
	}
	follows := func(earlier int) bool { return s.followsFailure(earlier, seen) }
	if j.Status == "" {
		causes := s.ruledOutBy(j.def.When)
		if causes == nil && j.Reason == futago.JobUnmet {
			causes = slices.DeleteFunc(slices.Clone(j.finders), func(finder int) bool { return s.jobs[finder].State != futago.JobEnded })
		}
		if slices.ContainsFunc(causes, follows) {
			return true
		}
	}
	return j.parent >= 0 && s.jobs[j.parent].Reason == futago.JobUnmet && follows(j.parent)
}

// ruledOutBy returns the jobs whose ends keep a condition from being met, or nil if no ends do.
func (s *session) ruledOutBy(w *futago.JobCondition) (jobs []int) {
	if w == nil {
		return nil
	}
	for n := range w.All {
		jobs = append(jobs, s.ruledOutBy(&w.All[n])...)
	}
	for n := range w.Any {
		causes := s.ruledOutBy(&w.Any[n])
		if causes == nil {
			return nil
		}
		jobs = append(jobs, causes...)
	}
	k, known := s.index[w.Job]
	if known && w.Unit == "" && decides(w, &s.jobs[k].SessionJob) && !fits(w, &s.jobs[k].SessionJob) {
		jobs = append(jobs, k)
	}
	return jobs
}

// admitsFailure reports whether job i, or a net around it, asks for the way in which job k or a net around that has failed.
func (s *session) admitsFailure(i, k int) (admits bool) {
	for ; i > 0; i = s.jobs[i].parent {
		s.jobs[i].def.When.Each(func(w *futago.JobCondition) {
			named, known := s.index[w.Job]
			coversFinder := known && w.Unit == "" && named <= k && k <= s.jobs[named].last
			namesFailure := w.Values != "" || slices.Contains(w.Ended, futago.JobAny) || slices.Contains(w.Ended, futago.JobAbnormal)
			admits = admits || coversFinder && namesFailure && fits(w, &s.jobs[named].SessionJob)
		})
	}
	return admits
}

// ownValue is [session.foundValue] for a variable of which each node gets its own. Others get it only if all nodes agree.
func (s *session) ownValue(v *futago.JobVariable, node futago.FacilityID) (value string, ok bool, _ error) {
	value, ok, err := found.Lookup(s.Given, v, node)
	k, known := s.index[v.Job]
	if ok || err != nil || !known {
		return value, ok, err
	}
	runs := s.jobs[k].each()
	if n := s.runOn(k, node); n >= 0 && node != "" {
		return found.OfRun(v, runs, &s.jobs[k].runs[n].SessionRun, node)
	}
	return found.Shared(v, runs, node)
}

// isSpread reports whether a variable's job finds it on each of its nodes.
func (s *session) isSpread(v *futago.JobVariable) bool {
	return s.SafeDefaults && found.IsSpread(v, find(&s.Unit.Job, v.Job))
}

// variesByNode reports whether two nodes may get different values of a variable.
func (s *session) variesByNode(v *futago.JobVariable) bool {
	if v.Job == "" || !s.isSpread(v) {
		return v.PerNode
	}
	_, _, err := s.ownValue(v, "")
	k, known := s.index[v.Job]
	hasFailedRun := known && slices.ContainsFunc(s.jobs[k].runs, func(r run) bool { return !r.succeeded() })
	return err != nil || hasFailedRun || v.Type == futago.JobTypeSecret
}

func (j *job) each() iter.Seq[*futago.SessionRun] {
	return func(yield func(*futago.SessionRun) bool) {
		for n := range j.runs {
			if !yield(&j.runs[n].SessionRun) {
				return
			}
		}
	}
}
