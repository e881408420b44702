package groupcmd

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type groupsPauseCmd struct {
	groupArg
	Monitor string `arg:"" optional:"" help:"One of its monitors; the default is all."`
}

// Run pauses or continues monitors. After a pause it waits for the hosts, because the
// operator's next command may stop the service.
func (c *groupsPauseCmd) Run(e *cli.Env, k *kong.Context) error {
	w := futago.GroupWord{Verb: futago.GroupVerb(k.Selected().Name), Monitor: c.Monitor}
	return cli.Call(e, func(cl *client.Client, g *futago.GroupStatus) error {
		err := cl.OperateGroup(e.Ctx, c.Name, cli.NewKey(), w)
		for began := time.Now(); err == nil; time.Sleep(GroupLook) {
			if *g, err = c.status(e, cl); err != nil || w.Verb != "pause" || pauseConfirmed(g) {
				break
			}
			if time.Since(began) > GroupPatience {
				return futago.Errorf(futago.CodeUnavailable, "the pause is stored, but host %s has not confirmed it", g.State.Host).WithAction("see futago groups show %s", c.Name)
			}
		}
		return err
	}, func(t *aligned.Writer, g futago.GroupStatus) {
		cli.Row(t, fmt.Sprintf("Paused monitors of group %s: %s.", c.Name, cmp.Or(strings.Join(g.State.Paused, ", "), "none")))
	})
}

func pauseConfirmed(g *futago.GroupStatus) bool {
	on, heard := g.There()
	checks := slices.ContainsFunc(on.Monitors, func(m futago.CheckStatus) bool { return slices.Contains(g.State.Paused, m.Name) })
	return len(g.State.Paused) > 0 && (g.State.Host == "" || heard && (!checks || on.Phase == futago.GroupBroken))
}
