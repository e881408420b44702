package configdir

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/resource/loss"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/human"
)

// Change is the planned change of one object, with masked secrets.
type Change struct {
	Object string          `json:"object"`
	Effect node.Effect     `json:"effect"`
	Before json.RawMessage `json:"before,omitempty"`
	After  json.RawMessage `json:"after,omitempty"`
}

// Plan is what would make the cluster match a directory.
type Plan struct {
	Changes []Change `json:"changes"`
	// Unchanged counts the objects of the files that already match.
	Unchanged int `json:"unchanged"`
	// Unchecked are the files that the manager can validate only after earlier additions.
	Unchecked []string `json:"unchecked,omitempty"`
	// Uncompared counts the objects whose secrets [PlanImport] leaves as they are.
	Uncompared int `json:"-"`

	keepSecrets bool
	client      *client.Client
	prune       bool
	isForced    bool
	// emptyFolders has the name of a folder without entries, by its standard name.
	emptyFolders map[string]string
	// blank has the name of a file without a document, by its standard name.
	blank   map[string]string
	secrets masker
	// sources has the names of the files that were read, by standard name.
	sources map[string]string
	// unstored has a line for each masked secret that the cluster lacks.
	unstored []string
	// pending is what the plan adds, pruned what it removes, and provided what the files define.
	pending, pruned, provided targets
	// droppedCopies has the alerts of the monitors that go when nodes drop their templates.
	droppedCopies targets
	// missing is what the objects may name although it does not exist.
	missing targets
	// differing has the objects of each kind that may have changed.
	differing map[resource.Kind][]object
	// departures are the nodes that the plan takes out of scopes.
	departures []resource.Departure
	templates  templatePlan
	// losses are what the requests would end, as the manager has answered so far.
	losses []effect.Loss

	writes []step
	// silenceEnds take what the later steps remove out of the temporary silences.
	silenceEnds []step
	// owners follow the writes, and give nodes their templates.
	owners   []step
	removals []removal
	// facilityRemovals come last: the departures that were held back, then scopes and nodes.
	facilityRemovals []step
	heldSteps        int
}

// NewPlan reads and validates a directory, and compares it with the cluster. A kind without
// a file is left as it is, even with prune.
func (r *Resolver) NewPlan(ctx context.Context, c *client.Client, dir string, prune bool) (*Plan, error) {
	sources, err := readFiles(dir, prune, c.Warn)
	if err != nil {
		return nil, err
	}
	files, err := r.merge(ctx, sources, c.Warn)
	if err != nil {
		return nil, err
	}
	p := &Plan{client: c, prune: prune, sources: namesOf(sources), blank: blankFiles(sources)}
	p.emptyFolders = emptyFolders(dir)
	p.templates.MonitorsElsewhere = leavesOut(dir, fileOf(monitoring.Monitors))
	return p.build(ctx, files)
}

// source names the files that have the objects of a standard file.
func (p *Plan) source(file string) string { return cmp.Or(p.sources[file], file) }

// PlanFiles is [Resolver.NewPlan] for the contents of a directory's files, by name.
func PlanFiles(ctx context.Context, c *client.Client, files map[string][]byte, prune bool) (*Plan, error) {
	sources := map[string][]source{}
	for name, text := range files {
		sources[name] = []source{{name: name, text: text}}
	}
	return (&Plan{client: c, prune: prune, blank: blankFiles(sources)}).build(ctx, files)
}

