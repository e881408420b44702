package jobcmd

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/text/aligned"
)

type jobsOwedCmd struct {
	Unit futago.JobID `arg:"" optional:"" help:"Only the work of this unit."`
}

// Help shows examples.
func (*jobsOwedCmd) Help() string {
	return cli.Examples("futago job owed", "futago job retry nightly --wait", "futago job accept nightly load -m 'loaded by hand'", "futago job waive k3f9x2m7 -m 'not needed'")
}

// Run lists the unfinished work.
func (c *jobsOwedCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *[]work.UnfinishedWork) error {
		q := url.Values{}
		if c.Unit != "" {
			q.Set("unit", string(c.Unit))
		}
		return cl.Get(e.Ctx, work.Path, q, out)
	}, func(t *aligned.Writer, list []work.UnfinishedWork) {
		if len(list) == 0 {
			cli.Row(t, "No work is unfinished.")
			return
		}
		printWork(t, list)
	})
}

func printWork(t *aligned.Writer, list []work.UnfinishedWork) {
	cli.Row(t, "WORK", "UNIT", "DAY", cli.Zoned("DUE"), "INPUTS", "STATE", "SESSION", "JOBS")
	for _, w := range list {
		cli.Row(t, cmp.Or(w.ID, "-"), w.Unit, w.Day, w.Due.Local().Format(time.DateTime), cli.Printable(w.InputText()), w.State, w.Session, cli.Printable(fact.Text(w.Left())))
	}
}

// preview returns what a start would do. It has no days if the manager refuses, which the start then reports.
func preview(e *cli.Env, cl *client.Client, req batch.BusinessDays) (out batch.StartedDays) {
	req.DryRun = true
	if cli.Order(e.Ctx, cl, batch.DaysPath, req, &out) != nil {
		return batch.StartedDays{}
	}
	return out
}

func isYes(answer string) bool {
	return strings.EqualFold(answer, "y") || strings.EqualFold(answer, "yes")
}

// offerUnfinished asks at a terminal whether to continue unfinished work with the same inputs instead.
func (c *jobsRunCmd) offerUnfinished(e *cli.Env, cl *client.Client) (continued bool, _ error) {
	if c.Again || !cli.AtTerminal() {
		return false, nil
	}
	days := preview(e, cl, batch.BusinessDays{Unit: c.Unit, Job: c.Job, Variables: c.Set}).Days
	if len(days) == 0 || days[0].Unfinished == "" {
		return false, nil
	}
	plan, err := operateWork(e, cl, days[0].Unfinished, work.WorkOperation{Verb: work.VerbRetry, DryRun: true})
	if err != nil {
		return false, nil //nolint:nilerr // it cannot be continued, so there is nothing to offer
	}
	answer, err := cli.AskLine(e, fmt.Sprintf("Work %s of %s has the same inputs, and still owes %s. Retry it instead of starting new work? [y/N] ", plan.Work, plan.Unit, work.Names(plan.Runs)))
	if err != nil || !isYes(answer) {
		return false, err
	}
	return true, workRepair{op: work.WorkOperation{Verb: work.VerbRetry}, wait: c.Wait, follow: c.Follow}.one(e, cl, plan.Work)
}
