package alerting

import (
	"context"
	"regexp"
	"slices"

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

// groups reports the failover groups that need an operator. One that the status lacks, because
// it could not be read, keeps its alert.
func (w *watch) groups(ctx context.Context, st futago.ClusterStatus) error {
	defined, err := w.replica.Store.Groups(ctx)
	if err != nil {
		return err
	}
	states, err := w.replica.Store.GroupStates(ctx)
	if err != nil {
		return err
	}
	paused := map[string]bool{}
	for _, s := range states {
		paused[s.Group] = len(s.Paused) > 0
	}
	places, err := w.awaitMonitors(ctx, st.Groups)
	if err != nil {
		return err
	}
	w.groupsDown(places, paused)
	w.retire("group-down", "the group was removed", func(name string) bool {
		return slices.ContainsFunc(defined, func(g futago.Group) bool { return g.Name == name })
	})
	w.unfitHosts(st)
	return nil
}

// awaitMonitors treats a running group as starting until its monitors have passed: one that is
// still using up its retries has not failed yet, but shows no recovery either.
func (w *watch) awaitMonitors(ctx context.Context, places []futago.GroupPlace) ([]futago.GroupPlace, error) {
	if w.Groups == nil || len(places) == 0 {
		return places, nil
	}
	groups, err := w.Groups(ctx)
	if err != nil {
		return nil, err
	}
	passed := map[string]bool{}
	for i := range groups {
		passed[groups[i].Name] = monitorsPassed(&groups[i])
	}
	places = slices.Clone(places)
	for i, p := range places {
		if p.Phase == futago.GroupRunning && !passed[p.Group] {
			places[i].Phase = futago.GroupStarting
		}
	}
	return places, nil
}

// monitorsPassed reports whether each monitor is paused, or healthy on the active host.
func monitorsPassed(g *futago.GroupStatus) bool {
	healthy := map[string]bool{}
	for _, on := range g.On {
		if on.Host == g.State.Host {
			for _, c := range on.Monitors {
				healthy[c.Name] = c.State == futago.CheckOK
			}
		}
	}
	return !slices.ContainsFunc(g.Monitors, func(m futago.GroupMonitor) bool {
		return !healthy[m.Name] && !slices.Contains(g.State.Paused, m.Name)
	})
}

// groupsDown updates the group-down alerts. Only a running group has recovered: one that is
// starting, moving or on a silent host keeps its alert. A paused monitor may hide the failure.
func (w *watch) groupsDown(groups []futago.GroupPlace, paused map[string]bool) {
	needs := map[string]string{}
	for _, g := range groups {
		needs[g.Group] = g.Needs
		s := system("group-down", g.Group, alert.Critical, g.Needs)
		switch open := w.open[s.Subject] != ""; {
		case g.Needs != "":
			if !open || g.Needs != w.groupNeeds[g.Group] {
				s.Refresh = open
				w.emit(s)
			}
		case open && g.Phase == futago.GroupRunning && paused[g.Group]:
			w.retire(s.Name, "the group has paused monitors, so its health is unknown", func(name string) bool { return name != g.Group })
		case open && g.Phase == futago.GroupRunning:
			w.emit(system(s.Name, g.Group, alert.OK, "the group runs on host "+string(g.Host)))
		case open && g.Phase == futago.GroupStopped:
			w.retire(s.Name, "the group is stopped", func(name string) bool { return name != g.Group })
		}
	}
	w.groupNeeds = needs
}

// unfitHosts reports the groups that could not fail over. A monitor may have been paused or
// its host lost, so the end of such a report is no recovery.
func (w *watch) unfitHosts(st futago.ClusterStatus) {
	unfit := map[string]bool{}
	for _, g := range st.Groups {
		s := system("group-standby", g.Group, alert.Warning, g.Unfit)
		if unfit[g.Group] = g.Unfit != ""; g.Unfit != "" && w.open[s.Subject] == "" {
			w.emit(s)
		}
	}
	w.retire("group-standby", "the other host no longer reports a failure", func(name string) bool { return unfit[name] })
}

// monitorReport matches the events of a host that restarts a monitor's target, and of the leader's reactions.
var monitorReport = regexp.MustCompile(`(?s)^group (\S+): (?:|.*?, because |.*?, though )monitor (\S+) (?:has )?failed|^host \S+: it is barred .*?: group (\S+): monitor (\S+) failed`)

// groupEvent raises a monitor's failure, which a restart may have repaired before any status shows it.
func (r *round) groupEvent(e *futago.Event) {
	if m := monitorReport.FindStringSubmatch(e.Trap.Message); m != nil {
		s := system("group-monitor", m[1]+m[3]+"/"+m[2]+m[4], alert.Warning, e.Trap.Message)
		s.Expire, s.Event = occurrenceLife, e.ID
		r.signal(s)
	}
}