func (p *Plan) build(ctx context.Context, files map[string][]byte) (*Plan, error) {
	p.client = p.client.WithStrongReads() // a standby may lack the change that makes the files differ
	p.Changes, p.secrets, p.differing = []Change{}, masker{}, map[resource.Kind][]object{}
	p.pending, p.pruned, p.provided, p.missing = targets{}, targets{}, targets{}, targets{}
	p.droppedCopies = targets{}
	missing, err := yamljson.Read[resource.Target](files[missingFile])
	if err != nil {
		return nil, fmt.Errorf("%s: %w", missingFile, err)
	}
	for _, t := range missing {
		p.missing[t], p.pending[t] = true, true
	}
	if err := p.readTemplates(ctx, files); err != nil {
		return nil, err
	}
	if _, ok := files[repositoryFile]; ok {
		// The import fails for masks that stand for nothing, which are listed below with those of other kinds.
		if err := p.addRepository(ctx); err != nil && len(p.unstored) == 0 {
			return nil, fmt.Errorf("%s: %w", p.source(repositoryFile), err)
		}
	}
	// Objects may name those of later files, so all are compared before any is validated.
	var all []comparison
	for _, s := range sections() {
		if text, ok := files[s.file()]; ok || p.templates.changes(s.kind) {
			all = append(all, comparison{section: s, hasFile: ok})
			err = p.compareSection(ctx, &all[len(all)-1], text)
		} else if s.kind == kinds.JobUnits { // for the names of its secrets
			var units []object
			units, err = s.fetch(ctx, p.client)
			p.learnSecrets(s, units)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", p.source(s.file()), err)
		}
	}
	if err := p.checkUnstored(); err != nil {
		return nil, err
	}
	for _, c := range all {
		if err := p.addSection(ctx, c); err != nil {
			return nil, fmt.Errorf("%s: %w", p.source(c.file()), err)
		}
	}
	for _, s := range sections() {
		if _, given := files[s.file()]; !given && len(p.pruned) > 0 {
			if err := p.checkStored(ctx, s); err != nil {
				return nil, fmt.Errorf("%s, which the directory lacks: %w", s.file(), err)
			}
		}
	}
	if err := p.warnOfDepartures(ctx); err != nil {
		return nil, err
	}
	p.previewLosses(ctx)
	for _, c := range all {
		if c.kind == destination.Destinations {
			p.forgetInheritedBacklogs(c)
		}
	}
	if err := p.addSilenceEnds(ctx); err != nil {
		return nil, err
	}
	for _, text := range loss.Warnings(p.losses) {
		p.client.Warn(text)
	}
	return p, nil
}

func (s section) parse(text []byte) (wanted []object, _ error) {
	list := reflect.New(reflect.SliceOf(s.kind.Type())).Elem()
	if err := yamljson.ReadList(text, list); err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for i := range list.Len() {
		doc, err := encode(list.Index(i).Addr())
		if err != nil {
			return nil, err
		}
		o, err := s.canonical(doc)
		if err != nil {
			return nil, err
		}
		if seen[o.name] {
			return nil, futago.Errorf(futago.CodeInvalid, "document %d: the name %q is defined twice", i+1, o.name)
		}
		if !s.singleton() && !futago.FacilityID(o.name).Valid() {
			return nil, futago.Errorf(futago.CodeInvalid, "document %d: %q is not a valid name", i+1, o.name)
		}
		if o.refs, err = s.kind.JSON().Refs(o.doc); err != nil {
			return nil, err
		}
		if t, ok := reflect.TypeAssert[futago.Trigger](list.Index(i)); ok {
			fit := kinds.FittingUnit(t.Start.Unit)
			o.refs = append(o.refs, resource.Ref{Class: fit.Class, Name: fit.Name})
		}
		seen[o.name], wanted = true, append(wanted, o)
	}
	return wanted, nil
}

// comparison is a file beside the stored objects of its kind.
type comparison struct {
	section
	// hasFile is false if only templates change objects of the kind.
	hasFile bool
	wanted  []object
	stored  map[string]object
	extra   []string // to prune
}

