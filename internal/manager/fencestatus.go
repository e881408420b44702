package manager

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
)

// fenceView is how each host can be fenced, as its peer reports it.
type fenceView []fence.HostFencing

// view also lists the devices that are too new for the manager that checks them.
func (h *fenceHost) view(ctx context.Context, answers map[futago.MemberID]answer) (v fenceView) {
	defined := h.defined(ctx)
	for _, host := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		v = append(v, hostFencing(host, answers[host.Peer()], fence.Of(defined, host)))
	}
	return v
}

func hostFencing(host futago.MemberID, a answer, defined []fence.Device) fence.HostFencing {
	h := a.local.Fence
	h.Host = host
	switch {
	case a.err != nil:
		h.Problem = fmt.Sprintf("manager %s, which checks the devices of host %s, does not answer", host.Peer(), host)
	case len(h.Devices) == 0 && a.local.State != stateRunning:
		h.Problem = fmt.Sprintf("manager %s, which checks the devices of host %s, does not take part", host.Peer(), host)
	default:
		for _, d := range defined {
			if !slices.ContainsFunc(h.Devices, func(known fence.DeviceHealth) bool { return known.Name == d.Name }) {
				h.Devices = append(h.Devices, fence.DeviceHealth{Name: d.Name, State: fence.Unchecked})
			}
		}
	}
	return h
}

// assess returns what keeps a host from being fenced, and the lesser problems.
func (v fenceView) assess(required bool) (fatal, lesser []*futago.Fact) {
	for _, h := range v {
		switch works, problems := h.Assess(); {
		case h.Waiting != "":
			fatal = append(fatal, clusterfact.Beside(h.Waiting, h.WaitingFact))
		case works:
			lesser = append(lesser, problems...)
		case len(h.Devices) > 0:
			fatal = append(fatal, problems...)
		case required && h.Problem == "":
			fatal = append(fatal, clusterfact.FenceMissing.New(h.Host))
		}
	}
	return fatal, lesser
}

// describe adds its findings to a status.
func (v fenceView) describe(st *futago.ClusterStatus) {
	vote := st.ThirdVote.Kind == rule.Kind
	fatal, lesser := v.assess(vote)
	broken := vote && fatal != nil
	if broken {
		st.ThirdVote.Reachable = false
		st.ThirdVote.ProblemFact = fact.All(fatal...)
		st.ThirdVote.Problem = fact.Text(st.ThirdVote.ProblemFact)
		fatal = nil
	}
	clusterfact.Add(st, append(fatal, lesser...)...)
	for _, h := range v {
		if works, _ := h.Assess(); broken && works && h.Waiting == "" {
			st.ThirdVote.OnlyFencer = h.Host.Peer()
		}
		if vote && h.Host == st.ReportedBy.Peer() {
			st.ThirdVote.Fencing = h.Pending
		}
		silent := slices.IndexFunc(st.Members, func(m futago.MemberStatus) bool { return m.Member == h.Host && !m.Reachable })
		for _, d := range h.Devices {
			if silent >= 0 && d.State == fence.Healthy && d.Power == "off" {
				// Not "fence device": the commands of earlier releases take that phrase for a broken device.
				st.Members[silent].Problem = fmt.Sprintf("device %s last reported that host %s is off", d.Name, h.Host)
			}
			if d.State == fence.Healthy && d.DrilledAt.IsZero() {
				st.UntestedFenceDevices = append(st.UntestedFenceDevices, d.Name)
				clusterfact.Add(st, clusterfact.FenceUntested.New(d.Name, h.Host, h.Host.Peer()))
			}
		}
	}
}

// mayBecomeVote refuses a move to fencing that would leave the cluster without a spare.
func (h *fenceHost) mayBecomeVote(ctx context.Context) error {
	if fatal, _ := h.view(ctx, h.m.askAll(ctx, h.replica())).assess(true); fatal != nil {
		return futago.Errorf(futago.CodeConflict, "%s", fact.Text(fact.All(fatal...))).WithAction("futago fence must show a healthy device for each host")
	}
	return nil
}

// explain gives the cause of an election that had to wait for fencing.
func (h *fenceHost) explain(s *futago.Switch, r raftfsm.Reign) bool {
	st := h.Status()
	// A message that was under way can count as contact after the host was confirmed off.
	recent := time.Since(st.LastAt) < 4*h.m.timing().Heartbeat
	if !h.vote.Load() || r.From == "" || !recent && (!st.LastAt.After(r.Heard) || !h.Off()) {
		return false
	}
	s.Cause, s.Detail = futago.CauseSilent, st.Last
	s.Fenced, s.Drill = st.LastBy, st.LastDrill
	if r.From == s.To {
		s.Cause, s.Detail = futago.CauseStepped, fmt.Sprintf("it lost contact with manager %s; %s", st.Host, st.Last)
	}
	if fencing := futago.Duration(st.LastAt.Sub(r.Campaign)); fencing > 0 && fencing < s.Elect {
		s.Detect, s.Elect = s.Detect+fencing, s.Elect-fencing
	}
	return true
}

// fenceService is the API's view of fencing.
type fenceService struct{ m *Manager }

// Fencing returns the fence operations.
func (s clusterService) Fencing() fence.Service { return fenceService(s) }

// Status implements [fence.Service].
func (s fenceService) Status(ctx context.Context) []fence.HostFencing {
	return append(s.m.fence.view(ctx, s.m.askAll(ctx, s.m.fence.replica())), s.ofNodes(ctx)...)
}

// Confirm implements [fence.Service].
func (s fenceService) Confirm(ctx context.Context, by string, host futago.MemberID) error {
	if host.Peer() == "" {
		return s.confirmNode(ctx, by, host)
	}
	if host == s.m.node.Member {
		return futago.Errorf(futago.CodeConflict, "this is host %s, so it is not off", host).WithAction("run the command on the surviving host, and name the other one")
	}
	return s.m.fence.Confirm(ctx, by)
}

// Drill implements [fence.Service].
func (s fenceService) Drill(ctx context.Context, by, device string, force bool) (r fence.DrillResult, _ error) {
	if !s.m.acting() {
		return r, s.m.notLeading()
	}
	for _, d := range s.m.fence.defined(ctx) {
		if d.Name == device && groupdef.IsNode(futago.MemberID(d.Host)) {
			return s.drillNode(ctx, by, d, force)
		}
	}
	if err := s.m.clusterService().mayDrill(ctx, force); err != nil {
		return r, err
	}
	if err := drillInterrupts(s.m.status(ctx).Groups, s.m.node.Member.Peer()); err != nil && !force {
		return r, err
	}
	return s.m.fence.Drill(ctx, device, by)
}

// drillInterrupts names a group that a fence drill of a host stops.
func drillInterrupts(groups []futago.GroupPlace, host futago.MemberID) error {
	for _, g := range groups {
		if g.Host == host {
			return futago.Errorf(futago.CodeConflict, "group %s runs on host %s, which the drill powers off", g.Group, g.Host).WithAction("move it first, or override this (--force)")
		}
	}
	return nil
}
