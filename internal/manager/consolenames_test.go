package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
)

func (c *consoleSite) addSite(url, name string) {
	c.t.Helper()
	c.Open(c.base + "/add")
	c.Type("#form [name=url]", url)
	if name != "" {
		c.Fill("#form [name=name]", name)
	}
	c.Fill("#form [name=every]", "1s")
	c.Click("#save", "")
}

// TestConsoleNamesAndRemovals adds sites that differ only in their query, publishes them, and removes a site and a host.
func TestConsoleNamesAndRemovals(t *testing.T) {
	c := newSingleHost(t, browsertest.New(t))
	const id = "127.0.0.1-9"
	for i, name := range []string{"営業部", "総務部", ""} {
		query := fmt.Sprint("?p=", i)
		c.addSite("http://127.0.0.1:9/"+query, name)
		c.See("#uses", query)
	}
	c.admin.stores("nodes/"+id, "営業部")
	c.admin.stores("nodes/"+id+"-2", "総務部")
	c.admin.do(200, "GET", "nodes/"+id+"-3", "")
	for _, taken := range []string{"営業部", id + "-2"} {
		c.addSite("http://127.0.0.1:9/other", taken)
		c.See("#form p.warn", taken+" exists already")
	}

	down := c.admin.awaitAlerts("on="+id, 1, (*alert.Alert).Open)[0]
	c.inspectAll("named-alerts", "/alerts")
	c.See(".alerts td.node", "営業部")
	c.inspectAll("named-nodes", "/nodes")
	c.See(".nodes td.main", "総務部")
	c.admin.do(200, "POST", "template-uses", `{"template":"web-site","names":["`+id+`"],"action":"pause"}`)
	c.admin.await(fmt.Sprint("alerts/", down.ID), "the checks of this node were paused")

	c.inspectAll("new-status-page", "/config?kind=displays&new")
	c.wantNone("#reveals", "the warning of a wall screen")
	c.inspectAll("new-wall", "/config?kind=displays&new&wall")
	c.See("#reveals", "internal URLs")
	c.Type("#form [name=name]", "office")
	c.Click("#save", "")
	c.See("#display-link", "/display/office")
	c.admin.do(200, "PUT", "displays/public", fmt.Sprintf(`{"name":"public","services":[{"name":"A","on":"%s"},{"name":"B","on":"%[1]s-2"}]}`, id))
	c.inspectAll("status-pages", "/config?kind=displays")
	c.See("#objects tr:has(a[href$=office])", "Wall screen")
	c.See("#objects tr:has(a[href$=public])", "Status page for customers")

	c.Open(c.base + "/nodes/" + id + "-2")
	c.Menu("#health .head", "#remove-node", "")
	c.seeExactly("#confirm li:has(a)", "It is taken off this status page: public")
	c.See("#confirm li", "closes these open alerts")
	c.See("#confirm", "This ends the graphs and availability of "+id+"-2, which another name would not continue")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed 総務部")
	c.useDisplayNames()

	_, start := c.admin.s.enrolMonitored(t, c.admin.at)
	start()
	c.admin.await("agents", `"connected":true`)
	c.admin.do(200, "POST", "template-uses", `{"template":"linux-host","names":["n1"]}`)
	c.inspectAll("host", "/nodes/n1")
	c.See("#uses button", "Stop these checks")
	_, header := c.admin.do(204, "DELETE", "nodes/n1?dry_run=true", "")
	warnings := strings.Join(header.Values("Futago-Warning"), ", ")
	if strings.Contains(warnings, "without nodes") {
		t.Errorf("a template's scope is warned about: %s", warnings)
	}
	c.Menu("#health .head", "#remove-node", "")
	c.See("#confirm", "futago agents remove n1")
	c.Inspect("remove-host")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed n1")
	c.admin.do(404, "GET", "nodes/n1", "")
	c.removeDisconnectedHost()
}

// removeDisconnectedHost finds an agent that is not running by its short host name, although its node has the FQDN.
func (c *consoleSite) removeDisconnectedHost() {
	c.t.Helper()
	s := c.admin.s
	c.admin.do(200, "PUT", "nodes/store", `{"id":"store","platform":"linux","host_names":["db7.example.com"]}`)
	token := s.agentToken(c.admin.at, map[string][]futago.FacilityID{})
	_, err := identity.Enrol(c.t.Context(), identity.Enrolment{Dir: c.t.TempDir(), Name: "stopped-agent", HostNames: []string{"db7"}, Token: token})
	s.must(err)
	c.admin.await("agents", `"may_serve":["store"]`)
	c.Open(c.base + "/nodes/store")
	c.Click("#node-tabs a", "Settings")
	c.See("#agent", "stopped-agent")
	c.wantNone("#agent tr:nth-child(3)", "details that the agent has never reported")
	c.inspectAll("disconnected-agent", "/nodes/store#tab-settings")
	c.Menu("#health .head", "#remove-node", "")
	c.See("#confirm", "futago agents remove stopped-agent")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed store")
}

// useDisplayNames adds a host under a name that is not a valid ID, and types that name into other forms.
func (c *consoleSite) useDisplayNames() {
	c.t.Helper()
	const name, unknown = "倉庫 サーバー #1", `there is no node or scope "倉庫 2"`
	c.Open(c.base + "/add/host")
	c.Type("#form [name=id]", name)
	c.Click("#save", "")
	c.See(".steps h2", "Run this on "+name)
	c.admin.stores("nodes/host", name)

	c.Open(c.base + "/config?kind=displays&new")
	c.Type("#form [name=name]", "お客様 status")
	c.Fill(".entry [name=on]", "倉庫 2")
	c.Click("#save", "")
	c.See("#form p.warn", unknown)
	c.Fill(".entry [name=on]", name)
	c.Click("#save", "")
	c.See("#display-link", "/display/status")
	c.wantNone("#peer-link", "a link to a second manager")
	c.admin.stores("displays/status", `"title":"お客様 status"`)
	c.admin.stores("displays/status", `{"name":"`+name+`","on":"host"}`)

	c.inspectAll("new-silence", "/silences?on=")
	c.Fill("#silence-form [name=on]", "倉庫 2")
	c.Click("#silence-form [name=save]", "")
	c.seeExactly("#silence-form .note", unknown)
	c.Fill("#silence-form [name=on]", name+", 営業部")
	c.Click("#silence-form [name=save]", "")
	c.See("#toasts", "Silenced from")
	c.admin.stores("silences", `"on":["host","127.0.0.1-9"]`)

	c.Open(c.base + "/timeline")
	c.Fill("main [name=on]", name)
	c.Eval(`document.querySelector("main [name=on]").form.requestSubmit()`)
	c.Until(`new URLSearchParams(location.search).get("on") === "host"`)
}

// TestConsoleLinksOfAPair opens a display by its link on the other manager.
func TestConsoleLinksOfAPair(t *testing.T) {
	c := newConsoleSite(t)
	c.admin.do(200, "PUT", "displays/noc", `{"name":"noc","title":"Osaka"}`)
	remote{c.admin.s, c.admin.at.Peer(), c.admin.authorization}.await("displays", "Osaka")
	c.inspectAll("pair-links", "/config?kind=displays&name=noc")
	c.See("#peer-link", "/display/noc")
	c.Until(`document.getElementById("peer-link").origin !== location.origin`)
	c.Open(strings.Trim(c.Eval(`document.getElementById("peer-link").href`), `"`))
	c.See("h1", "Osaka")
}
