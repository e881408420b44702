package alerting_test

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// builtInSample is what the task of a built-in alert signals. Without a recovery, the alert expires.
type builtInSample struct {
	name, key         string
	priority          alert.Priority
	problem, recovery *futago.Fact
}

func builtInEpisodes(t *testing.T) (list []episode) {
	t.Helper()
	samples := slices.Concat(agentSamples(), hostSamples(), clusterSamples(), limitSamples(), peerSamples(), groupSamples(), jobSamples())
	for _, name := range alert.BuiltIn {
		if !slices.ContainsFunc(samples, func(s builtInSample) bool { return s.name == name }) {
			t.Errorf("the built-in alert %s has no sample", name)
		}
	}
	for _, s := range samples {
		begin := alert.System(s.name, s.key, s.priority, s.problem)
		switch s.name {
		case monitoring.AgentConnection:
			begin.Source, begin.Node = alert.FromMonitor, "db1"
		case "agent-conflict", alert.DeviceFailover, "host-crashed", "out-of-memory":
			begin.Node = "db1"
		}
		x := episode{title: "built-in " + s.name}
		if s.recovery != nil {
			x.end = []alert.Signal{alert.Signal{Subject: begin.Subject, Priority: alert.OK}.Saying(s.recovery)}
		} else if s.priority != alert.Info {
			begin.Expire = 15 * time.Minute
		}
		x.begin = []alert.Signal{begin}
		list = append(list, x)
	}
	return list
}

func agentSamples() []builtInSample {
	heard, back := problemStart.Add(-time.Minute), alertfact.AgentBack.New()
	conflict := "agents db1 (192.0.2.11, ID a1), db1-clone (192.0.2.12, ID a2) all serve node db1, and whichever polls first runs its jobs; " +
		"give each host's node its own names and addresses"
	return []builtInSample{
		{"agent-connection", "", alert.Critical, fact.All(alertfact.AgentSilent.New(heard), alertfact.HostFailsToo.New("host-ping")), back},
		{"agent-connection", "", alert.Critical, fact.All(alertfact.AgentStopped.New(heard), alertfact.HostAnswers.New("host-ping")), back},
		{"agent-connection", "", alert.Critical, alertfact.AgentClosed.New(heard), back},
		{"agent-connection", "", alert.Critical, alertfact.AgentUnseen.New(heard), back},
		{"agent-clock", "db1", alert.Warning, alertfact.AgentClock.New("db1", alertfact.Behind.New(2*time.Minute)), alertfact.AgentClockAgrees.New()},
		{"agent-conflict", "", alert.Warning, fact.Sentence(conflict), alertfact.OneAgent.New()},
		{"agent-outdated", "", alert.Warning, alertfact.AgentsUnsupported.New(2, "db1, db2"), alertfact.AgentsCurrent.New()},
		{"relay-unusable", "", alert.Critical, fact.Sentence("12 checks have no data: relay osaka does not exist or has no managed node"), fact.Sentence("each relay in use has a node")},
	}
}

