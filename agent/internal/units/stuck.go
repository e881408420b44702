package units

import (
	"strings"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/failover/unitgraph"
	"github.com/futago/futago/internal/futago"
)

// A state that should pass is a problem once it has lasted this long.
const (
	longestRestartWait = time.Minute
	longestStart       = 15 * time.Minute
	// A timer's job has twice the interval of its starts, within these bounds.
	shortestJobLimit = time.Hour
	longestJobLimit  = 24 * time.Hour
)

// inState returns how long a unit has had its present state.
func inState(u unitgraph.Unit, now time.Duration) time.Duration {
	return now - u.Time("StateChangeTimestampMonotonic")
}

// waitsAfterFailure reports whether a failed service has waited long for its restart. Its crashes are then too rare to count as a loop.
func waitsAfterFailure(u unitgraph.Unit, now time.Duration) bool {
	return awaitsRestart(u) && u["Result"] != "success" && inState(u, now) >= longestRestartWait
}

func ofTimer(u unitgraph.Unit) bool { return strings.Contains(u["TriggeredBy"]+" ", ".timer ") }

// worksForTimer reports whether a service that a timer starts is at work.
func worksForTimer(u unitgraph.Unit) bool {
	isStarting := u["ActiveState"] == "activating" && !awaitsRestart(u)
	return ofTimer(u) && (isStarting || u["SubState"] == "running")
}

// pace is what the earlier runs of a timer's service show.
type pace struct {
	// interval is the time between its last two starts, and longest the longest successful run. Each is 0 if it is not known.
	interval, longest time.Duration
	// exits says that a run has ended by itself. A timer may also start a daemon.
	exits bool
}

func paceOf(u unitgraph.Unit, runs []Run) (p pace) {
	for _, run := range runs {
		if run.ID == u["InvocationID"] {
			continue
		}
		p.interval = u.Time("InactiveExitTimestampMonotonic") - run.Began
		if run.succeeded() {
			p.longest, p.exits = max(p.longest, run.Ended-run.Began), true
		}
	}
	return p
}

// limit returns how long a run may take.
func (p pace) limit() time.Duration {
	limit := longestJobLimit
	if p.interval > 0 {
		limit = min(max(2*p.interval, shortestJobLimit), longestJobLimit)
	}
	return max(limit, 2*p.longest)
}

// stuck says that a unit's start or a timer's job takes too long, or returns nil.
func (h *history) stuck(u unitgraph.Unit, now time.Duration) *futago.Fact {
	name, began := u.Name(), u.Time("InactiveExitTimestampMonotonic")
	isOneshot := u["Type"] == "oneshot"
	isJob := worksForTimer(u) && (isOneshot || h.pace.exits)
	if isJob && now-began > h.pace.limit() {
		return alertfact.JobOverdue.New(name, h.dateOf(began, now), shellWord(name))
	}
	runsAProgram := strings.HasSuffix(name, ".service") || strings.HasSuffix(name, ".mount") // a device may be activating for ever
	isStarting := runsAProgram && u["ActiveState"] == "activating" && !awaitsRestart(u)
	if isStarting && !isOneshot && inState(u, now) > longestStart {
		return alertfact.UnitStillStarting.New(name, h.dateOf(began, now), shellWord(name))
	}
	return nil
}

// dateOf converts a reading of the monotonic clock. It remembers the last one, so that a message does not change from check to check.
func (h *history) dateOf(at, now time.Duration) time.Time {
	if h.dated != at || h.date.IsZero() {
		h.dated, h.date = at, time.Now().Add(at-now).UTC().Truncate(time.Second)
	}
	return h.date
}
