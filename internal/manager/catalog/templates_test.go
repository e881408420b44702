package catalog_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// owners is a site whose changes return their warnings, and count their log entries.
type owners struct {
	*replicatest.Solo
	entries int
	// rehearses says that each request is sent as a dry run first. warnings are those of the latest.
	rehearses bool
	warnings  string
	// forces has apply accept its losses.
	forces bool
}

func newOwners(t *testing.T) *owners {
	o := &owners{Solo: replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))}
	o.MarkMigrated(catalog.SplitUses)
	commit := o.Commit
	o.Commit = func(data []byte) error {
		o.entries++
		return commit(data)
	}
	return o
}

func (o *owners) request(change func(catalog.Editor) error) (warnings string, _ error) {
	o.Helper()
	request, before := &resource.Request{}, o.entries
	dryRun := &resource.Request{DryRun: true}
	if o.rehearses {
		_ = change(editorFor(o.Editor(), dryRun)) // the real run returns it
	}
	err := change(editorFor(o.Editor(), request))
	if o.rehearses && !slices.Equal(dryRun.Notes, request.Notes) {
		o.Errorf("the dry run warns %q, and the real run %q", dryRun.Notes, request.Notes)
	}
	o.warnings = strings.Join(request.Notes, "\n")
	made := o.entries - before
	if made > 1 || err != nil && made > 0 {
		o.Errorf("a request made %d log entries, and returned %v", made, err)
	}
	return o.warnings, err
}

func (o *owners) tryEdit(edit func(*node.Edit) error) (string, error) {
	return o.request(func(editor catalog.Editor) error {
		_, err := editor.ChangeRepository(o.Context(), edit)
		return err
	})
}

func (o *owners) edit(edit func(*node.Edit) error) string {
	o.Helper()
	warnings, err := o.tryEdit(edit)
	o.Must(err)
	return warnings
}

func importing(doc string, prune bool) func(*node.Edit) error {
	return func(e *node.Edit) error {
		r, err := node.ReadYAML(strings.NewReader(doc))
		if err != nil {
			return err
		}
		return e.Import(r, prune)
	}
}

func (o *owners) use(template, node string, action templates.Action, values futago.TemplateValues) string {
	o.Helper()
	warnings, err := o.request(func(editor catalog.Editor) error {
		_, err := editor.UseTemplate(o.Context(), templates.TemplateIntent{Template: template, Names: []string{node}, Action: action, Values: values})
		return err
	})
	o.Must(err)
	return warnings
}

func (o *owners) setMonitor(doc, ifMatch string) string {
	o.Helper()
	warnings, err := o.request(func(editor catalog.Editor) error {
		_, err := editor.Change(o.Context(), monitoring.Monitors, func(context.Context) (resource.Change, error) {
			return resource.Change{Set: []json.RawMessage{json.RawMessage(doc)}, IfMatch: ifMatch}, nil
		})
		return err
	})
	o.Must(err)
	return warnings
}

func (o *owners) of(node futago.FacilityID) futago.NodeTemplates {
	survey, err := catalog.Survey(o.Context(), o.Replica())
	o.Must(err)
	return survey.Of(node)
}

func (o *owners) want(node futago.FacilityID, want string) {
	o.Helper()
	got, _ := json.Marshal(o.of(node))
	if string(got) != want {
		o.Errorf("node %s has %s, want %s", node, got, want)
	}
}

func (o *owners) warned(warnings, want string) {
	o.Helper()
	if !strings.Contains(warnings, want) || want == "" && warnings != "" {
		o.Errorf("got the warnings %q, want %q", warnings, want)
	}
}

const shop = `{"web-site":{"contains":"Checkout","url":"http://shop.test/"}}`

func newShop(t *testing.T) *owners {
	o := newOwners(t)
	o.edit(importing(`{nodes: [{id: shop, templates: `+shop+`}], scopes: [{id: WEB}]}`, false))
	o.want("shop", shop)
	return o
}

