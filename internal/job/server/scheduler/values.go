package scheduler

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/run/found"
)

// refuseMissingValue refuses a plan in which a job needs a variable from one that has not found it, and does
// not run again. results are the runs that the repair's session begins with.
func (x *repair) refuseMissingValue(js *futago.JobSession, plan work.Plan, results []futago.SessionRun) error {
	if x.op.Verb != work.VerbRetry && !x.accepts() {
		return nil
	}
	for _, v := range js.Unit.Variables {
		accepted := slices.Contains(plan.Accepted, v.Job)
		settled := accepted || slices.Contains(plan.Kept, v.Job)
		if !settled || hasValue(js, v, results) {
			continue
		}
		for _, id := range plan.Runs {
			getsTurn := accepted || slices.Contains(x.e.Troubles(), id) // a condition may pass over the others
			if getsTurn && work.UsesVariable(batch.Find(&js.Unit.Job, id), func(name string) bool { return name == v.Name }) {
				return x.missingValue(id, v)
			}
		}
	}
	return nil
}

func (x *repair) missingValue(job futago.JobID, v futago.JobVariable) error {
	if x.open { // it keeps the unit that it began with
		return workfact.NeedsValueLater.Error(futago.CodeConflict, job, v.Name, v.Job, x.e.Latest)
	}
	return workfact.NeedsValue.Error(futago.CodeConflict, job, v.Name, v.Job, x.e.ID)
}

// correctInputs gives the work the operator's values for its inputs, and returns their names. The new session checks them.
func (x *repair) correctInputs(ctx context.Context) (names []string, _ error) {
	if len(x.op.Variables) == 0 {
		return nil, nil
	}
	u, err := x.l.Store.JobUnit(ctx, x.e.Unit)
	for _, v := range u.Variables {
		value, given := x.op.Variables[v.Name]
		if given && work.IsInput(&v) {
			x.e.Correct(v.Name, value)
			names = append(names, v.Name)
		}
	}
	return names, err
}

// corrections names the kept jobs that have used each corrected input.
func corrections(js *futago.JobSession, plan work.Plan, corrected []string) *futago.Fact {
	var notes []*futago.Fact
	for _, name := range corrected {
		users := slices.DeleteFunc(slices.Clone(plan.Kept), func(id futago.JobID) bool {
			return !work.UsesVariable(batch.Find(&js.Unit.Job, id), func(used string) bool { return used == name })
		})
		notes = append(notes, workfact.Corrected.New(name, work.Names(users)))
	}
	return fact.All(notes...)
}

// setValues enters the operator's values as the output of the jobs that a new session does not run.
// It leaves out the corrected inputs.
func (x *repair) setValues(js *futago.JobSession, corrected []string) error {
	for _, name := range slices.Sorted(maps.Keys(x.op.Variables)) {
		if slices.Contains(corrected, name) {
			continue
		}
		i := slices.IndexFunc(js.Unit.Variables, func(v futago.JobVariable) bool { return v.Name == name })
		if i < 0 || js.Unit.Variables[i].Type == futago.JobTypeSecret {
			return futago.Errorf(futago.CodeInvalid, "unit %s has no variable %q, or it is a secret", js.Unit.ID, name)
		}
		v, value := &js.Unit.Variables[i], x.op.Variables[name]
		if value != engine.Foreign(value) {
			return futago.Errorf(futago.CodeInvalid, "the value of %s is not plain text of up to 4 KiB", name)
		}
		if err := v.Accepts(value); err != nil {
			return err
		}
		n := slices.IndexFunc(js.Kept, func(r futago.SessionRun) bool { return r.Job == v.Job && r.State == futago.JobEnded })
		_, given := js.Given[name]
		if n < 0 || given {
			return futago.Errorf(futago.CodeInvalid, "variable %s is no input, and does not come from a job that is accepted or kept", name)
		}
		output := map[string]string{}
		maps.Copy(output, js.Kept[n].Output)
		maps.DeleteFunc(output, func(key, _ string) bool { return found.Variable(key) == name })
		output[name] = value
		js.Kept[n].Output = output
	}
	return nil
}

func hasValue(js *futago.JobSession, v futago.JobVariable, results []futago.SessionRun) bool {
	keys := slices.Collect(maps.Keys(found.Of(js.Given, v.Name)))
	for _, r := range results {
		keys = slices.AppendSeq(keys, maps.Keys(found.Of(r.Output, v.Name)))
	}
	if len(keys) == 0 {
		return v.Value != nil
	}
	return slices.ContainsFunc(keys, func(key string) bool { return !found.IsUnusable(key) })
}
