package templates

import (
	"cmp"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
	"github.com/futago/futago/internal/text/human"
)

// The monitors and dependencies that no file defines are derived from the files' templates and nodes.

// SetTemplates sets Available to the cluster's templates as the files' own leave them.
// With Prune, those are all of the site's. stored has the cluster's monitors.
func (f *Files) SetTemplates(own []Template, stored Site) {
	before := f.Stored.all
	f.Available, f.followed = nil, map[string]bool{}
	for _, next := range (Library{Own: own}).Available(stored.Monitors) {
		old := Lookup(before, next.Name)
		replacesPruned := f.Prune && old.Exists() && !old.Shipped
		if !next.Shipped || replacesPruned {
			f.followed[next.Name] = true
			f.Available = append(f.Available, *old.Becomes(next, stored.Monitors))
		}
	}
	for i := range before {
		stays := before[i].Shipped || !f.Prune
		if stays && !f.followed[before[i].Name] {
			f.Available = append(f.Available, before[i])
		}
	}
	slices.SortFunc(f.Available, func(a, b Available) int { return cmp.Compare(a.Name, b.Name) })
}

// Displace renames the templates' monitors in the stored site whose names the files take. It comes before [Files.SettleOrigins].
// A monitor that the files move along with its renamed node or scope stays the template's.
func (f *Files) Displace(stored *Site) (err error) {
	inFile := nodeSet{}
	for i := range f.Repository.Nodes {
		inFile[f.Repository.Nodes[i].ID] = true
	}
	for _, s := range f.Repository.Scopes {
		inFile[s.ID] = true
	}
	f.displaced, err = displace(f.Available, stored, f.Monitors, func(next, old *monitoring.Monitor) bool {
		needsNoEntry := string(old.On) == old.From.Template || node.BuiltIn(old.On)
		replacesOld := f.Prune || f.Index.Nodes(next.On) == nil
		isRenamed := !inFile[old.On] && !needsNoEntry && inFile[next.On] && replacesOld
		return isRenamed && sameMember(next.From, old.From)
	})
	f.Stored = NewSurvey(f.Stored.all, *stored)
	return err
}

// SettleOrigins gives the files' monitors and dependencies the origins that they will be stored with.
func (f *Files) SettleOrigins(stored Site) {
	before := map[string]*origin.TemplateOrigin{}
	for i := range stored.Monitors {
		before[monitorPath(stored.Monitors[i].Name)] = stored.Monitors[i].From
	}
	for i := range stored.Dependencies {
		before[dependencyPath(stored.Dependencies[i].Name)] = stored.Dependencies[i].From
	}
	stored.Index, f.versions = f.Index, writtenVersions(f.Monitors)
	Adopt(f.Available, stored, f.Monitors)
	for i := range f.Monitors {
		m := &f.Monitors[i]
		settled := origin.Settle(m.Name, m.From, before[monitorPath(m.Name)])
		if settled != nil || m.From == nil || m.From.Name != "" { // an empty origin must reach the manager
			m.From = settled
		}
	}
	f.inferShippedVersions()
	f.addUnknownVersions()
	stored.Monitors = slices.Concat(f.Monitors, stored.Monitors)
	AdoptDependencies(stored, f.Dependencies)
	for i := range f.Dependencies {
		d := &f.Dependencies[i]
		d.From = origin.Settle(d.Name, d.From, before[dependencyPath(d.Name)])
	}
}

// writtenVersions returns the version that the file gives for each monitor that has an origin there.
func writtenVersions(monitors []monitoring.Monitor) map[string]string {
	versions := map[string]string{}
	for i := range monitors {
		if m := &monitors[i]; m.From != nil {
			versions[m.Name] = m.From.Version
		}
	}
	return versions
}

// addUnknownVersions gives the files' templates a definition for each version that the files' monitors name and
// the cluster lacks. Unless it is a shipped version, it has only those monitors' members, so the others count as new.
func (f *Files) addUnknownVersions() {
	f.guessed = map[string]bool{}
	for name, versions := range versionsInUse(f.Monitors) {
		t, stored := Lookup(f.Available, name), Lookup(f.Stored.all, name)
		for _, version := range versions {
			if i := shipped()[name].index(version); i >= 0 && (f.followed[name] || t.Shipped) && version != t.Version {
				t.addVersion(version, &shipped()[name][i].Template)
				continue
			}
			known := version == "" || version == t.Version || version == stored.Version || stored.Versions[version] != nil
			if known || !f.followed[name] {
				continue
			}
			base := t.Template
			base.Monitors = slices.DeleteFunc(slices.Clone(base.Monitors), func(member Member) bool {
				return !slices.ContainsFunc(f.Monitors, func(m monitoring.Monitor) bool { return m.From.Owner() == name && m.From.Member == member.Name })
			})
			t.addVersion(version, &base)
			f.guessed[EarlierName(name, version)] = true
		}
	}
}

