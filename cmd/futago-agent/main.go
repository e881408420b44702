// Command futago-agent is the part of futago that a monitored host needs, for Linux and
// Windows. Its commands are those of futago, and on hosts it is called so.
package main

import (
	"context"
	"io"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/version"
)

const description = `Standalone agent for hosts on which the Futago managers run jobs.

` + program.ExitCodes

type cli struct {
	program.Globals

	Agent   agentcmd.Agent   `cmd:"" help:"Run jobs and monitors on this host."`
	Version kong.VersionFlag `help:"Print the version."`
}

func main() {
	agentcmd.AsShim()
	program.Main(func(ctx context.Context, args []string, out, errw io.Writer) int {
		var c cli
		vars := kong.Vars{"version": version.String(), "agent_config": agentcmd.DefaultConfig()}
		l := program.Line{Args: args, Out: out, Err: errw, Grammar: &c, Description: description, Vars: vars}
		return program.Run(ctx, l, func(k *kong.Context) error {
			return k.Run(&agentcmd.Env{Ctx: ctx, Out: out, Globals: &c.Globals})
		})
	})
}
