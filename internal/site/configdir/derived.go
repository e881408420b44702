package configdir

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
	"github.com/futago/futago/internal/site/kinds"
)

// Templates derive monitors and dependencies from the files. A plan compares, validates and writes
// them like those that the files define.

// derive records the objects that follow from the files' templates and nodes.
func (t *templatePlan) derive(warn func(string)) error {
	writes, err := t.Derive(&t.site)
	if err != nil {
		return err
	}
	for _, text := range writes.Warnings {
		warn(text)
	}
	for _, path := range writes.Removals {
		plural, name, _ := strings.Cut(path, "/")
		target := resource.Target{Class: kinds.At("/api/v1/" + plural).Describe().Class, Name: name}
		t.removed[target], t.superseded[target] = true, true
	}
	for i := range writes.Monitors {
		if err := addDerived(t, monitoring.Monitors, &writes.Monitors[i]); err != nil {
			return err
		}
	}
	for i := range writes.Dependencies {
		if err := addDerived(t, alert.Dependencies, &writes.Dependencies[i]); err != nil {
			return err
		}
	}
	return nil
}

func addDerived[T any](t *templatePlan, k *resource.Declaration[T], v *T) error {
	doc, err := Encode(v)
	if err != nil {
		return err
	}
	o := object{name: nameOf(doc), doc: doc}
	o.refs, err = k.JSON().Refs(doc)
	o.refs = withoutExceptions(o.refs)
	t.derived[k] = append(t.derived[k], o)
	t.superseded[resource.Target{Class: k.Class, Name: o.name}] = true
	return err
}

// withDerived returns the objects of a section's file and the derived ones, with their origins. An exported
// object that follows its template gives way to what the template makes of it.
func (t *templatePlan) withDerived(s section, written []object) ([]object, error) {
	isSuperseded := func(o object) bool { return t.superseded[resource.Target{Class: s.info.Class, Name: o.name}] }
	objects := slices.Concat(slices.DeleteFunc(written, isSuperseded), t.derived[s.kind])
	return objects, t.setOrigins(s, objects)
}

// reclaim lets the nodes' templates have the names of the stored monitors that the plan removes. The manager
// frees the name of a node's dropped copy itself. For any other, the target's monitors are written before the nodes.
func (t *templatePlan) reclaim(w *templates.Writes) error {
	early := map[string]bool{}
	key := func(from *origin.TemplateOrigin, on futago.FacilityID) string { return from.Owner() + "/" + string(on) }
	for i := range w.Monitors {
		m := &w.Monitors[i]
		target := resource.Target{Class: monitoring.Monitors.Class, Name: m.Name}
		on, isStored := t.targets[m.Name]
		if !isStored || t.remains[m.Name] || t.superseded[target] {
			continue
		}
		t.spared[target] = true
		delete(t.removed, target)
		isDroppedCopy := t.owned[target] && on == m.On
		if !isDroppedCopy {
			early[key(m.From, m.On)] = true
		}
	}
	for i := range w.Monitors {
		if m := &w.Monitors[i]; early[key(m.From, m.On)] {
			if err := addDerived(t, monitoring.Monitors, m); err != nil {
				return err
			}
		}
	}
	for i := range w.Dependencies {
		if d := &w.Dependencies[i]; early[key(d.From, d.On[0])] {
			if err := addDerived(t, alert.Dependencies, d); err != nil {
				return err
			}
		}
	}
	return nil
}

// withoutExceptions leaves out a monitor's references to single nodes, which the manager drops with the node.
func withoutExceptions(refs []resource.Ref) []resource.Ref {
	return slices.DeleteFunc(refs, func(r resource.Ref) bool { return r.Field == "uses" || r.Field == "overrides" })
}

// changes reports whether templates write or remove objects of a kind.
func (t *templatePlan) changes(k resource.Kind) bool {
	for target := range t.removed {
		if target.Class == k.Describe().Class {
			return true
		}
	}
	return len(t.derived[k]) > 0
}

// storedRefs returns those references of a stored object without a file that pruning must respect.
func (t *templatePlan) storedRefs(s section, o object) []resource.Ref {
	target := resource.Target{Class: s.info.Class, Name: o.name}
	rewritten := slices.ContainsFunc(t.derived[s.kind], func(next object) bool { return next.name == o.name })
	switch {
	case rewritten || t.removed[target]:
		return nil
	case t.owned[target]:
		return withoutExceptions(o.refs)
	}
	return o.refs
}

// setOrigins gives the monitors or dependencies of a section the origins that the cluster will store.
func (t *templatePlan) setOrigins(s section, objects []object) (err error) {
	hasOrigins := s.kind == monitoring.Monitors || s.kind == alert.Dependencies
	for i := 0; hasOrigins && err == nil && i < len(objects); i++ {
		target := resource.Target{Class: s.info.Class, Name: objects[i].name}
		settled := t.origins[target]
		objects[i].doc, err = s.edit(objects[i].doc, func(v reflect.Value) {
			if settled != nil && !t.superseded[target] {
				v.FieldByName("From").Set(reflect.ValueOf(settled))
			}
		})
	}
	return err
}

