package migrate

import (
	"github.com/futago/futago/internal/alert/server/alerting"
	"github.com/futago/futago/internal/alert/server/rules"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/server/triggerrunner"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring/server/monitors"
	"github.com/futago/futago/internal/task"
)

// Steps lists the migrations in the order in which they run. Each is declared in its feature's
// package, and stays for as long as data from before it can be opened.
var Steps = []task.Migration{
	// Up to cluster version 8: monitoring and alerts.
	catalog.SealCredentials,
	catalog.RecordOrigins,
	alerting.CompleteAlerts,
	monitors.CompleteProblems,
	monitors.KeepEncodedValues,

	// Up to cluster version 8: jobs and the cluster.
	task.SplitReportCursor,
	jobalerts.RecordUnitAlerts,
	jobalerts.RecordLateJobs,
	jobalerts.MaskLiveAlerts,
	triggerrunner.ForgetBacklogs,

	// Cluster version 9.
	scheduler.KeepCourse,
	alerting.ResendAbandoned,
	catalog.SealUnitVariables,
	catalog.SealNodeVariables,
	rules.AcceptRelays,
	catalog.UpgradeChecks,
	catalog.UpgradePacks,
	catalog.SplitUses,
	jobalerts.MaskResolvedAlerts,
}
