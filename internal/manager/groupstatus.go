package manager

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/failover/server/groupservice"
	"github.com/futago/futago/internal/futago"
)

// placeGroups fills in what a status says of groups.
func (m *Manager) placeGroups(ctx context.Context, st *futago.ClusterStatus) {
	if _, err := m.session(); err != nil {
		return // this member's own state says why
	}
	list, groupsErr := m.services.Groups.DefinedGroups(ctx)
	hosts, hostsErr := m.services.Groups.GroupHosts(ctx)
	describeGroups(st, list, hosts, cmp.Or(groupsErr, hostsErr))
}

// describeGroups adds groups and barred hosts to a status. A read error means that some may be missing.
func describeGroups(st *futago.ClusterStatus, list []futago.GroupStatus, hosts []futago.GroupHostState, readErr error) {
	if readErr != nil {
		st.GroupsUnknown = "cannot read the failover groups: " + readErr.Error()
		clusterfact.AdviseText(st, st.GroupsUnknown)
	}
	for i := range list {
		g := &list[i]
		if st.GroupsUnknown == "" && fact.Is(g.ProblemFact, groupfact.HostsUnknown) {
			st.GroupsUnknown = fmt.Sprintf("group %s: %s", g.Name, g.Problem)
		}
		place := futago.GroupPlace{Group: g.Name, Host: g.State.Host, Phase: g.Whole(), Needs: g.Need, NeedsFact: g.NeedFact}
		for _, on := range g.On {
			if on.Unfit != "" && on.Host != place.Host && g.State.Wanted {
				place.UnfitFact = groupfact.CannotTakeOver.New(on.Host, g.Name, on.UnfitFact)
				place.Unfit = fact.Text(place.UnfitFact)
				clusterfact.Advise(st, place.UnfitFact)
			}
			adviseOfSurvey(st, on)
		}
		st.Groups = append(st.Groups, place)
		if g.State.Held && !g.State.DefinitionLost { // that has other advice
			clusterfact.Advise(st, groupfact.IsHeld.New(g.Name))
		}
		if len(g.State.Paused) > 0 {
			clusterfact.Advise(st, groupfact.HasPaused.New(g.Name))
		}
		adviseOfPausedCommands(st, g)
		if bad := groupdef.BadVerdict(g); bad != nil {
			clusterfact.Advise(st, groupfact.Report.New(g.Name, bad))
		}
	}
	for _, work := range groupdef.ActiveMaintenance(st.Maintenance, hosts, st.Now) {
		if readErr == nil {
			adviseOfEvacuation(st, work.Member, list)
		}
	}
	adviseOfDuplicates(st, list)
	unlinked := coordinator.Unlinked(list)
	for _, h := range slices.Sorted(maps.Keys(unlinked)) {
		clusterfact.Advise(st, unlinked[h])
	}
	for _, h := range hosts {
		if h.Maintenance != nil && h.Maintenance.Active(st.Now) {
			clusterfact.Advise(st, groupfact.HostReport.New(h.Host, groupservice.NodeMaintained(h.Maintenance)))
		}
		if h.Barred {
			h.WhyFact = groupfact.OfBar(h.Why, h.WhyFact)
			st.BarredHosts = append(st.BarredHosts, h)
		}
	}
}

// adviseOfPausedCommands adds a finding if the sambamon or nfsmon of a group's script is paused.
func adviseOfPausedCommands(st *futago.ClusterStatus, g *futago.GroupStatus) {
	on, _ := g.There()
	paused := groupdef.PausedCommands(&on.GroupOnHost)
	if paused != nil {
		clusterfact.Advise(st, groupfact.Report.New(g.Name, groupfact.CommandPaused.New(on.Host, strings.Join(paused, ", "))))
	}
}

// adviseOfEvacuation says whether the groups have left a host in maintenance, if its pair has any.
func adviseOfEvacuation(st *futago.ClusterStatus, host futago.MemberID, list []futago.GroupStatus) {
	e := groupdef.Evacuate(host, groupdef.IsOnlyManager(st, host), list)
	if e.Empty && len(e.Groups) > 0 {
		clusterfact.Advise(st, groupfact.HostEmpty.New(host))
	}
	for _, g := range e.Groups {
		if g.State != groupdef.Moved {
			clusterfact.Advise(st, groupfact.HostNotEmpty.New(host, g.Fact))
		}
	}
}

// adviseOfDuplicates adds a finding for each two groups that have the same disk, unit or address.
func adviseOfDuplicates(st *futago.ClusterStatus, list []futago.GroupStatus) {
	definitions := make([]futago.Group, len(list))
	for i := range list {
		definitions[i] = list[i].Group
	}
	named := map[[2]string]bool{}
	for _, d := range groupdef.Duplicates(definitions) {
		both := [2]string{d.Group, d.Other}
		if !named[both] {
			named[both] = true
			clusterfact.Advise(st, groupfact.TwoOwners.New(d.Group, d.Other, d.Thing.Fact()))
		}
	}
}

// adviseOfSurvey adds a finding for each resource that a host cannot observe, or may not stop completely.
func adviseOfSurvey(st *futago.ClusterStatus, on futago.GroupOnHostStatus) {
	for _, a := range on.Survey.Answers {
		if a.Presence == futago.PresenceUnknown {
			clusterfact.Advise(st, groupfact.Report.New(on.Group, groupfact.CannotTell.New(on.Host, a.Resource, a.Cause)))
		}
		if a.Warning != nil {
			clusterfact.Advise(st, groupfact.Report.New(on.Group, groupfact.OnHost.New(on.Host, a.Warning)))
		}
	}
}

// quorumOf says what this leader depends on, by its last contact with the third vote.
func quorumOf(m *Manager) groupdef.Quorum {
	kind, address := m.registerPlace()
	if address == single.Address {
		return groupdef.OneManager
	}
	s, err := m.session()
	if err != nil {
		return groupdef.AnyTwo
	}
	vote, register := s.raft.VoteStatus()
	if register && !vote.Reachable && !vote.Solo {
		return groupdef.BothManagers
	}
	// With the other kinds of third vote, the other manager can take over without this log.
	arbitrated := kind == string(member.ThirdVoteRegister) && address != ""
	if register && vote.Solo && arbitrated {
		return groupdef.LastManager
	}
	return groupdef.AnyTwo
}
