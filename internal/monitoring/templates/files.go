package templates

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// Files compares what a directory says about templates with a cluster. Files name a node's template in
// the node, or in its stored form: as a member of the scope, or by the node's copies of the monitors.
type Files struct {
	// Stored is the cluster's survey, and Index its repository.
	Stored Survey
	Index  *node.Index
	// Available are the templates after the files are applied.
	Available []Available
	// Repository is empty if the directory has no such file, and HasRepository is then false.
	Repository    futago.Repository
	HasRepository bool
	// Monitors and Dependencies are those of the files. Dependencies is nil if they have no file.
	Monitors     []monitoring.Monitor
	Dependencies []alert.Dependency
	Prune        bool
	// MonitorsElsewhere says that the directory has files of monitors that are not applied.
	MonitorsElsewhere bool
	// IsUpgraded reports whether the cluster has the version that upgrades the shipped templates. It may be nil.
	IsUpgraded func() bool

	// followed has the templates that the files define, and kept those whose scope stays without nodes.
	followed, kept map[string]bool
	wishes         map[futago.FacilityID]futago.NodeTemplates
	inFile         nodeSet
	// listed has the members of each scope whose file has a list.
	listed map[futago.FacilityID]nodeSet
	// defined finds the templates' monitors in the files.
	defined Survey
	// versions has the version that each monitor's file gives, and guessed the [EarlierName] of those that the cluster has never had.
	versions map[string]string
	guessed  map[string]bool
	// displaced are the templates' monitors whose names the files take.
	displaced Writes
}

// Read takes the templates out of the nodes, and returns the repository in its stored form. Templates
// keep the variables and members that the files do not take from them.
func (f *Files) Read() (futago.Repository, error) {
	r := f.Repository
	r.Nodes, r.Scopes = slices.Clone(r.Nodes), slices.Clone(r.Scopes)
	f.wishes, f.inFile, f.listed = map[futago.FacilityID]futago.NodeTemplates{}, nodeSet{}, map[futago.FacilityID]nodeSet{}
	f.kept = map[string]bool{}
	f.defined = NewSurvey(f.Available, Site{Index: f.Index, Monitors: f.Monitors})
	for _, s := range r.Scopes {
		if s.Nodes != nil {
			f.listed[s.ID] = setOf(s.Nodes)
		}
	}
	for i := range r.Nodes {
		n := &r.Nodes[i]
		f.inFile[n.ID] = true
		if n.Templates != nil {
			f.wishes[n.ID] = n.Templates
		}
		if err := f.readVariables(n); err != nil {
			return r, fmt.Errorf("node %s: %w", n.ID, err)
		}
		n.Templates = nil
	}
	for i := range f.Available {
		r.Scopes = f.withScope(r.Scopes, f.Available[i].Name)
	}
	return r, nil
}

func setOf(ids []futago.FacilityID) nodeSet {
	set := nodeSet{}
	for _, id := range ids {
		set[id] = true
	}
	return set
}

func (f *Files) readVariables(n *futago.Node) error {
	old, _ := f.Index.Node(n.ID)
	w := variableWrite{node: n, stored: old.Variables}
	for _, name := range w.listed() {
		t, err := Find(f.Available, name)
		if err != nil {
			return err
		}
		if err := w.takeFromList(t); err != nil {
			return err
		}
	}
	w.keepNeeded(f.Stored, func(template string) bool { return !f.keeps(template, n.ID) })
	return nil
}

// stays reports whether a node exists after the files are applied.
func (f *Files) stays(node futago.FacilityID) bool {
	return f.inFile[node] || !f.Prune || !f.HasRepository
}

// wished reports whether a node lists a template.
func (f *Files) wished(template string, node futago.FacilityID) bool {
	_, found := f.wishes[node][template]
	return found
}

// inStoredForm reports whether the files give a node a template by its scope or by copies.
func (f *Files) inStoredForm(template string, node futago.FacilityID) bool {
	byCopies := f.defines(template, node) && !f.dropsCopies(template, node)
	return byCopies || f.listed[futago.FacilityID(template)][node] && f.byScope(template, node)
}

// byScope reports whether the files' list of a scope's members says if a node has the template with that name.
func (f *Files) byScope(template string, node futago.FacilityID) bool {
	p := f.Stored.find(template)
	if p == nil {
		return true
	}
	return (p.hasScope || f.defines(template, p.shared())) && !p.standalone(node)
}

