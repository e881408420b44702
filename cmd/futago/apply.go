package main

import (
	"errors"
	"fmt"
	"os/signal"
	"syscall"
	"text/tabwriter"

	"github.com/futago/futago/client"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/site/configdir"
)

type exportCmd struct {
	Directory string `arg:"" help:"Where to write one YAML file for each kind of object."`
}

// Run writes the files.
func (c *exportCmd) Run(e *env) error {
	if err := program.RefuseVerb(c.Directory); err != nil {
		return err
	}
	return call(e, func(cl *client.Client, out *[]string) (err error) {
		*out, err = configdir.Export(e.ctx, cl, c.Directory)
		return err
	}, func(t *tabwriter.Writer, files []string) {
		fmt.Fprintf(t, "Wrote %d files to %s. Secrets are masked.\n", len(files), c.Directory)
	})
}

type applyCmd struct {
	Directory string `arg:"" help:"Files as futago export writes them, or one of them."`
	DryRun    bool   `help:"Validate and show the diff without changing anything."`
	Prune     bool   `help:"Remove objects that are missing from their kind's file."`
}

// Run prints the diff and applies it.
func (c *applyCmd) Run(e *env) error {
	cl, err := e.client()
	if err != nil {
		return err
	}
	defer cl.Close()
	plan, err := configdir.NewPlan(e.ctx, cl, c.Directory, c.Prune)
	if err != nil {
		return err
	}
	signal.Ignore(syscall.SIGPIPE) // a reader such as head must not end the command before it applies
	err = e.print(plan, func(t *tabwriter.Writer) {
		for _, change := range plan.Changes {
			fmt.Fprintf(t, "%s: %s\n", change.Object, change.Effect)
			writeDiff(t, change.Before, change.After)
		}
	})
	if errors.Is(err, syscall.EPIPE) {
		err = nil
	}
	noteReachOfPlan(e, cl, plan)
	switch {
	case err != nil:
	case len(plan.Changes) == 0:
		fmt.Fprintln(e.err, "No changes.")
	case c.DryRun:
		for _, file := range plan.Unchecked {
			fmt.Fprintf(e.err, "%s depends on pending changes, so it is not fully validated.\n", file)
		}
		fmt.Fprintf(e.err, "Dry run. Changes pending: %d.\n", len(plan.Changes))
	default:
		if err = plan.Apply(e.ctx); err == nil {
			fmt.Fprintf(e.err, "Changes applied: %d.\n", len(plan.Changes))
		}
	}
	return err
}