// objectsOn returns the template's monitors and its dependency on a node or scope.
func (p *planner) objectsOn(on futago.FacilityID) (list []resource.Target) {
	for _, member := range slices.Sorted(maps.Keys(p.installed[on])) {
		list = append(list, resource.Target{Class: monitoring.Monitors.Class, Name: p.installed[on][member].Name})
	}
	d := p.dependencyIn(p.Site.Dependencies, on)
	if d != nil {
		list = append(list, resource.Target{Class: alert.Dependencies.Class, Name: d.Name})
	}
	return list
}

// Unused returns the objects on the scope of each template that pruning leaves without nodes, by
// template. wanted is the repository from [Files.Read].
func (f *Files) Unused(wanted futago.Repository) map[string][]resource.Target {
	unused := map[string][]resource.Target{}
	for _, p := range f.Stored.inUse {
		_, stored := f.Index.Scope(p.shared())
		listed := slices.ContainsFunc(wanted.Scopes, func(s futago.Scope) bool { return s.ID == p.shared() })
		if f.Prune && stored && p.hasScope && !listed && len(f.byNodes(p.Name)) == 0 {
			unused[p.Name] = p.objectsOn(p.shared())
		}
	}
	return unused
}

// Succeeds reports whether a template that the files give to its first nodes has a member of this name.
// It takes the name over from a monitor that goes, as when a template is renamed.
func (f *Files) Succeeds(monitor string) bool {
	return slices.ContainsFunc(f.Available, func(t Available) bool {
		p := f.Stored.find(t.Name)
		hasShared := p != nil && p.installed[t.shared()] != nil || f.defines(t.Name, t.shared())
		return t.has(monitor) && !hasShared && len(f.byNodes(t.Name)) > 0
	})
}

// Keep adds the scope of an unused template to the repository, because something else uses it or its monitors.
func (f *Files) Keep(wanted *futago.Repository, template string) {
	f.kept[template] = true
	wanted.Scopes = f.withScope(wanted.Scopes, template)
}

// CopiesOfPruned returns the objects that templates have made for the nodes that the files prune.
func (f *Files) CopiesOfPruned() (list []resource.Target) {
	for _, p := range f.Stored.every() {
		for on := range p.installed {
			_, isNode := f.Index.Node(on)
			if isNode && !f.stays(on) {
				list = append(list, p.objectsOn(on)...)
			}
		}
	}
	return list
}

// Derive returns what the files mean for the monitors and dependencies that they do not define, and
// the warnings about what stays. s has all those objects as the files' own leave them, and receives the changes.
func (f *Files) Derive(s *Site) (Writes, error) {
	d := derivation{Files: f, site: s, inFiles: map[string]bool{}, changed: map[string]bool{}}
	for i := range f.Monitors {
		d.inFiles[monitorPath(f.Monitors[i].Name)] = true
	}
	for i := range f.Dependencies {
		d.inFiles[dependencyPath(f.Dependencies[i].Name)] = true
	}
	for i := range f.Available {
		for _, t := range f.Available[i].everyUse(s.Monitors) {
			if err := d.derive(t); err != nil {
				return Writes{}, err
			}
		}
		if f.defined.find(f.Available[i].Name) == nil {
			continue
		}
		if err := d.followLists(&f.Available[i]); err != nil {
			return Writes{}, err
		}
	}
	d.addDisplaced()
	d.addReturned()
	d.warnOfRemoved()
	for i := range s.Monitors {
		name := s.Monitors[i].Name
		if d.changed[name] && !slices.Contains(d.out.Removals, monitorPath(name)) {
			d.out.Monitors = append(d.out.Monitors, s.Monitors[i])
		}
	}
	return d.out, nil
}

type derivation struct {
	*Files
	site *Site
	// inFiles has the paths of the objects that the files define, and changed the names of the derived monitors.
	inFiles, changed map[string]bool
	out              Writes
}

