package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// upgradedTargets is how many nodes and scopes one plan of an upgrade covers, so that it fits into a log entry.
const upgradedTargets = 10

// Upgrade plans the next nodes and scopes whose monitors come from an earlier definition. The site's values,
// edits, pauses and removals win. The plan has no writes once all are up to date.
func (a *Available) Upgrade(s Site) (Plan, error) {
	for _, t := range a.everyUse(s.Monitors) {
		p := t.planner(s)
		targets := slices.DeleteFunc(slices.Sorted(maps.Keys(p.installed)), func(on futago.FacilityID) bool { return !p.outdatedOn(on) })
		if len(targets) > 0 {
			return Reconcile(s, t, Goal{Follow: targets[:min(len(targets), upgradedTargets)], Upgrade: true})
		}
	}
	return Plan{}, nil
}

// follows reports whether the monitors of a node or scope take a template's definition: the files have it, or Futago
// ships it. Stored monitors of an earlier shipped version are left to the upgrade, which sends their findings together.
// After it they follow, because the command line of an earlier release writes them back from old files.
func (f *Files) follows(a *Available, on futago.FacilityID) bool {
	if f.followed[a.Name] || !a.Shipped {
		return f.followed[a.Name]
	}
	stored := f.Stored.findUse(a.Name, a.use)
	isOutdated := stored != nil && stored.outdatedOn(on)
	return !isOutdated || f.IsUpgraded != nil && f.IsUpgraded()
}

// inferShippedVersions gives each monitor whose file names no version the newest shipped one that it equals.
// It would otherwise count as an edit of the version that is stored.
func (f *Files) inferShippedVersions() {
	written := Site{Index: f.Index, Monitors: f.Monitors}
	for i := range f.Monitors {
		m := &f.Monitors[i]
		t := Lookup(f.Available, m.From.Owner())
		if f.versions[m.Name] != "" || !t.Shipped {
			continue
		}
		stored := f.Stored.findUse(t.Name, m.From.Use)
		isUpgraded := stored != nil && stored.installed[m.On] != nil && !stored.outdatedOn(m.On)
		if !isUpgraded {
			continue
		}
		for _, definition := range slices.Backward(shipped()[m.From.Template]) {
			if definition.Named(m.From.Use).gives(written, m) {
				from := *m.From
				from.Version = definition.Version
				m.From = &from
				break
			}
		}
	}
}

// gives reports whether a monitor is what the definition makes of its target's values.
func (a *Available) gives(s Site, m *monitoring.Monitor) bool {
	p := a.planner(s)
	return a.has(m.From.Member) && len(p.editsOf(m, p.valuesOn(&a.Template, m.On))) == 0
}
