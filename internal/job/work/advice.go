package work

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// Undo is a job that runs after a failure, and the predecessor of the failed job whose effect it may reverse.
type Undo struct {
	Cleanup     futago.JobID `json:"cleanup"`
	Preparation futago.JobID `json:"preparation"`
}

// noteUndo looks for such a pair in the record's latest session.
func (r *Record) noteUndo(a *attempt) {
	r.Undo = Undo{}
	if a.Start.ClusterVersion < clusterversion.V5 {
		return
	}
	for _, cleanup := range a.jobs {
		cleanup.def.When.Each(func(c *futago.JobCondition) {
			failed := a.byID[c.Job]
			afterFailure := slices.Contains(c.Ended, futago.JobAny) || slices.Contains(c.Ended, futago.JobAbnormal)
			runs := !cleanup.ended() || cleanup.hadTurn()
			if failed == nil || c.Unit != "" || !afterFailure || !runs {
				return
			}
			unfinished := failed.Status == futago.JobAbnormal || (failed.Reason == futago.JobUnmet && a.blockerOf(failed) != "")
			first := a.firstBefore(failed)
			if unfinished && first.Status == futago.JobNormal {
				r.Undo = Undo{cleanup.Job, first.Job}
			}
		})
	}
}

// firstBefore returns the first job of the chain that leads to one.
func (a *attempt) firstBefore(j *job) *job {
	for range a.jobs { // which bounds a cycle
		var previous *job
		j.def.When.Each(func(c *futago.JobCondition) {
			if c.Unit == "" {
				previous = cmp.Or(previous, a.byID[c.Job])
			}
		})
		if previous == nil {
			break
		}
		j = previous
	}
	return j
}

// Caution warns of the record's [Undo]. It returns nil if there is none.
func (r *Record) Caution() *futago.Fact {
	if r.Undo.Cleanup == "" {
		return nil
	}
	return owed.Undone.New(r.Undo.Cleanup, r.Undo.Preparation, r.Latest)
}

// LostFiles reports whether the record stands for whatever files arrived between a backup and its restore.
func (r *Record) LostFiles() bool { return r.Start == Unknown && r.Cause.Kind == "file" }

// Rest names the work, the jobs that are left, and the command that deals with them. count is
// how many pieces of work share its alert, and since the oldest business day among them.
func (r *Record) Rest(count int, since string) *futago.Fact {
	w := r.Listed(false)
	blocked := slices.IndexFunc(r.Jobs, func(j JobRecord) bool { return j.State == Owed && j.Blocker != "" })
	next, all := owed.Continue.New(r.ID), owed.DecideAll
	switch {
	case w.State == "unknown":
		next = owed.Verify.New(r.ID)
	case w.State == "warning" && blocked >= 0:
		next = owed.Accept.New(r.Latest, r.Jobs[blocked].Blocker)
	case w.State == "warning":
		next = owed.Decide.New(r.ID)
	default:
		all = owed.ContinueAll
	}
	if count > 1 {
		next = fact.All(owed.Several.New(count, since), all.New(r.Unit))
	}
	return fact.All(r.Subject(), w.Left(), r.Caution(), next)
}

// ToContinue selects what continuing all of a unit's work runs, in its order. Where only the latest
// run counts, that is the latest piece with each set of inputs.
func ToContinue(list []UnfinishedWork, unknown bool) (selected []UnfinishedWork) {
	covered := map[string]bool{}
	for _, w := range slices.Backward(list) {
		inputs := fmt.Sprintf("%q", w.Inputs)
		ready := w.State == "failed" || w.State == "missed" || (unknown && w.State == "unknown")
		if ready && (w.EveryRun || !covered[inputs]) {
			selected = append(selected, w)
			covered[inputs] = true
		}
	}
	slices.Reverse(selected)
	return selected
}
