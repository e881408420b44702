package catalog_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
)

func TestHandWrittenMonitorTakesATemplatesName(t *testing.T) {
	for name, doc := range map[string]string{
		"another target": `{"name":"own-port","on":"plain","tcp":{"port":7}}`,
		"another type":   `{"name":"own-port","on":"own","ping":{}}`,
	} {
		for _, inFile := range []bool{false, true} {
			t.Run(fmt.Sprint(name, " in a file: ", inFile), func(t *testing.T) {
				d := newDeclared(t)
				api := d.connect()
				if inFile {
					d.applyTwice(api, map[string][]byte{"monitors.yaml": []byte(doc)}, true)
				} else {
					d.warned(d.setMonitor(doc, ""), "template own on own continues as own-port-own")
				}
				if mine := d.monitor("own-port"); mine.From != nil || mine.Uses != nil {
					t.Errorf("the site's monitor has the origin %+v and the uses %+v", mine.From, mine.Uses)
				}
				d.stores(alert.Dependencies, "own", `"alerts":["own-port-own"]`)
				d.applyTwice(api, map[string][]byte{"monitors.yaml": []byte("[]")}, true)
				d.stores(monitoring.Monitors, "own-port", "")
				d.stores(monitoring.Monitors, "own-port-own", `"tcp":{"port":80}`)
				d.wantSameValues()
			})
		}
	}
}

func TestMonitorWithSecretsKeepsItsName(t *testing.T) {
	d := declared{owners: newShop(t)}
	d.Must(d.setSite("shop", templates.TemplateIntent{HTTP: login("open sesame")}))
	_, err := d.Editor().Change(t.Context(), monitoring.Monitors, func(context.Context) (resource.Change, error) {
		return resource.Change{Set: []json.RawMessage{json.RawMessage(`{"name":"web-page","on":"WEB","ping":{}}`)}}, nil
	})
	d.refused(err, "give your monitor another name")
	d.want("shop", shop)
}

const overriddenPort = `{"name":"own-port","on":"own","confirm":2,"tcp":{"port":80},"overrides":[{"on":"plain","thresholds":{"latency_ms":{"warning":5}}}]}`

func TestRenamedMemberAndParameterKeepValuesAndOverrides(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(overriddenPort, "")
	renamer := strings.NewReplacer("own-port", "own-tcp", `"name":"port"`, `"name":"tcp_port"`, `"name":"confirm"`, `"name":"tries"`)
	d.warned(d.set(renamer.Replace(fmt.Sprintf(ownTemplate, 80))), "")
	d.want("valued", `{"own":{"paused":true,"tcp_port":"81"}}`)
	d.want("copied", `{"own":{"tries":"3"}}`)
	d.stores(monitoring.Monitors, "own-tcp", `{"on":"plain","thresholds":{"latency_ms":{"warning":5}}}`)
}

func TestValuesAndOverridesThatCannotMoveAreNamed(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(overriddenPort, "")
	warnings := d.set(`{"name":"own","monitors":[{"name":"one","tcp":{"port":80}},{"name":"two","tcp":{"port":80}}]}`)
	d.warned(warnings, "values of parameter port for valued")
	d.warned(warnings, "values of parameter confirm for copied")
	d.warned(warnings, "removes monitor own-port with its overrides and settings for plain")
}

func TestUpdateRestoresRemovedMembers(t *testing.T) {
	d := newDeclared(t)
	d.set(definition{member: "own-port", parameter: "port", port: 80, second: 90}.json("own"))
	d.setMonitor(`{"name":"own-port","on":"own","confirm":7,"tcp":{"port":80}}`, "")
	d.removeMonitor("second")
	d.warned(d.update(templates.TemplateUpdate{Template: "own"}), "run futago template update own --restore")
	d.stores(monitoring.Monitors, "second", "")
	d.update(templates.TemplateUpdate{Template: "own", Restore: true})
	d.stores(monitoring.Monitors, "second", `"overrides":[{"on":"copied","disabled":true}],"uses":[{"node":"valued","paused":true}]`)
	d.stores(monitoring.Monitors, "own-port", `"confirm":7`)
}

func TestExportWithANewMemberOnANewCluster(t *testing.T) {
	d := declared{owners: newOwners(t)}
	d.applyTwice(d.connect(), map[string][]byte{
		"repository.yaml": []byte(`{nodes: [{id: n, templates: {own: {}}}], scopes: [{id: own}]}`),
		"templates.yaml":  []byte(definition{member: "first", parameter: "port", port: 80, second: 90}.json("own")),
		"monitors.yaml":   []byte(`{name: first, on: own, confirm: 2, tcp: {port: 80}, from: {template: own, member: first, name: first, version: abc}}`),
	}, true)
	d.stores(monitoring.Monitors, "second", `"port":90`)
}

func TestMonitorsOfARemovedTemplateCanBeDropped(t *testing.T) {
	d := newDeclared(t)
	_, err := d.send(func(editor catalog.Editor) error {
		editor.Request.Assumed = []resource.Target{templates.Planned}
		_, err := editor.Change(d.Context(), templates.Templates, func(context.Context) (resource.Change, error) { return resource.Change{Remove: "own"}, nil })
		return err
	})
	d.Must(err)
	d.use("own", "copied", templates.Drop, nil)
	d.stores(monitoring.Monitors, "own-port-copied", "")
}

func TestPruningWithEmptyLists(t *testing.T) {
	d := newDeclared(t)
	d.applyTwice(d.connect(), map[string][]byte{"repository.yaml": []byte(`{nodes: [], scopes: []}`)}, true)
	if left := d.monitors(); len(left) > 0 || d.hasScope("own") {
		t.Errorf("the scope or these monitors stay: %+v", left)
	}
}
