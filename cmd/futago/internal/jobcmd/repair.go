package jobcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/text/aligned"
)

// repairFlags are what retry and accept have in common.
type repairFlags struct {
	All     bool   `xor:"all" help:"Take each unfinished piece of the unit, the oldest first. It waits, and stops at the first failure."`
	AsIs    bool   `help:"Use the work's file although it has changed in place, or run without it if it is gone or replaced."`
	Comment string `short:"m" help:"Reason to record."`
	DryRun  bool   `help:"Only say what would run and what is kept."`
	Wait    bool   `short:"w" help:"Wait for completion and show progress."`
	Follow  bool   `short:"f" help:"Wait for completion and show the output."`

	Set map[string]string `xor:"all" mapsep:"none" help:"A corrected input, or the value of a variable that an accepted or kept job should have found in its output." placeholder:"NAME=VALUE"`
}

// repair returns the request of an operation. each selects the work for --all.
func (f repairFlags) repair(op work.WorkOperation, each func([]work.UnfinishedWork) []work.UnfinishedWork) workRepair {
	op.AsIs, op.Comment, op.DryRun = f.AsIs, f.Comment, f.DryRun
	op.Variables = f.Set
	r := workRepair{op: op, wait: f.Wait || f.Follow, follow: f.Follow}
	if f.All {
		r.each = each
	}
	return r
}

type jobsRetryCmd struct {
	Work string `arg:"" help:"A unit, a session, or a piece of work from futago job owed."`
	repairFlags
	Unknown bool         `help:"Also run the jobs whose outcome is unknown. Check first that they did not run."`
	From    futago.JobID `xor:"repeat" help:"Also run this job and all that follow it, even if they have succeeded." placeholder:"JOB"`
	Again   bool         `xor:"repeat,unit" help:"Run every job, even those that have succeeded."`
	AsWas   bool         `xor:"unit" help:"Use the unit as it was in the last attempt, although it has changed since."`
}

// Help shows examples.
func (*jobsRetryCmd) Help() string {
	return cli.Examples("futago job retry nightly --follow", "futago job retry nightly --all", "futago job retry k3f9x2m7 --from dump --dry-run") +
		"\n\nSee futago help --manual recovery-of-jobs."
}

// Run retries the work and prints its session.
func (c *jobsRetryCmd) Run(e *cli.Env) error {
	op := work.WorkOperation{Verb: work.VerbRetry, Unknown: c.Unknown, From: c.From, Again: c.Again}
	if c.AsWas {
		op.Verb = work.VerbContinue
	}
	return c.repair(op, work.ToRetry).run(e, c.Work)
}

type jobsAcceptCmd struct {
	Work string         `arg:"" help:"A unit, a session, or a piece of work from futago job owed."`
	Jobs []futago.JobID `arg:"" optional:"" name:"job" help:"The jobs or nets that count as done. Default: the one that has failed."`
	repairFlags
}

// Help shows examples.
func (*jobsAcceptCmd) Help() string {
	return cli.Examples("futago job accept nightly load -m 'loaded by hand' --wait") + "\n\nSee futago help --manual recovery-of-jobs."
}

// Run accepts the jobs and prints the session that continues.
func (c *jobsAcceptCmd) Run(e *cli.Env) error {
	return c.repair(work.WorkOperation{Verb: work.VerbAccept, Jobs: c.Jobs}, slices.Clone).run(e, c.Work)
}

// workRepair sends one operation for a piece of work, or for each of several.
type workRepair struct {
	op   work.WorkOperation
	wait bool
	// follow shows the output while it waits.
	follow bool
	// each, if set, selects the pieces of a unit to take in order.
	each func([]work.UnfinishedWork) []work.UnfinishedWork
}

func (r workRepair) run(e *cli.Env, target string) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	if r.each == nil {
		return r.one(e, cl, target)
	}
	list, err := workOfUnit(e, cl, target, r.each)
	r.wait = true
	for i, w := range list {
		err := r.one(e, cl, w.ID)
		if err != nil && i < len(list)-1 {
			return fmt.Errorf("stopped at work %s, with %d more left: %w", w.ID, len(list)-1-i, err)
		}
		if err != nil {
			return err
		}
	}
	return err
}

func (r workRepair) one(e *cli.Env, cl *client.Client, target string) error {
	out, err := operateWork(e, cl, target, r.op)
	if err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "%s: %s\n", out.Unit, cli.Printable(out.Note))
	err = e.Print(out, func(t *aligned.Writer) {
		if !r.op.DryRun {
			cli.Row(t, out.Session)
		}
	})
	if err != nil || !r.wait || r.op.DryRun {
		return err
	}
	if r.follow {
		return followSession(e, cl, out.Session)
	}
	return await(e, cl, out.Session)
}

type jobsWaiveCmd struct {
	Work    []string     `arg:"" optional:"" help:"Units, sessions, or pieces of work from futago job owed."`
	All     bool         `help:"Take each unfinished piece of the unit that has no open session."`
	Unit    futago.JobID `help:"The same as UNIT --all."`
	Comment string       `short:"m" help:"Reason to record."`
	DryRun  bool         `help:"Only say what would be given up."`
}

// Validate is called by the parser.
func (c *jobsWaiveCmd) Validate() error {
	if c.All && len(c.Work) > 1 {
		return errors.New("--all takes one unit")
	}
	return workOrUnit(len(c.Work) > 0, c.Unit)
}

// Run waives each piece of work.
func (c *jobsWaiveCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, list *[]work.WorkOutcome) error {
		targets, err := c.targets(e, cl)
		for i, target := range targets {
			out, err := operateWork(e, cl, target, work.WorkOperation{Verb: work.VerbWaive, Comment: c.Comment, DryRun: c.DryRun})
			if err != nil && i > 0 {
				return fmt.Errorf("only the work before %s was waived: %w", target, err)
			} else if err != nil {
				return err
			}
			*list = append(*list, out)
		}
		return err
	}, func(t *aligned.Writer, list []work.WorkOutcome) {
		verb := "is"
		if c.DryRun {
			verb = "would be"
		}
		for _, out := range list {
			cli.Row(t, strings.TrimSuffix(fmt.Sprintf("Work %s of %s %s waived: %s", out.Work, out.Unit, verb, cli.Printable(out.Note)), ": "))
		}
	})
}

func (c *jobsWaiveCmd) targets(e *cli.Env, cl *client.Client) (ids []string, _ error) {
	unit := string(c.Unit)
	if c.All && unit == "" {
		unit = c.Work[0]
	}
	if unit == "" {
		return c.Work, nil
	}
	list, err := workOfUnit(e, cl, unit, func(all []work.UnfinishedWork) []work.UnfinishedWork {
		return slices.DeleteFunc(all, hasOpenSession)
	})
	for _, w := range list {
		ids = append(ids, w.ID)
	}
	return ids, err
}