func clusterSamples() []builtInSample {
	const (
		taken      = "another host has 192.0.2.10: 02:00:5e:00:53:01 answers for it on eth0; remove the address from that host, or choose another floating address"
		archive    = "events are not deleted: mkdir /mnt/archive: permission denied; make /mnt/archive a writable directory on manager a, or remove archive from the retention policy"
		clockDoubt = "the clock of manager a shows 2031-05-01T00:00:00Z: correct the clock or, if it is right, run futago clock confirm a"
		crashed    = `task "monitors" of manager a was restarted after a panic: report this with the output of futago diag`
		safe       = "safe mode: the leader runs without monitor shop, because the manager crashed while it worked on it; change or remove it, or run futago safe-mode end"
		backup     = "the latest backup was written to daily.tar on manager a, at 2027-02-28T17:30:00Z"
	)
	died := futago.Switch{From: "a", To: "b", Cause: futago.CauseDied}
	reset := clusterfact.HostReset.New("a", problemStart.Add(-3*time.Minute).Format(time.DateTime), 2*time.Minute, fact.Sentence("a group could not be stopped"))
	return []builtInSample{
		{"address-taken", "192.0.2.10", alert.Critical, fact.Sentence(taken), alertfact.AddressHeld.New()},
		{"archive-failed", "", alert.Warning, fact.Sentence(archive), nil},
		{"backup-failed", "daily", alert.Warning, fact.Sentence("backup daily failed on manager a: no space left on device; " + backup), fact.Sentence(backup)},
		{"clock-skew", "b", alert.Warning, alertfact.ClockSkew.New("b", alertfact.Ahead.New(4*time.Second), "a"), alertfact.ClocksAgree.New()},
		{"clock-unconfirmed", "", alert.Critical, clusterfact.ClockUnconfirmed.New("a", fact.Sentence(clockDoubt)), alertfact.ClockConfirmed.New()},
		{"disk-space", "a", alert.Critical, alertfact.DiskLow.New("a", 300), alertfact.DiskEnough.New()},
		{"failover", "", alert.Warning, alertfact.Failover.New("a", "b", nil, fact.Sentence(died.String()), 1243*time.Millisecond), nil},
		{"host-reset", "a", alert.Warning, reset, nil},
		{"migration-failed", "template origins", alert.Critical, clusterfact.MigrationFailed.New("template origins", fact.Sentence(crashed)), clusterfact.Migrated.New()},
		{"no-quorum", "a", alert.Critical, alertfact.NoQuorum.New("a", alertfact.SeeStatus.New()), alertfact.Quorum.New("a")},
		{"redundancy", "", alert.Critical, alertfact.Redundancy.New("DEGRADED", []*futago.Fact{clusterfact.Behind.New("b", 5200)}), alertfact.RedundancyFull.New()},
		{"restored", "", alert.Info, alertfact.ClusterRestored.New(problemStart.Add(-time.Hour).Format(time.RFC3339)), nil},
		{"safe-mode", "monitor shop", alert.Critical, clusterfact.Suspended.New("monitor shop", fact.Sentence(safe)), alertfact.NotSuspended.New()},
		{"secret-unreadable", "channels", alert.Critical, clusterfact.SecretsUnreadable.New("channel", "mail, pager", ""), alertfact.SecretsReadable.New("channels")},
		{"task-panic", "monitors", alert.Critical, clusterfact.TaskPanicked.New("monitors", fact.Sentence(crashed)), alertfact.NoPanic.New()},
	}
}

func limitSamples() []builtInSample {
	const slow = "rule sshd was not tried on event 5812, because its pattern takes too long; simplify it, or search less text with fewer rules"
	end := problemStart.AddDate(0, 0, 20)
	return []builtInSample{
		{"calendar-expiry", "holidays", alert.Warning, alertfact.CalendarEnds.New("holidays", end.Format(time.DateOnly), "trigger nightly"), alertfact.EndDateMoved.New()},
		{"certificate-expiry", "console", alert.Warning, alertfact.CertificateExpires.New("console", end.Format(time.DateOnly)), alertfact.CertificateReplaced.New()},
		{"token-expiry", "deploy", alert.Warning, alertfact.TokenExpires.New("deploy", "t7", end.Format(time.RFC3339)), alertfact.EndDateMoved.New()},
		{"history-shortened", "metrics.max_mib", alert.Warning, alertfact.HistoryShortened.New("metrics", "metrics.max_mib", 90), alertfact.HistoryFits.New()},
		{"rules-overloaded", "rule sshd", alert.Critical, fact.Sentence(slow), nil},
		{"too-many-alerts", "", alert.Critical, alertfact.Overflow.New(50000, "rule sshd", 48211), nil},
		{"too-many-messages", "pager", alert.Critical, alertfact.OutboxFull.New("pager", "rule sshd", 850), alertfact.OutboxDrained.New()},
		{"monitor-faulty", "queue", alert.Warning, inputfact.ShellOperator.New("|"), alertfact.MonitorCorrected.New()},
		{"too-many-monitors", "", alert.Critical, fact.Sentence("120 pairs of monitor and node are not checked; the limit is 200000"), fact.Sentence("all monitors run")},
		{"too-many-rule-keys", "", alert.Warning, fact.Sentence("rules track 100000 nodes and keys, so sshd on db1 is not tracked"), nil},
		{"too-many-series", "", alert.Warning, alertfact.TooManySeries.New(200000, "monitor node-exporter", 150000), nil},
		{"too-many-streams", "a", alert.Warning, alertfact.TooManyStreams.New("a", 200, "user wall"), nil},
		{"traps-dropped", "a", alert.Warning, alertfact.TrapsDropped.New("a", 1200, 1000, 200, "192.0.2.1"), nil},
		{"traps-refused", "", alert.Warning, alertfact.TrapsRefused.New("192.0.2.1"), alertfact.TrapsAccepted.New()},
	}
}

