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
			if j != &u.Job && !jobs.decides(j.ID, finder) {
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

// decides reports whether a job or a net around it names the finder's end, or needs the success of a job that needs the finder's.
func (x jobIndex) decides(id, finder futago.JobID) (decides bool) {
	for j := x[id]; j != nil; j = j.net {
		j.When.Each(func(w *futago.JobCondition) { decides = decides || x.names(w, finder) })
	}
	return decides || x.needsSuccess(id, finder, map[futago.JobID]bool{})
}

// needsSuccess reports whether a job's conditions keep it from running after the finder has failed.
func (x jobIndex) needsSuccess(id, finder futago.JobID, seen map[futago.JobID]bool) bool {
	for j := x[id]; j != nil && !seen[j.ID]; j = j.net {
		seen[j.ID] = true
		if j.When == nil {
			continue
		}
		for _, w := range required(*j.When) {
			earlier := x[w.Job]
			admitsFailure := w.Values != "" || slices.Contains(w.Ended, futago.JobAbnormal)
			if earlier == nil || !decidesTurn(&w) || admitsFailure {
				continue
			}
			if x.names(&w, finder) || earlier.IfUnmet == nil && x.needsSuccess(w.Job, finder, seen) {
				return true
			}
		}
	}
	return false
}

// names reports whether a condition is about the finder, or about a net around it.
func (x jobIndex) names(w *futago.JobCondition, finder futago.JobID) bool {
	for j := x[finder]; j != nil && w.Unit == ""; j = j.net {
		if j.ID == w.Job {
			return true
		}
	}
	return false
}
