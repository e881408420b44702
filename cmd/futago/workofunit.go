package main

import (
	"context"
	"errors"
	"net/url"
	"text/tabwriter"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/owed"
	"github.com/futago/futago/internal/job/work"
)

// countingNote says which runs of a unit count, as a YAML comment.
func countingNote(u *futago.JobUnit) string {
	everyRun, why := work.Counting(u)
	if everyRun {
		return "# Every run counts, because the unit " + why + "."
	}
	return "# Only the latest run counts, because the unit " + why + "."
}

func workOrUnit(named bool, unit futago.JobID) error {
	if named == (unit != "") {
		return errors.New("name either the work or --unit; see futago jobs owed")
	}
	return nil
}

// workOfUnit returns the unfinished work of a unit that a function selects. It fails if there is none.
func workOfUnit(e *env, cl *client.Client, unit string, selects func([]work.UnfinishedWork) []work.UnfinishedWork) (list []work.UnfinishedWork, _ error) {
	if err := cl.Get(e.ctx, work.Path, url.Values{"unit": {unit}}, &list); err != nil {
		return nil, err
	}
	list = selects(work.Repairable(list))
	if len(list) == 0 {
		return nil, futago.Errorf(futago.CodeConflict, "unit %q has no such work", unit).WithAction("see futago job owed")
	}
	return list, nil
}

// operateWork waits for the answer also after an interruption, because it names the session. If
// the target is a unit with several pieces of work, it lists them.
func operateWork(e *env, cl *client.Client, target string, op work.WorkOperation) (out work.WorkOutcome, _ error) {
	err := order(context.WithoutCancel(e.ctx), cl, work.Path+"/"+url.PathEscape(target)+"/operate", op, &out)
	var list []work.UnfinishedWork
	if fact.Is(fact.InError(err), owed.Choose) && cl.Get(e.ctx, work.Path, url.Values{"unit": {target}}, &list) == nil {
		t := tabwriter.NewWriter(e.err, 0, 0, 2, ' ', 0)
		printWork(t, work.Repairable(list))
		_ = t.Flush() // the error names them too
	}
	return out, err
}
