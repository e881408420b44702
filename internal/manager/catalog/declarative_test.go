package catalog_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
)

// declared is a site whose client declares state.
type declared struct {
	*owners
	released, force bool
}

func (d declared) send(change func(catalog.Editor) error) (string, error) {
	return d.request(func(editor catalog.Editor) error {
		r := editor.Request
		r.Declarative, r.Force = !d.released, d.force
		return change(editor)
	})
}

func (d declared) template(c resource.Change) (string, error) {
	return d.send(func(editor catalog.Editor) error {
		_, err := editor.Change(d.Context(), templates.Templates, func(context.Context) (resource.Change, error) { return c, nil })
		return err
	})
}

func (d declared) set(doc string) string {
	d.Helper()
	warnings, err := d.template(resource.Change{Set: []json.RawMessage{json.RawMessage(doc)}})
	d.Must(err)
	return warnings
}

func (d declared) removeNode(id futago.FacilityID) error {
	_, err := d.send(func(editor catalog.Editor) error {
		_, err := editor.ChangeRepository(d.Context(), func(e *node.Edit) error { return e.Remove(id) })
		return err
	})
	return err
}

// stores checks the stored JSON of an object. An empty text means that it does not exist.
func (d declared) stores(k resource.Kind, name, want string) {
	d.Helper()
	doc, err := d.Records().Get(d.Context(), k.Describe().Class, name)
	d.Must(err)
	if !strings.Contains(string(doc), want) || (want == "") != (doc == nil) {
		d.Errorf("%s is %s, want %s", name, doc, want)
	}
}

func (d declared) refused(err error, want string) {
	d.Helper()
	if futago.CodeOf(err) != futago.CodeConflict || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "--") {
		d.Errorf("got %v, want a conflict with %q", err, want)
	}
}

func (d declared) hasScope(id futago.FacilityID) bool {
	_, found := d.Replica().Machine.Index().Scope(id)
	return found
}

const ownTemplate = `{"name":"own","down":"own-port","monitors":[{"name":"own-port","confirm":2,"tcp":{"port":%d}}],
	"parameters":[{"name":"port","sets":["own-port.tcp.port"]},{"name":"confirm","sets":["own-port.confirm"]}]}`

// newDeclared has a node with the defaults, one with its own value, and one with copies.
func newDeclared(t *testing.T) declared {
	d := declared{owners: newOwners(t)}
	d.warned(d.set(fmt.Sprintf(ownTemplate, 80)), "")
	d.edit(importing(`nodes: [{id: plain, templates: {own: {}}}, {id: valued, templates: {own: {port: 81, paused: true}}}, {id: copied, templates: {own: {confirm: 3}}}]`, false))
	return d
}

func (d declared) wantSameValues() {
	d.Helper()
	d.want("plain", `{"own":{}}`)
	d.want("valued", `{"own":{"paused":true,"port":"81"}}`)
	d.want("copied", `{"own":{"confirm":"3"}}`)
}

func TestMonitorsFollowTheirTemplate(t *testing.T) {
	d := newDeclared(t)
	d.warned(d.set(fmt.Sprintf(ownTemplate, 90)), "")
	d.stores(monitoring.Monitors, "own-port", `"confirm":2,"tcp":{"port":90}`)
	d.stores(monitoring.Monitors, "own-port-copied", `"confirm":3,"tcp":{"port":90}`)
	d.wantSameValues()

	renamed := strings.ReplaceAll(fmt.Sprintf(ownTemplate, 91), "own-port", "own-tcp")
	d.warned(d.set(renamed), "")
	d.stores(monitoring.Monitors, "own-port", "")
	d.stores(monitoring.Monitors, "own-port-copied", "")
	d.stores(monitoring.Monitors, "own-tcp", `"tcp":{"port":91},"overrides":[{"on":"copied","disabled":true}]`)
	d.stores(alert.Dependencies, "own", `"alerts":["own-tcp"]`)
	d.stores(alert.Dependencies, "own-copied", `"alerts":["own-tcp-copied"]`)
	d.wantSameValues()
}

