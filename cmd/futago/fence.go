package main

import (
	"bufio"
	"cmp"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

const (
	fencePath = "/api/v1/fence"
	// bootTimeout limits the wait for a host that a drill has powered on.
	bootTimeout = 20 * time.Minute
)

type fenceCmds struct {
	Fence struct {
		Status  fenceStatusCmd  `cmd:"" default:"1" help:"Show the last check of each fence device."`
		Confirm fenceConfirmCmd `cmd:"" help:"Declare that the other host is powered off, when fencing has failed."`
	} `cmd:"" help:"Powering off a host that does not answer."`
	FenceDevice kindCmd[fence.Device] `cmd:"" aliases:"fence-devices" set:"kind=fence device" help:"BMCs, hypervisors and cloud APIs that can power off a host."`
}

type fenceReply struct {
	Hosts []fence.HostFencing `json:"hosts"`
}

type fenceStatusCmd struct{}

// Help shows an example.
func (*fenceStatusCmd) Help() string { return examples("futago fence") }

// Run prints the devices, and then what waits for them.
func (*fenceStatusCmd) Run(e *env) error {
	return call(e, func(cl *client.Client, out *fenceReply) error { return cl.Get(e.ctx, fencePath, nil, out) }, func(t *tabwriter.Writer, r fenceReply) {
		var notes []string
		row(t, "HOST", "DEVICE", "STATE", "POWER", "CHECKED", "DRILLED", "PROBLEM")
		for _, h := range r.Hosts {
			for _, d := range h.Devices {
				checked, drilled := "-", "no"
				if !d.DrilledAt.IsZero() {
					drilled = d.DrilledAt.Local().Format(time.DateOnly)
				}
				if !d.CheckedAt.IsZero() {
					checked = max(time.Since(d.CheckedAt), 0).Round(time.Second).String() + " ago"
				}
				row(t, h.Host, d.Name, d.State, cmp.Or(d.Power, "-"), checked, drilled, printable(d.Problem))
			}
			if h.Devices == nil {
				row(t, h.Host, "-", "-", "-", "-", "-", cmp.Or(h.Problem, "no fence device"))
			}
			if h.Last != "" {
				notes = append(notes, h.LastAt.Local().Format(time.DateTime+" MST")+": "+h.Last)
			}
			if h.Waiting != "" {
				notes = append(notes, "Now: "+h.Waiting)
			}
		}
		for _, note := range notes {
			fmt.Fprintf(t, "\n%s\n", printable(note))
		}
	})
}

type fenceConfirmCmd struct {
	Host string `arg:"" help:"The host that is powered off: a, b or a node of a pair."`
	Yes  bool   `help:"Do not ask."`
}

// Help shows an example.
func (*fenceConfirmCmd) Help() string {
	return "Run it on the surviving host, or for a node on the leader's. If the named one still runs, this can cause split brain.\n\n" + examples("futago fence confirm a")
}

// Run asks, and tells the manager.
func (c *fenceConfirmCmd) Run(e *env) error {
	if !c.Yes {
		fmt.Fprintf(e.err, "If host %s still runs or is only paused, this can cause split brain.\nType off if you have checked that it has no power: ", c.Host)
		if line, _ := bufio.NewReader(os.Stdin).ReadString('\n'); strings.TrimSpace(line) != "off" {
			return futago.Errorf(futago.CodeInvalid, "nothing was changed").WithAction("type off, or pass --yes")
		}
	}
	return call(e, func(cl *client.Client, _ *struct{}) error {
		return cl.Do(e.ctx, http.MethodPost, fencePath+"/confirm", newKey(), map[string]string{"host": c.Host}, nil)
	}, func(t *tabwriter.Writer, _ struct{}) {
		row(t, "Host "+c.Host+" counts as fenced; see futago status. You may power it on again.")
		if futago.MemberID(c.Host).Valid() {
			row(t, "If you have run futago recover --lost, first make sure that it can reach this host.")
		}
	})
}

// fenceDrill has the leader power the standby's host off and on, and waits until that has rejoined.
func (c *drillCmd) fenceDrill(e *env) error {
	cl, err := e.client()
	if err != nil {
		return err
	}
	defer cl.Close()
	st, err := cl.Status(e.ctx)
	if err != nil {
		return err
	}
	target, err := c.drilledHost(e, cl, &st)
	if err != nil {
		return err
	}
	if len(e.global.API) == 0 && st.ReportedBy == target {
		return futago.Errorf(futago.CodeConflict, "the drill powers off the standby's host, which is this one").WithAction("run it on host %s", st.Leader)
	}
	var r fence.DrillResult
	order := struct {
		Device string `json:"device,omitempty"`
		Force  bool   `json:"force"`
	}{c.Device, c.Force}
	if err := cl.Do(e.ctx, http.MethodPost, fencePath+"/drill", "", order, &r); err != nil {
		return err
	}
	fmt.Fprintf(e.err, "Powering host %s off and on; this takes as long as its boot …\n", target)
	if err := awaitFenceDrill(e, cl, &st, target, &r); err != nil {
		r.Problem = err.Error()
	}
	err = e.print(r, func(t *tabwriter.Writer) {
		for _, step := range r.Steps {
			row(t, printable(step))
		}
		fmt.Fprintf(t, "\n%s\n", verdict(r.Problem == ""))
	})
	if err != nil || r.Problem == "" {
		return err
	}
	return futago.Errorf(futago.CodeInternal, "the drill failed: %s", r.Problem).WithAction("see futago fence and futago help third-vote")
}

// drilledHost returns the node that has the named device, or else the standby's host.
func (c *drillCmd) drilledHost(e *env, cl *client.Client, st *futago.ClusterStatus) (futago.MemberID, error) {
	var reply fenceReply
	if c.Device != "" {
		if err := cl.Get(e.ctx, fencePath, nil, &reply); err != nil {
			return "", err
		}
	}
	for _, h := range reply.Hosts {
		named := slices.ContainsFunc(h.Devices, func(d fence.DeviceHealth) bool { return d.Name == c.Device })
		if named && groupdef.IsNode(h.Host) {
			return h.Host, nil
		}
	}
	return st.Leader.Peer(), nil
}

func awaitFenceDrill(e *env, cl *client.Client, before *futago.ClusterStatus, target futago.MemberID, r *fence.DrillResult) error {
	start, standby := time.Now(), before.Leader.Peer()
	return retry(e.ctx, bootTimeout, func() error {
		st, err := cl.Status(e.ctx)
		if err != nil {
			return err
		}
		member := func(s *futago.ClusterStatus, id futago.MemberID) futago.MemberStatus {
			return s.Members[max(0, slices.IndexFunc(s.Members, func(m futago.MemberStatus) bool { return m.Member == id }))]
		}
		// The result comes first: after a drill that has worked, a standby that boots quickly can win the election.
		var reply fenceReply
		err = cl.Get(e.ctx, fencePath, nil, &reply)
		for _, h := range reply.Hosts {
			if h.Drill != nil && h.Drill.StartedAt.Equal(r.StartedAt) {
				*r = *h.Drill
			}
		}
		if now := member(&st, before.Leader); !r.Done && (st.Leader == standby || now.Reachable && !now.Local.StartedAt.Equal(member(before, before.Leader).Local.StartedAt)) {
			return fmt.Errorf("manager %s stopped instead: check that the device does not control its host", before.Leader)
		}
		if err != nil {
			return err
		}
		rejoined := st.Leader != "" && member(&st, standby).Role == "follower" && !st.ThirdVote.Solo
		switch {
		case r.Problem != "", r.Done && target != standby:
		case r.Done && (st.Redundancy == futago.RedundancyFull || rejoined && st.Redundancy == before.Redundancy):
			r.Steps = append(r.Steps, fmt.Sprintf("redundancy is %s again after %s", st.Redundancy, time.Since(start).Round(time.Second)))
		default:
			return futago.Errorf(futago.CodeUnavailable, "manager %s has not rejoined", standby)
		}
		return nil
	})
}
