package catalog_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// These are the random edits that could reach a job, a route or another service.

func (o *owners) store(k resource.Kind, format string, args ...any) {
	o.Helper()
	o.Must(site{o.Solo}.set(&resource.Request{}, k, "["+fmt.Sprintf(format, args...)+"]"))
}

func (o *owners) setJob(unit string, on futago.FacilityID) {
	o.Helper()
	o.store(kinds.JobUnits, `{"id":%q,"jobs":[{"id":"a","on":%q,"run":{"command":"true"}}]}`, unit, on)
}

// setRoute stores a route with further fields, and its channel.
func (o *owners) setRoute(name, fields string) {
	o.Helper()
	o.store(notify.Channels, `{"name":"hook","webhook":{"url":"http://127.0.0.1:9/"}}`)
	o.store(alert.Routes, `{"name":%q,"channels":["hook"],%s}`, name, fields)
}

func (o *owners) members(scope futago.FacilityID) string {
	return fmt.Sprint(o.Replica().Machine.Index().Nodes(scope))
}

func (o *owners) intend(in templates.TemplateIntent) string {
	o.Helper()
	warnings, err := o.request(func(editor catalog.Editor) error {
		_, err := editor.UseTemplate(o.Context(), in)
		return err
	})
	o.Must(err)
	return warnings
}

// commandBesideJob runs a command while a job uses the template's scope. It must name the job if that gains or loses a node.
func (e *editing) commandBesideJob(name string, node futago.FacilityID) string {
	if e.templates[name].shared == nil {
		return "no shared monitors"
	}
	scope := futago.FacilityID(name)
	e.setJob("passing", scope)
	before := e.members(scope)
	detail := e.command(name, node)
	if changed, named := e.members(scope) != before, strings.Contains(e.warnings, `"passing"`); changed != named {
		e.Errorf("the job's nodes were %s and are %s, with the warnings %q", before, e.members(scope), e.warnings)
	}
	e.Must(site{e.Solo}.remove(&resource.Request{}, kinds.JobUnits, "passing"))
	return detail
}

// secondService adds, changes, pauses or drops a node's named use.
func (e *editing) secondService(name string, node futago.FacilityID) string {
	t := e.templates[name]
	in := templates.TemplateIntent{Template: name, Names: []string{string(node)}, Use: "two", Action: templates.Set}
	u := t.named[node]
	if u == nil {
		u = &namedUse{definition: t.definition}
		t.named[node] = u
	} else {
		in.Action = pick(e.rand, templates.Set, templates.Pause, templates.Resume, templates.Drop)
	}
	switch in.Action {
	case templates.Set:
		u.use.port = e.newPort()
		in.Values = futago.TemplateValues{t.parameter: futago.TemplateValue(fmt.Sprint(u.use.port))}
	case templates.Pause, templates.Resume:
		u.use.paused = in.Action == templates.Pause
	case templates.Drop:
		delete(t.named, node)
	}
	e.intend(in)
	return fmt.Sprint(in.Action, in.Values)
}

// rename gives a template another name in the files. A route that names its shared monitor still gets its nodes' alerts.
func (e *editing) rename(old string) string {
	t := e.templates[old]
	if !e.prunes || t.standalone || t.scoped != nil || len(t.named) > 0 || !t.hasSharingNodes() {
		return "it stays"
	}
	name := fmt.Sprint(pick(e.rand, "an", "the"), "-other-", e.newPort())
	routed := false
	for _, m := range e.monitors() {
		routed = routed || m.Name == t.member && string(m.On) == old && m.From.Owner() == old && m.From.Member == t.member
	}
	if routed {
		e.setRoute("passing", fmt.Sprintf(`"alerts":[%q]`, t.member))
	}
	delete(e.templates, old)
	e.templates[name], t.disabled = t, false
	var losing []futago.FacilityID
	for node, u := range t.uses {
		if u.paused || u.overridden {
			losing = append(losing, node)
		}
		t.uses[node] = modelUse{port: u.port}
	}
	warnings := e.applyModel(true)
	for _, node := range losing {
		if !slices.ContainsFunc(warnings, func(w string) bool {
			nodes, found := strings.CutSuffix(strings.TrimPrefix(w, "the overrides and pauses of "), " end with template "+old)
			return found && slices.Contains(strings.Split(nodes, ", "), string(node))
		}) {
			e.Errorf("node %s loses a pause or an override, and the warnings are %q", node, warnings)
		}
	}
	if routed {
		if m := (declared{owners: e.owners}).monitor(t.member); string(m.On) != name {
			e.Errorf("the route's monitor %s is on %s", t.member, m.On)
		}
		e.Must(site{e.Solo}.remove(&resource.Request{}, alert.Routes, "passing"))
	}
	return "to " + name
}

// exportMonitors brings all templates up to date, and returns the files of the monitors and dependencies.
func (e *editing) exportMonitors() map[string][]byte {
	for _, name := range slices.Sorted(maps.Keys(e.templates)) {
		e.update(templates.TemplateUpdate{Template: name})
		e.templates[name].follow()
	}
	files := map[string][]byte{}
	for _, m := range e.monitors() {
		if e.prunes || e.templates[m.From.Owner()] != nil {
			doc, _ := json.Marshal(&m)
			files["monitors.yaml"] = fmt.Appendln(files["monitors.yaml"], string(doc))
		}
	}
	dependencies, err := alert.Dependencies.All(e.Context(), e.Records())
	e.Must(err)
	for _, d := range dependencies {
		doc, _ := json.Marshal(&d)
		files["dependencies.yaml"] = fmt.Appendln(files["dependencies.yaml"], string(doc))
	}
	return files
}

// editExport edits only the template in an export, several times. Its nodes follow each time.
func (e *editing) editExport(edited string) string {
	t, files := e.templates[edited], e.exportMonitors()
	if t.disabled {
		return "it has an edit by hand"
	}
	var history []string
	for range 1 + e.rand.IntN(3) {
		t.definition = e.revised(t.definition)
		t.follow()
		history = append(history, t.json(edited))
		files["templates.yaml"] = e.definitions()
		e.applyTwice(e.api, files, e.prunes)
	}
	return fmt.Sprint(history)
}

// applyOldExport applies the monitors from before an update that has added a member.
func (e *editing) applyOldExport(edited string) string {
	t, files := e.templates[edited], e.exportMonitors()
	if t.second != 0 {
		return "it has both members"
	}
	t.second = e.newPort()
	declared{owners: e.owners}.set(t.json(edited))
	t.follow()
	e.applyTwice(e.api, files, e.prunes)
	return t.json(edited)
}
