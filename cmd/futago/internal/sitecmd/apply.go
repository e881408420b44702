package sitecmd

import (
	"errors"
	"fmt"
	"os/signal"
	"syscall"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/text/aligned"
)

type ExportCmd struct {
	Directory  string `arg:"" help:"Where to write one YAML file for each kind of object."`
	SecretRefs bool   `help:"Write {env: NAME} in place of each masked secret, and list the names."`
}

// Run writes the files.
func (c *ExportCmd) Run(e *cli.Env) error {
	if err := program.RefuseVerb(c.Directory); err != nil {
		return err
	}
	if c.SecretRefs {
		return c.withReferences(e)
	}
	return cli.Call(e, func(cl *client.Client, out *[]string) (err error) {
		*out, err = configdir.Export(e.Ctx, cl, c.Directory)
		return err
	}, func(t *aligned.Writer, files []string) {
		fmt.Fprintf(t, "Wrote %d files to %s. Secrets are masked.\n", len(files), c.Directory)
	})
}

func (c *ExportCmd) withReferences(e *cli.Env) error {
	return cli.Call(e, func(cl *client.Client, out *configdir.Exported) (err error) {
		*out, err = configdir.ExportWithReferences(e.Ctx, cl, c.Directory)
		return err
	}, func(t *aligned.Writer, done configdir.Exported) {
		fmt.Fprintf(t, "Wrote %d files to %s. Environment variables that apply needs: %d.\n", len(done.Files), c.Directory, len(done.Secrets))
		if len(done.Secrets) > 0 {
			cli.Row(t, "VARIABLE", "OBJECT", "FIELD")
		}
		for _, v := range done.Secrets {
			cli.Row(t, v.Env, v.Object, cli.Printable(v.Field))
		}
	})
}

type ApplyCmd struct {
	Directory string `arg:"" help:"Files as futago export writes them, or one of them."`
	DryRun    bool   `help:"Validate and show the diff without changing anything."`
	Prune     bool   `help:"Remove objects that are missing from their kind's files. Temporary silences stay."`
	Force     bool   `help:"Also if it gives up owed work, discards a backlog or ends a silence that is in effect."`
	ExitCode  bool   `help:"Exit with 7 if anything was changed, or would be with --dry-run."`
}

// planOutcome is a plan in the words of all other writes. The released effect of a new object is "added".
type planOutcome struct {
	*configdir.Plan
	Effect  effect.Effect `json:"effect"`
	DryRun  bool          `json:"dry_run,omitempty"`
	Created int           `json:"created"`
	Changed int           `json:"changed"`
	Removed int           `json:"removed"`
}

func outcomeOfPlan(plan *configdir.Plan, dryRun bool) planOutcome {
	count := map[node.Effect]int{}
	for _, c := range plan.Changes {
		count[c.Effect]++
	}
	o := planOutcome{plan, effect.Changed, dryRun, count[node.Added], count[node.Changed], count[node.Removed]}
	switch len(plan.Changes) {
	case 0:
		o.Effect = effect.Unchanged
	case o.Created:
		o.Effect = effect.Created
	case o.Removed:
		o.Effect = effect.Removed
	}
	return o
}

func (o planOutcome) counts() string {
	return fmt.Sprintf("Objects: %d created, %d changed, %d removed, %d unchanged.", o.Created, o.Changed, o.Removed, o.Unchanged)
}

// Run prints the diff and applies it.
func (c *ApplyCmd) Run(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	cl = cl.WithWarnings(warning.Once(e.Warn)) // a request repeats what the plan has said
	plan, err := e.Secrets.NewPlan(e.Ctx, cl, c.Directory, c.Prune)
	if err != nil {
		return err
	}
	if c.Force {
		plan.Force()
	}
	if err := plan.Refusal(); err != nil {
		return err
	}
	signal.Ignore(syscall.SIGPIPE) // a reader such as head must not end the command before it applies
	outcome := outcomeOfPlan(plan, c.DryRun)
	err = e.Print(outcome, func(t *aligned.Writer) {
		for _, change := range plan.Changes {
			fmt.Fprintf(t, "%s: %s\n", change.Object, change.Effect)
			cli.WriteDiff(t, change.Before, change.After)
		}
	})
	if errors.Is(err, syscall.EPIPE) {
		err = nil
	}
	cli.NoteReachOfPlan(e, cl, plan)
	switch {
	case err != nil:
	case len(plan.Changes) == 0:
		fmt.Fprintln(e.Err, "No changes.")
	case c.DryRun:
		for _, file := range plan.Unchecked {
			fmt.Fprintf(e.Err, "%s depends on pending changes, so it is not fully validated.\n", file)
		}
		fmt.Fprintf(e.Err, "Dry run. Changes pending: %d. %s\n", len(plan.Changes), outcome.counts())
	default:
		if err = plan.Apply(e.Ctx); err == nil {
			fmt.Fprintf(e.Err, "Changes applied: %d. %s\n", len(plan.Changes), outcome.counts())
		}
	}
	if err == nil && c.ExitCode && len(plan.Changes) > 0 {
		return program.ErrDiffers
	}
	return err
}
