package templates

import (
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource/origin"
)

// Releases before 0.7.0 stored no origins. This file infers them from names, for the migration of
// their clusters, and for their exported files.

// InferOrigins returns the site with the origins that its names imply. own are the site's templates.
func (s Site) InferOrigins(own []Template) Site {
	in := inference{Site: s, open: func(*monitoring.Monitor) bool { return true }}
	s.Monitors = in.monitors(All(own))
	s.Dependencies = inferDependencies(s.Monitors, s.Dependencies)
	return s
}

// Adopt gives an origin to each written monitor that is new, has none, and is evidently a template's:
// from an earlier export, or printed by an earlier "futago monitor template". s is the site before the write.
// It warns of those outside a template's own scope, because someone may have written them by hand.
func Adopt(all []Available, s Site, written []monitoring.Monitor) (warnings []string) {
	isWritten, isStored := map[string]bool{}, map[string]bool{}
	for i := range written {
		isWritten[written[i].Name] = true
	}
	after := slices.Grow(slices.Clone(written), len(s.Monitors))
	for i := range s.Monitors {
		isStored[s.Monitors[i].Name] = true
		if !isWritten[s.Monitors[i].Name] {
			after = append(after, s.Monitors[i])
		}
	}
	s.Monitors = after
	in := inference{Site: s, strict: true, open: func(m *monitoring.Monitor) bool { return !isStored[m.Name] }}
	for i, m := range in.monitors(all)[:len(written)] {
		template := m.From.Owner()
		if written[i].From == nil && template != "" && string(m.On) != template {
			warnings = append(warnings, fact.Text(inputfact.MonitorAdopted.New(m.Name, template, m.From.Member)))
		}
		written[i] = m
	}
	return warnings
}

// AdoptDependencies is [Adopt] for dependencies. s has the monitors that they belong with.
func AdoptDependencies(s Site, written []alert.Dependency) {
	for i, d := range inferDependencies(s.Monitors, written) {
		isStored := slices.ContainsFunc(s.Dependencies, func(stored alert.Dependency) bool { return stored.Name == d.Name })
		if !isStored && slices.Equal(d.On, d.Parents) {
			written[i] = d
		}
	}
}

// earliest returns the definition that monitors without an origin come from. It has no monitors
// if the template is newer than the origins.
func (a *Available) earliest() *Available {
	if !a.Shipped || a.Version == firstVersion {
		return a
	}
	h := shipped()[a.Name]
	if h.index(firstVersion) < 0 {
		return Removed(a.Name)
	}
	return &h[0]
}

// evidence is how certain it is that a template created the monitors of a node or scope.
type evidence int

const (
	noEvidence evidence = iota
	// byNames: they have the names that the template derives, or all of its plain names.
	byNames
	// byFields: one of them differs from the template only in the values of parameters.
	byFields
	// byDefaults: one of them does not differ from the template.
	byDefaults
	// byNode: the node is in the template's scope, or the target has other monitors from it.
	byNode
	// byScope: they are on the template's scope.
	byScope
)

// inference finds the origins of the monitors that open selects.
type inference struct {
	Site
	open func(*monitoring.Monitor) bool
	// strict says that names alone are no evidence, because the monitors may be written by hand.
	strict bool
}

// claim is what the templates with the best evidence say about one monitor.
type claim struct {
	evidence evidence
	origins  []*origin.TemplateOrigin
}

// monitors returns a copy of the site's monitors with the inferred origins.
func (in *inference) monitors(all []Available) []monitoring.Monitor {
	claims := map[string]claim{}
	for i := range all {
		t := all[i].earliest()
		marked := t.monitorsIn(in.Monitors)
		named := in.namedLike(&t.Template, marked)
		for on, members := range named {
			e := in.evidenceFor(&t.Template, on, named, marked)
			for member, m := range members {
				c := claims[m.Name]
				if e > c.evidence {
					c = claim{evidence: e}
				}
				if e == c.evidence && e != noEvidence {
					c.origins = append(c.origins, t.originOf(member, m.Name))
				}
				claims[m.Name] = c
			}
		}
	}
	list := slices.Clone(in.Monitors)
	for i := range list {
		origins := claims[list[i].Name].origins
		if len(origins) == 1 {
			list[i].From = origins[0]
		} else if len(origins) > 1 {
			list[i].From = doubtful(origins)
		}
	}
	return list
}

