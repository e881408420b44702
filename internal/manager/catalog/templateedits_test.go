package catalog_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
)

// running returns the checks that the stored monitors run, as the model writes them.
func (o *owners) running() (list []string) {
	x := o.Replica().Machine.Index()
	for _, m := range o.monitors() {
		for _, node := range x.Nodes(m.On) {
			_, enabled := monitoring.NewPolicy(&m).ForNode(x, node)
			own, err := m.UsedBy(node)
			o.Must(err)
			switch {
			case !enabled || m.Disabled:
			case own.TCP != nil && slices.ContainsFunc(m.Overrides, func(o monitoring.Override) bool { return o.On == node && !o.Disabled }):
				list = append(list, check(node, int(own.TCP.Port))+withOverride)
			case own.TCP != nil:
				list = append(list, check(node, int(own.TCP.Port)))
			default:
				own.From, own.Uses = nil, nil
				doc, _ := json.Marshal(own)
				list = append(list, fmt.Sprint(node, " ", string(doc)))
			}
		}
	}
	slices.Sort(list)
	return list
}

func (o *owners) monitors() []monitoring.Monitor {
	list, err := monitoring.Monitors.All(o.Context(), o.Records())
	o.Must(err)
	return list
}

// editing makes random edits in a site and in its model.
type editing struct {
	*owners
	model
	rand *rand.Rand
	api  *client.Client
	// prunes says that the model has the whole site, so that files can be pruned.
	prunes bool
	ports  int
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

func (e *editing) newPort() int {
	e.ports++
	return 1000 + e.ports
}

// The templates share the names of their members, and so do the monitors that are written by hand.
func (e *editing) memberName() string { return pick(e.rand, "port", "service", "ssh-port") }

func (e *editing) revised(d definition) definition {
	switch e.rand.IntN(5) {
	case 0:
		d.member = e.memberName()
	case 2:
		d.parameter = pick(e.rand, "port", "tcp_port", "number")
	case 1:
		d.second = pick(e.rand, 0, e.newPort())
	default:
		d.port = e.newPort()
	}
	return d
}

func (d definition) valuesOf(node futago.FacilityID, u modelUse) futago.TemplateValues {
	values := futago.TemplateValues{}
	if node == copiedNode {
		values["confirm"] = "3"
	}
	if u.port != 0 {
		values[d.parameter] = futago.TemplateValue(fmt.Sprint(u.port))
	}
	return values
}

// listOf returns a node with the list of templates that the model has for it.
func (e *editing) listOf(node futago.FacilityID) futago.Node {
	n := futago.Node{ID: node, Templates: futago.NodeTemplates{}}
	for name, t := range e.templates {
		if u, uses := t.uses[node]; uses {
			n.Templates[name] = t.valuesOf(node, u)
		}
	}
	return n
}

// swap changes in the model which templates a node has, and with which values. Pauses stay.
func (e *editing) swap(node futago.FacilityID, mayDrop bool) {
	for _, name := range slices.Sorted(maps.Keys(e.templates)) {
		t := e.templates[name]
		switch choice := e.rand.IntN(4); {
		case choice == 0:
			t.use(node, modelUse{pick(e.rand, 0, e.newPort()), t.uses[node].paused, t.uses[node].overridden})
		case choice == 1 && mayDrop:
			t.drop(node)
		}
	}
}

func (e *editing) command(name string, node futago.FacilityID) string {
	t := e.templates[name]
	u, uses := t.uses[node]
	action := templates.Set
	if uses {
		action = pick(e.rand, templates.Set, templates.Pause, templates.Resume, templates.Drop)
	}
	var values futago.TemplateValues
	switch action {
	case templates.Set:
		u.port = pick(e.rand, u.port, e.newPort())
		values = t.valuesOf(node, u)
	case templates.Pause, templates.Resume:
		u.paused = action == templates.Pause
	case templates.Drop:
	}
	e.use(name, string(node), action, values)
	t.use(node, u)
	if action == templates.Drop {
		t.drop(node)
	}
	return fmt.Sprint(action, values)
}

// writeByHand adds a monitor whose name a template could want. It may be a copy of a template's, with its origin.
func (e *editing) writeByHand(node futago.FacilityID) string {
	stored := e.monitors()
	name := pick(e.rand, e.memberName(), "second") + pick(e.rand, "", "-"+string(node), "-S")
	if slices.ContainsFunc(stored, func(m monitoring.Monitor) bool { return m.Name == name }) {
		return name + " is taken"
	}
	port := e.newPort()
	m := monitoring.Monitor{Name: name, On: node}
	e.Must(json.Unmarshal(fmt.Appendf(nil, `{"tcp":{"port":%d}}`, port), &m))
	if len(stored) > 0 && e.rand.IntN(2) == 0 {
		m.From = pick(e.rand, stored...).From
	}
	if m.From != nil {
		m.Confirm = 2
	}
	doc, _ := json.Marshal(&m)
	e.setMonitor(string(doc), "")
	e.others = append(e.others, check(node, port))
	return string(doc)
}

func (e *editing) disable(name string) {
	t := e.templates[name]
	for _, m := range e.monitors() {
		if t.shared != nil && string(m.On) == name && m.TCP.Port == uint16(t.shared.port) { //nolint:gosec // it is small
			m.Disabled, t.disabled = true, true
			doc, _ := json.Marshal(&m)
			e.setMonitor(string(doc), "*")
		}
	}
}

// apply edits files that say what the model does, and applies them twice.
func (e *editing) apply(edited string, node futago.FacilityID) string {
	prune := e.prunes && e.rand.IntN(2) == 0
	e.templates[edited].definition = pick(e.rand, e.templates[edited].definition, e.revised(e.templates[edited].definition))
	for _, t := range e.templates {
		t.follow()
	}
	e.swap(node, prune)
	e.applyModel(prune)
	return fmt.Sprint("prune=", prune, " ", e.listOf(node).Templates, string(e.definitions()))
}

func (e *editing) definitions() (text []byte) {
	for _, name := range slices.Sorted(maps.Keys(e.templates)) {
		text = fmt.Appendln(text, e.templates[name].json(name))
	}
	return text
}

// applyModel applies files with the model's templates and nodes, and returns the warnings.
func (e *editing) applyModel(prune bool) []string {
	r := futago.Repository{Nodes: []futago.Node{{ID: scopedNode}}, Scopes: []futago.Scope{
		{ID: "S", Nodes: []futago.FacilityID{scopedNode}}, {ID: sitesScope, Nodes: []futago.FacilityID{"a", scopedNode}},
	}}
	for _, id := range modelNodes {
		r.Nodes = append(r.Nodes, e.listOf(id))
	}
	for _, t := range e.templates {
		t.follow()
		t.disabled = t.disabled && !t.hasSharingNodes()
		if prune && len(t.uses) == 0 {
			t.shared, t.disabled = nil, false
		}
	}
	nodes, _ := json.Marshal(r)
	return e.applyTwice(e.api, map[string][]byte{"repository.yaml": nodes, "templates.yaml": e.definitions()}, prune)
}

// applyTwice returns the warnings of the first time.
func (o *owners) applyTwice(api *client.Client, files map[string][]byte, prune bool) (warnings []string) {
	o.Helper()
	listening := api.WithWarnings(func(text string) { warnings = append(warnings, text) })
	plan, err := configdir.PlanFiles(o.Context(), listening, files, prune)
	o.Must(err)
	planned := len(warnings)
	if o.forces {
		plan.Force()
	}
	o.Must(plan.Apply(o.Context()))
	if o.rehearses && len(warnings) > planned {
		o.Errorf("only the real run warns %q", warnings[planned:])
	}
	again, err := configdir.PlanFiles(o.Context(), api, files, prune)
	o.Must(err)
	for _, c := range again.Changes {
		o.Errorf("a second apply changes %s from %s to %s", c.Object, c.Before, c.After)
	}
	return warnings
}

func (o *owners) update(in templates.TemplateUpdate) string {
	o.Helper()
	warnings, err := o.request(func(editor catalog.Editor) error {
		_, err := editor.UpdateTemplate(o.Context(), in)
		return err
	})
	o.Must(err)
	return warnings
}

func (o *owners) removeMonitor(name string) {
	o.Helper()
	_, err := o.Editor().Change(o.Context(), monitoring.Monitors, func(context.Context) (resource.Change, error) { return resource.Change{Remove: name}, nil })
	o.Must(err)
}

// clash writes a monitor for another target over one of a template's, through the API or a file. It may remove it again.
func (e *editing) clash(template string, node futago.FacilityID) string {
	stored := slices.DeleteFunc(e.monitors(), func(m monitoring.Monitor) bool { return m.From.Owner() != template || m.On == node })
	if len(stored) == 0 {
		return "no monitor"
	}
	old, port := pick(e.rand, stored...), e.newPort()
	from, _ := json.Marshal(pick(e.rand, nil, old.From))
	doc := fmt.Sprintf(`{"name":%q,"on":%q,"tcp":{"port":%d},"from":%s}`, old.Name, node, port, from)
	if e.rand.IntN(2) == 0 {
		e.warned(e.setMonitor(doc, ""), "continues as")
		e.setMonitor(doc, "")
	} else {
		e.applyTwice(e.api, map[string][]byte{"monitors.yaml": []byte(doc)}, false)
	}
	if e.rand.IntN(2) == 0 {
		e.removeMonitor(old.Name)
		return doc + " and its removal"
	}
	e.others = append(e.others, check(node, port))
	return doc
}

// override gives a node other limits in the first shared check.
func (e *editing) override(name string, node futago.FacilityID) {
	t := e.templates[name]
	u, uses := t.uses[node]
	if !uses || u.overridden || t.copies(node) {
		return
	}
	var o monitoring.Override
	e.Must(json.Unmarshal(fmt.Appendf(nil, `{"on":%q,"thresholds":{"latency_ms":{"warning":5}}}`, node), &o))
	for _, m := range e.monitors() {
		if string(m.On) == name && int(m.TCP.Port) == t.shared.port {
			m.Overrides = append(m.Overrides, o)
			doc, _ := json.Marshal(&m)
			e.setMonitor(string(doc), "*")
		}
	}
	u.overridden = true
	t.uses[node] = u
}

// addToExport applies files that define all the templates' monitors, and in which one template has a further member.
func (e *editing) addToExport(edited string) string {
	if e.templates[edited].second != 0 {
		return "it has both members"
	}
	var definitions, monitors []string
	for _, name := range slices.Sorted(maps.Keys(e.templates)) {
		t := e.templates[name]
		e.update(templates.TemplateUpdate{Template: name})
		if name == edited {
			t.second = e.newPort()
		}
		t.follow()
		definitions = append(definitions, t.json(name))
	}
	for _, m := range e.monitors() {
		if e.prunes || e.templates[m.From.Owner()] != nil {
			doc, _ := json.Marshal(&m)
			monitors = append(monitors, string(doc))
		}
	}
	files := map[string][]byte{"templates.yaml": []byte(strings.Join(definitions, "\n")), "monitors.yaml": []byte(strings.Join(monitors, "\n"))}
	e.applyTwice(e.api, files, e.prunes)
	return fmt.Sprint(definitions)
}

// step makes one edit, and describes it.
func (e *editing) step() string {
	name, nodeID := pick(e.rand, slices.Sorted(maps.Keys(e.templates))...), pick(e.rand, modelNodes...)
	t, site := e.templates[name], declared{owners: e.owners}
	what := pick(e.rand, "command", "command", "command", "list", "list", "set", "set", "declare", "update", "copy", "scope", "by hand", "by hand", "disable",
		"apply", "apply", "apply", "clash", "clash", "override", "override", "export", "job", "job", "named", "named", "named", "rename", "rename", "edited export", "old export",
		"rename node", "rename node", "listed export", "listed export")
	var detail string
	switch what {
	case "command":
		detail = e.command(name, nodeID)
	case "list":
		e.swap(nodeID, true)
		detail = fmt.Sprint(e.listOf(nodeID).Templates)
		e.edit(func(r *node.Edit) error {
			return r.Import(futago.Repository{Nodes: []futago.Node{e.listOf(nodeID)}}, false)
		})
	case "set", "declare":
		t.definition, site.released = e.revised(t.definition), what == "set"
		detail = t.json(name)
		site.set(detail)
		t.follow()
	case "update":
		e.update(templates.TemplateUpdate{Template: name})
		t.follow()
	case "clash":
		detail = e.clash(name, nodeID)
	case "override":
		e.override(name, nodeID)
	case "export":
		detail = e.addToExport(name)
	case "edited export":
		detail = e.editExport(name)
	case "old export":
		detail = e.applyOldExport(name)
	case "rename node":
		e.renameNode(nodeID)
	case "listed export":
		detail = e.editListInExport(nodeID)
	case "job":
		detail = e.commandBesideJob(name, nodeID)
	case "named":
		detail = e.secondService(name, nodeID)
	case "rename":
		detail = e.rename(name)
	case "copy":
		if len(e.templates) < 4 {
			e.addTemplate(name+"-copy"+fmt.Sprint(len(e.templates)), t.definition)
		}
	case "scope":
		_, err := e.Editor().UseTemplate(e.Context(), templates.TemplateIntent{Template: name, Names: []string{"S"}, Replace: true})
		e.Must(err)
		t.scoped = new(t.definition)
	case "by hand":
		detail = e.writeByHand(nodeID)
	case "disable":
		e.disable(name)
	case "apply":
		detail = e.apply(name, nodeID)
	}
	return fmt.Sprint(what, " ", name, " ", nodeID, " ", detail)
}

func (e *editing) addTemplate(name string, d definition) {
	e.templates[name] = &modelTemplate{
		definition: d, standalone: name == sitesScope,
		uses: map[futago.FacilityID]modelUse{}, copied: map[futago.FacilityID]*definition{}, named: map[futago.FacilityID]*namedUse{},
	}
	declared{owners: e.owners, released: true}.set(d.json(name))
}

func editAtRandom(o *owners, seed uint64, steps int, prunes bool) {
	e := editing{
		owners: o, rand: rand.New(rand.NewPCG(seed, 7)), api: o.connect(), prunes: prunes,
		templates: map[string]*modelTemplate{}, others: o.running(),
	}
	o.edit(importing(`{nodes: [{id: a}, {id: b}, {id: k}, {id: c}], scopes: [{id: S, nodes: [c]}, {id: theirs, nodes: [a, c]}]}`, false))
	o.setJob("theirs", sitesScope)
	o.setRoute("theirs", `"on":["theirs"]`)
	o.rehearses = true
	e.addTemplate("own", definition{member: "port", parameter: "port", port: e.newPort()})
	e.addTemplate(sitesScope, definition{member: "service", parameter: "port", port: e.newPort()})
	for i := range steps {
		o.Logf("step %d: %s", i, e.step())
		o.wantMembers(sitesScope, sitesNodes)
		got, want := o.running(), e.checks()
		if !slices.Equal(got, want) || o.Failed() {
			o.Fatalf("seed %d: these checks run:\n%q\nthe model expects:\n%q", seed, got, want)
		}
	}
}

// After each edit through any entry point, exactly the checks run that the model expects. No job or route
// gains or loses a node without a warning, and each request warns as its dry run did.
func TestRandomEditsOfTemplates(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			if seed > 0 {
				tier.Long(t)
			}
			editAtRandom(newOwners(t), seed, 60, true)
		})
	}
}

