package catalog_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/configdir"
)

// These edits are made in the files that futago export has written.

// export returns the files of the nodes, the monitors and the dependencies.
func (o *owners) export(api *client.Client) map[string][]byte {
	o.Helper()
	dir, files := o.TempDir(), map[string][]byte{}
	_, err := configdir.Export(o.Context(), api, dir)
	o.Must(err)
	for _, name := range []string{"repository.yaml", "monitors.yaml", "dependencies.yaml"} {
		files[name], err = os.ReadFile(filepath.Join(dir, name))
		o.Must(err)
	}
	return files
}

// renamed replaces each value that is a name.
func renamed(files map[string][]byte, old, next string) map[string][]byte {
	value := regexp.MustCompile(`(?m)(: |- )` + old + `$`)
	for name, text := range files {
		files[name] = value.ReplaceAll(text, []byte("${1}"+next))
	}
	return files
}

// withEntry sets a template in a node's exported list, or removes it if values is nil.
func (o *owners) withEntry(files map[string][]byte, node futago.FacilityID, template string, values futago.TemplateValues) map[string][]byte {
	r, err := yamljson.ReadOne[futago.Repository](files["repository.yaml"])
	o.Must(err)
	n := &r.Nodes[slices.IndexFunc(r.Nodes, func(n futago.Node) bool { return n.ID == node })]
	if n.Templates == nil {
		n.Templates = futago.NodeTemplates{}
	}
	n.Templates[template] = values
	if values == nil {
		delete(n.Templates, template)
	}
	files["repository.yaml"], _ = json.Marshal(r)
	return files
}

// renameNode gives a node another name, and then its own again. Only its pauses end.
func (e *editing) renameNode(node futago.FacilityID) {
	if !e.prunes {
		return
	}
	origins := func() (list []string) {
		for _, m := range e.monitors() {
			list = append(list, fmt.Sprint(m.Name, " ", m.From.Owner(), " ", m.AccountUse()))
		}
		return list
	}
	e.rehearses = false // only the real run names the overrides and values that the old name leaves behind
	defer func() { e.rehearses = true }()
	before := origins()
	for _, names := range [][2]string{{string(node), "interim"}, {"interim", string(node)}} {
		e.applyTwice(e.api, renamed(e.export(e.api), names[0], names[1]), true)
		if after := origins(); !slices.Equal(after, before) {
			e.Errorf("the monitors were %q and are %q", before, after)
		}
	}
	for _, t := range e.templates {
		if u, uses := t.uses[node]; uses {
			u.paused = false
			t.uses[node] = u
		}
		if u := t.named[node]; u != nil {
			u.use.paused = false
		}
	}
}

// editListInExport changes or drops a use beside the site's scope in the node's list. The files still define its copies.
func (e *editing) editListInExport(node futago.FacilityID) string {
	t := e.templates[sitesScope]
	u, uses := t.uses[node]
	if !uses || !e.prunes {
		return "it has no copies"
	}
	e.update(templates.TemplateUpdate{Template: sitesScope})
	t.follow()
	u.port = pick(e.rand, 0, e.newPort())
	t.use(node, u)
	values := pick(e.rand, nil, t.valuesOf(node, u), t.valuesOf(node, u))
	if values == nil {
		t.drop(node)
	}
	e.applyTwice(e.api, e.withEntry(e.export(e.api), node, sitesScope, values), true)
	return fmt.Sprint(values != nil, values)
}

func TestFileOverridesAShippedTemplate(t *testing.T) {
	d := declared{owners: newOwners(t)}
	d.AddNodes("w1")
	d.use("postgresql-port", "w1", "", nil)
	api := d.connect()
	files := d.export(api)
	shipped, _ := json.Marshal(templates.Lookup(templates.All(nil), "postgresql-port").Template)
	for _, port := range []string{"5555", "6666"} {
		files["templates.yaml"] = []byte(strings.ReplaceAll(string(shipped), "5432", port))
		d.applyTwice(api, files, true)
		d.wantChecks("w1 tcp " + port)
		fresh := newOwners(t)
		fresh.applyTwice(fresh.connect(), files, true)
		fresh.wantChecks("w1 tcp " + port)
	}
	files["templates.yaml"] = []byte("[]")
	d.applyTwice(api, files, true)
	d.wantChecks("w1 tcp 5432")
}

func TestRenamedNodeKeepsItsNamedUse(t *testing.T) {
	for _, prunesAtOnce := range []bool{true, false} {
		d := newDeclared(t)
		d.intend(templates.TemplateIntent{Template: "own", Names: []string{"plain"}, Use: "two", Action: templates.Set, Values: futago.TemplateValues{"port": "82"}})
		api := d.connect()
		files := renamed(d.export(api), "plain", "pg1")
		for _, prune := range []bool{prunesAtOnce, true} {
			d.applyTwice(api, files, prune)
			if m := d.monitor("own-port-plain-two"); m.On != "pg1" || m.From.Owner() != "own" || m.From.Use != "two" {
				t.Errorf("the monitor is on %s, and from %+v", m.On, m.From)
			}
		}
		d.wantChecks("copied tcp 80", "pg1 tcp 80", "pg1 tcp 82")
	}
}

