package coordinator

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/outage"
	"github.com/futago/futago/internal/task"
)

// The names of the built-in alerts.
const (
	groupDown     = "group-down"
	groupMonitor  = "group-monitor"
	groupStandby  = "group-standby"
	groupFailover = "group-failover"
	groupMirror   = "group-mirror"
	groupStop     = "group-stop"
	// hostReset is raised here for a node, and by the cluster's alerts for a manager's host.
	hostReset = "host-reset"
)

var lastingAlerts = []string{groupDown, groupMonitor, groupStandby, groupMirror}

const (
	eventInterval  = time.Second
	statusInterval = 5 * time.Second
)

// Alerts is the leader task that raises the alerts of failover groups.
type Alerts struct {
	Env         task.Env
	Sink        alert.Sink
	Coordinator *Coordinator
	Outages     *outages.Watch
}

// Run works until ctx is done.
func (a Alerts) Run(ctx context.Context) { a.Env.Loop(ctx, "group alerts", a.serve) }

func (a Alerts) serve(ctx context.Context, replica *task.Replica) error {
	alerts, errAlerts := replica.Alerts(ctx, a.Sink, append(slices.Clone(lastingAlerts), groupLink, groupHost)...)
	events, errEvents := replica.Reports(ctx, task.GroupReports)
	if err := errors.Join(errAlerts, errEvents); err != nil {
		return err
	}
	if a.Coordinator.awaitLoad(ctx) != nil {
		return nil //nolint:nilerr // the term has ended
	}
	w := newWatch(alerts)
	w.pairs = a.Coordinator
	w.outages = func() (outage.List, error) { return a.Outages.List(ctx, replica) }
	for checked := time.Now(); ; {
		if len(alerts.Pending()) > 0 || events.Due() {
			if err := alerts.Commit(ctx, events.Cursor()); err != nil {
				return err
			}
		}
		select {
		case <-time.After(eventInterval):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if err := alerts.Reread(ctx, replica); err != nil {
			return err
		}
		if time.Since(checked) >= statusInterval {
			checked = time.Now()
			list, err := List(ctx, replica, a.Coordinator.Status)
			if err != nil {
				return err
			}
			w.update(list, a.Env.Now())
			w.nodes(a.Coordinator.nodeHealth())
		}
		if err := events.Read(ctx, nil, w.event); err != nil {
			return err
		}
	}
}

// watch is what the leader remembers for the alerts of failover groups.
type watch struct {
	alerts  *task.Alerts
	pairs   pairDirectory
	outages func() (outage.List, error)
	healthy map[string]healthyReport // from the previous reading
	ready   map[string]readyReport   // of the open group-standby alerts
	mirrors map[string]mirrorHealth
	exited  map[string]bool // the groups with a lasting bad verdict at the previous reading

	unlinked map[futago.MemberID]int  // readings in a row
	faulty   map[futago.MemberID]bool // the nodes with a fault at the previous reading
}

type healthyReport struct {
	at   time.Time
	step uint64
}

// readyReport is a standby's first report without its problem.
type readyReport struct {
	at   time.Time
	host futago.MemberID
}

func newWatch(alerts *task.Alerts) *watch {
	return &watch{alerts: alerts, pairs: noPairs{}, ready: map[string]readyReport{}, mirrors: map[string]mirrorHealth{}}
}

// update follows one reading of the groups, by one rule: a recovery needs positive evidence that
// the group runs, and that its monitors have passed since it started. If an operator makes that
// evidence unobtainable, an alert closes as removed. Otherwise it stays open.
func (w *watch) update(list []futago.GroupStatus, now time.Time) {
	healthy, defined := map[string]healthyReport{}, map[string]bool{}
	exited := map[string]bool{}
	for i := range list {
		g, recovered := &list[i], false
		if on, _ := g.There(); runsHealthy(g) {
			// One report is not enough: it may be a silent host's last, or older than a change.
			last, found := w.healthy[g.Name]
			recovered = found && last.step == g.State.Step && !last.at.Equal(on.HeardAt)
			healthy[g.Name] = healthyReport{on.HeardAt, g.State.Step}
		}
		defined[g.Name] = true
		exited[g.Name] = groupdef.LastingBadVerdict(g) != nil
		if !beingPlaced(g, now) {
			w.down(g, recovered)
		}
		w.monitors(g, recovered, now)
		w.standby(g, list)
		w.mirror(g, now)
	}
	w.healthy, w.exited = healthy, exited
	maps.DeleteFunc(w.mirrors, func(group string, _ mirrorHealth) bool { return !defined[group] })
	w.links(list)
	maps.DeleteFunc(w.ready, func(group string, _ readyReport) bool { return !defined[group] })
	for _, name := range lastingAlerts {
		w.alerts.RetireGone(name, groupfact.Removed.New(), func(key string) bool {
			group, _, _ := strings.Cut(key, "/")
			return defined[group]
		})
	}
}

// beingPlaced reports whether a new group is within the time that the leader may take to choose its first host.
func beingPlaced(g *futago.GroupStatus, now time.Time) bool {
	neverGranted := g.Whole() == futago.GroupWaiting && g.State.Event == ""
	return neverGranted && now.Sub(g.State.Since).Abs() < placement.Patience+statusInterval
}

// down reports a group that needs an operator.
func (w *watch) down(g *futago.GroupStatus, recovered bool) {
	need := g.NeedFact
	if need == nil && w.exited[g.Name] { // at the first reading, the command's script may be about to exit too
		need = groupdef.LastingBadVerdict(g)
	}
	s := alert.System(groupDown, g.Name, alert.Critical, need)
	s.Affects = w.aboutGroup(g.Name)
	open, before := w.alerts.IsOpen(s.Subject), w.alerts.Get(s.Subject)
	last := groupfact.OfDownAlert(before.Message, before.Fact)
	awaited := fact.Is(last, groupfact.AwaitsOperator)
	removed := func(failure *futago.Fact) bool { return !hasMonitor(g, groupfact.FailedMonitor(failure)) }
	switch {
	case g.MayRunOn != "":
		w.alerts.Update(s)
	case open && g.State.Awaits && !awaited: // the final stop is notified too
		s.Kind = alert.Again
		w.alerts.Send(s)
	case open && g.State.Awaits && len(g.State.Failed) == 0: // after a clear, only the alert still has the cause
	case need != nil:
		w.alerts.Update(s)
	case !open:
	case fact.Is(last, groupfact.Stray) && !allReported(g):
	case g.Whole() == futago.GroupStopped:
		w.alerts.Retire(s.Subject, groupfact.Stopped.New())
	case !recovered:
	case hasPaused(g):
		w.alerts.Retire(s.Subject, groupfact.HealthUnknown.New())
	case slices.ContainsFunc(fact.FindAll(last, groupfact.MonitorFailed), removed):
		w.alerts.Retire(s.Subject, groupfact.MonitorRemoved.New())
	default:
		w.alerts.Recover(s.Subject, groupfact.Runs.New(g.State.Host))
	}
}

// monitors closes group-monitor alerts. A recovery waits, so that repeated restarts are one incident.
func (w *watch) monitors(g *futago.GroupStatus, recovered bool, now time.Time) {
	on, _ := g.There()
	recovered = recovered && groupdef.PausedCommands(&on.GroupOnHost) == nil
	for _, s := range w.alerts.Open(groupMonitor) {
		since := w.alerts.Get(s).Since
		aged := !since.IsZero() && now.Sub(since).Abs() >= task.OccurrenceLife
		switch group, name, _ := strings.Cut(s.Key, "/"); {
		case group != g.Name:
		case !hasMonitor(g, name) || slices.Contains(g.State.Paused, name):
			w.alerts.Retire(s, groupfact.MonitorGone.New())
		case !g.State.Wanted && !g.State.Awaits:
			w.alerts.Retire(s, groupfact.Stopped.New())
		case recovered && aged:
			w.alerts.Recover(s, groupfact.MonitorPasses.New(g.State.Host))
		}
	}
}

// standby reports a group that could not fail over. A host that has just started reports no
// problem because it has checked nothing, so a recovery needs two reports with passing monitors.
func (w *watch) standby(g *futago.GroupStatus, all []futago.GroupStatus) {
	s := alert.System(groupStandby, g.Name, alert.Warning, nil)
	before := w.alerts.Get(s.Subject)
	last := groupfact.OfStandbyAlert(before.Message, before.Fact)
	first := w.ready[g.Name]
	delete(w.ready, g.Name)
	s.Affects = w.aboutStandby(g)
	for _, on := range g.On {
		if on.Unfit != "" && on.Host != g.State.Host && g.State.Wanted {
			explained := aboutMirror(on.UnfitFact) || w.pairs.managerInMaintenance(on.Host)
			if !explained || w.alerts.IsOpen(s.Subject) {
				s.Affects = w.aboutHostOfGroup(g.Name, on.Host)
				w.unfit(s.Saying(groupfact.CannotTakeOver.New(on.Host, g.Name, on.UnfitFact)), last)
			}
			return
		}
	}
	on, monitor := readyStandby(g), blamedMonitor(last)
	swapped := fact.Is(last, groupfact.CannotTakeOver) && fact.Arg(last, "host") == string(g.State.Host)
	secondReport := !first.at.IsZero() && on.Host == first.host && !on.HeardAt.Equal(first.at)
	switch {
	case !w.alerts.IsOpen(s.Subject):
	case !g.State.Wanted:
		w.alerts.Retire(s.Subject, groupfact.Stopped.New())
	case len(g.HostList()) < 2:
		w.alerts.Retire(s.Subject, groupfact.OneHost.New())
	case swapped && on.HeardAt.IsZero():
		w.alerts.Update(s.Saying(groupfact.StandbyUnproven.New(g.Name, g.State.Host, monitor)))
	case on.HeardAt.IsZero() || !secondReport:
		w.ready[g.Name] = readyReport{on.HeardAt, on.Host}
	case monitor != "" && !slices.Contains(standbyMonitors(g), monitor), keptApart(g, all, on.Host):
		w.alerts.Retire(s.Subject, groupfact.NoLongerUnfit.New())
	default:
		w.alerts.Recover(s.Subject, groupfact.CanTakeOver.New(on.Host))
	}
}

// unfit raises group-standby. Another cause replaces the message at once. The same monitor's
// text does not, because it may change with every check.
func (w *watch) unfit(s alert.Signal, last *futago.Fact) {
	monitor := blamedMonitor(s.Fact)
	sameHost := fact.Is(last, groupfact.CannotTakeOver) && fact.Arg(last, "host") == fact.Arg(s.Fact, "host")
	if sameHost && monitor != "" && monitor == blamedMonitor(last) {
		w.alerts.Set(s)
	} else {
		w.alerts.Update(s)
	}
}

// blamedMonitor returns the monitor that a group-standby alert is about, if any.
func blamedMonitor(f *futago.Fact) string {
	switch {
	case fact.Is(f, groupfact.StandbyUnproven):
		return fact.Arg(f, "monitor")
	case fact.Is(f, groupfact.CannotTakeOver) && fact.Is(f.Cause, groupfact.MonitorUnfit):
		return fact.Arg(f.Cause, "monitor")
	}
	return ""
}

// event raises the alert of a failover or of a monitor's failure. These come from events, because
// the group's state may have changed again before it is read.
func (w *watch) event(e *futago.Event) (handled bool, _ error) {
	report, err := w.explainLease(groupfact.OfEvent(&e.Trap), e.At)
	if err != nil {
		return false, err
	}
	for _, s := range []alert.Signal{occurrence(report), failedStop(report)} {
		if s.Name != "" {
			s.Event = e.ID
			s.Affects = w.aboutOccurrence(s.Subject)
			w.alerts.Send(s)
		}
	}
	return true, nil
}

// failedStop returns the signal for a stop that was forced. The host's own event needs its
// controller, so the leader's account of the departure raises the same alert.
func failedStop(report *futago.Fact) alert.Signal {
	if report == nil || report.Cause == nil {
		return alert.Signal{}
	}
	stop := cmp.Or(fact.Part(report.Cause, "departure"), report.Cause)
	if !fact.Is(stop, groupfact.StoppedByForce, groupfact.StopForced) {
		return alert.Signal{}
	}
	group := fact.Arg(report, "group")
	s := alert.System(groupStop, group, alert.Warning, groupfact.AlertStopFailed.New(group, fact.Arg(stop, "host"), stop.Cause))
	s.Expire = task.OccurrenceLife
	return s
}

// occurrence returns the signal for the report of a group or a host. Most raise none, and it has no name.
func occurrence(report *futago.Fact) alert.Signal {
	if report == nil {
		return alert.Signal{}
	}
	group, step := fact.Arg(report, "group"), report.Cause
	switch {
	case fact.Is(step, clusterfact.HostReset):
		s := alert.System(hostReset, fact.Arg(report, "host"), alert.Warning, step)
		s.Kind, s.Expire = alert.Again, task.OccurrenceLife
		return s
	case fact.Is(step, groupfact.FailsOver):
		return unplannedStart(groupfact.AlertFailsOver, group, step)
	case fact.Is(step, groupfact.Restarts):
		return unplannedStart(groupfact.AlertRestarts, group, step)
	case fact.Is(step, groupfact.Resumes):
		return unplannedStart(groupfact.AlertResumes, group, step)
	case fact.Is(step, groupfact.TargetRestarts):
		s := monitorFailure(group, fact.Arg(step, "monitor"), report)
		s.Kind = alert.Again // the leader's reactions have alerts of their own, and a restart has not
		return s
	case fact.Is(step, groupfact.Moves, groupfact.StaysAsItIs, groupfact.Retried, groupfact.StopsForOperator, groupfact.StopsOnBarredHost):
		return monitorFailure(group, groupfact.FailedMonitor(step.Cause), report)
	case fact.Is(step, groupfact.HostGivesUp) && step.Cause != nil:
		return monitorFailure(fact.Arg(step.Cause, "group"), groupfact.FailedMonitor(step.Cause.Cause), report)
	}
	return alert.Signal{}
}

func unplannedStart(kind *fact.Kind, group string, step *futago.Fact) alert.Signal {
	s := alert.System(groupFailover, group, alert.Warning, kind.New(group, fact.Arg(step, "host"), step.Cause))
	s.Kind, s.Expire = alert.Again, task.OccurrenceLife
	return s
}

func monitorFailure(group, monitor string, report *futago.Fact) alert.Signal {
	if monitor == "" {
		return alert.Signal{}
	}
	return alert.System(groupMonitor, group+"/"+monitor, alert.Warning, report)
}