func TestWriteThatDoesNotNameTemplatesLeavesThem(t *testing.T) {
	for name, edit := range map[string]func(*node.Edit) error{
		"other scopes":       func(e *node.Edit) error { return e.Join("shop", []futago.FacilityID{"WEB"}) },
		"only a description": importing(`nodes: [{id: shop, description: new}]`, false),
		"a pruning import":   importing(`nodes: [{id: shop}]`, true),
		"a table": func(e *node.Edit) error {
			return e.ImportCSV(strings.NewReader("id,scopes,variable.url\nshop,WEB,\n"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := newShop(t)
			o.warned(o.edit(edit), "futago monitor drop web-site shop")
			o.want("shop", shop)
			before := o.entries
			o.edit(edit)
			if o.entries != before {
				t.Error("the second run wrote to the log")
			}
		})
	}
}

func TestExplicitRemovalsDropATemplate(t *testing.T) {
	for name, edit := range map[string]func(*node.Edit) error{
		"from the scope": func(e *node.Edit) error { return e.PutScope(futago.Scope{ID: "web-site"}) },
		"from the list":  importing(`nodes: [{id: shop, templates: {}}]`, false),
		"the node":       func(e *node.Edit) error { return e.Remove("shop") },
	} {
		t.Run(name, func(t *testing.T) {
			o := newShop(t)
			o.edit(edit)
			o.want("shop", "null")
			o.use("web-site", "shop", "", futago.TemplateValues{"url": "http://shop.test/"})
			o.want("shop", `{"web-site":{"url":"http://shop.test/"}}`)
		})
	}
}

func TestPauseOutlastsWrites(t *testing.T) {
	o := newShop(t)
	o.use("web-site", "blog", "", futago.TemplateValues{"url": "http://blog.test/"})
	o.use("web-site", "shop", templates.Pause, nil)
	o.edit(importing(`{nodes: [{id: shop, templates: {web-site: {url: "http://new.test/"}}}], scopes: [{id: web-site}]}`, false))
	o.want("shop", `{"web-site":{"paused":true,"url":"http://new.test/"}}`)
	o.want("blog", `{"web-site":{"url":"http://blog.test/"}}`)
	o.edit(importing(`{nodes: [{id: shop, templates: {web-site: {url: "http://new.test/"}}}], scopes: [{id: web-site, nodes: [blog]}]}`, false))
	o.want("shop", `{"web-site":{"paused":true,"url":"http://new.test/"}}`)
	o.edit(importing(`nodes: [{id: shop, templates: {web-site: {url: "http://new.test/", paused: no}}}]`, false))
	o.want("shop", `{"web-site":{"url":"http://new.test/"}}`)
}

// A script reads a node, changes the URL in one of its two places, and writes it back.
func TestVariableInTwoPlaces(t *testing.T) {
	const shopNode = `nodes: [{id: shop, variables: {url: "http://%s.test/"}, templates: {web-site: {url: "http://%s.test/"}}}]`
	o := newShop(t)
	o.warned(o.edit(importing(fmt.Sprintf(shopNode, "a", "shop"), false)), "state it once")
	o.want("shop", `{"web-site":{"url":"http://a.test/"}}`)
	o.warned(o.edit(importing(fmt.Sprintf(shopNode, "a", "b"), false)), "")
	o.want("shop", `{"web-site":{"url":"http://b.test/"}}`)
	_, err := o.tryEdit(importing(fmt.Sprintf(shopNode, "c", "d"), false))
	if futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("two new values: %v", err)
	}
	o.warned(o.edit(func(e *node.Edit) error {
		return e.ImportCSV(strings.NewReader("id,variable.URL\nshop,http://c.test/\n"))
	}), "variable URL of node shop has no effect")
}

func TestEqualValueIsNoChange(t *testing.T) {
	o := newShop(t)
	o.use("web-site", "shop", "", futago.TemplateValues{"every": "60s"})
	before := o.entries
	o.use("web-site", "shop", "", futago.TemplateValues{"every": "1m"})
	if o.entries != before {
		t.Error("1m has replaced 60s")
	}
}

func TestInvalidTemplatesChangeNothing(t *testing.T) {
	o := newShop(t)
	for list, want := range map[string]string{
		`{web-sit: {}}`:  "did you mean web-site",
		`{web-site: {}}`: "has no variable url",
		`{web-site: {url: "http://user:secret@a.test/"}}`:       "without credentials",
		`{ping: {}, web-site: {url: "http://a.test/", x: 1}}`:   "has no parameter",
		`{web-site: {url: "http://a.test/", slow_ms: slow}}`:    "not a valid",
		`{web-site: {url: "http://a.test/", paused: sometime}}`: "neither true nor false",
	} {
		_, err := o.tryEdit(importing(`nodes: [{id: good, templates: {ping: {}}}, {id: bad, templates: `+list+`}]`, false))
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", list, err)
		}
	}
}