func TestListDecidesCopiesBesideTheSitesScope(t *testing.T) {
	d := newBesideScope(t, "[web1]")
	d.use("own", "db2", "", futago.TemplateValues{"port": "81"})
	d.use("own", "web1", "", nil)
	api := d.connect()
	files := d.export(api)
	if !strings.Contains(string(files["repository.yaml"]), `port: "81"`) {
		t.Errorf("the export lacks the node's list:\n%s", files["repository.yaml"])
	}
	d.warned(strings.Join(d.applyTwice(api, files, true), "\n"), "")
	fresh := declared{owners: newOwners(t)}
	fresh.set(fmt.Sprintf(ownTemplate, 80))
	fresh.applyTwice(fresh.connect(), files, true)
	fresh.wantChecks("db2 tcp 81", "web1 tcp 80")
	fresh.wantMembers("own", "[web1]")

	warnings := d.applyTwice(api, d.withEntry(files, "db2", "own", futago.TemplateValues{"port": "82"}), true)
	d.warned(strings.Join(warnings, "\n"), "overrides these monitors in the files: own-port-db2")
	d.wantChecks("db2 tcp 82", "web1 tcp 80")
	d.applyTwice(api, d.withEntry(files, "db2", "own", nil), false)
	d.wantChecks("web1 tcp 80")
	d.stores(alert.Dependencies, "own-db2", "")
	d.wantMembers("own", "[web1]")
}

func TestNodeHasATemplateByItselfAndThroughAScope(t *testing.T) {
	d := newDeclared(t)
	d.edit(importing(`scopes: [{id: LAB, nodes: [plain, copied]}]`, false))
	d.use("own", "LAB", "", nil)
	d.want("plain", `{"own":{}}`)
	for node, own := range map[string]string{"plain": "own", "copied": "copied"} {
		through := func() (list []string) {
			survey, err := catalog.Survey(t.Context(), d.Replica())
			d.Must(err)
			s := templates.Site{Index: d.Replica().Machine.Index(), Monitors: d.monitors()}
			uses, err := templates.UsesOf(survey.Available(), s, futago.FacilityID(node))
			d.Must(err)
			for _, u := range uses {
				list = append(list, string(u.On))
			}
			return list
		}
		before := through()
		d.warned(d.use("own", node, templates.Drop, nil), "is still monitored as own through scope LAB")
		if after := through(); !slices.Equal(before, []string{own, "LAB"}) || !slices.Equal(after, []string{"LAB"}) {
			t.Errorf("%s had the template through %q, and has it through %q", node, before, after)
		}
	}
	d.wantChecks("copied tcp 80", "plain tcp 80")
}

func TestRenameEndsTemporarySilences(t *testing.T) {
	const future, past = `"until":"2999-01-01T00:00:00Z"`, `"until":"2001-01-01T00:00:00Z"`
	for _, c := range []struct{ renames, silence, loss, rest string }{
		{"front", future + `,"alerts":["front"]`, "name: s", ""},
		{"front", past + `,"alerts":["front"]`, "", ""},
		{"front", future + `,"alerts":["front","back"]`, "name: s for front", `"alerts":["back"]`},
		{"front", future + `,"subject":{"source":"monitor","name":"front","node":"web1"}`, "name: s", ""},
		{"front", future + `,"except":[{"alerts":["front"]}]`, "", `"name":"s"`},
		{"WEB", future + `,"on":["WEB"]`, "name: s", ""},
		{"WEB", future + `,"on":["WEB","web2"]`, "name: s for WEB", `"on":["web2"]`},
		{"web1", future + `,"on":["web1"]`, "name: s", ""},
		{"web1", future + `,"on":["web1","web2"]`, "name: s for web1", `"on":["web2"]`},
		{"web1", future + `,"subject":{"source":"monitor","name":"front","node":"web1"}`, "name: s", ""},
	} {
		t.Run(c.renames+" "+c.silence, func(t *testing.T) {
			d := declared{owners: newOwners(t)}
			d.edit(importing(`{nodes: [{id: web1}, {id: web2}], scopes: [{id: WEB, nodes: [web1]}]}`, false))
			d.store(monitoring.Monitors, `{"name":"front","on":"WEB","ping":{}},{"name":"back","on":"web2","ping":{}}`)
			d.store(alert.Silences, `{"name":"s","temporary":true,%s}`, c.silence)
			d.rehearses = true
			api := d.connect()
			files := renamed(d.export(api), c.renames, "renamed")
			plan, err := configdir.PlanFiles(t.Context(), api, files, true)
			d.Must(err)
			if err := plan.Refusal(); (futago.CodeOf(err) == futago.CodeInvalid) != (c.loss != "") {
				t.Errorf("without force: %v", err)
			}
			d.forces = true
			warnings := d.applyTwice(api, files, true)
			warnings = slices.DeleteFunc(warnings, func(w string) bool { return !strings.Contains(w, "ends these silences") })
			if got := strings.Join(warnings, "\n"); !strings.HasSuffix(got, c.loss) || (got == "") != (c.loss == "") {
				t.Errorf("got the warnings %q, want %q", got, c.loss)
			}
			d.stores(alert.Silences, "s", c.rest)
		})
	}
}

func TestDropInAListEndsTheSilenceOfItsCopy(t *testing.T) {
	d := newDeclared(t)
	d.store(alert.Silences, `{"name":"s","temporary":true,"until":"2999-01-01T00:00:00Z","alerts":["own-port-copied"]}`)
	d.forces = true
	warnings := d.applyTwice(d.connect(), map[string][]byte{"repository.yaml": []byte(`nodes: [{id: copied, templates: {}}]`)}, false)
	d.warned(strings.Join(warnings, "\n"), "another name: s")
	d.stores(alert.Silences, "s", "")
}
