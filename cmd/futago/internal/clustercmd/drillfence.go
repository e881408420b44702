package clustercmd

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/groupcmd"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

// fenceDrill has the leader power the standby's host off and on, and waits until that has rejoined.
func (c *DrillCmd) fenceDrill(e *cli.Env) error {
	cl, err := e.Client()
	if err != nil {
		return err
	}
	defer cl.Close()
	st, err := cl.Status(e.Ctx)
	if err != nil {
		return err
	}
	target, err := c.drilledHost(e, cl, &st)
	if err != nil {
		return err
	}
	if len(e.Global.API) == 0 && st.ReportedBy == target {
		return futago.Errorf(futago.CodeConflict, "the drill powers off the standby's host, which is this one").WithAction("run it on host %s", st.Leader)
	}
	var r fence.DrillResult
	order := struct {
		Device string `json:"device,omitempty"`
		Force  bool   `json:"force"`
	}{c.Device, c.Force}
	if err := cl.Do(e.Ctx, http.MethodPost, groupcmd.FencePath+"/drill", "", order, &r); err != nil {
		return err
	}
	fmt.Fprintf(e.Err, "Powering host %s off and on; this takes as long as its boot …\n", target)
	if err := awaitFenceDrill(e, cl, &st, target, &r); err != nil {
		r.Problem = err.Error()
	}
	err = e.Print(r, func(t *aligned.Writer) {
		for _, step := range r.Steps {
			cli.Row(t, cli.Printable(step))
		}
		fmt.Fprintf(t, "\n%s\n", verdict(r.Problem == ""))
	})
	if err != nil || r.Problem == "" {
		return err
	}
	return futago.Errorf(futago.CodeInternal, "the drill failed: %s", r.Problem).WithAction("see futago fence and futago help third-vote")
}

// drilledHost returns the node that has the named device, or else the standby's host.
func (c *DrillCmd) drilledHost(e *cli.Env, cl *client.Client, st *futago.ClusterStatus) (futago.MemberID, error) {
	var reply groupcmd.FenceReply
	if c.Device != "" {
		if err := cl.Get(e.Ctx, groupcmd.FencePath, nil, &reply); err != nil {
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

func awaitFenceDrill(e *cli.Env, cl *client.Client, before *futago.ClusterStatus, target futago.MemberID, r *fence.DrillResult) error {
	start, standby := time.Now(), before.Leader.Peer()
	return cli.Retry(e.Ctx, groupcmd.BootTimeout, func() error {
		st, err := cl.Status(e.Ctx)
		if err != nil {
			return err
		}
		member := func(s *futago.ClusterStatus, id futago.MemberID) futago.MemberStatus {
			return s.Members[max(0, slices.IndexFunc(s.Members, func(m futago.MemberStatus) bool { return m.Member == id }))]
		}
		// The result comes first: after a drill that has worked, a standby that boots quickly can win the election.
		var reply groupcmd.FenceReply
		err = cl.Get(e.Ctx, groupcmd.FencePath, nil, &reply)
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
