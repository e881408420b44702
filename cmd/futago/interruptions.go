package main

import (
	"text/tabwriter"

	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/finding"
)

type interruptionsFlag struct {
	DryRun bool `help:"Only list the runs over SSH that this would interrupt."`
}

// listInterruptions prints the runs that end when a manager stops leading. nil means the leader.
func listInterruptions(e *env, leaving *whose) error {
	return call(e, func(cl *client.Client, runs *[]string) error {
		*runs = []string{}
		if leaving != nil {
			id, err := leaving.manager(e, cl)
			if err != nil {
				return err
			}
			st, err := cl.Status(e.ctx)
			if err != nil || st.Leader != id {
				return err
			}
		}
		return cl.Get(e.ctx, "/api/v1/attached-runs", nil, runs)
	}, func(t *tabwriter.Writer, runs []string) {
		if len(runs) == 0 {
			row(t, "No run would be interrupted.")
		}
		for _, run := range runs {
			row(t, printable(fact.Text(finding.RunInterrupted.New(run))))
		}
	})
}
