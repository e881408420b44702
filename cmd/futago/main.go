// Command futago is the whole product: manager, witness, agent, and the operators'
// verbs, which are clients of the REST API.
package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	_ "time/tzdata" // time_zone works on hosts without zone files

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/groupcmd"
	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/futago"
)

func main() {
	agentcmd.AsShim()
	groupcmd.AsMonitor()
	program.Main(run)
}

// run executes one command line and returns the exit code.
func run(ctx context.Context, args []string, out, errw io.Writer) int {
	var c grammar
	l := program.Line{Args: args, Out: out, Err: errw, Grammar: &c, Overview: overview, Footer: guideOf, Vars: vars(), ReadGrammar: []string{"help", "completion"}}
	return program.Run(ctx, l, func(k *kong.Context) error {
		c.Settle()
		e := &cli.Env{Ctx: ctx, Out: out, Err: errw, Global: &c.Globals, Command: program.Path(k.Selected())}
		e.Secrets.StoredUnit = e.StoredUnit
		e.UseLogin(k.Command())
		defer showElapsed(e, e.Command)()
		err := k.Run(e, &agentcmd.Env{Ctx: ctx, Out: out, Globals: &c.Globals.Globals})
		// Exit code 5 promises that nothing was changed.
		if code := futago.CodeOf(err); (code == futago.CodeUnavailable || code == futago.CodeNotLeader) && slices.ContainsFunc(e.Clients, cli.CutOff) {
			err = futago.Errorf(futago.CodeUnknown, "the command partially took effect").Wrap(err)
		}
		return e.Secrets.HideError(ofCommand(k, e.Login.Explain(suggestName(e, k, err))))
	})
}

// ofCommand makes an error that is about the API's request one about the command line.
func ofCommand(k *kong.Context, err error) error {
	e, ok := errors.AsType[*futago.Error](err)
	if !ok || e.Code != futago.CodeInvalid {
		return err
	}
	for _, flag := range k.Flags() {
		field := flag.Tag.Get("field") // its name in the request, if that differs
		if rest, named := strings.CutPrefix(e.Message, "body."+field+":"); named && flag.Set {
			e.Message = "--" + flag.Name + ":" + rest
		}
	}
	e.Message = strings.TrimPrefix(strings.TrimPrefix(e.Message, "body."), "query.")
	if strings.Contains(e.Action, "/openapi.yaml") {
		e.Action = "see " + program.Path(k.Selected()) + " --help"
	}
	return err
}
