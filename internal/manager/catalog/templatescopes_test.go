package catalog_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/configdir"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

func (o *owners) wantMembers(scope futago.FacilityID, want string) {
	o.Helper()
	if got := o.members(scope); got != want {
		o.Errorf("scope %s has %s, want %s", scope, got, want)
	}
}

func (o *owners) wantChecks(want ...string) {
	o.Helper()
	if got := o.running(); !slices.Equal(got, want) {
		o.Errorf("these checks run: %q, want %q", got, want)
	}
}

// newBesideScope has the template own, and a job on the site's scope of that name.
func newBesideScope(t *testing.T, members string) declared {
	d := declared{owners: newOwners(t)}
	d.set(fmt.Sprintf(ownTemplate, 80))
	d.edit(importing(`{nodes: [{id: web1}, {id: db2}, {id: db3}], scopes: [{id: SHOP}, {id: own, nodes: `+members+`}]}`, false))
	d.setJob("rotate", "own")
	return d
}

func TestTemplateLeavesTheSitesScope(t *testing.T) {
	d := newBesideScope(t, "[web1]")
	d.warned(d.use("own", "db2", "", nil), "scope own is your own")
	d.wantChecks("db2 tcp 80")
	d.use("own", "web1", "", nil)
	d.use("own", "db2", templates.Drop, nil)
	d.edit(importing(`nodes: [{id: db3, templates: {own: {port: 81}}}]`, false))
	d.want("db3", `{"own":{"port":"81"}}`)
	d.wantMembers("own", "[web1]")
	d.warned(d.use("own", "web1", templates.Drop, nil), "")
	d.wantMembers("own", "[web1]")
	d.wantChecks("db3 tcp 81")
	d.edit(func(e *node.Edit) error { return e.Join("web1", []futago.FacilityID{"SHOP"}) })
	d.wantMembers("own", "[]")
}

func TestTemplateLeavesAnEmptyScopeWithAJob(t *testing.T) {
	d := newBesideScope(t, "[]")
	d.use("own", "db2", "", nil)
	d.wantMembers("own", "[]")
	d.wantChecks("db2 tcp 80")
}

func TestSharedScopeNamesWhatItExtends(t *testing.T) {
	d := newBesideScope(t, "[web1]")
	d.setRoute("team", `"on":["own"]`)
	d.use("own", "own", "", nil)
	warnings := d.use("own", "db2", "", nil)
	d.warned(warnings, `this adds db2 to scope own, and so extends job unit "rotate", route "team"`)
	d.wantChecks("db2 tcp 80", "web1 tcp 80")
	d.warned(d.use("own", "db2", "", nil), "")
}

func TestPlanOfFilesWarnsOfScopesOnce(t *testing.T) {
	for shared, want := range map[bool]string{false: "scope own is your own", true: `this adds db2 to scope own, and so extends job unit "rotate"`} {
		d := newBesideScope(t, "[web1]")
		if shared {
			d.use("own", "own", "", nil)
		}
		var warnings []string
		api := d.connect().WithWarnings(func(text string) { warnings = append(warnings, text) })
		plan, err := configdir.PlanFiles(t.Context(), api, map[string][]byte{"repository.yaml": []byte(`nodes: [{id: db2, templates: {own: {}}}]`)}, false)
		d.Must(err)
		d.warned(strings.Join(warnings, "\n"), want)
		d.Must(plan.Apply(t.Context()))
		if len(warnings) != 1 {
			t.Errorf("got the warnings %q", warnings)
		}
	}
}

func TestCommandStopsNoOtherNodesCheck(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(`{"name":"own-port-plain","on":"plain","confirm":2,"tcp":{"port":90},"from":{"template":"own","member":"own-port"}}`, "")
	d.AddNodes("further")
	d.use("own", "further", "", futago.TemplateValues{"port": "82"})
	d.wantChecks("copied tcp 80", "further tcp 82", "plain tcp 80", "plain tcp 90")
}

func TestStoredExemptionAndSharedScope(t *testing.T) {
	o := &owners{Solo: replicatest.NewSoloFrom(t, replicatest.StoredV7)}
	o.Must(o.Propose(command.Of(entry.RaiseVersion{To: clusterversion.Floor})))
	doubts := func() (texts []string) {
		survey, err := catalog.Survey(t.Context(), o.Replica())
		o.Must(err)
		for _, f := range survey.DoubtfulExemptions() {
			texts = append(texts, fact.Text(f))
		}
		return texts
	}
	o.warned(strings.Join(doubts(), "\n"), "monitor shop-port is disabled for node h3, whose copy shop-port-h3 checks another target")
	o.warned(o.use("nginx", "h4", "", nil), `this adds h4 to scope nginx, and so extends job unit "rotate"`)
	m := declared{owners: o}.monitor("shop-port-h3")
	m.From.Replaces = true
	doc, _ := json.Marshal(m)
	o.setMonitor(string(doc), "")
	if left := doubts(); slices.ContainsFunc(left, func(text string) bool { return strings.Contains(text, "h3") }) {
		t.Errorf("the copy is meant, and the findings are %q", left)
	}
}

