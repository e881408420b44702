package accesscmd

import (
	"net/http"
	"slices"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type directoryCmd struct {
	cli.KindCmd[access.Directory]
	Test directoryTestCmd `cmd:"" help:"Test a directory and a user's sign-in, and show which step fails."`
}

type directoryTestCmd struct {
	Name     string `arg:"" help:"Name of the directory."`
	User     string `arg:"" optional:"" help:"A user, as typed at the sign-in."`
	Password bool   `help:"Also check the user's password, which is asked for or read from standard input."`
}

// Run prints each step, and fails if one did.
func (c *directoryTestCmd) Run(e *cli.Env) error {
	trial, failed := access.Trial{User: c.User}, -1
	if c.Password && c.User == "" {
		return futago.Errorf(futago.CodeInvalid, "--password needs a user")
	} else if c.Password {
		password, err := cli.ReadPassword(e)
		trial.Password = &password
		if err != nil {
			return err
		}
	}
	var steps []access.Step
	err := cli.Call(e, func(cl *client.Client, out *[]access.Step) error {
		err := cl.Do(e.Ctx, http.MethodPost, cli.ObjectPath(access.Directories.Info, c.Name)+"/test", "", trial, out)
		steps, failed = *out, slices.IndexFunc(*out, func(s access.Step) bool { return !s.OK })
		return err
	}, func(t *aligned.Writer, steps []access.Step) {
		cli.Row(t, "SERVER", "STEP", "RESULT", "DETAIL")
		for _, s := range steps {
			cli.Row(t, s.Server, s.Step, map[bool]string{true: "ok", false: "FAILED"}[s.OK], cli.Printable(s.Detail))
		}
	})
	if err == nil && failed >= 0 {
		return futago.Errorf(futago.CodeConflict, "the step %q failed on %s", steps[failed].Step, steps[failed].Server)
	}
	return err
}