func peerSamples() []builtInSample {
	refused := fact.Sentence("192.0.2.25:25 refuses connections")
	return []builtInSample{
		{"channel-failing", "mail", alert.Critical, alertfact.ChannelFailing.New("mail", refused), alertfact.ChannelWorks.New()},
		{"credentials-rejected", "SSH monitor", alert.Critical, alertfact.AccountRejected.New(fact.Sentence("192.0.2.11:22: unable to authenticate: the host rejected the password")), alertfact.AccountSignsIn.New()},
		{"destination-failed", "archive", alert.Warning, refused, fact.Sentence("the destination receives data again")},
		{"destination-gap", "archive", alert.Warning, fact.Sentence("retention deleted 1200 events before they could be sent"), nil},
		{"directory-failing", "corp", alert.Warning, alertfact.DirectoryUnavailable.New("corp", fact.Output("connection refused")), alertfact.DirectoryWorks.New()},
		{"discovery-failed", "office", alert.Warning, fact.Sentence("scan 12 is incomplete: no agent is connected"), alertfact.ScanComplete.New()},
		{"discovery-found", "office", alert.Info, fact.Sentence("new hosts: 192.0.2.40; see futago discover show office"), nil},
		{"oidc-failing", "", alert.Warning, alertfact.ProviderUnavailable.New(fact.Output("connection refused")), alertfact.ProviderWorks.New()},
		{"sender-ignored", "", alert.Warning, alertfact.SendersIgnored.New("198.51.100.7", "198.51.100.7/32"), alertfact.SendersAccepted.New()},
		{"sender-silent", "prometheus", alert.Critical, alertfact.SenderSilent.New("prometheus"), alertfact.SenderWorks.New()},
	}
}

func groupSamples() []builtInSample {
	refused := fact.Sentence("192.0.2.11:5432 refuses connections")
	failed, silent := groupfact.MonitorFailed.New("sql", nil, refused), fact.Sentence("192.0.2.12 cannot be reached")
	outdated := groupfact.MirrorOutdated.New("b", problemStart.Add(-time.Minute).Format(time.RFC3339))
	return []builtInSample{
		{"group-down", "db", alert.Critical, groupfact.AwaitsOperator.New("db", failed), groupfact.Runs.New("a")},
		{"group-failover", "db", alert.Warning, groupfact.AlertFailsOver.New("db", "b", failed), nil},
		{"group-host", "db2", alert.Warning, groupfact.NodeCheckFails.New("db2", silent), groupfact.NodeHealthy.New("db2")},
		{"group-link", "a", alert.Warning, groupfact.Unlinked.New("a", "b", silent), groupfact.Linked.New("a")},
		{"group-mirror", "db", alert.Warning, groupfact.MirrorDegraded.New("db", outdated), groupfact.MirrorInSync.New()},
		{"group-monitor", "db/sql", alert.Warning, groupfact.TargetRestarts.New("sql", "a", "postgresql", refused), groupfact.MonitorPasses.New("a")},
		{"group-standby", "db", alert.Warning, groupfact.CannotTakeOver.New("b", "db", groupfact.MonitorUnfit.New("gateway", silent)), groupfact.CanTakeOver.New("b")},
		{"group-stop", "db", alert.Warning, groupfact.AlertStopFailed.New("db", "a", fact.Output("umount: /srv/db: target is busy")), nil},
		{"guest-paused", "vm1", alert.Warning, alertfact.GuestPaused.New("vm1", "a"), alertfact.GuestResumed.New()},
		{"real-server-down", "web 192.0.2.11:80", alert.Warning, alertfact.ServerDown.New("192.0.2.11:80", "web", "connection refused"), alertfact.ServerUp.New()},
		{"virtual-service-down", "web", alert.Critical, alertfact.ServiceDown.New("web", "tcp 192.0.2.10:80"), alertfact.ServiceUp.New()},
		{"virtual-service-warning", "web", alert.Warning, fact.Sentence("the agent cannot set up web1: permission denied"), alertfact.NoWarnings.New()},
	}
}