func TestMovingAMonitorAwayAndBackLeavesOneCheck(t *testing.T) {
	for _, inFile := range []bool{false, true} {
		d := newDeclared(t)
		api, before := d.connect(), d.running()
		for _, on := range []string{"plain", "own", "own"} {
			doc := fmt.Sprintf(`{"name":"own-port","on":%q,"confirm":2,"tcp":{"port":80}}`, on)
			if inFile {
				d.applyTwice(api, map[string][]byte{"monitors.yaml": []byte(doc)}, false)
			} else {
				d.setMonitor(doc, "")
			}
		}
		d.wantChecks(before...)
		d.wantSameValues()
		d.stores(monitoring.Monitors, "own-port-own", "")
		d.stores(alert.Dependencies, "own", `"alerts":["own-port"]`)
	}
}

func TestMovedMonitorThatARouteNamesStays(t *testing.T) {
	d := newDeclared(t)
	d.setMonitor(`{"name":"own-port","on":"plain","tcp":{"port":80}}`, "")
	d.setRoute("team", `"alerts":["own-port-own"]`)
	d.warned(d.setMonitor(`{"name":"own-port","on":"own","tcp":{"port":80}}`, ""), "checks own again, and so does own-port-own")
}

func renamedFiles(name string) map[string][]byte {
	return map[string][]byte{
		"templates.yaml":  []byte(strings.Replace(fmt.Sprintf(ownTemplate, 80), `"own"`, `"`+name+`"`, 1)),
		"repository.yaml": fmt.Appendf(nil, `nodes: [{id: plain, templates: {%s: {}}}, {id: valued, templates: {%[1]s: {port: 81}}}, {id: copied, templates: {%[1]s: {confirm: 3}}}]`, name),
	}
}

func TestRenamedTemplateKeepsItsMonitorsNames(t *testing.T) {
	for _, name := range []string{"mq", "queue"} { // before and after the old name
		for _, withFile := range []bool{false, true} {
			d := newDeclared(t)
			d.setRoute("team", `"alerts":["own-port","own-port-copied"]`)
			files := renamedFiles(name)
			if withFile {
				files["monitors.yaml"] = nil
			}
			d.warned(strings.Join(d.applyTwice(d.connect(), files, true), "\n"), "the overrides and pauses of valued end with template own")
			d.wantChecks("copied tcp 80", "plain tcp 80", "valued tcp 81")
			d.stores(monitoring.Monitors, "own-port", `"on":"`+name+`"`)
			d.stores(monitoring.Monitors, "own-port-copied", `"template":"`+name+`"`)
			d.stores(alert.Dependencies, name, `"alerts":["own-port"]`)
			d.stores(alert.Dependencies, "own", "")
			d.stores(alert.Dependencies, "own-copied", "")
			if d.hasScope("own") || len(d.monitors()) != 2 {
				t.Errorf("the old scope stays, or there are further monitors: %+v", d.monitors())
			}
		}
	}
}

func TestRenameThatWouldEmptyARouteIsRefused(t *testing.T) {
	d := newDeclared(t)
	d.setRoute("team", `"on":["own"]`)
	_, err := configdir.PlanFiles(t.Context(), d.connect(), renamedFiles("mq"), true)
	if err == nil || !strings.Contains(err.Error(), `route "team"`) {
		t.Errorf("got %v, want an error that names the route", err)
	}
}

func TestPrunedTemplateDoesNotSayThatItsMonitorsStay(t *testing.T) {
	d := newDeclared(t)
	warnings := d.applyTwice(d.connect(), map[string][]byte{"repository.yaml": []byte(`{nodes: []}`), "templates.yaml": []byte("[]")}, true)
	if text := strings.Join(warnings, "\n"); strings.Contains(text, "stay as they are") || len(d.monitors()) > 0 {
		t.Errorf("got the warnings %q, and the monitors %+v", text, d.monitors())
	}
}

func TestOlderExportSparesNewMembers(t *testing.T) {
	for _, withOrigins := range []bool{false, true} {
		d := declared{owners: newOwners(t)}
		d.AddNodes("n")
		first := `{"name":"linux-cpu","on":"linux-host","cpu":{},"from":{"template":"linux-host","member":"linux-cpu","version":"1"}}`
		d.edit(importing(`scopes: [{id: linux-host, nodes: [n]}]`, false))
		d.setMonitor(first, "")
		d.update(templates.TemplateUpdate{Template: "linux-host", Restore: true})
		d.stores(monitoring.Monitors, "linux-memory", `"memory"`)
		if !withOrigins {
			first = `{"name":"linux-cpu","on":"linux-host","cpu":{}}`
		}
		d.applyTwice(d.connect(), map[string][]byte{"monitors.yaml": []byte(first)}, true)
		d.stores(monitoring.Monitors, "linux-raid", `"raid"`)
		d.stores(monitoring.Monitors, "linux-memory", "") // the first version has it, so it was deleted from the file
	}
}