// addDisplaced writes the monitors that have given up their names, unless they are pruned, and the dependencies that name them.
func (d *derivation) addDisplaced() {
	for i := range d.displaced.Monitors {
		renamed := &d.displaced.Monitors[i]
		stays := slices.ContainsFunc(d.site.Monitors, func(m monitoring.Monitor) bool { return m.Name == renamed.Name && m.From != nil })
		if !stays {
			continue
		}
		d.changed[renamed.Name] = true
		d.out.Warnings = append(d.out.Warnings, d.displaced.Warnings[i])
		d.addRenamedDependency(renamed)
	}
}

// addReturned removes the monitors that stood in for those which the files move back.
func (d *derivation) addReturned() {
	d.out.Removals = append(d.out.Removals, d.displaced.Removals...)
	d.out.Warnings = append(d.out.Warnings, d.displaced.Warnings[len(d.displaced.Monitors):]...)
	for i := 0; len(d.displaced.Removals) > 0 && i < len(d.Monitors); i++ {
		if d.Monitors[i].From.Owner() != "" {
			d.addRenamedDependency(&d.Monitors[i])
		}
	}
}

// addRenamedDependency writes the dependency that names a monitor by its new name, unless the files decide it.
func (d *derivation) addRenamedDependency(renamed *monitoring.Monitor) {
	t := Lookup(d.Available, renamed.From.Template).Named(renamed.From.Use)
	next := t.dependencyIn(d.displaced.Dependencies, renamed.On)
	if next == nil || d.inFiles[dependencyPath(next.Name)] || d.prunesDependency(t, renamed.On) {
		return
	}
	planned := t.dependencyIn(d.out.Dependencies, renamed.On) != nil || slices.Contains(d.out.Removals, dependencyPath(next.Name))
	if !planned {
		d.out.Dependencies = append(d.out.Dependencies, *next)
	}
}

// warnOfRemoved names the nodes that stay, and lose their overrides and pauses because their template is pruned or renamed.
func (d *derivation) warnOfRemoved() {
	for _, p := range d.Stored.inUse {
		if Lookup(d.Available, p.Name).Exists() {
			continue
		}
		targets := nodeSet{}
		for on := range p.installed {
			for _, m := range p.currentOn(on) {
				for _, o := range p.exceptionsOf(m).overrides {
					targets[cmp.Or(o.On, on)] = true
				}
				for _, u := range m.Uses {
					targets[u.Node] = targets[u.Node] || u.Paused
				}
			}
		}
		maps.DeleteFunc(targets, func(id futago.FacilityID, loses bool) bool {
			_, isNode := d.Index.Node(id)
			return !loses || isNode && (!d.stays(id) || d.keeps(p.Name, id))
		})
		if len(targets) > 0 {
			d.out.warn(inputfact.TemplateExceptionsEnd.New(p.Name, human.Few(targets.sorted())))
		}
	}
}

// prunesDependency reports whether a template's dependency on a node or scope goes, unless a file defines it.
func (d *derivation) prunesDependency(t *Available, on futago.FacilityID) bool {
	return d.Prune && d.Dependencies != nil && !d.sparedTargets(d.Stored.findUse(t.Name, t.use))[on]
}

func (d *derivation) derive(a *Available) error {
	p := a.planner(*d.site)
	given := d.givenTo(p)
	if p.use == "" {
		d.warnOfPauses(p)
	}
	for on := range given {
		if !d.MonitorsElsewhere {
			d.enable(p, on)
		}
	}
	var overridden []string
	for _, on := range slices.Sorted(maps.Keys(p.installed)) {
		if p.outdatedOn(on) && d.follows(a, on) {
			kept, err := d.follow(a, on)
			if err != nil {
				return err
			}
			overridden = append(overridden, kept...)
			continue
		}
		d.keepInDependency(p, on)
		if given[on] || d.followed[a.Name] {
			d.warnOfEdits(p, on)
		}
	}
	if len(overridden) > 0 {
		d.out.warn(inputfact.FileOverridesTemplate.New(a.Name, human.Few(overridden)))
	}
	return nil
}

// givenTo returns the nodes and scopes whose monitors check the nodes to which the files give a template.
func (d *derivation) givenTo(p *planner) nodeSet {
	targets := nodeSet{}
	for id := range d.inFile {
		listed := d.listed[p.shared()][id] && p.byScope(id)
		if len(p.installed) > 0 && p.use == "" && (d.wished(p.Name, id) || listed) {
			targets[cmp.Or(p.through(id), p.shared())] = true
		}
	}
	return targets
}

// enable undoes the disabling of monitors that no file asks for. It changes the site's monitors in place.
func (d *derivation) enable(p *planner, on futago.FacilityID) {
	for member, m := range p.installed[on] {
		base := p.baseOf(m)
		i := base.member(member)
		meant := d.inFiles[monitorPath(m.Name)] || i >= 0 && base.Monitors[i].Disabled
		if m.Disabled && !meant {
			m.Disabled, d.changed[m.Name] = false, true
		}
	}
}