func TestEditsOfATemplatesMonitor(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(`{"name":"own-port","on":"own","confirm":2,"every":"5m","tcp":{"port":70}}`, "")
	d.warned(d.set(fmt.Sprintf(ownTemplate, 80)), "monitor own-port keeps its edits of every, tcp.port")
	d.stores(monitoring.Monitors, "own-port", `"port":70`)
	d.warned(d.set(fmt.Sprintf(ownTemplate, 90)), "discards the edits of tcp.port in monitor own-port")
	d.stores(monitoring.Monitors, "own-port", `"every":"5m0s","confirm":2,"tcp":{"port":90}`)
	d.wantSameValues()
}

func TestMonitorsFollowWithoutDeclarative(t *testing.T) {
	d := newDeclared(t)
	d.released = true
	d.warned(d.set(fmt.Sprintf(ownTemplate, 90)), "")
	d.stores(monitoring.Monitors, "own-port", `"port":90`)
	d.stores(monitoring.Monitors, "own-port-copied", `"port":90`)
	_, err := d.template(resource.Change{Remove: "own"})
	d.refused(err, "still monitors copied, plain, valued")
}

func TestRemovedTemplateLeavesNothing(t *testing.T) {
	for _, force := range []bool{false, true} {
		d := newDeclared(t)
		_, err := d.template(resource.Change{Remove: "own"})
		d.refused(err, "still monitors copied, plain, valued")
		if !force {
			d.Must(d.removeNode("copied"))
			d.edit(importing(`nodes: [{id: plain, templates: {}}, {id: valued, templates: {}}]`, false))
		}
		d.force = force
		_, err = d.template(resource.Change{Remove: "own"})
		d.Must(err)
		for _, suffix := range []string{"", "-copied"} {
			d.stores(monitoring.Monitors, "own-port"+suffix, "")
			d.stores(alert.Dependencies, "own"+suffix, "")
		}
		if d.hasScope("own") {
			t.Errorf("force %t: the scope stays", force)
		}
	}
}

func TestRemovedTemplateLeavesAScopeInUse(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(`{"name":"other","on":"own","ping":{}}`, "")
	d.force = true
	_, err := d.template(resource.Change{Remove: "own"})
	d.Must(err)
	d.stores(monitoring.Monitors, "other", `"on":"own","ping"`)
	if !d.hasScope("own") {
		t.Error("the scope is gone")
	}
}

func TestShippedTemplateTakesOver(t *testing.T) {
	d := declared{owners: newShop(t)}
	d.set(`{"name":"web-site","parameters":[{"name":"url","variable":true},{"name":"contains","sets":["web-page.http.contains"]}],
		"monitors":[{"name":"web-page","description":"ours","http":{"url":"{{node.url}}"}}]}`)
	d.stores(monitoring.Monitors, "web-page", `"description":"ours"`)
	warnings, err := d.template(resource.Change{Remove: "web-site"})
	d.Must(err)
	d.warned(warnings, "")
	d.stores(monitoring.Monitors, "web-page", `"thresholds"`)
	d.want("shop", shop)
}

// Every shipped template recognises its own monitors as unedited.
func TestShippedMonitorsHaveNoEdits(t *testing.T) {
	d := declared{owners: newOwners(t)}
	d.edit(importing(`{nodes: [{id: n}], scopes: [{id: S, nodes: [n]}]}`, false))
	for _, a := range templates.All(nil) {
		d.use(a.Name, "S", "", nil)
		doc, _ := json.Marshal(a.Template)
		d.warned(d.set(string(doc)), "")
	}
}

func TestDeclarativeRemovalOfANode(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(`{"name":"by-hand","on":"copied","ping":{}}`, "")
	d.Set(alert.Silences, `{"name":"s","on":["plain"],"until":"2090-01-01T00:00:00Z"}`)
	d.refused(d.removeNode("copied"), `monitor "by-hand" still uses node "copied"; change or remove the monitor first, or set force`)
	d.Must(d.removeNode("plain"))
	d.stores(alert.Silences, "s", "")
	d.force = true
	d.Must(d.removeNode("copied"))
	d.stores(monitoring.Monitors, "by-hand", "")
}
