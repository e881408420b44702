package configdir

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/origin"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/human"
)

// batchOwners is how many nodes one request gives their templates. Each may get copies of monitors.
const batchOwners = 200

// fetchTemplates returns the cluster's templates and monitors. A role may be unable
// to read them; nodes then appear to have none.
func fetchTemplates(ctx context.Context, c *client.Client) (all []templates.Available, monitors []monitoring.Monitor, _ error) {
	err := c.Get(ctx, monitoring.Monitors.Path(), nil, &monitors)
	if err == nil {
		err = c.Get(ctx, templates.AvailablePath, nil, &all)
	}
	if futago.CodeOf(err) == futago.CodeForbidden {
		c.Warn(fact.Text(inputfact.TemplatesUnreadable.New()))
		return templates.All(nil), nil, nil
	}
	return all, monitors, err
}

// exportTemplates moves the templates of an inventory into its nodes. It returns what does the same to the monitors.
func exportTemplates(ctx context.Context, c *client.Client, r *inventory) (templates.Export, error) {
	all, monitors, err := fetchTemplates(ctx, c)
	if err != nil {
		return templates.Export{}, err
	}
	x := node.Of(futago.Repository{Nodes: slices.Clone(r.Nodes), Scopes: slices.Clone(r.Scopes)})
	e := templates.Export{Survey: templates.NewSurvey(all, templates.Site{Index: x, Monitors: monitors})}
	for i := range r.Nodes {
		e.Node(&r.Nodes[i])
	}
	for i := range r.Scopes {
		e.Scope(&r.Scopes[i])
	}
	return e, nil
}

// editMonitors changes each object of a section that has monitors.
func (s section) editMonitors(objects []object, change func(*monitoring.Monitor)) (err error) {
	for i := 0; s.kind == monitoring.Monitors && err == nil && i < len(objects); i++ {
		objects[i].doc, err = s.edit(objects[i].doc, func(v reflect.Value) {
			m, _ := reflect.TypeAssert[*monitoring.Monitor](v.Addr())
			change(m)
		})
	}
	return err
}

// templatePlan is what a plan knows of templates.
type templatePlan struct {
	templates.Files
	// wanted is the repository of the files, in its stored form.
	wanted futago.Repository
	// site has all monitors and dependencies as the files leave them.
	site templates.Site
	// resumed has the nodes with an explicit "paused: false", by monitor.
	resumed map[string][]futago.FacilityID
	spared  map[resource.Target]bool
	// derived are the objects that templates write, and removed those that they take away.
	derived map[resource.Kind][]object
	removed targets
	// superseded has both, so that a file's unedited object gives way.
	superseded targets
	// targets has the node or scope of each stored monitor, and remains the monitors that exist before the nodes get their templates.
	targets map[string]futago.FacilityID
	remains map[string]bool
	// origins are those of the files' objects, and owned has the stored monitors that have one.
	origins map[resource.Target]*origin.TemplateOrigin
	owned   targets
}

// writtenMonitor is a monitor in which a missing "paused" differs from false.
type writtenMonitor struct {
	monitoring.Monitor
	Uses []writtenUse `json:"uses"`
}

type writtenUse struct {
	monitoring.NodeUse
	Paused *bool `json:"paused"`
}

// readTemplates reads the stored repository and the files that say something about templates.
func (p *Plan) readTemplates(ctx context.Context, files map[string][]byte) error {
	has := func(file string) bool {
		_, given := files[file]
		return given
	}
	concerned := []string{repositoryFile, fileOf(monitoring.Monitors), fileOf(templates.Templates), fileOf(alert.Dependencies)}
	if !slices.ContainsFunc(concerned, has) && !p.prune {
		return nil
	}
	t := &p.templates
	t.HasRepository = has(repositoryFile)
	t.IsUpgraded = sync.OnceValue(func() bool {
		status, err := p.client.Status(ctx)
		return err == nil && status.ClusterVersion >= clusterversion.V9
	})
	t.Prune, t.derived, t.removed, t.superseded = p.prune, map[resource.Kind][]object{}, targets{}, targets{}
	stored, err := p.fetchSite(ctx, has(repositoryFile))
	if err != nil {
		return err
	}
	if err := p.readTemplateFiles(files, &stored); err != nil {
		return err
	}
	if has(repositoryFile) {
		if err := p.retireTemplates(ctx, files); err != nil {
			return err
		}
	}
	t.spared = t.Spared()
	t.leaveMonitors(stored, has(fileOf(monitoring.Monitors)) && p.prune)
	return t.derive(p.client.Warn)
}

