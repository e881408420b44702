package work

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

// FileRoute is the jobs that an arrival passes through, including those of nested units.
type FileRoute struct {
	// Top is the job that its session starts, and Variables are the [FileVariables] there.
	Top       *futago.Job
	Variables []string
	// Unit returns the definition of a nested unit, or nil.
	Unit func(futago.JobID) *futago.Job
	// Operates reports whether a calendar operates when the arrival is due.
	Operates func(calendar string) bool
}

// ClosedBy returns the closed calendars that must operate for the file to be loaded.
//
// No calendar may skip a job that gets the file, unless the calendar of another such job operates:
// then the calendars choose among them. If no job gets the file, at least one job must run.
// Only as many calendars are named as needed, so that opening them does not run two alternatives.
func (f FileRoute) ClosedBy() (names []string) {
	for {
		w := routeWalk{FileRoute: f, opened: names, nested: map[string]passage{}}
		p := w.pass(f.Top, f.Variables)
		next := p.withheldBy
		if !p.runs {
			next = cmp.Or(next, p.skippedBy)
		}
		if next == "" {
			return names
		}
		names = append(names, next)
	}
}

// passage is what the calendars make of a job and all within it.
type passage struct {
	// runs says that a job runs, and reads that one which gets the file does.
	runs, reads bool
	// chosen says that one which gets the file runs under a calendar that operates.
	chosen bool
	// skippedBy is the first calendar that skips a job, and withheldBy the first that skips one which gets the file.
	skippedBy, withheldBy string
}

type routeWalk struct {
	FileRoute
	opened []string
	// nested has each start of a unit once, which also ends a cycle.
	nested map[string]passage
}

func (w *routeWalk) pass(j *futago.Job, variables []string) passage {
	if j == nil || j.Skip {
		return passage{}
	}
	p := w.passWithin(j, variables)
	switch {
	case j.Calendar == "":
	case w.Operates(j.Calendar) || slices.Contains(w.opened, j.Calendar):
		p.chosen = p.reads && p.withheldBy == ""
	case p.reads || p.withheldBy != "":
		return passage{skippedBy: j.Calendar, withheldBy: j.Calendar}
	default:
		return passage{skippedBy: j.Calendar}
	}
	return p
}

func (w *routeWalk) passWithin(j *futago.Job, variables []string) (p passage) {
	switch {
	case j.Start != nil:
		return w.passNested(j.Start, variables)
	case j.Jobs == nil:
		return passage{runs: true, reads: GetsFile(j, variables)}
	}
	for i := range j.Jobs {
		inner := w.pass(&j.Jobs[i], variables)
		p.runs = p.runs || inner.runs
		p.reads = p.reads || inner.reads
		p.chosen = p.chosen || inner.chosen
		p.skippedBy = cmp.Or(p.skippedBy, inner.skippedBy)
		p.withheldBy = cmp.Or(p.withheldBy, inner.withheldBy)
	}
	if p.chosen {
		p.withheldBy = ""
	}
	return p
}

func (w *routeWalk) passNested(start *futago.JobStart, outer []string) passage {
	var variables []string
	for _, name := range slices.Sorted(maps.Keys(start.Variables)) {
		if refersTo(start.Variables[name], func(used string) bool { return slices.Contains(outer, used) }) {
			variables = append(variables, name)
		}
	}
	key := fmt.Sprintf("%q %q %q", start.Unit, start.Job, variables)
	p, known := w.nested[key]
	if known {
		return p
	}
	w.nested[key] = passage{runs: true} // a start that is not valid fails, and is reported
	top := batch.Find(w.Unit(start.Unit), start.Job)
	if top != nil {
		w.nested[key] = w.pass(top, variables)
	}
	return w.nested[key]
}