func jobSamples() []builtInSample {
	job, day, see := jobfact.OfUnit.New("load", "nightly"), workfact.Subject.New("2027-03-01", ""), jobfact.See.New("s41")
	failed := jobfact.InRuns.New(jobfact.Failed.New(job), jobfact.RunExited.New("db1", 2))
	due := problemStart.Format("2006-01-02 15:04 MST")
	complete, retry := fact.All(workfact.Complete.New("nightly"), day), workfact.Continue.New("w41")
	return []builtInSample{
		{"job-delayed", "s41/load", alert.Warning, fact.All(jobfact.WillBeLate.New(job, 20*time.Minute, 35*time.Minute), see), jobfact.InTime.New(job)},
		{"job-ended", "nightly/load", alert.Info, fact.All(jobfact.EndedAfter.New(job, 754*time.Second), see), nil},
		{"job-failed", "nightly", alert.Critical, fact.All(failed, day, retry, see), complete},
		{"job-file-changed", "orders/replaced", alert.Warning, workfact.ReplacedInUse.New("/srv/in/orders.csv", "db1", "s41"), nil},
		{"job-file-open", "orders/db1", alert.Warning, workfact.StillWritten.New("/srv/in/orders.csv", "db1", 10*time.Minute), workfact.WriterGone.New("db1")},
		{"job-retries-stopped", "nightly", alert.Warning, workfact.SeriesStopped.New("wd64kjni7ez7", 2, workfact.RetryFailed.New("kd2hqvv4")), nil},
		{"job-late", "nightly/load", alert.Critical, fact.All(jobfact.LateEnd.New(job, due, ""), see), jobfact.SucceededLate.New(job)},
		{"job-not-started", "nightly", alert.Critical, fact.All(workfact.Missed.New("nightly", due, workfact.TooLate.New()), day, retry), complete},
		{"job-result", "nightly/load", alert.Critical, fact.All(failed, see), jobfact.Succeeded.New(job)},
		{"job-started", "nightly/load", alert.Info, fact.All(jobfact.Started.New(job), see), nil},
		{"job-unknown", "", alert.Critical, workfact.AllUnknown.New("2027-01-04T09:00:00Z", 3, "nightly, import"), workfact.NoneUnknown.New()},
		{"job-waiting", "nightly/load", alert.Warning, fact.All(jobfact.AwaitsApproval.New(job), jobfact.Answer.New("s41", "load")), jobfact.Because.New(job, jobfact.WaitsNoLonger.New())},
	}
}

func hostSamples() []builtInSample {
	return []builtInSample{
		{alert.DeviceFailover, "", alert.Warning, alertfact.DeviceFailedOver.New("serial", "FOC1", "FOC2"), nil},
		{"host-crashed", "", alert.Warning, alertfact.HostCrashed.New(problemStart.Add(-time.Minute)), nil},
		{"out-of-memory", "java", alert.Warning, alertfact.OutOfMemory.New("java"), nil},
	}
}
