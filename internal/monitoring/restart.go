package monitoring

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
)

// RestartTime is how long after a start a device or its SNMP agent counts as restarted.
const RestartTime = 10 * time.Minute

// withRestartAfterOutage makes a restart part of the recovery if an alert has told of the outage before it.
func (s *State) withRestartAfterOutage(_ *Policy, r Result) Result {
	hasRestarted := len(r) == 1 && r[0].Condition == alert.Restart && r[0].Outcome == Degraded
	if !hasRestarted || r[0].AgentUptime == nil {
		return r
	}
	started := s.At.Add(-r[0].AgentUptime.D())
	outage := s.item("").problem(alert.Failure)
	if outage.priority != alert.OK && !outage.degraded && !outage.noData {
		s.toldStart = started
	}
	if started.Sub(s.toldStart).Abs() > time.Minute {
		return r
	}
	r = slices.Clone(r)
	r[0].Outcome = ""
	return r
}

// ExplainsRestart reports whether the last result shows why a device's SNMP agent has just started, without a restart that
// is news: only the agent has restarted, or the recovery from the outage has said so.
func (s *State) ExplainsRestart(r Result) bool {
	hasJustStarted := len(r) == 1 && r[0].AgentUptime != nil && r[0].AgentUptime.D() < RestartTime
	return hasJustStarted && s.withRestartAfterOutage(nil, r)[0].Outcome == ""
}
