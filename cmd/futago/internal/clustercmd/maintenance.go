package clustercmd

import (
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

type MaintenanceCmd struct {
	Show maintenanceShowCmd `cmd:"" default:"1" help:"Show current maintenance."`
	On   maintenanceOnCmd   `cmd:"" help:"Start or change the maintenance of a manager, or of a pair's node."`
	Off  maintenanceOffCmd  `cmd:"" help:"End maintenance early."`
}

// Help shows how it goes.
func (*MaintenanceCmd) Help() string {
	return "A manager in maintenance transfers leadership, leads only if the other cannot, and may be down without an alarm.\nIts failover groups move first, and the command fails if one cannot. A node in maintenance notifies nobody of its own alerts.\n\n" +
		cli.Examples(
			"hostB#  futago maintenance on --for 2h --reason \"new power supply\"",
			"hostB#  poweroff",
			"hostB#  futago maintenance off",
			"hostA#  futago maintenance on --node fs1",
		)
}

type maintenanceShowCmd struct{}

// Run shows it as the status has it.
func (*maintenanceShowCmd) Run(e *cli.Env) error {
	return cli.Call(e, func(c *client.Client, out *[]futago.Maintenance) error {
		st, err := c.Status(e.Ctx)
		*out = append([]futago.Maintenance{}, st.Maintenance...)
		if err != nil || cli.MemberOf(st, st.ReportedBy).Local.State != "running" {
			return err
		}
		nodes, err := nodesInMaintenance(e, c, st.Now)
		*out = append(*out, nodes...)
		return err
	}, func(t *aligned.Writer, list []futago.Maintenance) {
		for _, m := range list {
			cli.Row(t, cli.Printable(m.String()))
		}
		if len(list) == 0 {
			cli.Row(t, "No manager is in maintenance.")
		}
	})
}

const maintenancePath = "/api/v1/maintenance/"

type maintenanceOnCmd struct {
	cli.MemberFlags
	cli.InterruptionsFlag
	For    time.Duration `help:"When maintenance ends automatically." default:"2h"`
	Reason string        `name:"comment" short:"m" field:"reason" help:"Reason to show in the status."`
	Force  bool          `help:"Proceed even if the service would stop without that manager."`

	LeaveGroups bool `help:"Succeed even if failover groups cannot move to the other host."`
}

// Run begins it, and says whether the host can be worked on.
func (c *maintenanceOnCmd) Run(e *cli.Env) error {
	if c.DryRun {
		return cli.ListInterruptions(e, &c.MemberFlags)
	}
	if err := cli.ConfirmInterruptions(e, &c.MemberFlags); err != nil {
		return err
	}
	leader := futago.MemberID("")
	var moved evacuation
	err := cli.Call(e, func(cl *client.Client, out *groupdef.MaintenanceStatus) error {
		id, err := c.Manager(e, cl)
		if err != nil {
			return err
		}
		moved = planEvacuation(e, cl, id)
		body := map[string]any{"until": time.Now().Add(c.For).Truncate(time.Second), "reason": c.Reason, "force": c.Force}
		if err := cl.Do(e.Ctx, http.MethodPut, maintenancePath+url.PathEscape(string(id)), cli.NewKey(), body, out); err != nil {
			return notBegun(err)
		}
		moved.served = out.Evacuation != nil
		moved.await(e, cl)
		out.Evacuation = &moved.latest
		if c.Node != "" {
			return nil
		}
		st, err := cl.Status(e.Ctx)
		leader = st.Leader
		return err
	}, func(t *aligned.Writer, m groupdef.MaintenanceStatus) {
		cli.Row(t, cli.Printable(m.String()))
		if leader == m.Member {
			cli.Row(t, "It still leads, because the other manager cannot: see futago status.")
		} else if leader != "" && c.Node == "" {
			cli.Row(t, "Manager "+string(leader)+" leads.")
		}
		for _, line := range moved.lines {
			cli.Row(t, cli.Printable(line))
		}
	})
	if err != nil || c.LeaveGroups {
		return err
	}
	return moved.failure()
}

// notBegun adds to a refusal that nothing has changed. Any other error leaves that open.
func notBegun(err error) error {
	if futago.CodeOf(err) == futago.CodeConflict {
		return fmt.Errorf("maintenance has not begun: %w", err)
	}
	return err
}

type maintenanceOffCmd struct{ cli.MemberFlags }

// Run ends it.
func (c *maintenanceOffCmd) Run(e *cli.Env) error {
	var id futago.MemberID
	return cli.Call(e, func(cl *client.Client, _ *struct{}) (err error) {
		if id, err = c.Manager(e, cl); err != nil {
			return err
		}
		return cl.Do(e.Ctx, http.MethodDelete, maintenancePath+url.PathEscape(string(id)), cli.NewKey(), nil, nil)
	}, func(t *aligned.Writer, _ struct{}) {
		kind := "manager "
		if c.Node != "" {
			kind = "node "
		}
		cli.Row(t, "The maintenance of "+kind+string(id)+" has ended.")
	})
}
