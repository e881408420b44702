package groupcmd

import (
	"fmt"
	"os"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/drbd"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

// showMirror prints both copies of a group's mirror.
func showMirror(t *aligned.Writer, g *futago.GroupStatus) {
	for _, c := range mirror.Copies(g) {
		state := c.State
		if c.DRBD != "" {
			state += " (" + c.DRBD + ")"
		}
		cli.Row(t, "Copy on "+string(c.Host), cli.Printable(state))
		for _, f := range c.Faults {
			cli.Row(t, "", cli.Printable(fact.Text(f)))
		}
	}
}

type groupsAcceptLossCmd struct {
	groupArg
	Host string `help:"Host whose copy is kept. The default is the only one that has a complete copy." default:""`
	Yes  bool   `help:"Accept the loss, which cannot be undone. Without it, the command only says what would be lost."`
}

// Help shows examples.
func (*groupsAcceptLossCmd) Help() string {
	return cli.Examples("futago groups accept-loss files", "futago groups accept-loss files --yes") + "\n\nIt needs the role admin. See futago help fileserver."
}

// Run says what is lost, and with --yes waits for the leader's decision.
func (c *groupsAcceptLossCmd) Run(e *cli.Env) error {
	var keep futago.MemberID
	return cli.Call(e, func(cl *client.Client, g *futago.GroupStatus) (err error) {
		if *g, err = c.status(e, cl); err != nil {
			return err
		}
		if keep, err = c.survivor(g); err != nil {
			return err
		}
		fmt.Fprintln(e.Err, mirror.DescribeLoss(g, keep, time.Local))
		if !c.Yes {
			return futago.Errorf(futago.CodeInvalid, "nothing was changed").WithAction("to accept this loss, add --yes")
		}
		return c.accept(e, cl, g, keep)
	}, func(t *aligned.Writer, _ futago.GroupStatus) {
		cli.Row(t, fmt.Sprintf("The copy on host %s is now the current one. See futago groups show %s.", keep, c.Name))
	})
}

// survivor returns the host whose copy is to be kept.
func (c *groupsAcceptLossCmd) survivor(g *futago.GroupStatus) (futago.MemberID, error) {
	if mirror.Of(&g.Group) == "" {
		return "", futago.Errorf(futago.CodeInvalid, "group %q has no mirror", g.Name)
	}
	if fact.Is(g.ProblemFact, groupfact.HostsUnknown) {
		return "", futago.Errorf(futago.CodeConflict, "the copies cannot be compared without a leader").
			WithAction("start the other host; if it is lost for good, run futago recover --lost here first")
	}
	var candidates []futago.MemberID
	var reasons []*futago.Fact
	for _, h := range g.HostList() {
		no := mirror.LossRefused(g.State.Mirror, h, mirror.Peer(g, h), mirror.On(g, h), mirror.On(g, mirror.Peer(g, h)))
		switch {
		case c.Host != "" && c.Host != string(h):
		case no == nil:
			candidates = append(candidates, h)
		case fact.Is(no, groupfact.MirrorCurrent):
			reasons = []*futago.Fact{no}
		default:
			reasons = append(reasons, no)
		}
	}
	switch {
	case len(candidates) == 0:
		return "", futago.Errorf(futago.CodeConflict, "%s", fact.Text(groupfact.MirrorLossRefused.New(fact.All(reasons...))))
	case len(candidates) == 1:
		return candidates[0], nil
	case g.State.Mirror.Lost && g.State.Mirror.Reverted == "":
		return g.State.Mirror.Outdated, nil
	}
	return "", futago.Errorf(futago.CodeInvalid, "both hosts have a complete copy").WithAction("if the replication link is down, repair it, which loses nothing; otherwise choose a copy with --host")
}

func (c *groupsAcceptLossCmd) accept(e *cli.Env, cl *client.Client, g *futago.GroupStatus, keep futago.MemberID) error {
	before := g.State
	err := cl.OperateGroup(e.Ctx, c.Name, cli.NewKey(), futago.GroupWord{Verb: mirror.AcceptLoss, Host: keep})
	for began := time.Now(); err == nil; time.Sleep(GroupLook) {
		*g, err = c.status(e, cl)
		record := g.State.Mirror
		decided := record.Accept == "" && record.Version > before.Mirror.Version
		newMark := record.Outdated == mirror.Peer(g, keep) && !record.Since.Equal(before.Mirror.Since)
		inSync := record.Outdated == "" && record.Resource != ""
		switch {
		case err != nil:
		case decided && newMark:
			return nil
		case g.State.Step > before.Step && fact.Is(g.State.WhyFact, groupfact.MirrorLossRefused):
			return futago.Errorf(futago.CodeConflict, "%s", g.State.Why)
		case decided && inSync: // connected copies end the new mark at once
			return nil
		case time.Since(began) > GroupPatience:
			return futago.Errorf(futago.CodeUnknown, "the leader has not confirmed the request").WithAction("see futago groups why %s", c.Name)
		}
	}
	return err
}

type groupsFencePeerCmd struct {
	Config string `help:"Configuration file." default:"${config}" type:"path"`
}

// exitPeerOutdated is the exit code with which a fence-peer handler lets DRBD continue alone.
const exitPeerOutdated = 4

// Run fails only with exit code 1, because DRBD takes the usual codes 3 to 6 for answers.
func (c *groupsFencePeerCmd) Run(e *cli.Env) error {
	resource := os.Getenv("DRBD_RESOURCE")
	cfg, err := groupsConfig(e, c.Config)
	switch {
	case resource == "":
		return futago.Errorf(futago.CodeConflict, "DRBD_RESOURCE is not set").WithAction("only DRBD runs this command; see futago help fileserver")
	case err != nil:
		return futago.Errorf(futago.CodeConflict, "%s", err.Error())
	case drbd.FencePeer(e.Ctx, cfg.Groups.RunDir, resource):
		os.Exit(exitPeerOutdated)
	}
	return futago.Errorf(futago.CodeConflict, "the other copy of %s is not marked outdated", resource)
}
