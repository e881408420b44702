package manager

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/finding"
)

// placeGroups fills in what a status says of groups.
func (m *Manager) placeGroups(ctx context.Context, st *futago.ClusterStatus) {
	if _, err := m.session(); err != nil {
		return // this member's own state says why
	}
	list, groupsErr := service{m}.definedGroups(ctx)
	hosts, hostsErr := service{m}.GroupHosts(ctx)
	describeGroups(st, list, hosts, cmp.Or(groupsErr, hostsErr))
}

// hostsUnknown begins the problem of a group whose hosts' reports could not be fetched.
const hostsUnknown = "the status of its hosts is unknown: "

// describeGroups adds groups and barred hosts to a status. A read error means that some may be missing.
func describeGroups(st *futago.ClusterStatus, list []futago.GroupStatus, hosts []futago.GroupHostState, readErr error) {
	if readErr != nil {
		st.GroupsUnknown = "cannot read the failover groups: " + readErr.Error()
		finding.AdviseText(st, st.GroupsUnknown)
	}
	for i := range list {
		g := &list[i]
		if st.GroupsUnknown == "" && strings.HasPrefix(g.Problem, hostsUnknown) {
			st.GroupsUnknown = fmt.Sprintf("group %s: %s", g.Name, g.Problem)
		}
		place := futago.GroupPlace{Group: g.Name, Host: g.State.Host, Phase: g.Whole(), Needs: g.Needs()}
		for _, on := range g.On {
			if on.Unfit != "" && on.Host != place.Host && g.State.Wanted {
				place.Unfit = fmt.Sprintf("host %s cannot take over group %s: %s", on.Host, g.Name, on.Unfit)
				finding.AdviseText(st, place.Unfit)
			}
		}
		st.Groups = append(st.Groups, place)
		if len(g.State.Paused) > 0 {
			finding.AdviseText(st, fmt.Sprintf("group %s has paused monitors: run futago groups continue %[1]s after the maintenance", g.Name))
		}
	}
	for _, h := range hosts {
		if h.Barred {
			st.BarredHosts = append(st.BarredHosts, h)
		}
	}
}