func TestEditedMonitorOfAnExportWins(t *testing.T) {
	d := newDeclared(t)
	m := d.monitor("own-port")
	m.Confirm = 9
	doc, _ := json.Marshal(m)
	files := map[string][]byte{"monitors.yaml": doc, "templates.yaml": fmt.Appendf(nil, ownTemplate, 90)}
	d.warned(strings.Join(d.applyTwice(d.connect(), files, false), "\n"), "do not follow template own, because the files define them: monitors/own-port")
	d.wantChecks("copied tcp 90", "plain tcp 80")
}

func useOfDatabase(use, port string, password resource.Secret) templates.TemplateIntent {
	return templates.TemplateIntent{
		Template: "postgresql", Names: []string{"db3"}, Use: use, Values: futago.TemplateValues{"port": futago.TemplateValue(port)},
		Account: &monitoring.Login{User: "futago", Password: password},
	}
}

func TestRemovalsNameTheCredentialsThatTheyLeave(t *testing.T) {
	d := declared{owners: newOwners(t)}
	d.AddNodes("db3")
	d.intend(useOfDatabase("", "5432", "first"))
	d.warned(d.intend(useOfDatabase("5433", "5433", "second")), "")
	d.stores(alert.Dependencies, "postgresql-db3-5433", `"alerts":["postgresql-connections-db3-5433"]`)
	drop := templates.TemplateIntent{Template: "postgresql", Names: []string{"db3"}, Action: templates.Drop}
	d.setMonitor(`{"name":"orders","on":"db3","sql":{"driver":"postgres","query":"SELECT 1 AS n"}}`, "")
	if warnings := d.intend(drop); strings.Contains(warnings, "credential") {
		t.Errorf("another monitor takes the account, and the warnings are %q", warnings)
	}
	drop.Use = "5433"
	d.warned(d.intend(drop), "run futago node set db3 --credential 'postgres-db3' && futago credential remove postgres-db3-5433")
	d.stores(monitoring.Credentials, "postgres-db3-5433", `"use":"5433"`)
	d.warned(d.edit(func(e *node.Edit) error { return e.Remove("db3") }), "futago credential remove postgres-db3-5433 && futago credential remove postgres-db3")
}

func TestNamedUseIsRefusedWhereItCannotWork(t *testing.T) {
	d := newBesideScope(t, "[web1]")
	for want, in := range map[string]templates.TemplateIntent{
		"not for a scope":      {Template: "own", Names: []string{"SHOP"}, Use: "two"},
		"is not a valid name":  {Template: "own", Names: []string{"db2"}, Use: "a b"},
		"can use it only once": {Template: "web-site", Names: []string{"db2"}, Use: "two"},
		"as own (two)":         {Template: "own", Names: []string{"db2"}, Use: "two", Action: templates.Drop},
	} {
		if _, err := d.Editor().UseTemplate(t.Context(), in); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestRemovedNodeThatARuleBringsBack(t *testing.T) {
	for subnet, want := range map[string]string{"192.0.2.0/24": "futago agents remove a1, and run futago agent uninstall", "198.51.100.0/24": ""} {
		o := newOwners(t)
		o.AddNodes("old1")
		o.store(kinds.Registration, `{"revision":0,"rules":[{"subnet":%q}]}`, subnet)
		agents := func(context.Context) ([]futago.AgentStatus, error) {
			return decode[[]futago.AgentStatus](t, `[{"id":"a1","connected":true,"host_names":["old1"],"addresses":["192.0.2.7"],"platform":"linux","serves":["old1"]}]`), nil
		}
		warnings, err := o.request(func(editor catalog.Editor) error {
			editor.Agents = agents
			_, err := editor.ChangeRepository(o.Context(), func(e *node.Edit) error { return e.Remove("old1") })
			return err
		})
		o.Must(err)
		o.warned(warnings, want)
	}
}

func TestOlderExportUndoesNoUpgrade(t *testing.T) {
	const disk = `{"name":"linux-disk","on":"linux-host","disk":{},%s"thresholds":{"used_percent":{"warning":80,"critical":90,"recover":78},
		"inodes_percent":{"warning":80,"critical":90,"recover":78}}}`
	const origin = `"from":{"template":"linux-host","member":"linux-disk","version":"1"},`
	for _, fields := range []string{"", origin, origin + `"every":"7m",`} {
		d := declared{owners: newOwners(t)}
		d.AddNodes("n")
		d.use("linux-host", "n", "", nil)
		d.applyTwice(d.connect(), map[string][]byte{"monitors.yaml": fmt.Appendf(nil, disk, fields)}, false)
		d.stores(monitoring.Monitors, "linux-disk", `"tmp":true`)
		if strings.Contains(fields, "every") {
			d.stores(monitoring.Monitors, "linux-disk", `"every":"7m0s"`)
		}
	}
}