// settleOrigins records the origins of the files' objects, and which stored monitors have one.
func (t *templatePlan) settleOrigins(stored templates.Site) {
	t.SettleOrigins(stored)
	t.origins, t.owned = map[resource.Target]*origin.TemplateOrigin{}, targets{}
	for i := range t.Monitors {
		t.origins[resource.Target{Class: monitoring.Monitors.Class, Name: t.Monitors[i].Name}] = t.Monitors[i].From
	}
	for i := range t.Dependencies {
		t.origins[resource.Target{Class: alert.Dependencies.Class, Name: t.Dependencies[i].Name}] = t.Dependencies[i].From
	}
	for i := range stored.Monitors {
		t.owned[resource.Target{Class: monitoring.Monitors.Class, Name: stored.Monitors[i].Name}] = stored.Monitors[i].From.Owner() != ""
	}
}

// retireTemplates prunes the scope and the objects of each template that loses its last node,
// unless something else uses them. It also prunes the copies of the nodes that go.
func (p *Plan) retireTemplates(ctx context.Context, files map[string][]byte) error {
	t := &p.templates
	for _, target := range t.CopiesOfPruned() {
		t.removed[target] = true
	}
	unused := t.Unused(t.wanted)
	if len(unused) == 0 {
		return nil
	}
	named := namedIn(files)
	for _, template := range slices.Sorted(maps.Keys(unused)) {
		used, err := p.hasOtherUsers(ctx, files, named, template, unused[template])
		if err != nil {
			return err
		}
		// What still uses the scope of a renamed template would lose its nodes, so pruning is left to refuse that.
		isRenamed := !templates.Lookup(t.Available, template).Exists() && slices.ContainsFunc(unused[template], t.hasSuccessor)
		if used && !isRenamed {
			t.Keep(&t.wanted, template)
			continue
		}
		for _, target := range unused[template] {
			t.removed[target] = true
		}
	}
	return nil
}

// hasSuccessor reports whether another template takes over the name of a monitor that goes.
func (t *templatePlan) hasSuccessor(target resource.Target) bool {
	return target.Class == monitoring.Monitors.Class && t.Succeeds(target.Name)
}

// namedIn returns what the objects of the files refer to.
func namedIn(files map[string][]byte) targets {
	named := targets{}
	for _, s := range sections() {
		objects, _ := s.parse(files[s.file()]) // the comparison reports a mistake
		for _, o := range objects {
			for _, r := range o.refs {
				named[r.Target()] = true
			}
		}
	}
	return named
}

// hasOtherUsers reports whether anything that stays uses a template's scope, or one of its objects there.
func (p *Plan) hasOtherUsers(ctx context.Context, files map[string][]byte, named targets, template string, own []resource.Target) (bool, error) {
	isParent := slices.ContainsFunc(p.templates.wanted.Scopes, func(s futago.Scope) bool { return string(s.Parent) == template })
	used := isParent || named[resource.Target{Class: resource.ClassFacility, Name: template}]
	paths := []string{kinds.Scopes.Plural + "/" + template}
	for _, target := range own {
		if target.Class == monitoring.Monitors.Class && !p.templates.hasSuccessor(target) {
			used = used || named[target] || named[resource.Target{Class: resource.ClassAlert, Name: target.Name}]
			paths = append(paths, monitoring.Monitors.Plural+"/"+target.Name)
		}
	}
	for i := 0; !used && i < len(paths); i++ {
		var links []resource.Link
		err := p.client.Get(ctx, resource.ReferencesPath, url.Values{"to": {paths[i]}}, &links)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return false, fmt.Errorf("the users of %s: %w", paths[i], err)
		}
		used = slices.ContainsFunc(links, func(l resource.Link) bool { return !l.Pattern && p.stays(ctx, files, l, own) })
	}
	return used, nil
}

// stays reports whether the object of a stored link is neither one of own, nor replaced or pruned by a file.
func (p *Plan) stays(ctx context.Context, files map[string][]byte, l resource.Link, own []resource.Target) bool {
	all := sections()
	i := slices.IndexFunc(all, func(s section) bool { return s.info.Name == l.Kind })
	if i < 0 {
		return false // the repository's file has all nodes and scopes
	}
	s := all[i]
	target := resource.Target{Class: s.info.Class, Name: l.Object}
	if slices.Contains(own, target) || p.templates.removed[target] {
		return false
	}
	if _, given := files[s.file()]; !given {
		return true
	}
	configured, _ := s.fetch(ctx, p.client) // the comparison reports a failure
	return !slices.ContainsFunc(configured, func(o object) bool { return o.name == l.Object })
}