func (p *Plan) compareSection(ctx context.Context, c *comparison, text []byte) (err error) {
	if c.wanted, err = c.parse(text); err != nil {
		return err
	}
	if err := c.editMonitors(c.wanted, p.templates.revise); err != nil {
		return err
	}
	if err := c.updateRules(c.wanted); err != nil {
		return err
	}
	if c.wanted, err = p.templates.withDerived(c.section, c.wanted); err != nil {
		return err
	}
	list, err := c.fetch(ctx, p.client)
	if err != nil {
		return err
	}
	p.learnSecrets(c.section, slices.Concat(list, c.wanted))
	c.stored = map[string]object{}
	exists := targets{}
	for _, o := range list {
		c.stored[o.name] = o
		if err := exists.add(c.kind, o); err != nil {
			return err
		}
	}
	extra, defined := maps.Clone(c.stored), targets{}
	for _, o := range c.wanted {
		delete(extra, o.name)
		if c.kind != kinds.JobUnits { // they are large, and have no communities
			o.doc, err = c.edit(o.doc, keepCommunities(c.stored[o.name].doc))
		}
		if err = cmp.Or(err, defined.add(c.kind, o)); err != nil {
			return err
		}
		if err := p.noteUnstored(c.section, o, c.stored[o.name].doc); err != nil {
			return err
		}
		o.revision = c.stored[o.name].revision
		stored := c.stored[o.name].doc
		same := bytes.Equal(o.doc, stored) || p.keeps(c.section, stored, o.doc) || p.repeatsSecrets(ctx, c.section, stored, o)
		if !same {
			p.differing[c.kind] = append(p.differing[c.kind], o)
		}
	}
	for t := range defined {
		p.provided[t] = true
		if !exists[t] {
			p.pending[t] = true
		}
	}
	byFile := p.prune && c.hasFile && !c.singleton()
	c.extra = slices.DeleteFunc(slices.Sorted(maps.Keys(extra)), func(name string) bool { return !p.templates.prunes(c.kind, name, byFile) })
	unlisted := slices.DeleteFunc(slices.Clone(c.extra), func(name string) bool { return p.templates.prunes(c.kind, name, false) })
	if blank := p.blank[c.file()]; blank != "" && len(unlisted) > 0 {
		return inputfact.FileIsEmpty.Error(futago.CodeInvalid, blank, human.Few(unlisted))
	}
	if folder := p.emptyFolders[c.file()]; folder != "" && len(unlisted) > 0 {
		return inputfact.FolderIsEmpty.Error(futago.CodeInvalid, folder, human.Few(unlisted))
	}
	for i := 0; err == nil && i < len(c.extra); i++ {
		err = p.pruned.add(c.kind, extra[c.extra[i]])
	}
	return err
}

func (p *Plan) addSection(ctx context.Context, c comparison) error {
	for _, o := range c.wanted {
		if err := p.checkPruned(c.section, o); err != nil {
			return err
		}
	}
	var changed []object
	for _, b := range c.batches(c.inOrder(p.differing[c.kind]), p.pending) {
		b.assumed = append(b.assumed, p.foreseen(c.section)...)
		objects, err := p.validate(ctx, c.section, b)
		if err != nil {
			return err
		}
		changed = append(changed, objects...)
	}
	p.Unchanged += len(c.wanted) - len(changed)
	for _, o := range changed {
		p.note(c.section, o.name, c.stored[o.name].doc, o.doc)
	}
	for _, b := range c.batches(changed, p.missing) {
		b.assumed = append(b.assumed, p.foreseen(c.section)...)
		p.writes = append(p.writes, step{file: c.file(), run: func(ctx context.Context, api *client.Client, key string) error {
			b.isForced = p.isForced
			_, err := c.send(ctx, api, key, b, false)
			return err
		}})
	}
	for _, name := range c.extra {
		p.note(c.section, name, c.stored[name].doc, nil)
		p.removals = append(p.removals, removal{section: c.section, name: name})
	}
	return nil
}

