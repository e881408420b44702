package jobcmd

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/httpapi"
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

type jobsContinueCmd struct {
	Work    string       `arg:"" optional:"" help:"ID of the work, from futago jobs owed, or of one of its sessions."`
	Unit    futago.JobID `help:"Continue all failed and missed work of this unit, the oldest first, until one piece fails."`
	Unknown bool         `help:"Also run the jobs whose outcome is unknown. Check first that they did not run."`
	Current bool         `help:"Use the unit as it is defined now, such as after a correction."`
	Again   bool         `help:"Run every job of the current unit, also those that are done or unknown."`
	DryRun  bool         `help:"Only say what would run."`
	Wait    bool         `short:"w" help:"Wait for completion and show progress."`
	Follow  bool         `short:"f" help:"Wait for completion and show the output."`
}

// Validate is called by the parser.
func (c *jobsContinueCmd) Validate() error { return workOrUnit(c.Work != "", c.Unit) }

// Run continues the work and prints its session.
func (c *jobsContinueCmd) Run(e *cli.Env) error {
	r := workRepair{
		op:     work.WorkOperation{Verb: work.VerbContinue, Current: c.Current, Again: c.Again, Unknown: c.Unknown, DryRun: c.DryRun},
		wait:   c.Wait || c.Follow,
		follow: c.Follow,
	}
	if c.Unit == "" {
		return r.run(e, c.Work)
	}
	r.each = func(list []work.UnfinishedWork) []work.UnfinishedWork {
		return work.ToContinue(list, c.Unknown || c.Again)
	}
	return r.run(e, string(c.Unit))
}

type sessionResumeCmd struct {
	sessionVerbCmd
	Current bool `help:"Continue in a new session with the unit as it is defined now."`
	Again   bool `help:"Run every job of the current unit in a new session."`
}

// Run says what is owed, and resumes the session. If that lacks what other sessions have done, a new one continues.
func (c *sessionResumeCmd) Run(e *cli.Env, k *kong.Context) error {
	next := jobsContinueCmd{Work: c.Session, Current: c.Current, Again: c.Again}
	switch {
	case c.Job != "" && (c.Current || c.Again):
		return futago.Errorf(futago.CodeInvalid, "--current and --again apply to the whole session, so name no job")
	case c.Job != "":
		return c.operate(e, k, httpapi.Operation{})
	case c.Current || c.Again:
		return next.Run(e)
	}
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	// A session that is only held owes nothing yet. The operation itself decides then.
	plan, err := operateWork(e, cl, c.Session, work.WorkOperation{Verb: work.VerbContinue, DryRun: true})
	if err == nil && plan.Session != c.Session {
		return next.Run(e)
	} else if err == nil {
		fmt.Fprintf(e.Err, "%s: %s\n", plan.Unit, cli.Printable(plan.Note))
	}
	return c.operate(e, k, httpapi.Operation{})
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
	days := preview(e, cl, batch.BusinessDays{JobStart: futago.JobStart{Unit: c.Unit, Job: c.Job, Variables: c.Set}}).Days
	if len(days) == 0 || days[0].Unfinished == "" {
		return false, nil
	}
	next := jobsContinueCmd{Work: days[0].Unfinished, Current: true, Wait: c.Wait, Follow: c.Follow}
	plan, err := operateWork(e, cl, next.Work, work.WorkOperation{Verb: work.VerbContinue, Current: true, DryRun: true})
	if err != nil {
		return false, nil //nolint:nilerr // it cannot be continued, so there is nothing to offer
	}
	answer, err := cli.AskLine(e, fmt.Sprintf("Work %s of %s has the same inputs, and still owes %s. Retry it instead of starting new work? [y/N] ", plan.Work, plan.Unit, work.Names(plan.Runs)))
	if err != nil || !isYes(answer) {
		return false, err
	}
	return true, next.Run(e)
}

// announceDays says which days continue or repeat work, before any starts. At a terminal, a repeat needs a yes.
func (c *jobsRunCmd) announceDays(e *cli.Env, cl *client.Client, req batch.BusinessDays) (said map[string]bool, _ error) {
	said = map[string]bool{}
	repeats := false
	for _, d := range preview(e, cl, req).Days {
		if d.Repeats || d.Continues != "" {
			fmt.Fprintf(e.Err, "%s: %s\n", d.Day, cli.Printable(d.Note))
			said[d.Day], repeats = true, repeats || d.Repeats
		}
	}
	if !repeats || c.Again || !cli.AtTerminal() {
		return said, nil
	}
	answer, err := cli.AskLine(e, "Repeat work that is done? [y/N] ")
	if err == nil && !isYes(answer) {
		err = futago.Errorf(futago.CodeConflict, "nothing was started").WithAction("add --missing to leave out what is done")
	}
	return said, err
}
