package alert

// BuiltIn names the alerts that Futago raises without a monitor or rule. A route that names
// any other alert gets a warning. docs/alerts.md describes each.
var BuiltIn = []string{
	"agent-conflict",
	"agent-connection",
	"archive-failed",
	"certificate-expiry",
	"channel-failing",
	"destination-failed",
	"destination-gap",
	"disk-space",
	"failover",
	"group-down",
	"group-failover",
	"job-ended",
	"job-failed",
	"job-late",
	"job-not-started",
	"job-started",
	"job-waiting",
	"no-quorum",
	"real-server-down",
	"redundancy",
	"too-many-alerts",
	"too-many-monitors",
	"too-many-rule-keys",
	"too-many-series",
	"traps-dropped",
	"virtual-service-down",
	"virtual-service-warning",
}