// fetchSite surveys the cluster's templates, and returns the objects that they belong with.
func (p *Plan) fetchSite(ctx context.Context, needsNodes bool) (s templates.Site, err error) {
	if s.Index, err = p.fetchRepository(ctx, needsNodes); err != nil {
		return s, err
	}
	all, monitors, err := fetchTemplates(ctx, p.client)
	if err != nil {
		return s, err
	}
	s.Monitors = monitors
	err = p.client.Get(ctx, alert.Dependencies.Path(), nil, &s.Dependencies)
	if err != nil && futago.CodeOf(err) != futago.CodeForbidden {
		return s, err
	}
	t := &p.templates
	t.Index, t.Stored, t.Available = s.Index, templates.NewSurvey(all, s), all
	return s, nil
}

// readTemplateFiles reads the templates, the monitors, the dependencies and the repository.
func (p *Plan) readTemplateFiles(files map[string][]byte, stored *templates.Site) (err error) {
	t := &p.templates
	if text, given := files[fileOf(templates.Templates)]; given {
		own, err := yamljson.Read[templates.Template](text)
		if err != nil {
			return fmt.Errorf("%s: %w", p.source(fileOf(templates.Templates)), err)
		}
		t.SetTemplates(own, *stored)
	}
	if err := t.readMonitors(files[fileOf(monitoring.Monitors)]); err != nil {
		return fmt.Errorf("%s: %w", p.source(fileOf(monitoring.Monitors)), err)
	}
	if text, given := files[fileOf(alert.Dependencies)]; given {
		list, _ := yamljson.Read[alert.Dependency](text) // the comparison reports a mistake
		t.Dependencies = append([]alert.Dependency{}, list...)
	}
	if text, given := files[repositoryFile]; given {
		if t.Repository, err = yamljson.ReadOne[futago.Repository](text); err != nil {
			return fmt.Errorf("%s: %w", p.source(repositoryFile), err)
		}
	}
	if err := t.Displace(stored); err != nil {
		return fmt.Errorf("%s: %w", p.source(fileOf(monitoring.Monitors)), err)
	}
	t.settleOrigins(*stored)
	if t.wanted, err = t.Read(); err != nil {
		return fmt.Errorf("%s: %w", p.source(repositoryFile), err)
	}
	return nil
}

// fetchRepository returns the stored nodes and scopes. Unless they are required, a role that cannot read them gets none.
func (p *Plan) fetchRepository(ctx context.Context, required bool) (*node.Index, error) {
	var stored futago.Repository
	err := p.client.Get(ctx, repositoryRoute, nil, &stored)
	if err != nil && (required || futago.CodeOf(err) != futago.CodeForbidden) {
		return nil, err
	}
	for i, n := range stored.Nodes { // so that a mask in the file keeps the secret, and any other value differs
		stored.Nodes[i], _ = n.WithSecrets(func(string, futago.Secret) (futago.Secret, error) { return futago.SealedPrefix, nil })
	}
	return node.Of(stored), nil
}

func (t *templatePlan) readMonitors(text []byte) error {
	written, err := yamljson.Read[writtenMonitor](text)
	t.resumed = map[string][]futago.FacilityID{}
	for i := range written {
		m := written[i].Monitor
		if written[i].Uses != nil {
			m.Uses = []monitoring.NodeUse{}
		}
		for _, u := range written[i].Uses {
			u.NodeUse.Paused = u.Paused != nil && *u.Paused
			if u.Paused != nil && !*u.Paused {
				t.resumed[m.Name] = append(t.resumed[m.Name], u.Node)
			}
			m.Uses = append(m.Uses, u.NodeUse)
		}
		t.Monitors = append(t.Monitors, m)
	}
	return err
}

// leaveMonitors works out the monitors and dependencies that the nodes' templates will find.
func (t *templatePlan) leaveMonitors(stored templates.Site, pruned bool) {
	written := map[string]bool{}
	t.site = stored
	t.site.Monitors, t.site.Dependencies = slices.Clone(t.Monitors), slices.Concat(t.Dependencies, stored.Dependencies)
	for i := range t.site.Monitors {
		t.revise(&t.site.Monitors[i])
		written[t.site.Monitors[i].Name] = true
	}
	t.targets, t.remains = map[string]futago.FacilityID{}, written
	for i := range stored.Monitors {
		name := stored.Monitors[i].Name
		t.targets[name] = stored.Monitors[i].On
		if !written[name] && !t.prunes(monitoring.Monitors, name, pruned) {
			t.site.Monitors, t.remains[name] = append(t.site.Monitors, stored.Monitors[i]), true
		}
	}
}

func (t *templatePlan) revise(m *monitoring.Monitor) { t.Revise(m, t.resumed[m.Name]) }

// prunes reports whether a stored object that no file defines is removed. byFile says that its kind's file is pruned.
func (t *templatePlan) prunes(k resource.Kind, name string, byFile bool) bool {
	target := resource.Target{Class: k.Describe().Class, Name: name}
	return t.removed[target] || byFile && !t.spared[target]
}

