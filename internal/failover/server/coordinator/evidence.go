package coordinator

import (
	"slices"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// runsHealthy reports whether every resource runs under the current grant, and the latest check of
// every monitor that is not paused has passed. A host drops its results at each start.
func runsHealthy(g *futago.GroupStatus) bool {
	on, _ := g.There()
	for _, m := range g.Monitors {
		if !passes(on.Monitors, m.Name) && !slices.Contains(g.State.Paused, m.Name) {
			return false
		}
	}
	for _, r := range g.Resources {
		runs := func(x futago.ResourceOnHost) bool {
			return x.Name == r.Name && x.Phase == futago.GroupRunning && x.Problem == ""
		}
		if !slices.ContainsFunc(on.Resources, runs) {
			return false
		}
	}
	crashLoop := on.Ended && on.Retries > 1 // until the host finds it stable
	return g.Whole() == futago.GroupRunning && !crashLoop && groupdef.UnprovenCommands(&on.GroupOnHost) == nil
}

// hasPaused reports whether a monitor of the group is paused, or the sambamon or nfsmon of a script.
func hasPaused(g *futago.GroupStatus) bool {
	on, _ := g.There()
	return len(g.State.Paused) > 0 || groupdef.PausedCommands(&on.GroupOnHost) != nil
}

// allReported reports whether this leader has heard from each of a group's hosts.
func allReported(g *futago.GroupStatus) bool {
	return !slices.ContainsFunc(g.HostList(), func(h futago.MemberID) bool {
		return !slices.ContainsFunc(g.On, func(on futago.GroupOnHostStatus) bool { return on.Host == h && !on.HeardAt.IsZero() })
	})
}

func hasMonitor(g *futago.GroupStatus, name string) bool {
	return slices.ContainsFunc(g.Monitors, func(m futago.GroupMonitor) bool { return m.Name == name })
}

// keptApart reports whether a host runs a group that g must not join.
func keptApart(g *futago.GroupStatus, all []futago.GroupStatus, h futago.MemberID) bool {
	return slices.ContainsFunc(all, func(o futago.GroupStatus) bool {
		return o.State.Host == h && (slices.Contains(g.Apart, o.Name) || slices.Contains(o.Apart, g.Name))
	})
}

// standbyMonitors names the monitors that also run where the group does not.
func standbyMonitors(g *futago.GroupStatus) (names []string) {
	for _, m := range g.Monitors {
		if m.Always && !slices.Contains(g.State.Paused, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names
}

// readyStandby returns the other host's report if it has observed its resources and all its monitors pass, or else the zero value.
func readyStandby(g *futago.GroupStatus) futago.GroupOnHostStatus {
	for _, on := range g.On {
		unproven := func(name string) bool { return !passes(on.Monitors, name) }
		unobserved := on.Survey.Revision != 0 && !on.Survey.Complete
		if g.State.Host != "" && on.Host != g.State.Host && !unobserved && !slices.ContainsFunc(standbyMonitors(g), unproven) {
			return on
		}
	}
	return futago.GroupOnHostStatus{}
}

// passes reports whether a monitor's latest check has passed.
func passes(results []futago.CheckStatus, name string) bool {
	return slices.ContainsFunc(results, func(c futago.CheckStatus) bool {
		return c.Name == name && c.State == futago.CheckOK && c.Detail == ""
	})
}
