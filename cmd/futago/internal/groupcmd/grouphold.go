package groupcmd

import (
	"fmt"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type groupsHoldCmd struct{ groupArg }

// Run waits for the group's host, because the operator's next command may stop the managers.
func (c *groupsHoldCmd) Run(e *cli.Env) error {
	return c.confirm(e, futago.GroupWord{Verb: "hold"}, "is held. It is neither stopped, restarted nor moved until futago groups release "+c.Name, func(g *futago.GroupStatus) bool {
		on, _ := g.There()
		return g.State.Held && (g.State.Host == "" || on.Held)
	})
}

type groupsReleaseCmd struct {
	groupArg
	ConfirmOff string `help:"Confirm that the group's host is powered off. If it is not, the group runs on both hosts." default:"" placeholder:"HOST"`
}

// Run waits until the group's host has acknowledged the release.
func (c *groupsReleaseCmd) Run(e *cli.Env) error {
	return c.confirm(e, futago.GroupWord{Verb: "release", Host: futago.MemberID(c.ConfirmOff)}, "is released", func(g *futago.GroupStatus) bool {
		return !g.State.Held && !g.State.Releasing
	})
}

// confirm requests an operation, and waits until the group's status shows its effect.
func (c *groupArg) confirm(e *cli.Env, w futago.GroupWord, outcome string, done func(*futago.GroupStatus) bool) error {
	return cli.Call(e, func(cl *client.Client, g *futago.GroupStatus) error {
		if w.Verb == "release" {
			c.warnOfLostDefinition(e, cl)
		}
		err := cl.OperateGroup(e.Ctx, c.Name, cli.NewKey(), w)
		for began := time.Now(); err == nil; time.Sleep(GroupLook) {
			*g, err = c.status(e, cl)
			if err != nil || done(g) {
				break
			}
			if w.Verb == "release" && fact.Is(g.State.WhyFact, groupfact.StaysHeld) {
				return futago.Errorf(futago.CodeConflict, "group %s: %s", c.Name, g.State.Why).WithAction("see futago groups show %s", c.Name)
			}
			if time.Since(began) > GroupPatience {
				return futago.Errorf(futago.CodeUnavailable, "the %s is stored, but host %s has not confirmed it", w.Verb, g.State.Host).WithAction("see futago groups show %s", c.Name)
			}
		}
		return err
	}, func(t *aligned.Writer, _ futago.GroupStatus) { cli.Row(t, "Group "+c.Name+" "+outcome+".") })
}

// warnOfLostDefinition says what a release does to a group whose definition the log has lost.
func (c *groupArg) warnOfLostDefinition(e *cli.Env, cl *client.Client) {
	g, err := c.status(e, cl) // the release reports an error itself
	if err == nil && g.State.DefinitionLost {
		fmt.Fprintf(e.Err, "Host %s runs a definition from a lost part of the history. It restarts or stops each resource that differs from the current one.\n", g.State.Host)
	}
}
