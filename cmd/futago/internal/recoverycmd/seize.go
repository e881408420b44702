package recoverycmd

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/repair"
	losthistory "github.com/futago/futago/internal/replica/lost"
)

type SeizeCmd struct {
	hostconfig.RegisterFlags
	Follow     bool   `help:"Accept the record that the other manager has seized."`
	ConfirmOff string `help:"Confirm that the other host is powered off, so that its failover groups start here. If it is not, they run on both hosts." enum:",a,b" default:"" placeholder:"HOST"`
	Witness    string `help:"Replace the register with an invitation, a directory on a share, fence: or isolation:." placeholder:"fgw1.…|smb://USER@HOST/SHARE/DIR"`
	NoLoss     bool   `help:"Confirm that this manager led last and lacks nothing, as when only the witness is lost. Jobs and mirrors then continue undisturbed."`
	Yes        bool   `help:"Do not ask for confirmation."`
}

const groupsWait = "Failover groups that the other host may still run will wait until it reports. If it is powered off, add --confirm-off HOST."

// Help says when.
func (*SeizeCmd) Help() string {
	return "Last resort if the record of the third vote, or the only manager that it names, is lost: see futago help third-vote. " +
		"Stop both managers first.\n\n" + cli.Examples("futago seize", "futago seize --follow   # on the other manager, afterwards")
}

// Run works on the data directory of a stopped manager.
func (c *SeizeCmd) Run(e *cli.Env) error {
	if c.ConfirmOff != "" && c.Follow {
		return futago.Errorf(futago.CodeInvalid, "--confirm-off cannot be combined with --follow")
	}
	if c.NoLoss && c.Follow {
		return futago.Errorf(futago.CodeInvalid, "--no-loss cannot be combined with --follow")
	}
	d, err := member.Open(e.Global.Dir)
	if err != nil {
		return err
	}
	defer d.Close()
	n := d.Node()
	fmt.Fprintf(e.Err, c.warning(), n.Member, n.ClusterName, n.Member.Peer())
	if !c.Follow && !c.NoLoss {
		showDecisions(e.Err, losthistory.Decisions(nil, false))
	}
	if !c.Follow && c.ConfirmOff == "" {
		fmt.Fprintln(e.Err, groupsWait)
	}
	if !c.Yes {
		fmt.Fprint(e.Err, "\nName of the cluster, to continue: ")
		if line, _ := bufio.NewReader(os.Stdin).ReadString('\n'); strings.TrimSpace(line) != n.ClusterName {
			return futago.Errorf(futago.CodeInvalid, "nothing was changed")
		}
	}
	another := ""
	if c.Witness != "" {
		choice, _, err := c.Choose(e, c.Witness, func() (string, error) { return n.ClusterName, nil })
		if err != nil {
			return err
		}
		another = choice.Encode()
	}
	if c.Follow {
		return repair.Follow(d, another)
	}
	rec, err := repair.Seize(e.Ctx, d, another, futago.MemberID(c.ConfirmOff), c.NoLoss)
	if err == nil {
		fmt.Fprintf(e.Out, "The record is now: %s.\nStart this manager. If the other one still has its data, run futago seize --follow there "+
			"before you start it;\notherwise rejoin it (futago token join --member %s).\n", rec, n.Member.Peer())
	}
	return err
}

func (c *SeizeCmd) warning() string {
	if c.Follow {
		return `Manager %s of cluster %q will accept the current record. Do this only if manager %s has just run futago seize.
`
	}
	if c.NoLoss {
		return `Manager %s of cluster %q becomes the only one that may continue. You confirm that it led last, so that it
lacks nothing, and that manager %s is not running anywhere.
`
	}
	return `Manager %s of cluster %q becomes the only one that may continue. It lacks EVERYTHING that manager %s
acknowledged while it worked alone: only that manager's data directory has it, so keep it (futago replay).
You confirm that the other manager is not running anywhere, and that the record it knows will never be restored.
`
}
