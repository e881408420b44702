package groupdef

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// NoRetry is the final action that only reports a failure.
const NoRetry futago.GroupFinal = "none"

const (
	longestPause = 30 * time.Second
	// Stable is how long a group must run for its retries to count as successful.
	Stable = time.Minute
)

// Pause is the time before a retry, after so many earlier ones.
func Pause(retries int) time.Duration { return min(time.Second<<min(retries, 5), longestPause) }

// Limits say how a failure escalates.
type Limits struct {
	// Monitor is the monitor that sets them, or "" for a resource.
	Monitor  string
	Restarts int
	Moves    *int
	Final    futago.GroupFinal
}

func ofMonitor(m *futago.GroupMonitor) Limits {
	return Limits{Monitor: m.Name, Restarts: m.Restarts, Moves: m.Moves, Final: m.Final}
}

// OfFailure returns the limits for the failure that a host reports.
func OfFailure(g *futago.Group, o *futago.GroupOnHost) Limits {
	for i := range g.Monitors {
		if g.Monitors[i].Name == o.Monitor {
			return ofMonitor(&g.Monitors[i])
		}
	}
	switch {
	case o.Monitor != "":
		return Limits{Monitor: o.Monitor}
	case o.Ended:
		return OfEnded(g, o.Resource)
	}
	return ofResource(g, o.Resource)
}

func ofResource(g *futago.Group, name string) Limits {
	r := Resource(g, name)
	if r == nil {
		return Limits{}
	}
	return Limits{Restarts: r.StartRetries, Moves: r.Moves, Final: r.Final}
}

// OfEnded returns the limits for a resource that has ended. Those of a monitor that would notice
// it come first, so that they apply whichever notices it sooner.
func OfEnded(g *futago.Group, resource string) Limits {
	for _, target := range []string{resource, ""} {
		for i := range g.Monitors {
			m := &g.Monitors[i]
			limited := m.Restarts > 0 || m.Moves != nil || m.Final != futago.FinalNone
			if limited && m.Target == target && ChecksService(m) {
				return ofMonitor(m)
			}
		}
	}
	own := ofResource(g, resource)
	if own == (Limits{}) {
		own.Restarts = 1
	}
	return own
}

// Subject returns the resource that a monitor checks directly, or "".
func Subject(m *futago.GroupMonitor) string {
	switch {
	case m.Resource != nil:
		return m.Resource.Name
	case m.Process != nil:
		return m.Process.Resource
	}
	return ""
}

// ChecksService reports whether a monitor checks what the resources provide, and not the host
// or one resource itself.
func ChecksService(m *futago.GroupMonitor) bool {
	checksHost := m.Always || m.Interface != nil || m.Disk != nil
	return !checksHost && Subject(m) == ""
}

// Unwatched names the resources that an operator may stop while these monitors are paused.
func Unwatched(g *futago.Group, paused []string) (names []string) {
	all := len(paused) == len(g.Monitors)
	for _, r := range g.Resources {
		covers := func(m futago.GroupMonitor) bool {
			about := m.Target == r.Name || Subject(&m) == r.Name || m.Target == "" && ChecksService(&m)
			return slices.Contains(paused, m.Name) && (all || about)
		}
		if slices.ContainsFunc(g.Monitors, covers) {
			names = append(names, r.Name)
		}
	}
	return names
}
