package work

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/credential"
)

// Path is the REST path of unfinished work.
const Path = "/api/v1/work"

// UnfinishedWork is a record as the API lists it, without the output of its jobs.
type UnfinishedWork struct {
	ID     string            `json:"id"`
	Unit   futago.JobID      `json:"unit"`
	Day    string            `json:"day"`
	Due    time.Time         `json:"due"`
	Cause  futago.JobTrigger `json:"cause" doc:"Without the trigger's values."`
	Inputs map[string]string `json:"inputs,omitempty" doc:"What tells it apart from other work of the unit."`
	State  string            `json:"state" enum:"failed,warning,missed,unknown,running,stuck,waiting"`
	Parent string            `json:"parent,omitempty" doc:"The work that started it."`
	// Session is the latest of its own. It may have expired.
	Session  string       `json:"session,omitempty"`
	Jobs     []JobRecord  `json:"jobs"`
	Obstacle *futago.Fact `json:"obstacle,omitzero" doc:"Why it cannot go on."`
	EveryRun bool         `json:"every_run,omitzero" doc:"No later success supersedes it."`
}

// Listed returns the record as the API lists it. running says that its latest session is open.
func (r *Record) Listed(running bool) UnfinishedWork {
	w := UnfinishedWork{ID: r.ID, Unit: r.Unit, Day: r.Day, Due: r.Due, Cause: r.Cause, Inputs: r.shownInputs(), Parent: r.Parent, Session: r.Latest, Jobs: slices.Clone(r.Jobs)}
	w.Cause.Values = nil
	w.EveryRun = r.Exact
	for i := range w.Jobs {
		w.Jobs[i].Output = nil
	}
	switch {
	case slices.ContainsFunc(r.Jobs, func(j JobRecord) bool { return j.State == Unknown }):
		w.State = "unknown"
	case running:
		w.State = "running"
	case r.First == "" && r.Last().Session == "":
		w.State = "missed"
	case r.Worst() == futago.JobWarning:
		w.State = "warning"
	default:
		w.State = "failed"
	}
	return w
}

// shownInputs masks the record's secrets, also those that a job or trigger has passed to a variable of another type.
func (r *Record) shownInputs() map[string]string {
	shown := map[string]string{}
	maps.Copy(shown, r.Found)
	maps.Copy(shown, r.Inputs)
	for name, value := range shown {
		if futago.Secret(value).Sealed() || r.Hides(name) {
			shown[name] = futago.Masked
		} else {
			shown[name] = credential.MaskSealed(value)
		}
	}
	return shown
}

// The verbs of a [WorkOperation].
const (
	VerbRetry  = "retry"
	VerbAccept = "accept"
	VerbWaive  = "waive"
	// VerbContinue is a retry with the unit as it was, unless Current is set.
	VerbContinue = "continue"
)

// WorkOperation repairs or waives a piece of work.
type WorkOperation struct { //nolint:revive // the name of its schema
	Verb    string         `json:"verb" enum:"retry,accept,waive,continue"`
	Jobs    []futago.JobID `json:"jobs,omitempty" maxItems:"1000" doc:"For accept: the jobs or nets that count as done. Default: the one that has failed."`
	From    futago.JobID   `json:"from,omitempty" doc:"Also run this job and all that follow it, whatever their results."`
	Again   bool           `json:"again,omitempty" doc:"Run every job of the current unit, also those that are done or unknown."`
	Unknown bool           `json:"unknown,omitempty" doc:"Also run the jobs whose outcome is unknown."`
	AsIs    bool           `json:"as_is,omitempty" doc:"Use the work's file although it has changed in place since it arrived, or run without it if it is gone or replaced."`
	Current bool           `json:"current,omitempty" doc:"For continue: use the unit as it is defined now, as retry and accept do."`
	DryRun  bool           `json:"dry_run,omitempty" doc:"Only say what would happen."`
	Comment string         `json:"comment,omitempty" maxLength:"1000"`

	Also []string `json:"also,omitempty" maxItems:"999" doc:"Further pieces of work. waive gives up all or none. retry takes those of one unit in the order given, and stops at the first failure. The reply describes the first."`

	Variables map[string]string `json:"variables,omitempty" maxProperties:"100" doc:"Corrected inputs, and values for the variables that an accepted or kept job should have found in its output."`
}

// WorkOutcome answers a [WorkOperation].
type WorkOutcome struct { //nolint:revive // the name of its schema
	Work string       `json:"work"`
	Unit futago.JobID `json:"unit"`
	// Session is the one that continues. A dry run leaves it out if that is a new one.
	Session string `json:"session,omitempty"`
	Series  string `json:"series,omitempty" doc:"For a retry with also, in place of session: the ID of that request."`
	Plan
	Repeated []futago.JobID `json:"repeated,omitempty" doc:"Those of the jobs to run that are already done."`
	Note     string         `json:"note,omitempty"`
	NoteFact *futago.Fact   `json:"note_fact,omitzero"`
	// FileNode is the node whose agent should check the file before the jobs start.
	FileNode futago.FacilityID `json:"-"`
}

