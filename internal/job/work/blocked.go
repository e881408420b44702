package work

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// GivenUp reports whether the work that a job has started was waived. Such a job neither runs again
// nor counts as a success. Nested work that has finished with an accepted job has a session instead.
func (r Result) GivenUp() bool { return r.State == Waived && r.Why == NestedWaived && r.Session == "" }

// holdsBack reports whether a job was given up, and keeps one that is owed from running.
func (r *Record) holdsBack(j JobRecord) bool {
	return j.GivenUp() && slices.ContainsFunc(r.Jobs, func(next JobRecord) bool { return next.State == Owed && next.Blocker == j.Job })
}

// BehindWaiver returns the jobs that were given up, if all that is owed waits for them.
func (r *Record) BehindWaiver() []futago.JobID {
	jobs := r.jobsWhere(r.holdsBack)
	canRun := func(j JobRecord) bool { return !j.Net && !slices.Contains(jobs, j.Blocker) }
	if slices.ContainsFunc(r.Runnable(), canRun) {
		return nil
	}
	return jobs
}

// dropBlocked takes the jobs out of the plan's runs that need the success of one which stays failed.
func (c *continuation) dropBlocked(top *futago.Job) {
	failed := map[futago.JobID]bool{}
	for _, id := range slices.Concat(c.Left, c.GivenUp) {
		failed[id] = true
	}
	hasFailed := func(id futago.JobID) bool {
		return slices.ContainsFunc(Leaves(batch.Find(top, id)), func(leaf futago.JobID) bool { return failed[leaf] })
	}
	for known := 0; known < len(failed); {
		known = len(failed)
		batch.First(top, func(def *futago.Job) bool {
			if def.When == nil || !needsSuccessOf(def.When, hasFailed) {
				return false
			}
			for _, leaf := range Leaves(def) {
				j := c.byID[leaf]
				if j == nil || j.State == Owed {
					failed[leaf] = true
				}
			}
			return false
		})
	}
	c.Runs = slices.DeleteFunc(c.Runs, func(id futago.JobID) bool { return failed[id] })
}

// needsSuccessOf reports whether a condition cannot be met unless a job that matches succeeds.
func needsSuccessOf(w *futago.JobCondition, matches func(futago.JobID) bool) bool {
	needs := func(part futago.JobCondition) bool { return needsSuccessOf(&part, matches) }
	switch {
	case w.All != nil:
		return slices.ContainsFunc(w.All, needs)
	case w.Any != nil:
		return !slices.ContainsFunc(w.Any, func(part futago.JobCondition) bool { return !needs(part) })
	}
	acceptsFailure := slices.Contains(w.Ended, futago.JobAbnormal) || slices.Contains(w.Ended, futago.JobAny)
	return w.Job != "" && w.Unit == "" && acceptsSuccess(w) && !acceptsFailure && matches(w.Job)
}
