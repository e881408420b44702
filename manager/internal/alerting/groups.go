package alerting

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

// retire closes, without a recovery, the alerts of a name whose objects no longer exist.
func (w *watch) retire(name, message string, exists func(key string) bool) {
	for s := range w.open {
		if s.Name == name && !exists(s.Key) {
			delete(w.open, s)
			w.signals = append(w.signals, alert.Signal{Subject: s, Priority: alert.Removed, Message: message})
		}
	}
}

// groupWatch is what the leader remembers for the alerts of failover groups.
type groupWatch struct {
	messages map[string]string         // of the open group-down alerts
	aged     map[alert.Subject]bool    // the group-monitor alerts that have been open for occurrenceLife
	healthy  map[string]healthyReport  // from the previous reading
	standby  map[string]standbyProblem // of the open group-standby alerts
}

type standbyProblem struct {
	message string
	monitor string          // empty for another cause
	ready   time.Time       // of the first report without the problem
	host    futago.MemberID // that sent that report
}

type healthyReport struct {
	at   time.Time
	step uint64
}

func (x *groupWatch) load(live []alert.Alert, now time.Time) {
	x.messages, x.aged, x.standby = map[string]string{}, map[alert.Subject]bool{}, map[string]standbyProblem{}
	for i := range live {
		switch a := &live[i]; {
		case a.Source != alert.FromSystem || !a.Open():
		case a.Name == "group-down":
			x.messages[a.Key] = a.Message
		case a.Name == "group-standby":
			x.standby[a.Key] = standbyProblem{message: a.Message, monitor: standbyMonitor(a.Message)}
		case a.Name == "group-monitor":
			x.aged[a.Subject] = now.Sub(a.Since).Abs() >= occurrenceLife
		}
	}
}

// groups updates the alerts of the failover groups from one reading, by one rule: a recovery
// needs positive evidence that the group runs, and that its monitors have passed since it started.
// If an operator makes that evidence unobtainable, an alert closes as removed. Otherwise it stays open.
func (w *watch) groups(ctx context.Context) error {
	if w.Groups == nil {
		return nil
	}
	list, err := w.Groups(ctx)
	if err != nil {
		return err
	}
	healthy, defined := map[string]healthyReport{}, map[string]bool{}
	for i := range list {
		g, recovered := &list[i], false
		if on, _ := g.There(); runsHealthy(g) {
			// One report is not enough: it may be a silent host's last, or older than a change.
			last, found := w.group.healthy[g.Name]
			recovered = found && last.step == g.State.Step && !last.at.Equal(on.HeardAt)
			healthy[g.Name] = healthyReport{on.HeardAt, g.State.Step}
		}
		defined[g.Name] = true
		w.groupDown(g, recovered)
		w.groupMonitors(g, recovered)
		w.groupStandby(g, list)
	}
	w.group.healthy = healthy
	for _, name := range []string{"group-down", "group-monitor", "group-standby"} {
		w.retire(name, "the group was removed", func(key string) bool {
			group, _, _ := strings.Cut(key, "/")
			return defined[group]
		})
	}
	return nil
}

// retireOne closes an alert without a recovery.
func (w *watch) retireOne(s alert.Subject, message string) {
	w.retire(s.Name, message, func(key string) bool { return key != s.Key })
}

func (w *watch) groupDown(g *futago.GroupStatus, recovered bool) {
	s, last := system("group-down", g.Name, alert.Critical, g.Needs()), w.group.messages[g.Name]
	switch open := w.open[s.Subject] != ""; {
	case s.Message != "":
		cleared := g.State.Awaits && len(g.State.Failed) == 0 && strings.Contains(last, "waits for an operator") // only the alert still has the cause
		s.Again = open && g.State.Awaits && !strings.Contains(last, "waits for an operator")
		s.Refresh = open && !s.Again
		if !open || s.Message != last && !cleared {
			w.group.messages[g.Name] = s.Message
			w.emit(s)
		}
	case !open:
	case strings.HasPrefix(last, "host ") && !allReported(g): // a part ran outside the group's control
	case g.Whole() == futago.GroupStopped:
		w.retireOne(s.Subject, "the group is stopped")
	case !recovered:
	case len(g.State.Paused) > 0:
		w.retireOne(s.Subject, "the group has paused monitors, so its health is unknown")
	case slices.ContainsFunc(failedMonitor.FindAllStringSubmatch(last, -1), func(m []string) bool { return !hasMonitor(g, m[1]) }):
		w.retireOne(s.Subject, "the monitor that failed was removed")
	default:
		w.emit(system(s.Name, g.Name, alert.OK, "the group runs on host "+string(g.State.Host)))
	}
}

// groupMonitors closes group-monitor alerts. A recovery waits, so that repeated restarts are one incident.
func (w *watch) groupMonitors(g *futago.GroupStatus, recovered bool) {
	for s := range w.open {
		switch group, name, _ := strings.Cut(s.Key, "/"); {
		case s.Name != "group-monitor" || group != g.Name:
		case !hasMonitor(g, name) || slices.Contains(g.State.Paused, name):
			w.retireOne(s, "the monitor is paused or was removed")
		case !g.State.Wanted && !g.State.Awaits:
			w.retireOne(s, "the group is stopped")
		case recovered && w.group.aged[s]:
			w.emit(system(s.Name, s.Key, alert.OK, "the monitor passes on host "+string(g.State.Host)))
		}
		if w.open[s] == "" {
			delete(w.group.aged, s)
		}
	}
}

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
	return g.Whole() == futago.GroupRunning
}

