package groupservice

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

// ManagersGroup is the managers' own group, made of what a status says of who leads and of the
// floating addresses. Its steps and grants are the terms of the leaders.
func ManagersGroup(st *futago.ClusterStatus) futago.GroupStatus {
	g := futago.GroupStatus{BuiltIn: true, Group: futago.Group{
		Name: futago.ManagersGroup, Description: "the managers' service, with its floating addresses", Resources: []futago.GroupResource{},
	}}
	g.State = futago.GroupState{Group: g.Name, Wanted: true, Step: st.Term, Grant: st.Term, Since: st.LeaderSince, By: string(st.Leader)}
	if w := st.LastSwitch; w != nil && w.Term == st.Term {
		g.State.Why = futago.Switch{From: w.From, To: w.To, Cause: w.Cause, Detail: w.Detail}.String()
	}
	for i := range st.Members {
		ms := &st.Members[i]
		if !ms.Reachable || ms.Member.Peer() == "" {
			continue
		}
		on := managersOn(st, ms)
		g.On = append(g.On, on)
		// The leader's host counts, should both have addresses in the middle of a switch.
		if on.Phase == futago.GroupRunning && (g.State.Host == "" || on.Host == st.Leader) {
			g.State.Host = on.Host
		}
		for _, a := range ms.Local.Host.Addresses {
			r := futago.GroupResource{Name: a.Address.Addr().String(), Address: &futago.GroupAddress{Address: a.Address, Interface: a.Interface}}
			if !slices.ContainsFunc(g.Resources, func(o futago.GroupResource) bool { return o.Name == r.Name }) {
				g.Resources = append(g.Resources, r)
			}
		}
	}
	if len(g.Resources) == 0 {
		g.Description = "the managers' service; it has no floating address"
	}
	if g.State.Host != st.Leader {
		g.State.Leaving, g.State.To = g.State.Host != "", st.Leader
	}
	g.Problem = managersProblem(st, &g)
	return g
}

// managersOn is what one host says of it. Without floating addresses it is where the leader is.
func managersOn(st *futago.ClusterStatus, ms *futago.MemberStatus) futago.GroupOnHostStatus {
	on := futago.GroupOnHostStatus{Host: ms.Member, HeardAt: st.Now, GroupOnHost: futago.GroupOnHost{Group: futago.ManagersGroup, Grant: st.Term, Phase: futago.GroupStopped}}
	addresses := ms.Local.Host.Addresses
	if len(addresses) == 0 && ms.Member == st.Leader {
		on.Phase, on.Since = futago.GroupRunning, st.LeaderSince
	}
	for _, a := range addresses {
		r := futago.ResourceOnHost{Name: a.Address.Addr().String(), Phase: futago.GroupStopped, Since: a.Since, Problem: a.Problem}
		switch {
		case a.Held:
			r.Phase, on.Phase = futago.GroupRunning, futago.GroupRunning
			if a.Since.After(on.Since) {
				on.Since = a.Since
			}
		case a.Problem != "" && ms.Member == st.Leader:
			r.Phase = futago.GroupBroken
		}
		on.Resources = append(on.Resources, r)
	}
	return on
}

// managersProblem says what is wrong with the lead or with an address, "" for nothing.
func managersProblem(st *futago.ClusterStatus, g *futago.GroupStatus) string {
	if st.Leader == "" {
		return "no manager leads; see futago status"
	}
	var all []string
	for _, r := range g.Resources {
		holders, why := 0, ""
		for _, on := range g.On {
			i := slices.IndexFunc(on.Resources, func(o futago.ResourceOnHost) bool { return o.Name == r.Name })
			if i < 0 {
				continue
			}
			if on.Resources[i].Phase == futago.GroupRunning {
				holders++
			}
			if p := on.Resources[i].Problem; p != "" {
				why = ": " + p
			}
		}
		switch {
		case holders == 0:
			all = append(all, "no host has "+r.Name+why)
		case holders > 1:
			all = append(all, "both hosts report that they have "+r.Name+why)
		case why != "":
			all = append(all, r.Name+why)
		}
	}
	return strings.Join(all, "; ")
}

// ownGroup does to the managers' own group what a person says. A move is a switch.
func (s Service) ownGroup(ctx context.Context, a service.Actor, w futago.GroupWord) (futago.Progress, error) {
	leader, _ := s.Managers.Leader()
	elsewhere := w.Host == "" || w.Host.Peer() != "" && w.Host != leader
	if w.Verb == futago.GroupVerbMove && (elsewhere || a.Repeated) {
		return s.Managers.SwitchLeader(ctx, a, w.Host)
	}
	return operation.Succeeded(), refuseOwnGroup(w, leader)
}

// refuseOwnGroup returns nil for a word that asks for what is so already. It is not for a switchover.
func refuseOwnGroup(w futago.GroupWord, leader futago.MemberID) error {
	switch {
	case w.Host != "" && w.Host.Peer() == "":
		return futago.Errorf(futago.CodeInvalid, "member %q has no floating addresses", w.Host).WithAction("name a or b")
	case w.Verb == futago.GroupVerbMove:
		return futago.Errorf(futago.CodeConflict, "manager %s is already the leader", leader)
	case w.Verb == futago.GroupVerbStart && leader == "":
		return futago.Errorf(futago.CodeUnavailable, "there is no leader").WithAction("see futago status for what is missing")
	case w.Verb == futago.GroupVerbStart && w.Host != "" && w.Host != leader:
		return futago.Errorf(futago.CodeConflict, "manager %s leads", leader).WithAction("move the group (futago groups move %s)", futago.ManagersGroup)
	case w.Verb == futago.GroupVerbStart:
		return nil
	case w.Verb == futago.GroupVerbClear:
		return futago.Errorf(futago.CodeConflict, "no failures are recorded for group %q", futago.ManagersGroup).WithAction("see futago status for what is wrong now")
	default:
		return errBuiltIn("stopped or paused")
	}
}

// errBuiltIn refuses what cannot be done with the managers' own group.
func errBuiltIn(what string) error {
	return futago.Errorf(futago.CodeInvalid, "group %q is built in and cannot be %s", futago.ManagersGroup, what).
		WithAction("to disable its floating addresses, remove [floating] from futago.toml on both hosts")
}
