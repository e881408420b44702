package catalog

import (
	"context"
	"maps"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/human"
	"github.com/futago/futago/raftfsm/command"
)

// partsOf returns the test for what a declarative removal of nodes may take along: their silences,
// and the monitors and dependencies that their templates have made for them.
func (e Editor) partsOf(ctx context.Context, x *node.Index, nodes []futago.FacilityID) (func(resource.Target) bool, error) {
	s, err := e.readSite(ctx, x)
	if err != nil {
		return nil, err
	}
	survey, copies := templates.NewSurvey(s.all, s.Site), map[resource.Target]bool{}
	for _, id := range nodes {
		for _, t := range survey.Copies(id) {
			copies[t] = true
		}
	}
	return func(t resource.Target) bool { return t.Class == alert.Silences.Class || copies[t] }, nil
}

// templateChange plans what a change of templates means for their monitors.
type templateChange struct {
	Editor
	overlay *overlay
	// before is the site without the change.
	before  templateSite
	options resource.Change
	// restores says that the members which were removed are created again.
	restores bool
	// repository removes the scope of a removed template, or is nil.
	repository *command.ChangeRepository
}

// followTemplates completes the plan of a change of templates with their monitors, unless the client plans those itself.
func (e Editor) followTemplates(ctx context.Context, p *plan) error {
	t, err := e.newTemplateChange(ctx)
	if err != nil {
		return err
	}
	if err := t.overlay.add(p.batch, resource.Outcome{}, nil); err != nil {
		return err
	}
	library := t.before.library
	if library.Own, err = templates.Templates.All(ctx, t.overlay); err != nil {
		return err
	}
	after := library.Available(t.before.Monitors)
	for _, w := range p.batch.Writes {
		if w.Class != templates.Templates.Class {
			continue
		}
		next := templates.Lookup(t.before.all, w.Name).Becomes(*templates.Lookup(after, w.Name), t.before.Monitors)
		if e.Request.Assumes(templates.Planned) {
			err = t.keepVersions(next.Name, next.EarlierVersions())
		} else {
			err = t.declare(ctx, next, w.Value == nil)
		}
		if err != nil {
			return err
		}
	}
	p.batch, p.repository, p.notes = t.overlay.batch, t.repository, append(p.notes, t.overlay.notes...)
	p.removal = !slices.ContainsFunc(p.batch.Writes, func(d record.Doc) bool { return d.Value != nil && d.Class != string(earlierTemplates) })
	p.mayRename = !p.removal
	return nil
}

func (e Editor) newTemplateChange(ctx context.Context) (t templateChange, err error) {
	x, request := e.Replica.Machine.Index(), e.Request
	t = templateChange{
		Editor: e, overlay: e.newOverlay(x, futago.RepositoryChange{}),
		options: resource.Change{Force: request.Force, MayWrite: request.MayWrite, By: e.By},
	}
	t.before, err = e.readSite(ctx, x)
	return t, err
}

// UpdateTemplate has a template's monitors match its definition again, in one entry.
func (e Editor) UpdateTemplate(ctx context.Context, in templates.TemplateUpdate) (out templates.UpdateOutcome, _ error) {
	name := in.Template
	err := e.edit(ctx, func(ctx context.Context, _ bool) (plan, error) {
		t, err := e.newTemplateChange(ctx)
		if err != nil {
			return plan{}, err
		}
		next := templates.Lookup(t.before.all, name)
		if !next.Exists() {
			return plan{}, futago.Errorf(futago.CodeNotFound, "template %q does not exist", name).WithAction("see futago template list")
		}
		t.restores = in.Restore
		planned, err := t.follow(ctx, next)
		if err != nil {
			return plan{}, err
		}
		out = planned.UpdateOutcome(t.before.Site, next.Version)
		writes := t.overlay.batch.Writes
		if err := checkRelayedMonitors(writes, t.options.MayWrite); err != nil {
			return plan{}, err
		}
		return plan{batch: t.overlay.batch, notes: t.overlay.notes}, e.checkCredentialUsers(ctx, writes)
	})
	return out, err
}