// allReported reports whether this leader has heard from each of a group's hosts.
func allReported(g *futago.GroupStatus) bool {
	return !slices.ContainsFunc(g.HostList(), func(h futago.MemberID) bool {
		return !slices.ContainsFunc(g.On, func(on futago.GroupOnHostStatus) bool { return on.Host == h && !on.HeardAt.IsZero() })
	})
}

var failedMonitor = regexp.MustCompile(`monitor (\S+) failed`)

func hasMonitor(g *futago.GroupStatus, name string) bool {
	return slices.ContainsFunc(g.Monitors, func(m futago.GroupMonitor) bool { return m.Name == name })
}

// groupStandby reports a group that could not fail over. A host that has just started reports no
// problem because it has checked nothing, so a recovery needs two reports with passing monitors.
func (w *watch) groupStandby(g *futago.GroupStatus, all []futago.GroupStatus) {
	s, last := system("group-standby", g.Name, alert.Warning, ""), w.group.standby[g.Name]
	for _, on := range g.On {
		if on.Unfit != "" && on.Host != g.State.Host && g.State.Wanted {
			s.Message = fmt.Sprintf("host %s cannot take over group %s: %s", on.Host, g.Name, on.Unfit)
			s.Refresh = w.open[s.Subject] != ""
			if standbyCause(s.Message) != standbyCause(last.message) {
				w.emit(s)
			} else {
				w.report(s)
			}
			w.group.standby[g.Name] = standbyProblem{message: s.Message, monitor: standbyMonitor(s.Message)}
			return
		}
	}
	switch on := readyStandby(g); {
	case w.open[s.Subject] == "":
		delete(w.group.standby, g.Name)
	case !g.State.Wanted:
		w.retireOne(s.Subject, "the group is stopped")
	case len(g.HostList()) < 2:
		w.retireOne(s.Subject, "the group has only one host")
	case strings.HasPrefix(last.message, "host "+string(g.State.Host)+" ") && on.HeardAt.IsZero():
		s.Refresh, s.Message = true, fmt.Sprintf("group %s has moved to host %s, and the other host has not passed its checks yet", g.Name, g.State.Host)
		w.group.standby[g.Name] = standbyProblem{message: s.Message, monitor: last.monitor}
		w.emit(s)
	case on.HeardAt.IsZero() || last.ready.IsZero() || on.Host != last.host || on.HeardAt.Equal(last.ready):
		w.group.standby[g.Name] = standbyProblem{last.message, last.monitor, on.HeardAt, on.Host}
	case last.monitor != "" && !slices.Contains(standbyMonitors(g), last.monitor), keptApart(g, all, on.Host):
		w.retireOne(s.Subject, "the other host no longer reports a failure")
	default:
		w.emit(system(s.Name, g.Name, alert.OK, fmt.Sprintf("host %s can take over the group", on.Host)))
	}
}

// keptApart reports whether a host runs a group that g must not join.
func keptApart(g *futago.GroupStatus, all []futago.GroupStatus, h futago.MemberID) bool {
	return slices.ContainsFunc(all, func(o futago.GroupStatus) bool {
		return o.State.Host == h && (slices.Contains(g.Apart, o.Name) || slices.Contains(o.Apart, g.Name))
	})
}

// standbyMonitor returns the monitor that a group-standby message blames, if any.
func standbyMonitor(message string) string {
	if parts := strings.SplitN(message, ": ", 3); len(parts) == 3 && !strings.Contains(parts[1], " ") {
		return parts[1]
	}
	return ""
}

// standbyCause omits a monitor's own text, which may change with every check.
func standbyCause(message string) string {
	if monitor := standbyMonitor(message); monitor != "" {
		host, _, _ := strings.Cut(message, ": ")
		return host + ": " + monitor
	}
	return message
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

// readyStandby returns the other host's report if all its monitors pass, or else the zero value.
func readyStandby(g *futago.GroupStatus) futago.GroupOnHostStatus {
	for _, on := range g.On {
		unproven := func(name string) bool { return !passes(on.Monitors, name) }
		if g.State.Host != "" && on.Host != g.State.Host && !slices.ContainsFunc(standbyMonitors(g), unproven) {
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

// failoverReport matches the event of an unplanned start.
var failoverReport = regexp.MustCompile(`(?s)^group (\S+): (?:[^;:]*; )?it (fails over to|restarts on|resumes on) (\S+\. Cause: .*)`)

// monitorReport matches the events of a host that restarts a monitor's target, and of the leader's reactions.
var monitorReport = regexp.MustCompile(`(?s)^group (\S+): (?:|.*?, because |.*?, though )monitor (\S+) (?:has )?failed|^host \S+: it is barred .*?: group (\S+): monitor (\S+) failed`)

// groupOccurrence returns the alert for a failover or a monitor's failure. These come from events,
// because the group's state may have changed again before it is read.
func groupOccurrence(report string) (s alert.Signal, found bool) {
	if m := failoverReport.FindStringSubmatch(report); m != nil {
		s = system("group-failover", m[1], alert.Warning, fmt.Sprintf("group %s %s host %s", m[1], m[2], m[3]))
		s.Again, s.Expire = true, occurrenceLife
	} else if m := monitorReport.FindStringSubmatch(report); m != nil {
		s = system("group-monitor", m[1]+m[3]+"/"+m[2]+m[4], alert.Warning, report)
		s.Again = strings.HasSuffix(m[0], " has failed") // a restart; the leader's reactions have their own alerts
	}
	return s, s.Name != ""
}

func (r *round) groupEvent(e *futago.Event) {
	if s, found := groupOccurrence(e.Trap.Message); found {
		s.Event = e.ID
		r.signal(s)
	}
}
