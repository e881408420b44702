// Command futago is the whole product: manager, witness, agent, and the operators'
// verbs, which are clients of the REST API.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // time_zone works on hosts without zone files

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/internal/agentcmd"
	"github.com/futago/futago/cmd/internal/program"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/warning"
	"github.com/futago/futago/internal/site/configdir"
)

func main() {
	asMonitor()
	program.Main(run)
}

// env is what every command gets.
type env struct {
	ctx         context.Context //nolint:containedctx // the life of one command
	out, err    io.Writer
	global      *globals
	command     string // such as "futago node set"
	clients     []*client.Client
	login       *savedLogin     // nil unless the command uses it
	written     effect.Receiver // what the last write did
	secrets     configdir.Resolver
	printedYAML bool
	fit         bool          // cut the lines of a table to the width of a terminal
	timeout     time.Duration // of one request; 0 is the client's default
}

// run executes one command line and returns the exit code.
func run(ctx context.Context, args []string, out, errw io.Writer) int {
	var c cli
	l := program.Line{Args: args, Out: out, Err: errw, Grammar: &c, Overview: overview, Vars: vars(), ReadGrammar: []string{"help", "completion"}}
	return program.Run(ctx, l, func(k *kong.Context) error {
		c.settle()
		e := &env{ctx: ctx, out: out, err: errw, global: &c.globals, command: program.Path(k.Selected())}
		e.ctx = warning.WithReceiver(ctx, func(w string) { fmt.Fprintf(e.err, "Warning: %s\n", printable(e.secrets.Hide(w))) })
		e.ctx = effect.WithReceiver(e.ctx, &e.written)
		e.secrets.StoredUnit = e.storedUnit
		e.useLogin(k.Command())
		defer showElapsed(e, e.command)()
		err := k.Run(e, &agentcmd.Env{Ctx: ctx, Out: out, Globals: &c.Globals})
		err = explainOldManager(e, err)
		// Exit code 5 promises that nothing was changed.
		if code := futago.CodeOf(err); (code == futago.CodeUnavailable || code == futago.CodeNotLeader) && slices.ContainsFunc(e.clients, cutOff) {
			err = futago.Errorf(futago.CodeUnknown, "the command partially took effect").Wrap(err)
		}
		return e.secrets.HideError(ofCommand(k, e.login.explain(suggestName(e, k, err))))
	})
}

// ofCommand makes an error that is about the API's request one about the command line.
func ofCommand(k *kong.Context, err error) error {
	e, ok := errors.AsType[*futago.Error](err)
	if !ok || e.Code != futago.CodeInvalid {
		return err
	}
	for _, flag := range k.Flags() {
		for _, alias := range flag.Aliases { // a renamed flag keeps the name of its field as an alias
			rest, named := strings.CutPrefix(e.Message, "body."+alias+":")
			if named && flag.Set {
				e.Message = "--" + flag.Name + ":" + rest
			}
		}
	}
	e.Message = strings.TrimPrefix(strings.TrimPrefix(e.Message, "body."), "query.")
	if strings.Contains(e.Action, "/openapi.yaml") {
		e.Action = "see " + program.Path(k.Selected()) + " --help"
	}
	return err
}
