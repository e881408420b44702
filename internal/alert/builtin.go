package alert

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

// CalendarExpiry is the alert of a calendar that is in use and ends. Its key is the calendar.
const CalendarExpiry = "calendar-expiry"

// DeviceFailover is the alert of a stack or a pair of devices whose other member answers now.
const DeviceFailover = "device-failover"

// BuiltIn names the alerts that Futago raises without a monitor or rule. A route that names
// any other alert gets a warning. docs/reference/built-in-alerts.md describes each.
var BuiltIn = []string{
	"address-taken",
	"agent-clock",
	"agent-conflict",
	"agent-connection",
	"agent-outdated",
	"archive-failed",
	"backup-failed",
	CalendarExpiry,
	"certificate-expiry",
	"channel-failing",
	"clock-skew",
	"clock-unconfirmed",
	"credentials-rejected",
	"destination-failed",
	"destination-gap",
	DeviceFailover,
	"directory-failing",
	"discovery-failed",
	"discovery-found",
	"disk-space",
	"failover",
	"group-down",
	"group-failover",
	"job-ended",
	"group-mirror",
	"group-monitor",
	"group-standby",
	"group-host",
	"group-link",
	"group-stop",
	"guest-paused",
	"history-shortened",
	"host-crashed",
	"host-reset",
	"job-delayed",
	"job-failed",
	"job-file-changed",
	"job-file-open",
	"job-late",
	"job-not-started",
	"job-result",
	"job-retries-stopped",
	"job-started",
	"job-unknown",
	"job-waiting",
	"migration-failed",
	"monitor-faulty",
	"no-quorum",
	"oidc-failing",
	"out-of-memory",
	"real-server-down",
	"redundancy",
	"relay-unusable",
	"restored",
	"rules-overloaded",
	"safe-mode",
	"secret-unreadable",
	"sender-ignored",
	"sender-silent",
	"task-panic",
	"token-expiry",
	"too-many-alerts",
	"too-many-messages",
	"too-many-monitors",
	"too-many-rule-keys",
	"too-many-series",
	"too-many-streams",
	"traps-dropped",
	"traps-refused",
	"virtual-service-down",
	"virtual-service-warning",
}

// BuiltInAdvice returns what to check first about a built-in alert, or nil if its message says that.
func BuiltInAdvice(name string, said *futago.Fact) *futago.Fact {
	if fact.Advice(said) != "" {
		return nil
	}
	return alertfact.Advice("for-" + name)
}