// addOwners plans the nodes whose templates change, and returns the other changes. Those nodes are written after
// all other objects, so that their templates and monitors exist, and each with its values in one request.
func (p *Plan) addOwners(ctx context.Context, changed futago.Repository) (futago.Repository, error) {
	t := &p.templates
	unnamed := t.Unnamed()
	if len(unnamed) > 0 {
		p.client.Warn(fact.Text(inputfact.TemplatesUnnamed.New(human.Few(unnamed))))
	}
	then := templates.Site{Index: t.Index.Updated(changeOf(t.Index, changed), 0, time.Time{})}
	then.Monitors, then.Dependencies = t.site.Monitors, t.site.Dependencies
	wishes := t.Wishes(templates.NewSurvey(t.Available, then))
	var candidates []futago.Node
	for _, n := range t.wanted.Nodes {
		n.Templates = wishes[n.ID]
		if n.Templates != nil {
			candidates = append(candidates, n)
		}
	}
	later := map[futago.FacilityID]bool{}
	for nodes := range slices.Chunk(candidates, batchOwners) {
		write, err := p.previewOwners(ctx, then, nodes)
		if err != nil {
			return changed, err
		}
		owners := write.nodes
		steps, err := p.facilityWrites(futago.Repository{Nodes: owners})
		if err != nil {
			return changed, err
		}
		for _, s := range steps {
			p.owners = append(p.owners, p.withoutScopeWarnings(s, write))
		}
		for i := range owners {
			_, later[owners[i].ID] = t.Index.Node(owners[i].ID) // other objects may name a new node
		}
	}
	changed.Nodes = slices.DeleteFunc(slices.Clone(changed.Nodes), func(n futago.Node) bool { return later[n.ID] })
	return changed, nil
}

// addLeavers writes the changed nodes that leave a template's scope again once they have left it.
// Until then the manager keeps the template's variables.
func (p *Plan) addLeavers(changed futago.Repository) error {
	leavers := slices.DeleteFunc(slices.Clone(changed.Nodes), func(n futago.Node) bool { return !p.templates.Leaves(n.ID) })
	steps, err := p.facilityWrites(futago.Repository{Nodes: leavers})
	p.facilityRemovals = append(p.facilityRemovals, steps...)
	return err
}

// previewOwners validates the nodes' templates by the manager's own rules. It notes the differences, and returns the write of the nodes that have any.
func (p *Plan) previewOwners(ctx context.Context, then templates.Site, nodes []futago.Node) (*ownerWrite, error) {
	e := then.Index.Edit()
	if err := e.Import(futago.Repository{Nodes: nodes}, false); err != nil {
		return nil, err
	}
	writes, err := templates.Complete(e, p.templates.Available, then)
	if err != nil {
		return nil, err
	}
	if err := p.templates.reclaim(&writes); err != nil {
		return nil, err
	}
	for i := range writes.Monitors { // routes and silences in the files may name them
		for _, class := range []string{monitoring.Monitors.Class, resource.ClassAlert} {
			target := resource.Target{Class: class, Name: writes.Monitors[i].Name}
			p.missing[target], p.pending[target], p.provided[target] = true, true, true
		}
	}
	for _, path := range writes.Removals {
		if name, isMonitor := strings.CutPrefix(path, monitoring.Monitors.Plural+"/"); isMonitor {
			p.droppedCopies[resource.Target{Class: resource.ClassAlert, Name: name}] = true
		}
	}
	differs := map[futago.FacilityID]bool{}
	for _, d := range writes.Differences(then.Index, futago.RepositoryChange{}) {
		differs[d.ID] = true
		p.noteTemplates(d)
	}
	change, err := e.Change()
	if err != nil {
		return nil, err
	}
	write := &ownerWrite{writes: writes, then: then, departures: kinds.Departures(then.Index, change)}
	p.departures = append(p.departures, write.departures...)
	write.nodes = slices.DeleteFunc(slices.Clone(nodes), func(n futago.Node) bool { return !differs[n.ID] })
	warnings, err := p.scopeWarnings(ctx, p.templates.Index, write)
	for _, text := range warnings {
		p.client.Warn(text)
	}
	return write, err
}

// noteTemplates adds the differences of a node's templates to those of the node.
func (p *Plan) noteTemplates(d node.Difference) {
	c := access.ImportChange(d)
	i := slices.IndexFunc(p.Changes, func(noted Change) bool { return noted.Object == c.Object })
	if i < 0 {
		p.Unchanged--
		p.noteFacility(d)
		return
	}
	p.Changes[i].After = withFields(p.Changes[i].After, c.After)
	if p.Changes[i].Before != nil {
		p.Changes[i].Before = withFields(p.Changes[i].Before, c.Before)
	}
}

// withFields joins two objects of [access.ImportChange].
func withFields(doc, more json.RawMessage) json.RawMessage {
	var fields, added map[string]string
	_ = json.Unmarshal(doc, &fields) // both were encoded from such maps
	_ = json.Unmarshal(more, &added)
	maps.Copy(added, fields)
	joined, _ := json.Marshal(added)
	return joined
}
