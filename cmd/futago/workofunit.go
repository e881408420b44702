package main

import (
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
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

// Validate is called by the parser.
func (c *jobsContinueCmd) Validate() error { return workOrUnit(c.Work != "", c.Unit) }

// Validate is called by the parser.
func (c *jobsWaiveCmd) Validate() error { return workOrUnit(len(c.Work) > 0, c.Unit) }

func workOfUnit(e *env, cl *client.Client, unit futago.JobID) (list []work.UnfinishedWork, _ error) {
	err := cl.Get(e.ctx, work.Path, url.Values{"unit": {string(unit)}}, &list)
	return list, err
}

func errNoWork(unit futago.JobID) error {
	return futago.Errorf(futago.CodeConflict, "unit %q has no such work", unit).WithAction("see futago jobs owed")
}

// runUnit continues each piece of a unit's work in turn, also after one has failed.
func (c *jobsContinueCmd) runUnit(e *env, cl *client.Client) error {
	list, err := workOfUnit(e, cl, c.Unit)
	if err != nil {
		return err
	}
	selected := work.ToContinue(list, c.Unknown || c.Again)
	if len(selected) == 0 {
		return errNoWork(c.Unit)
	}
	failed := 0
	for _, w := range selected {
		one := *c
		one.Work = w.ID
		one.Wait = true
		err := one.run(e, cl)
		if e.ctx.Err() != nil || len(selected) == 1 {
			return err
		}
		if err != nil {
			failed++
			fmt.Fprintf(e.err, "Work %s: %s\n", w.ID, printable(err.Error()))
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d pieces of work did not succeed; see futago jobs owed %s", failed, len(selected), c.Unit)
	}
	return nil
}

// selectUnit lists the work that --unit stands for.
func (c *jobsWaiveCmd) selectUnit(e *env, cl *client.Client) error {
	if c.Unit == "" {
		return nil
	}
	list, err := workOfUnit(e, cl, c.Unit)
	for _, w := range list {
		open := slices.ContainsFunc(w.Jobs, func(j work.JobRecord) bool { return j.Pending })
		if w.ID != "" && !open {
			c.Work = append(c.Work, w.ID)
		}
	}
	if err == nil && len(c.Work) == 0 {
		return errNoWork(c.Unit)
	}
	return err
}