func doubtful(origins []*origin.TemplateOrigin) *origin.TemplateOrigin {
	doubt := &origin.TemplateOrigin{Name: origins[0].Name}
	for _, o := range origins {
		doubt.Candidates = append(doubt.Candidates, o.Template)
	}
	return doubt
}

// namedLike returns the open monitors without an origin that have a member's name and type of check.
func (in *inference) namedLike(t *Template, marked byTarget) byTarget {
	named := byTarget{}
	for i := range in.Monitors {
		m := &in.Monitors[i]
		if m.From != nil || !in.open(m) {
			continue
		}
		for j := range t.Monitors {
			member := &t.Monitors[j]
			fits := m.Name == member.Name || m.Name == nameOn(member.Name, m.On)
			if fits && m.Type().Name == member.Type().Name && marked[m.On][member.Name] == nil {
				named.put(m.On, member.Name, m)
			}
		}
	}
	return named
}

func (in *inference) evidenceFor(t *Template, on futago.FacilityID, named, marked byTarget) evidence {
	onlyLikeness := in.strict && marked[on] != nil // the target's monitors have origins, and this one is written without
	if on == t.shared() && !onlyLikeness {
		return byScope
	}
	best := noEvidence
	for member, m := range named[on] {
		derived := m.Name != member
		complete := len(named[on]) > 1 && len(named[on]) == len(t.Monitors)
		shared := marked[t.shared()][member]
		if shared == nil {
			shared = named[t.shared()][member]
		}
		checkedByShared := shared != nil && !slices.ContainsFunc(shared.Overrides, exempts(on))
		if shared == nil && in.strict {
			checkedByShared = marked[t.shared()] != nil // by another version of the template
		}
		mayBeOwnScope := in.strict && marked[t.shared()] == nil && named[t.shared()] == nil
		replacesShared := slices.Contains(in.Index.ListedIn(on), t.shared()) && !checkedByShared && !mayBeOwnScope
		switch {
		case derived && !onlyLikeness && (replacesShared || marked[on] != nil):
			best = byNode
		case (derived || complete) && !in.strict:
			best = max(best, byNames, t.likeness(member, m))
		default:
			best = max(best, t.likeness(member, m))
		}
	}
	return best
}

// likeness compares a monitor's fields with those of a member.
func (t *Template) likeness(member string, m *monitoring.Monitor) evidence {
	i := t.member(member)
	values := map[string]string{}
	for _, p := range t.Parameters {
		for _, f := range t.fieldsOf(p) {
			if f.monitor == i && m.Field(f.path) != "" {
				values[p.Name] = m.Field(f.path)
			}
		}
	}
	equals := func(values map[string]string) bool {
		list, err := t.fill(m.On, values)
		if err != nil {
			return false
		}
		list[i].Disabled = m.Disabled
		return sameJSON(fieldsJSON(&list[i]), fieldsJSON(new(m.Directed())))
	}
	switch {
	case equals(nil):
		return byDefaults
	case equals(values):
		return byFields
	}
	return noEvidence
}

// inferDependencies returns a copy of the dependencies, in which those have an origin that are named
// after the template of monitors on one of their targets.
func inferDependencies(monitors []monitoring.Monitor, dependencies []alert.Dependency) []alert.Dependency {
	type place struct {
		name string
		on   futago.FacilityID
	}
	owners := map[place]string{}
	for i := range monitors {
		template, on := monitors[i].From.Owner(), monitors[i].On
		if template == "" {
			continue
		}
		owners[place{nameOn(template, on), on}] = template
		if string(on) == template {
			owners[place{template, on}] = template
		}
	}
	list := slices.Clone(dependencies)
	for i := range list {
		d := &list[i]
		for _, on := range d.On {
			template := owners[place{d.Name, on}]
			if d.From == nil && template != "" {
				d.From = &origin.TemplateOrigin{Template: template, Name: d.Name}
			}
		}
	}
	return list
}

// versionOf returns the version of a template that one of the files' monitors comes from. Without an origin in
// its file, a shipped template's monitor is from a release that had only the first version.
func (f *Files) versionOf(t *Available, m *monitoring.Monitor) string {
	version, hasOrigin := f.versions[m.Name]
	switch {
	case !hasOrigin && t.Shipped && t.earliest().Exists():
		return firstVersion
	case version == "":
		return m.From.Version
	}
	return version
}