// The same holds in the cluster of an earlier release, after its upgrade.
func TestRandomEditsOfTemplatesAfterAnUpgrade(t *testing.T) {
	for seed, stored := range []replicatest.Stored{replicatest.StoredV3, replicatest.StoredV4, replicatest.StoredV5, replicatest.StoredV6, replicatest.StoredV7} {
		t.Run(string(stored), func(t *testing.T) {
			o := &owners{Solo: replicatest.NewSoloFrom(t, stored)}
			before := o.running()
			o.Must(o.Propose(command.Of(entry.RaiseVersion{To: clusterversion.Supported})))
			o.Must(o.Editor().RecordOrigins(t.Context()))
			if after := o.running(); !slices.Equal(after, before) {
				t.Fatalf("before the upgrade: %q\nafter it: %q", before, after)
			}
			if uses := fmt.Sprint(o.of("db2")); stored != replicatest.StoredV3 && !strings.Contains(uses, "70") {
				t.Errorf("db2 has lost its disk_warning: %s", uses)
			}
			for _, m := range o.monitors() {
				byHand := slices.Contains([]string{"app", "backup", "closed", "slow"}, m.Name)
				if byHand != (m.From == nil) {
					t.Errorf("monitor %s has the origin %+v", m.Name, m.From)
				}
			}
			o.Must(o.Editor().UpgradeChecks(t.Context()))
			editAtRandom(o, uint64(seed)+100, 20, false) //nolint:gosec // it is an index
		})
	}
}
