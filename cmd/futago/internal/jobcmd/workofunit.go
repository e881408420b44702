package jobcmd

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/text/aligned"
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
func workOfUnit(e *cli.Env, cl *client.Client, unit string, selects func([]work.UnfinishedWork) []work.UnfinishedWork) (list []work.UnfinishedWork, _ error) {
	if err := cl.Get(e.Ctx, work.Path, url.Values{"unit": {unit}}, &list); err != nil {
		return nil, err
	}
	selected := selects(work.Repairable(list))
	if len(selected) == 0 {
		return nil, futago.Errorf(futago.CodeConflict, "unit %q has no such work", unit).WithAction("%s", adviceForRest(list))
	}
	for _, w := range list {
		taken := slices.ContainsFunc(selected, func(s work.UnfinishedWork) bool { return s.ID == w.ID })
		if !taken && hasOpenSession(w) {
			fmt.Fprintln(e.Err, adviceForOpen(w))
		}
	}
	return selected, nil
}

func hasOpenSession(w work.UnfinishedWork) bool {
	return slices.ContainsFunc(w.Jobs, func(j work.JobRecord) bool { return j.Pending })
}

func adviceForOpen(w work.UnfinishedWork) string {
	return fmt.Sprintf("work %s is left out while its session is open; use futago session stop %s, and repeat this command", w.ID, w.Session)
}

// adviceForRest says how to reach listed work that naming its unit does not select.
func adviceForRest(list []work.UnfinishedWork) string {
	for _, w := range list {
		switch {
		case hasOpenSession(w):
			return adviceForOpen(w)
		case w.ID != "":
			return fmt.Sprintf("work in state %s is taken only by its ID, so name %s instead of the unit; see futago job owed", w.State, w.ID)
		}
	}
	return "see futago job owed"
}

// openSessionOf returns the only open session of a unit. It returns any other name as it is.
func openSessionOf(e *cli.Env, cl *client.Client, name string) (string, error) {
	page, err := cl.Sessions(e.Ctx, futago.SessionQuery{Unit: futago.JobID(name), Open: true, Limit: 2})
	switch {
	case err != nil || len(page.Sessions) == 0:
		return name, err
	case len(page.Sessions) > 1:
		return "", futago.Errorf(futago.CodeConflict, "unit %q has several open sessions", name).WithAction("name one from futago sessions")
	}
	return page.Sessions[0].ID, nil
}

// operateWork waits for the answer also after an interruption, because it names the session. If
// the target is a unit with several pieces of work, it lists them.
func operateWork(e *cli.Env, cl *client.Client, target string, op work.WorkOperation) (out work.WorkOutcome, _ error) {
	err := cli.Order(context.WithoutCancel(e.Ctx), cl, work.Path+"/"+url.PathEscape(target)+"/operate", op, &out)
	var list []work.UnfinishedWork
	if fact.Is(fact.InError(err), workfact.Choose) && cl.Get(e.Ctx, work.Path, url.Values{"unit": {target}}, &list) == nil {
		t := aligned.NewWriter(e.Err)
		printWork(t, work.Repairable(list))
		_ = t.Flush() // the error names them too
	}
	return out, err
}
