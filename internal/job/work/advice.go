package work

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// noteRanAfter lists the jobs that have followed a failure in the record's latest session.
func (r *Record) noteRanAfter(a *attempt) {
	r.RanAfter = nil
	var failed []futago.JobID
	for _, j := range a.jobs {
		if j.inner == nil && j.hadTurn() && j.Status == futago.JobAbnormal {
			failed = append(failed, j.Job)
		}
	}
	if failed == nil || a.Start.ClusterVersion < clusterversion.V6 {
		return
	}
	later := followers(&a.Start.Unit, failed)
	for _, j := range a.jobs {
		declared := j.around(func(k *job) bool { return k.def.Undoes != "" }) != nil
		if later[j.Job] && j.inner == nil && batch.Succeeded(&j.SessionJob) && !declared {
			r.RanAfter = append(r.RanAfter, j.Job)
		}
	}
}

// StandingCleanups returns the jobs that ran after the failure, and that do not declare what they undo.
func (r *Record) StandingCleanups() []futago.JobID {
	return slices.DeleteFunc(slices.Clone(r.RanAfter), func(id futago.JobID) bool {
		j := r.Job(id)
		return j == nil || j.State != Done
	})
}

// Caution names them. It returns nil if there are none.
func (r *Record) Caution() *futago.Fact {
	standing := r.StandingCleanups()
	if len(standing) == 0 {
		return nil
	}
	return workfact.RanAfter.New(Names(standing))
}

// Predecessor returns a job of the same unit that a job, or a net around it, waits for, or "".
func Predecessor(u *futago.JobUnit, id futago.JobID) (earlier futago.JobID) {
	batch.First(&u.Job, func(j *futago.Job) bool {
		if batch.Find(j, id) == nil {
			return false
		}
		waitsFor := u.Finders(j)
		j.When.Each(func(w *futago.JobCondition) {
			if w.Unit == "" {
				waitsFor = append(waitsFor, w.Job)
			}
		})
		earlier = cmp.Or(append(waitsFor, earlier)...) // the innermost counts
		return false
	})
	return earlier
}

// LostFiles reports whether the record stands for whatever files arrived between a backup and its restore.
func (r *Record) LostFiles() bool {
	return r.Start == Unknown && r.Cause.Kind == "file" && !r.IsArrival()
}

// InDoubt says that a lost history may have continued the work, and how to decide about it.
func (r *Record) InDoubt() *futago.Fact {
	if failed := r.FailedBeforeDoubt(); failed != nil {
		return workfact.DoubtedAfter.New(r.ID, Names(failed))
	}
	return workfact.Doubted.New(r.ID, r.Whole())
}

// FailedBeforeDoubt returns the jobs of doubted work that are known to have failed.
func (r *Record) FailedBeforeDoubt() []futago.JobID {
	return r.jobsWhere(func(j JobRecord) bool { return j.State == Owed && j.Failed() })
}

// Remembered describes the failures that only agents remember. It returns nil if there are none.
func (r *Record) Remembered() *futago.Fact {
	var parts []*futago.Fact
	for _, j := range r.Jobs {
		for _, group := range j.Nodes {
			if j.Lost && group.Failed() && group.State != Unknown && len(parts) < maxNamed {
				parts = append(parts, workfact.Remembered.New(j.Job, r.Unit, Names(group.Nodes), group.Value))
			}
		}
	}
	return fact.All(parts...)
}

// Whole returns the job that stands for all of the work.
func (r *Record) Whole() futago.JobID { return cmp.Or(r.Part, r.Unit) }

// LacksFile reports whether a retry is known to be refused, because the file is replaced or gone.
func (r *Record) LacksFile() bool {
	return fact.Is(r.Obstacle, workfact.Replaced) || (r.First == "" && fact.Is(r.Obstacle, workfact.Gone))
}

