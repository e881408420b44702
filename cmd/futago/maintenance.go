package main

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

type maintenanceCmd struct {
	Show maintenanceShowCmd `cmd:"" default:"1" help:"Show current maintenance."`
	On   maintenanceOnCmd   `cmd:"" help:"Start or change the maintenance of a manager, or of a pair's node."`
	Off  maintenanceOffCmd  `cmd:"" help:"End maintenance early."`
}

// Help shows how it goes.
func (*maintenanceCmd) Help() string {
	return "A manager in maintenance transfers leadership, leads only if the other cannot, and may be down without an alarm.\nIts failover groups move first, and the command fails if one cannot. A node in maintenance notifies nobody of its own alerts.\n\n" +
		examples(
			"hostB#  futago maintenance on --for 2h --reason \"new power supply\"",
			"hostB#  poweroff",
			"hostB#  futago maintenance off",
			"hostA#  futago maintenance on --node fs1",
		)
}

type maintenanceShowCmd struct{}

// Run shows it as the status has it.
func (*maintenanceShowCmd) Run(e *env) error {
	return call(e, func(c *client.Client, out *[]futago.Maintenance) error {
		st, err := c.Status(e.ctx)
		*out = append([]futago.Maintenance{}, st.Maintenance...)
		if err != nil || memberOf(st, st.ReportedBy).Local.State != "running" {
			return err
		}
		nodes, err := nodesInMaintenance(e, c, st.Now)
		*out = append(*out, nodes...)
		return err
	}, func(t *tabwriter.Writer, list []futago.Maintenance) {
		for _, m := range list {
			row(t, printable(m.String()))
		}
		if len(list) == 0 {
			row(t, "No manager is in maintenance.")
		}
	})
}

// whose is the manager that a command is about.
type whose struct {
	Member string `help:"Manager a or b; default is this host's." enum:",a,b" default:""`
	Node   string `help:"A node of a pair, instead of a manager." placeholder:"ID"`
}

// manager is the one named, or else this host's own.
func (w whose) manager(e *env, c *client.Client) (futago.MemberID, error) {
	switch node := futago.MemberID(w.Node); {
	case node != "" && (w.Member != "" || node.Valid()):
		return "", futago.Errorf(futago.CodeInvalid, "name either a manager with --member, or a node of a pair with --node")
	case node != "" || w.Member != "":
		return cmp.Or(node, futago.MemberID(w.Member)), nil
	}
	if len(e.global.API) > 0 {
		return "", futago.Errorf(futago.CodeInvalid, "a remote command must name the manager").WithAction("add --member a or --member b")
	}
	st, err := c.Status(e.ctx)
	return st.ReportedBy, err
}

const maintenancePath = "/api/v1/maintenance/"

type maintenanceOnCmd struct {
	whose
	interruptionsFlag
	For    time.Duration `help:"When maintenance ends automatically." default:"2h"`
	Reason string        `name:"comment" short:"m" aliases:"reason" help:"Reason to show in the status."`
	Force  bool          `help:"Proceed even if the service would stop without that manager."`

	LeaveGroups bool `help:"Succeed even if failover groups cannot move to the other host."`
}

// Run begins it, and says whether the host can be worked on.
func (c *maintenanceOnCmd) Run(e *env) error {
	if c.DryRun {
		return listInterruptions(e, &c.whose)
	}
	if err := confirmInterruptions(e, &c.whose); err != nil {
		return err
	}
	leader := futago.MemberID("")
	var moved evacuation
	err := call(e, func(cl *client.Client, out *groupdef.MaintenanceStatus) error {
		id, err := c.manager(e, cl)
		if err != nil {
			return err
		}
		moved = planEvacuation(e, cl, id)
		body := map[string]any{"until": time.Now().Add(c.For).Truncate(time.Second), "reason": c.Reason, "force": c.Force}
		if err := cl.Do(e.ctx, http.MethodPut, maintenancePath+url.PathEscape(string(id)), newKey(), body, out); err != nil {
			return notBegun(err)
		}
		moved.served = out.Evacuation != nil
		moved.await(e, cl)
		out.Evacuation = &moved.latest
		if c.Node != "" {
			return nil
		}
		st, err := cl.Status(e.ctx)
		leader = st.Leader
		return err
	}, func(t *tabwriter.Writer, m groupdef.MaintenanceStatus) {
		row(t, printable(m.String()))
		if leader == m.Member {
			row(t, "It still leads, because the other manager cannot: see futago status.")
		} else if leader != "" && c.Node == "" {
			row(t, "Manager "+string(leader)+" leads.")
		}
		for _, line := range moved.lines {
			row(t, printable(line))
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

type maintenanceOffCmd struct{ whose }

// Run ends it.
func (c *maintenanceOffCmd) Run(e *env) error {
	var id futago.MemberID
	return call(e, func(cl *client.Client, _ *struct{}) (err error) {
		if id, err = c.manager(e, cl); err != nil {
			return err
		}
		return cl.Do(e.ctx, http.MethodDelete, maintenancePath+url.PathEscape(string(id)), newKey(), nil, nil)
	}, func(t *tabwriter.Writer, _ struct{}) {
		kind := "manager "
		if c.Node != "" {
			kind = "node "
		}
		row(t, "The maintenance of "+kind+string(id)+" has ended.")
	})
}