// needsScope reports whether the nodes that have a template afterwards share the scope with its name.
func (f *Files) needsScope(template string) bool {
	id := futago.FacilityID(template)
	_, isNode := f.Index.Node(id)
	inUse := f.kept[template] || len(f.byNodes(template)) > 0
	if !inUse || isNode || f.inFile[id] {
		return false
	}
	p := f.Stored.find(template)
	if p == nil {
		p = Removed(template).planner(Site{Index: f.Index})
	}
	written := f.defined.find(template)
	besideNothing := p.installed[id] == nil && (p.hasStandalone() || written != nil && written.hasStandalone())
	return f.defines(template, id) || p.hasScope && !besideNothing
}

// defines reports whether the files have monitors of a template on a node or scope.
func (f *Files) defines(template string, on futago.FacilityID) bool {
	return f.written(template, "", on) != nil
}

// written returns the monitors that the files have for a use on a node or scope, by member.
func (f *Files) written(template, use string, on futago.FacilityID) map[string]*monitoring.Monitor {
	p := f.defined.findUse(template, use)
	if p == nil {
		return nil
	}
	return p.installed[on]
}

// unlisted reports whether the files take a node out of a template's scope by listing the scope without it.
func (f *Files) unlisted(template string, node futago.FacilityID) bool {
	members := f.listed[futago.FacilityID(template)]
	return members != nil && !members[node] && f.inFile[node] && f.wishes[node] == nil && f.byScope(template, node)
}

// keeps reports whether a node that has a template still has it afterwards. A list of templates
// drops those that it lacks if it is empty, or with Prune.
func (f *Files) keeps(template string, node futago.FacilityID) bool {
	wish := f.wishes[node]
	switch {
	case !f.stays(node) || f.unlisted(template, node):
		return false
	case wish == nil || f.wished(template, node) || f.inStoredForm(template, node):
		return true
	}
	return len(wish) > 0 && !f.Prune
}

