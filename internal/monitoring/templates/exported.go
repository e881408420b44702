package templates

import (
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// An export has a template and its monitors. When only the template is edited, a monitor that is still
// what its own version made of it follows the edit. The stored monitor records that version in from.exported,
// so that the cluster keeps the definition, and the next apply reads the same file in the same way.

// exported is the objects of one node or scope that the files define as an earlier version made them.
type exported struct {
	// version is that of the monitors.
	version string
	// paths has the monitors. whole says that the files define no other on the target.
	paths map[string]bool
	whole bool
	// dependency is nil unless the files have it without an edit.
	dependency *alert.Dependency
}

// exportedOn finds the files' objects on a node or scope that follow the template.
func (d *derivation) exportedOn(p *planner, on futago.FacilityID) exported {
	e := exported{paths: map[string]bool{}, whole: true}
	names := map[string]string{}
	var base *Template
	for _, member := range slices.Sorted(maps.Keys(p.installed[on])) {
		m := p.installed[on][member]
		if !d.inFiles[monitorPath(m.Name)] {
			continue
		}
		names[member] = m.Name
		own := p.Versions[m.From.Version]
		known := own != nil && own.has(member) && !d.guessed[EarlierName(p.Name, m.From.Version)]
		// The edits of a shipped monitor survive the merge, as they do in an upgrade.
		follows := known && (p.Shipped || len(p.editsOf(m, p.valuesOn(own.withNamesOf(&p.Template), on))) == 0)
		if !follows {
			e.whole = false
			continue
		}
		e.paths[monitorPath(m.Name)], e.version, base = true, m.From.Version, own
	}
	written := p.dependencyIn(d.Dependencies, on)
	if base != nil && written != nil && sameAlerts(written, new(p.dependencyOf(base, on, names))) {
		e.dependency = written
	}
	return e
}

// skipSuperseded takes the exported monitors out of the site that an earlier apply has removed or renamed.
func (d *derivation) skipSuperseded(p *planner, on futago.FacilityID, e exported) {
	stored := d.Stored.findUse(p.Name, p.use)
	if stored == nil || !slices.ContainsFunc(stored.currentOn(on), func(m *monitoring.Monitor) bool { return m.From.Exported == e.version }) {
		return
	}
	var gone Plan
	for member, m := range p.installed[on] {
		if e.paths[monitorPath(m.Name)] && !p.has(member) && stored.installed[on][member] == nil {
			gone.Removals = append(gone.Removals, monitorPath(m.Name))
		}
	}
	d.out.Removals = append(d.out.Removals, gone.Removals...)
	d.site.Monitors = gone.monitorsAfter(d.site.Monitors)
}

// keepVersion has the planned monitors record the version of the exported ones.
func (e exported) keepVersion(plan *Plan) {
	for i := 0; e.version != "" && i < len(plan.Monitors); i++ {
		from := *plan.Monitors[i].From
		from.Exported = e.version
		plan.Monitors[i].From = &from
	}
}

// followDependency gives an exported dependency the names that the monitors have now.
func (d *derivation) followDependency(a *Available, on futago.FacilityID, written *alert.Dependency) {
	p, names := a.planner(*d.site), map[string]string{}
	for member, m := range p.installed[on] {
		names[member] = m.Name
	}
	wanted := p.dependencyOf(&p.Template, on, names)
	switch {
	case wanted.Alerts == nil:
		d.out.Removals = append(d.out.Removals, dependencyPath(written.Name))
	case !sameAlerts(written, &wanted):
		next := *written
		next.Alerts, next.Only = wanted.Alerts, wanted.Only
		d.out.Dependencies = append(d.out.Dependencies, next)
	}
}

// keepInDependency leaves the members that an older export lacks in the dependency that it defines without them.
func (d *derivation) keepInDependency(p *planner, on futago.FacilityID) {
	written, before := p.dependencyIn(d.Dependencies, on), d.Stored.findUse(p.Name, p.use)
	if written == nil || before == nil {
		return
	}
	stored := before.dependencyIn(before.Site.Dependencies, on)
	if stored == nil || len(written.Only) == 0 {
		return
	}
	exported := slices.DeleteFunc(slices.Clone(stored.Only), func(name string) bool {
		m := before.stored[name]
		return m != nil && before.made(m.From) && m.From.Former == "" && d.implies(m)
	})
	if len(exported) < len(stored.Only) && slices.Equal(exported, written.Only) {
		next := *written
		next.Only = stored.Only
		d.out.Dependencies = append(d.out.Dependencies, next)
	}
}

// lacked reports whether a member is missing from a version of the template. An unknown version may have lacked it.
func (a *Available) lacked(version, member string) bool {
	definition := a.Versions[version]
	if i := shipped()[a.Name].index(version); i >= 0 {
		definition = &shipped()[a.Name][i].Template
	} else if version == a.Version {
		definition = &a.Template
	}
	return definition == nil || !definition.has(member)
}

// ExportedVersions returns the earlier definitions that applied files name, by [EarlierName].
func (a *Available) ExportedVersions(monitors []monitoring.Monitor) map[string]*Template {
	earlier, named := a.EarlierVersions(), map[string]*Template{}
	for _, version := range a.exportedVersions(monitors) {
		if name := EarlierName(a.Name, version); earlier[name] != nil {
			named[name] = earlier[name]
		}
	}
	return named
}

// exportedVersions returns the versions that the template's monitors have in applied files, except the current one.
func (a *Available) exportedVersions(monitors []monitoring.Monitor) (versions []string) {
	for i := range monitors {
		from := monitors[i].From
		if from.Owner() == a.Name && from.Exported != "" && from.Exported != a.Version && !slices.Contains(versions, from.Exported) {
			versions = append(versions, from.Exported)
		}
	}
	return versions
}