// keepVersions stores exactly these earlier definitions of a template.
func (t *templateChange) keepVersions(template string, versions map[string]*templates.Template) error {
	var b record.Batch
	stored := t.before.library.Earlier
	for _, name := range slices.Sorted(maps.Keys(stored)) {
		if stored[name].Name == template && versions[name] == nil {
			b.Writes = append(b.Writes, record.Doc{Class: string(earlierTemplates), Name: name})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(versions)) {
		if stored[name] != nil {
			continue
		}
		if err := earlierTemplates.Put(&b, name, *versions[name]); err != nil {
			return err
		}
	}
	return t.overlay.add(b, resource.Outcome{}, nil)
}

// declare has the monitors follow a template that was set or removed. After a removal, next is the shipped one if there is any.
func (t *templateChange) declare(ctx context.Context, next *templates.Available, removed bool) error {
	users := next.Targets(t.before.Site)
	shippedTakesOver := len(users) > 0 && next.Exists()
	if !removed || shippedTakesOver {
		_, err := t.follow(ctx, next)
		return err
	}
	if len(users) > 0 && !t.options.Force {
		return inputfact.TemplateInUse.Error(futago.CodeConflict, next.Name, human.Few(users))
	}
	if _, err := t.follow(ctx, next.Becomes(*templates.Removed(next.Name), t.before.Monitors)); err != nil {
		return err
	}
	if !next.HasScope(t.before.Site) && len(users) > 0 {
		return nil
	}
	return t.removeScope(ctx, futago.FacilityID(next.Name), users)
}

// follow plans the monitors and dependencies of a template from its next definition.
func (t *templateChange) follow(ctx context.Context, next *templates.Available) (templates.Plan, error) {
	s := t.before.Site
	s.Monitors, s.Dependencies = t.overlay.planned(s)
	follow := next.Follow
	if t.restores {
		follow = next.Restore
	}
	planned, err := follow(s)
	if err != nil {
		return planned, err
	}
	writes := templates.Writes{Monitors: planned.Monitors, Dependencies: planned.Dependencies, Removals: planned.Removals, Warnings: planned.Warnings}
	if err := t.overlay.addWrites(ctx, &writes, t.options); err != nil {
		return planned, err
	}
	var exported map[string]*templates.Template
	if next.Exists() {
		exported = next.ExportedVersions(s.Monitors)
	}
	return planned, t.keepVersions(next.Name, exported)
}

// removeScope removes the scope of a removed template, unless the site has made it its own: by
// giving it fields or other members, or by using it.
func (t *templateChange) removeScope(ctx context.Context, id futago.FacilityID, users []futago.FacilityID) error {
	scope, exists := t.before.Index.Scope(id)
	hasFields := scope.Name != "" || scope.Description != "" || scope.Parent != "" || scope.Via != "" || len(scope.Credentials) > 0
	hasOthers := slices.ContainsFunc(scope.Nodes, func(n futago.FacilityID) bool { return !slices.Contains(users, n) })
	hasChildren := slices.ContainsFunc(t.before.Index.Scopes(), func(s futago.Scope) bool { return s.Parent == id })
	forbidden := t.options.MayWrite != nil && t.options.MayWrite(kinds.Nodes.Info) != nil
	if !exists || node.BuiltIn(id) || hasFields || hasOthers || hasChildren || forbidden {
		return nil
	}
	_, _, err := t.overlay.catalog.PlanFacilityRemoval(ctx, nil, []futago.FacilityID{id}, resource.Change{})
	if futago.CodeOf(err) == futago.CodeConflict {
		return nil
	}
	t.repository = &command.ChangeRepository{
		Revision: t.before.Index.Revision(), Change: futago.RepositoryChange{Remove: []futago.FacilityID{id}},
	}
	return err
}