// Rest names the work, the jobs that are left, and the command that deals with them. count is
// how many pieces of work share its alert, and since the oldest business day among them.
// refused says that one of them has lost its file, so they cannot all be retried.
// outer is the outermost work that has failed with it, which a retry continues too, or "".
func (r *Record) Rest(count int, since string, refused bool, outer string) *futago.Fact {
	w := r.Listed(false)
	unknown, warned := r.jobsWhere(func(j JobRecord) bool { return j.State == Unknown }), r.Warned()
	progress, _ := r.Progress()
	waived := r.BehindWaiver()
	next, all := workfact.Continue.New(cmp.Or(outer, r.ID)), workfact.DecideAll
	switch {
	case r.First == "" && r.LacksFile():
		next = workfact.Deliver.New(r.ID)
	case w.State == "failed" && r.LacksFile() && progress != "": // another delivery would repeat that job
		next = fact.All(r.Obstacle, workfact.Examine.New(r.ID))
	case w.State == "failed" && r.LacksFile():
		next = fact.All(r.Obstacle, workfact.Deliver.New(r.ID))
	case waived != nil:
		next = workfact.AcceptOrWaive.New(r.ID, Arguments(waived))
	case r.Doubted():
		next = r.InDoubt()
	case w.State == "unknown" && r.First == "":
		next = workfact.Verify.New(r.ID)
	case w.State == "unknown":
		next = workfact.Check.New(r.ID, Arguments(unknown))
	case w.State == "warning" && warned != nil:
		next = workfact.Warned.New(r.ID, Arguments(warned), warned[0])
	case w.State == "warning":
		next = workfact.Decide.New(r.ID)
	case !refused:
		all = workfact.ContinueAll
	}
	if count > 1 {
		next = fact.All(workfact.Several.New(count, since), all.New(r.Unit))
	}
	return fact.All(r.Subject(), w.Left(), r.Caution(), next)
}

// Arguments joins the first jobs for a command line.
func Arguments(jobs []futago.JobID) string {
	var words []string
	for _, id := range jobs[:min(len(jobs), maxNamed)] {
		words = append(words, string(id))
	}
	return strings.Join(words, " ")
}

// Warned returns the jobs that have ended with a warning.
func (r *Record) Warned() []futago.JobID {
	return r.jobsWhere(func(j JobRecord) bool { return j.State == Done && j.Status == futago.JobWarning })
}

// jobsWhere returns the jobs that match, without nets.
func (r *Record) jobsWhere(matches func(JobRecord) bool) (list []futago.JobID) {
	for _, j := range r.Jobs {
		if !j.Net && matches(j) {
			list = append(list, j.Job)
		}
	}
	return list
}

// maxPieces is how many pieces of work a sentence names.
const maxPieces = 10

// Pieces names the first pieces of a list, each with its inputs.
func Pieces(list []UnfinishedWork) (pieces []*futago.Fact) {
	for _, w := range list[:min(len(list), maxPieces)] {
		pieces = append(pieces, workfact.Piece.New(w.ID, w.Unit, w.Day, w.InputText()))
	}
	return pieces
}

// GivenUp names work that an operation gives up, or some jobs of it. It returns nil for none.
func GivenUp(list []UnfinishedWork, jobs ...futago.JobID) *futago.Fact {
	if len(list) == 0 {
		return nil
	}
	pieces, more := Pieces(list), ""
	if len(list) > len(pieces) {
		more = fmt.Sprint(len(list) - len(pieces))
	}
	if jobs != nil {
		return workfact.GivesUpJobs.New(Names(jobs), len(list), pieces, more)
	}
	return workfact.GivesUp.New(len(list), pieces, more)
}

// FilesOfTrigger names the files that stay owed if their trigger is removed. It returns nil for none.
func FilesOfTrigger(all []UnfinishedWork, trigger string) *futago.Fact {
	list := slices.DeleteFunc(slices.Clone(all), func(w UnfinishedWork) bool {
		return w.ID == "" || w.Session != "" || w.Cause.Kind != "file" || w.Cause.By != trigger
	})
	if len(list) == 0 {
		return nil
	}
	return workfact.FilesStay.New(len(list), trigger, list[0].Unit, Pieces(list))
}

// Repairable leaves out the files that only wait for their turn, which naming their unit does not select.
func Repairable(list []UnfinishedWork) []UnfinishedWork {
	return slices.DeleteFunc(slices.Clone(list), func(w UnfinishedWork) bool { return w.State == "waiting" })
}

// ToRetry selects what retrying all of a unit's work takes, in its order. That includes work which
// a retry refuses, so that later work does not overtake it. Where only the latest run counts, it
// is the latest piece with each set of inputs.
func ToRetry(list []UnfinishedWork) []UnfinishedWork {
	return latestOfEach(list, "failed", "missed", "unknown", "running", "stuck")
}

func latestOfEach(list []UnfinishedWork, states ...string) (selected []UnfinishedWork) {
	covered := map[string]bool{}
	for _, w := range slices.Backward(list) {
		inputs := fmt.Sprintf("%q", w.Inputs)
		if slices.Contains(states, w.State) && (w.EveryRun || !covered[inputs]) {
			selected = append(selected, w)
			covered[inputs] = true
		}
	}
	slices.Reverse(selected)
	return selected
}
