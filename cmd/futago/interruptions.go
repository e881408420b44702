package main

import (
	"fmt"
	"os"
	"text/tabwriter"

	"golang.org/x/term"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

type interruptionsFlag struct {
	DryRun bool `help:"Only list the runs over SSH that this would interrupt."`
}

// interruptions returns the runs that end when a manager stops leading. nil means the leader.
func interruptions(e *env, cl *client.Client, leaving *whose) ([]string, error) {
	runs := []string{}
	if leaving != nil {
		id, err := leaving.manager(e, cl)
		if err != nil {
			return runs, err
		}
		st, err := cl.Status(e.ctx)
		if err != nil || st.Leader != id {
			return runs, err
		}
	}
	err := cl.Get(e.ctx, "/api/v1/attached-runs", nil, &runs)
	return runs, err
}

// confirmInterruptions asks at a terminal before runs are interrupted. A script gets a warning afterwards.
func confirmInterruptions(e *env, leaving *whose) error {
	interactive := term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stdout.Fd()))
	if !interactive {
		return nil
	}
	cl, err := e.client()
	if err != nil {
		return err
	}
	defer cl.Close()
	runs, _ := interruptions(e, cl, leaving) // the command must also work if they cannot be listed
	for _, run := range runs {
		fmt.Fprintln(e.err, printable(fact.Text(clusterfact.RunInterrupted.New(run))))
	}
	if len(runs) == 0 || agrees(e, "Interrupt them?") {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "nothing was changed").WithAction("try again when those runs have ended")
}

// listInterruptions prints the result of interruptions.
func listInterruptions(e *env, leaving *whose) error {
	return call(e, func(cl *client.Client, runs *[]string) (err error) {
		*runs, err = interruptions(e, cl, leaving)
		return err
	}, func(t *tabwriter.Writer, runs []string) {
		if len(runs) == 0 {
			row(t, "No run would be interrupted.")
		}
		for _, run := range runs {
			row(t, printable(fact.Text(clusterfact.RunInterrupted.New(run))))
		}
	})
}