// Say adds to the note.
func (o *WorkOutcome) Say(said ...*futago.Fact) {
	o.NoteFact = fact.All(append([]*futago.Fact{o.NoteFact}, said...)...)
	o.Note = fact.Text(o.NoteFact)
}

// maxNamed is how many jobs or nodes a sentence names.
const maxNamed = 5

// Names joins the first names, and counts the rest.
func Names[T ~string](list []T) string {
	var names []string
	for _, name := range list[:min(len(list), maxNamed)] {
		names = append(names, string(name))
	}
	if len(list) > maxNamed {
		names = append(names, fmt.Sprintf("+%d", len(list)-maxNamed))
	}
	return strings.Join(names, ", ")
}

// maxShown is how many characters of an input a sentence shows.
const maxShown = 80

// InputText lists the inputs other than the business day, each cut to a readable length.
func (w UnfinishedWork) InputText() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(w.Inputs)) {
		value := []rune(w.Inputs[name])
		if len(value) > maxShown {
			value = append(value[:maxShown], '…')
		}
		if name != DayInput {
			parts = append(parts, name+"="+string(value))
		}
	}
	return Names(parts)
}

// JobsLeft returns the jobs that are owed or unknown, or have ended with a warning, without nets.
func (w UnfinishedWork) JobsLeft() []futago.JobID {
	return (&Record{Jobs: w.Jobs}).jobsWhere(JobRecord.left)
}

// Finished returns the jobs that are done, without nets.
func (w UnfinishedWork) Finished() []futago.JobID {
	return (&Record{Jobs: w.Jobs}).jobsWhere(func(j JobRecord) bool { return j.State == Done })
}

// Troubles is [Record.Troubles].
func (w UnfinishedWork) Troubles() []futago.JobID { return (&Record{Jobs: w.Jobs}).Troubles() }

// Left says which jobs are left, and how.
func (w UnfinishedWork) Left() *futago.Fact {
	lists := map[*fact.Kind][]futago.JobID{}
	jobsLeft := slices.ContainsFunc(w.Jobs, func(j JobRecord) bool { return !j.Net && j.left() })
	for _, j := range w.Jobs {
		switch {
		case j.Net && jobsLeft: // its jobs say more
		case j.GivenUp():
			lists[workfact.NestedWaived] = append(lists[workfact.NestedWaived], j.Job)
		case j.State == Unknown:
			lists[workfact.Unknown] = append(lists[workfact.Unknown], j.Job)
		case j.State == Owed && j.Failed():
			lists[workfact.Owed] = append(lists[workfact.Owed], j.Job)
		case j.State == Owed && !j.Pending:
			lists[workfact.NotRun] = append(lists[workfact.NotRun], j.Job)
		case j.State == Done && j.Failed():
			lists[workfact.Warnings] = append(lists[workfact.Warnings], j.Job)
		}
	}
	parts := []*futago.Fact{w.Obstacle}
	for _, kind := range []*fact.Kind{workfact.Unknown, workfact.Owed, workfact.Warnings, workfact.NestedWaived, workfact.NotRun} {
		if lists[kind] != nil {
			parts = append(parts, kind.New(Names(lists[kind])))
		}
	}
	return fact.All(parts...)
}

// Subject names the business day and the inputs.
func (r *Record) Subject() *futago.Fact {
	return workfact.Subject.New(r.Day, UnfinishedWork{Inputs: r.shownInputs()}.InputText())
}

// Waivers says why finished work is not complete. It returns nil if it is.
func (r *Record) Waivers() *futago.Fact {
	if w := r.Waiver; w != nil {
		switch w.Why {
		case UnitRemoved:
			return workfact.UnitRemoved.New(r.Unit)
		case Superseded:
			return workfact.Superseded.New(r.Unit, w.Session)
		case TooMany:
			return workfact.TooMany.New(r.Unit, MaxUnfinished)
		default:
			return workfact.Waived.New(w.By, w.Comment)
		}
	}
	var reasons []Result
	var parts []*futago.Fact
	jobs := map[Result][]futago.JobID{}
	for _, j := range r.Jobs {
		reason := Result{Why: j.Why, By: j.By}
		i := slices.IndexFunc(j.Nodes, func(n NodeResult) bool { return n.Why == NodeRemoved })
		switch {
		case j.State != Waived:
		case j.Why == NodeRemoved && i >= 0:
			parts = append(parts, workfact.NodeRemoved.New(r.Unit, j.Job, Names(j.Nodes[i].Nodes)))
		default:
			if jobs[reason] == nil {
				reasons = append(reasons, reason)
			}
			jobs[reason] = append(jobs[reason], j.Job)
		}
	}
	kinds := map[Why]*fact.Kind{ResultSet: workfact.ResultSet, Skipped: workfact.Skipped, Assumed: workfact.Assumed, NotNeeded: workfact.NotNeeded, NestedWaived: workfact.NestedWaived}
	for _, reason := range reasons {
		if kinds[reason.Why] != nil {
			parts = append(parts, kinds[reason.Why].New(Names(jobs[reason]), jobfact.Detail(reason.By)))
		} else {
			parts = append(parts, workfact.JobRemoved.New(r.Unit, Names(jobs[reason])))
		}
	}
	return fact.All(parts[:min(len(parts), maxNamed)]...)
}