// byNodes returns the nodes that have a template afterwards without the help of its stored form.
func (f *Files) byNodes(template string) (nodes []futago.FacilityID) {
	for id := range f.wishes {
		if f.wished(template, id) {
			nodes = append(nodes, id)
		}
	}
	p := f.Stored.find(template)
	if p == nil {
		return nodes
	}
	for _, id := range slices.Concat(f.Index.Nodes(p.shared()), slices.Collect(maps.Keys(p.installed))) {
		if p.owns(id) && f.keeps(template, id) && !f.inStoredForm(template, id) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// withScope returns the scopes with that of a template, and with the members that it keeps. Nodes that
// list their templates join and leave later, together with their values.
func (f *Files) withScope(scopes []futago.Scope, template string) []futago.Scope {
	id := futago.FacilityID(template)
	scope, stored := f.Index.Scope(id)
	members := slices.DeleteFunc(slices.Clone(scope.Nodes), func(n futago.FacilityID) bool { return !f.stays(n) || f.unlisted(template, n) })
	i := slices.IndexFunc(scopes, func(s futago.Scope) bool { return s.ID == id })
	switch {
	case i >= 0 && f.Stored.IsScope(id):
		scopes[i].Nodes = slices.Concat(scopes[i].Nodes, members)
	case i < 0 && (f.Prune || !stored) && f.needsScope(template):
		scope.ID, scope.Nodes = id, members
		scopes = append(scopes, scope)
	}
	return scopes
}

// Leaves reports whether the files take a node out of the scope of a template that it owns, or drop its standalone copies.
func (f *Files) Leaves(node futago.FacilityID) bool {
	return slices.ContainsFunc(f.Stored.inUse, func(p *planner) bool {
		return p.owns(node) && (f.unlisted(p.Name, node) || f.dropsCopies(p.Name, node))
	})
}

// Unnamed returns the nodes of the files that keep a template which the files do not name.
func (f *Files) Unnamed() (nodes []futago.FacilityID) {
	for _, id := range f.inFile.sorted() {
		if slices.ContainsFunc(f.Stored.inUse, func(p *planner) bool {
			return p.owns(id) && f.keeps(p.Name, id) && !f.wished(p.Name, id) && !f.inStoredForm(p.Name, id)
		}) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// Wishes returns the whole list of templates for each node whose list differs from that in a survey.
// The survey is of the cluster as all other changes leave it.
func (f *Files) Wishes(then Survey) map[futago.FacilityID]futago.NodeTemplates {
	differing := map[futago.FacilityID]futago.NodeTemplates{}
	for id, wish := range f.wishes {
		have, want := then.Of(id), futago.NodeTemplates{}
		for name, values := range have {
			if f.keeps(name, id) {
				want[name] = values
			}
		}
		for name, values := range wish {
			want[name] = futago.TemplateValues{}
			maps.Copy(want[name], values)
		}
		same := maps.EqualFunc(have, want, func(a, b futago.TemplateValues) bool { return maps.Equal(a, b) })
		if !same {
			differing[id] = want
		}
	}
	return differing
}

// Spared returns the monitors and dependencies that pruning leaves, because nodes need them and the files say nothing of them.
func (f *Files) Spared() map[resource.Target]bool {
	spared := map[resource.Target]bool{}
	for _, p := range f.Stored.every() {
		for on := range f.sparedTargets(p) {
			for _, target := range p.objectsOn(on) {
				spared[target] = true
			}
		}
		for _, monitors := range p.installed {
			for _, m := range monitors {
				if f.implies(m) {
					spared[resource.Target{Class: monitoring.Monitors.Class, Name: m.Name}] = true
				}
			}
		}
	}
	return spared
}

// implies reports whether a template's stored monitor follows from the files, although they define only others on
// its target. Either it has given up its name, or the template gained it after the version that those others name.
func (f *Files) implies(m *monitoring.Monitor) bool {
	t := Lookup(f.Available, m.From.Template)
	written := f.written(t.Name, m.From.Use, m.On)
	isMember := t.has(m.From.Member) || t.baseOf(m).has(m.From.Member)
	if !isMember || written[m.From.Member] != nil {
		return false
	}
	if m.From.Former != "" {
		isScope := slices.ContainsFunc(f.Repository.Scopes, func(s futago.Scope) bool { return s.ID == m.On })
		isShared := m.On == t.shared() && len(f.byNodes(t.Name)) > 0
		return f.stays(m.On) || isScope || isShared || node.BuiltIn(m.On)
	}
	for _, other := range written {
		version := f.versionOf(t, other)
		if version == m.From.Version || !t.lacked(version, m.From.Member) {
			return false
		}
	}
	return written != nil
}

// sparedTargets returns the nodes and scopes whose objects from a stored template pruning leaves. p may be nil.
func (f *Files) sparedTargets(p *planner) nodeSet {
	targets := nodeSet{}
	if p == nil {
		return targets
	}
	if p.use != "" { // like other copies, they stay on a node without a list
		for on := range p.installed {
			if f.stays(on) && f.wishes[on] == nil && f.written(p.Name, p.use, on) == nil {
				targets[on] = true
			}
		}
		return targets
	}
	if f.kept[p.Name] {
		targets[p.shared()] = true
	}
	for _, id := range f.byNodes(p.Name) {
		on := cmp.Or(p.through(id), p.shared())
		if on == id || on == p.shared() {
			targets[on] = true
		}
	}
	maps.DeleteFunc(targets, func(on futago.FacilityID, _ bool) bool { return f.defines(p.Name, on) })
	return targets
}

// Revise completes a monitor of the files with what the stored one records for its nodes. A pause ends
// only for the resumed nodes. Pruning removes the values that no node owns, and those that the files state in their stored form.
func (f *Files) Revise(m *monitoring.Monitor, resumed []futago.FacilityID) {
	p, member := f.Stored.memberOf(m.Name, m.On)
	if p == nil {
		return
	}
	clearsAll := m.Uses != nil && len(m.Uses) == 0
	m.Uses = slices.Clone(m.Uses)
	for _, stored := range p.installed[m.On][member.Name].Uses {
		i := slices.IndexFunc(m.Uses, func(u monitoring.NodeUse) bool { return u.Node == stored.Node })
		if i < 0 {
			use := monitoring.NodeUse{Node: stored.Node}
			if m.On == p.shared() && f.unlisted(p.Name, use.Node) { // it leaves the scope, with its values and its pause
				m.Uses = append(m.Uses, use)
				continue
			}
			belongsToNode := p.use == "" && p.owns(use.Node) && !f.inStoredForm(p.Name, use.Node)
			if belongsToNode || !f.Prune && !clearsAll {
				use.Values, use.HTTP = stored.Values, stored.HTTP
			}
			i, m.Uses = len(m.Uses), append(m.Uses, use)
		}
		m.Uses[i].Paused = m.Uses[i].Paused || stored.Paused && !slices.Contains(resumed, stored.Node)
	}
	sortUses(m.Uses)
	if len(m.Uses) == 0 {
		m.Uses = nil
	}
	p.inheritExemptions(member, m)
}