// foreseen returns the assumptions that tell the manager what else the plan does for the objects of a section.
func (p *Plan) foreseen(s section) []resource.Target {
	t := &p.templates
	if s.kind == templates.Templates || s.kind == monitoring.Monitors && len(t.Index.Nodes(futago.ScopeAll)) > 0 {
		return []resource.Target{templates.Planned}
	}
	if s.kind == kinds.Groups {
		return append(p.prunedAs(kinds.Groups.Class, kinds.PrunedGroup), p.fencedHosts()...)
	}
	if s.kind == kinds.Triggers {
		return p.prunedAs(kinds.Triggers.Class, kinds.PrunedTrigger)
	}
	routes := p.differing[alert.Routes]
	if s.info.Class == alert.ClassChannel && len(routes) > 0 {
		return []resource.Target{{Class: alert.Routes.Class, Name: routes[0].name}}
	}
	return nil
}

// prunedAs returns the objects of a class that the plan removes, as assumed targets. That lets
// other groups take over their resources, and other triggers their files, as in a rename.
func (p *Plan) prunedAs(class, assumedClass string) (list []resource.Target) {
	for t := range p.pruned {
		if t.Class == class && len(list) < maxAssumed {
			list = append(list, resource.Target{Class: assumedClass, Name: t.Name})
		}
	}
	return list
}

func (p *Plan) learnSecrets(s section, objects []object) {
	for i := 0; s.kind == kinds.JobUnits && i < len(objects); i++ {
		if bytes.Contains(objects[i].doc, []byte(futago.JobTypeSecret)) {
			_, _ = s.edit(objects[i].doc, p.secrets.mask) // canonical documents decode
		}
	}
}

// validate returns the objects that would change.
func (p *Plan) validate(ctx context.Context, s section, b batch) (changed []object, err error) {
	err = p.collectLosses(ctx, func(ctx context.Context, c *client.Client) (err error) {
		changed, err = s.send(ctx, c, newKey(), b, true)
		return err
	})
	if futago.CodeOf(err) != futago.CodeInvalid || !p.needsPendingContent(s, b) {
		return changed, err
	}
	p.Unchecked = slices.Compact(append(p.Unchecked, s.file()))
	return b.objects, nil
}

// needsPendingContent reports whether validation reads other objects that the plan changes.
// For a mere reference, it is enough to assume that the target exists.
func (p *Plan) needsPendingContent(s section, b batch) bool {
	if s.kind == eventrule.Rules {
		return len(p.differing[mib.Modules]) > 0
	} else if s.kind != kinds.Triggers && s.kind != kinds.Calendars {
		return false
	}
	changing := targets{}
	for _, k := range []resource.Kind{kinds.JobUnits, kinds.Calendars} {
		for _, o := range p.differing[k] {
			changing[resource.Target{Class: k.Describe().Class, Name: o.name}] = true
		}
	}
	for _, o := range b.objects {
		delete(changing, resource.Target{Class: s.info.Class, Name: o.name})
	}
	return slices.ContainsFunc(b.objects, func(o object) bool { return len(changing.named(o.refs)) > 0 })
}

func (p *Plan) note(s section, name string, before, after json.RawMessage) {
	c := Change{Object: path.Join(s.name(), name), Effect: node.Changed}
	// Canonical documents decode, and a missing one stays nil.
	c.Before, _ = s.edit(before, p.secrets.mask)
	c.After, _ = s.edit(after, p.secrets.mask)
	if before == nil {
		c.Effect = node.Added
	} else if after == nil {
		c.Effect = node.Removed
	}
	p.Changes = append(p.Changes, c)
}

// fencedHosts returns the hosts of the fence devices that the plan writes, as assumed targets.
func (p *Plan) fencedHosts() (list []resource.Target) {
	for _, o := range p.differing[fence.Devices] {
		var d fence.Device
		if json.Unmarshal(o.doc, &d) == nil && len(list) < maxAssumed {
			list = append(list, resource.Target{Class: fence.FencedHost, Name: d.Host})
		}
	}
	return list
}