// follow has a node's or scope's objects follow the template, and returns those that the files keep from it.
func (d *derivation) follow(a *Available, on futago.FacilityID) (kept []string, _ error) {
	p := a.planner(*d.site)
	unedited := d.exportedOn(p, on)
	d.skipSuperseded(p, on, unedited)
	plan, err := Reconcile(*d.site, a, Goal{Follow: []futago.FacilityID{on}})
	if err != nil {
		return nil, err
	}
	plan.NameClearedUses()
	if !a.Shipped { // every cluster has its versions
		unedited.keepVersion(&plan)
	}
	if unedited.dependency != nil { // it follows below
		plan.Dependencies = nil
		plan.Removals = slices.DeleteFunc(plan.Removals, func(path string) bool { return path == dependencyPath(unedited.dependency.Name) })
	}
	outcome := plan.UpdateOutcome(*d.site, a.Version)
	wins := func(path string) bool { return d.inFiles[path] && !unedited.paths[path] }
	kept = slices.DeleteFunc(slices.Concat(outcome.Added, outcome.Changed, outcome.Removed), func(path string) bool { return !wins(path) })
	plan.Monitors = slices.DeleteFunc(plan.Monitors, func(m monitoring.Monitor) bool { return wins(monitorPath(m.Name)) })
	plan.Removals = slices.DeleteFunc(plan.Removals, wins)
	prunesDependency := d.prunesDependency(a, on)
	plan.Dependencies = slices.DeleteFunc(plan.Dependencies, func(next alert.Dependency) bool { return prunesDependency || wins(dependencyPath(next.Name)) })
	for i := range plan.Monitors {
		d.changed[plan.Monitors[i].Name] = true
	}
	d.site.Monitors = plan.monitorsAfter(d.site.Monitors)
	d.site.Dependencies = slices.Concat(plan.Dependencies, d.site.Dependencies)
	d.out.Dependencies = append(d.out.Dependencies, plan.Dependencies...)
	d.out.Removals = append(d.out.Removals, plan.Removals...)
	if unedited.dependency != nil {
		d.followDependency(a, on, unedited.dependency)
	}
	if unedited.whole {
		d.out.Warnings = append(d.out.Warnings, plan.Warnings...)
	}
	return kept, nil
}

// warnOfEdits names what was changed by hand in the monitors of a node or scope, and stays.
func (d *derivation) warnOfEdits(p *planner, on futago.FacilityID) {
	base := p.baseOn(on).withNamesOf(&p.Template)
	stored := d.Stored.findUse(p.Name, p.use)
	values := p.valuesOn(base, on)
	for i := range base.Monitors {
		member := &base.Monitors[i]
		m := p.installed[on][member.Name]
		existed := stored != nil && stored.installed[on][member.Name] != nil
		if m == nil && (existed || d.written(p.Name, p.use, on) == nil) {
			d.out.warn(inputfact.MemberMissing.New(on, member.Name, p.Name))
		}
		if m == nil || d.inFiles[monitorPath(m.Name)] {
			continue
		}
		edited := p.editsOf(m, values)
		added := slices.DeleteFunc(slices.Clone(m.Overrides), func(o monitoring.Override) bool {
			rejoins := on == p.shared() && d.wished(p.Name, o.On) && p.through(o.On) == "" // which ends its exemption
			return exempts(o.On)(o) && (p.installed[o.On] != nil || rejoins)
		})
		if len(added) != len(member.Overrides) {
			edited = append(edited, "overrides")
		}
		if len(edited) > 0 {
			d.out.warn(inputfact.EditsKept.New(m.Name, human.Few(edited), p.Name))
		}
	}
}

// warnOfPauses names the nodes that list the template, and stay paused although their entry does not say so.
func (d *derivation) warnOfPauses(p *planner) {
	paused := nodeSet{}
	for on, monitors := range p.installed {
		for _, m := range monitors {
			for _, u := range m.Uses {
				values, listed := d.wishes[u.Node][p.Name]
				_, stated := values[pausedKey]
				if u.Paused && listed && !stated && p.through(u.Node) == on {
					paused[u.Node] = true
				}
			}
		}
	}
	if len(paused) > 0 {
		d.out.Warnings = append(d.out.Warnings, fact.Text(inputfact.ChecksPaused.New(p.Name, human.Few(paused.sorted()))))
	}
}
