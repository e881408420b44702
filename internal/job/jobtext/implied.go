package jobtext

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/record"
)

// Use is a job that takes a value from the output of another.
type Use struct {
	Job    futago.JobID `json:"job"`
	Finder futago.JobID `json:"finder"`
}

// EarlierUses has the [ImpliedUses] of each unit that had some at the upgrade to 0.9.0.
// Until then, those jobs also ran after their finders had failed.
const EarlierUses record.Class[[]Use] = "earlier output uses"

// ImpliedUses returns the uses for which no condition says how the finder must end.
func ImpliedUses(u *futago.JobUnit) (uses []Use) {
	jobs := jobIndex{}
	jobs.add(&u.Job, nil)
	batch.First(&u.Job, func(j *futago.Job) bool {
		for _, finder := range u.Finders(j) {
			f := failure{jobs: jobs, finder: finder, stopped: map[futago.JobID]bool{}}
			if j != &u.Job && !f.isAdmittedBy(j.ID) && !f.stops(j.ID) {
				uses = append(uses, Use{Job: j.ID, Finder: finder})
			}
		}
		return false
	})
	return uses
}

// jobIndex has the jobs of a unit by ID.
type jobIndex map[futago.JobID]*placedJob

type placedJob struct {
	*futago.Job
	net *placedJob
}

func (x jobIndex) add(j *futago.Job, net *placedJob) {
	placed := &placedJob{j, net}
	x[j.ID] = placed
	for i := range j.Jobs {
		x.add(&j.Jobs[i], placed)
	}
}

// failure is that of one finder.
type failure struct {
	jobs   jobIndex
	finder futago.JobID
	// stopped has the results of [failure.stops].
	stopped map[futago.JobID]bool
}

// isAdmittedBy reports whether a job, or a net around it, has a condition that the failure may meet.
func (f failure) isAdmittedBy(id futago.JobID) (admitted bool) {
	for j := f.jobs[id]; j != nil; j = j.net {
		j.When.Each(func(w *futago.JobCondition) { admitted = admitted || f.isNamedIn(w) && !needsSuccess(w) })
	}
	return admitted
}

// stops reports whether the failure keeps the conditions of a job, or of a net around it, from being met.
func (f failure) stops(id futago.JobID) bool {
	if stopped, known := f.stopped[id]; known {
		return stopped
	}
	f.stopped[id] = false // ends a cycle
	j := f.jobs[id]
	f.stopped[id] = j.When != nil && f.rulesOut(*j.When) || j.net != nil && f.stops(j.net.ID)
	return f.stopped[id]
}

func (f failure) rulesOut(w futago.JobCondition) bool {
	switch earlier := f.jobs[w.Job]; {
	case w.All != nil:
		return slices.ContainsFunc(w.All, f.rulesOut)
	case w.Any != nil:
		return !slices.ContainsFunc(w.Any, func(other futago.JobCondition) bool { return !f.rulesOut(other) })
	case earlier == nil || !needsSuccess(&w):
		return false
	default:
		return f.isNamedIn(&w) || earlier.IfUnmet == nil && f.stops(w.Job)
	}
}

// isNamedIn reports whether a condition is about the finder, or about a net around it.
func (f failure) isNamedIn(w *futago.JobCondition) bool {
	for j := f.jobs[f.finder]; j != nil && w.Unit == ""; j = j.net {
		if j.ID == w.Job {
			return true
		}
	}
	return false
}

// needsSuccess reports whether a condition is met only if a job of the same net has not failed.
func needsSuccess(w *futago.JobCondition) bool {
	return decidesTurn(w) && w.Values == "" && !slices.Contains(w.Ended, futago.JobAbnormal)
}