func TestSharedMonitorKeepsUnnamedNodes(t *testing.T) {
	const page = `{"name":"web-page","on":"web-site","http":{"url":"{{node.url}}"}%s}`
	const plain = `{"web-site":{"url":"http://shop.test/"}}`
	for _, c := range []struct{ uses, ifMatch, want, warning string }{
		{``, "", shop, "keeps the own values and pauses of shop"},
		{`,"uses":[{"node":"blog","paused":true}]`, "", shop, "keeps the own values"},
		{`,"uses":[{"node":"shop"}]`, "", plain, ""},
		{`,"uses":[]`, "", plain, ""},
		{``, "*", plain, ""},
	} {
		o := newShop(t)
		o.AddNodes("blog")
		o.warned(o.setMonitor(fmt.Sprintf(page, c.uses), c.ifMatch), c.warning)
		o.want("shop", c.want)
	}
}

func TestFixedAddressOfSharedMonitor(t *testing.T) {
	o := newOwners(t)
	o.AddNodes("a", "b", "c")
	o.warned(o.use("ping", "a", "", nil), "")
	monitors, err := monitoring.Monitors.All(t.Context(), o.Records())
	o.Must(err)
	m := monitors[0]
	m.Ping.Host = "192.0.2.1"
	doc, _ := json.Marshal(m)
	o.warned(o.setMonitor(string(doc), ""), "checks one fixed address")
	o.warned(o.use("ping", "b", "", nil), "checks one fixed address")
	o.warned(o.edit(importing(`nodes: [{id: c, templates: {ping: {}}}]`, false)), "checks one fixed address")
}

// Two clients store the plans that they have fetched from an empty cluster.
func TestPlanOfAnEmptyRepositoryHasAPrecondition(t *testing.T) {
	o := newOwners(t)
	web, err := templates.Find(templates.All(nil), "web-site")
	o.Must(err)
	empty := templates.Site{Index: o.Replica().Machine.Index()}
	for i, want := range []futago.Code{"", futago.CodeConflict} {
		plan, err := web.Plan(empty, templates.Request{Names: []string{fmt.Sprint("s", i)}, Values: map[string]string{"url": "http://a.test/"}})
		o.Must(err)
		doc, _ := json.Marshal(plan.Repository)
		_, err = o.tryEdit(importing(string(doc), false))
		if futago.CodeOf(err) != want {
			t.Errorf("plan %d: got %v, want %q", i, err, want)
		}
	}
}

// Whatever a node had, it has what it names afterwards. No other node changes, and a repetition changes nothing.
func TestRandomListsOfTemplates(t *testing.T) {
	choices := map[string][]futago.TemplateValues{
		"web-site":   {{"url": "http://a.test/"}, {"url": "http://b.test/", "contains": "true"}, {"url": "http://a.test/", "slow_ms": "900", "insecure": "true"}},
		"ping":       {{}},
		"linux-host": {{}, {"disk_warning": "70"}, {"disk_warning": "75", "cpu_warning": "85"}},
		"own":        {{}, {"port": "81"}},
	}
	withCopies := []futago.TemplateValues{{"confirm": "3"}, {"confirm": "4", "port": "82"}}
	names := []string{"linux-host", "own", "ping", "web-site"}
	for seed := range uint64(2) {
		o, r := newOwners(t), rand.New(rand.NewPCG(seed, 1))
		o.Set(templates.Templates, `{"name":"own","down":"own-port","monitors":[{"name":"own-port","confirm":2,"tcp":{"port":80}}],
			"parameters":[{"name":"port","sets":["own-port.tcp.port"]},{"name":"confirm","sets":["own-port.confirm"]}]}`)
		have := map[futago.FacilityID]futago.NodeTemplates{}
		for step := range 25 {
			var nodes []futago.Node
			for _, id := range []futago.FacilityID{"a", "b", "ping"} { // one has the name of a template
				n := futago.Node{ID: id, Description: fmt.Sprint(step), Templates: futago.NodeTemplates{}}
				for _, name := range names {
					values := choices[name]
					if name == "own" && id == "b" {
						values = withCopies
					}
					if r.IntN(3) > 0 {
						n.Templates[name] = values[r.IntN(len(values))]
					}
				}
				if r.IntN(3) > 0 || step == 0 {
					have[id] = n.Templates
				} else {
					n.Templates = nil
				}
				nodes = append(nodes, n)
			}
			write := func(e *node.Edit) error { return e.Import(futago.Repository{Nodes: slices.Clone(nodes)}, false) }
			o.edit(write)
			for id, want := range have {
				got := o.of(id)
				if len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
					t.Fatalf("seed %d, step %d: node %s has %v, want %v", seed, step, id, got, want)
				}
			}
			before := o.entries
			o.edit(write)
			if o.entries != before {
				t.Fatalf("seed %d, step %d: the repetition wrote to the log", seed, step)
			}
		}
	}
}
