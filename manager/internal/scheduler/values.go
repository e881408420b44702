package scheduler

import (
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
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
			if getsTurn && usesVariable(batch.Find(&js.Unit.Job, id), v.Name) {
				return x.missingValue(id, v)
			}
		}
	}
	return nil
}

func (x *repair) missingValue(job futago.JobID, v futago.JobVariable) error {
	err := futago.Errorf(futago.CodeConflict, "job %s needs variable %s, which job %s has not found", job, v.Name, v.Job)
	if x.open { // it keeps the unit that it began with
		return err.WithAction("let the session end, or run futago session stop %s; then repeat this command", x.e.Latest)
	}
	return err.WithAction("give the variable a value with futago job edit %s, repeat this command, and remove the value again; or find it with futago job retry %s --from %s",
		x.e.Unit, x.e.ID, v.Job)
}

func hasValue(js *futago.JobSession, v futago.JobVariable, results []futago.SessionRun) bool {
	_, given := js.Given[v.Name]
	return given || v.Value != nil || slices.ContainsFunc(results, func(r futago.SessionRun) bool {
		_, found := r.Output[v.Name]
		return found
	})
}

func usesVariable(def *futago.Job, name string) (found bool) {
	def.MapTexts(func(text string, _ bool) string {
		for _, piece := range futago.ParseJobText(text) {
			found = found || piece.Variable == name
		}
		return text
	})
	return found
}
