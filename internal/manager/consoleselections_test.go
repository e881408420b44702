package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/display"
)

// TestConsoleSelections acts on more nodes than one request or silence takes, and sees what each action ends.
func TestConsoleSelections(t *testing.T) {
	c, _ := newEverydaySite(t)
	c.admin.do(200, "PUT", "monitors/port", `{"name":"port","on":"sw1","every":"1s","confirm":1,"tcp":{"port":1}}`)
	c.pauseFromItsPage()
	c.silenceManyNodes()
	c.removeSeveralNodes()
	c.useAHugeSelection()
}

func (c *consoleSite) pauseFromItsPage() {
	c.admin.awaitAlerts("name=port", 1, (*alert.Alert).Open)
	c.Open(c.base + "/monitors/port")
	c.Menu(".head", "[data-pause]", "Pause")
	c.See("#confirm li", "port on sw1")
	c.Click("#confirm button", "Yes")
	c.See("#situation .condition", "mai")
	c.inspectAll("paused-node", "/nodes/sw1")
	c.See("#monitors .empty", "The checks of this node are paused.")
	c.Click(`[data-end="monitors/port"]`, "Resume")
	c.See("#toasts", "Resumed port.")
	c.admin.awaitAlerts("name=port", 1, (*alert.Alert).Open)
}

func (c *consoleSite) selectAll(search string, count int) {
	c.t.Helper()
	c.Open(c.base + "/nodes?search=" + search)
	c.Click("[name=all]", "")
	c.Until(fmt.Sprintf(`document.querySelector("#node-form").textContent.replaceAll(",", "").includes("%d")`, count))
}

func (c *consoleSite) silenceManyNodes() {
	c.selectAll("sw", 200)
	c.Menu("#node-form", "[value=compare]", "")
	c.See("#toasts", "A graph compares up to 100 selected nodes.")
	c.Click("#node-form [value=silence]", "")
	c.Until(`document.querySelector("#silence-form [name=on]").value === "Selected nodes: 200"`)
	c.Type("#silence-form [name=comment]", "new firmware")
	c.Inspect("silence-selection")
	c.Click("#silence-form [name=save]", "")
	c.See("#toasts", "Silenced from")
	nodes, _ := c.admin.do(200, "GET", "nodes?situation=true", "")
	if got := strings.Count(nodes, `"is":"silenced"`); got != 200 {
		c.t.Errorf("%d nodes are silenced, want 200", got)
	}

	c.admin.do(200, "PUT", "displays/noc", `{"name":"noc"}`)
	c.inspectAll("wall-situations", replyOf[display.Link](c.admin, "displays/noc/link").Path)
	c.See("#held-nodes .condition:has([data-is=silenced])", "sw1, sw2, sw3 and 197 more")
	c.See(`.cells .marked[href="/nodes/sw7"]`, "")
	c.Until(`!/firmware|\bmai\b/.test(document.getElementById("display").innerHTML)`)

	c.Open(c.base + "/silences")
	c.Click("[name=all]", "")
	c.Click("#end-form button", "")
	c.See("#confirm li", "new firmware")
	c.Inspect("end-silences")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Silences ended: 2")
}

func (c *consoleSite) removeSeveralNodes() {
	c.admin.do(200, "PUT", "jobs/reload", `{"id":"reload","jobs":[{"id":"a","on":"sw2","run":{"command":"true"}}]}`)
	c.admin.do(200, "PUT", "displays/public", `{"name":"public","services":[{"name":"A","on":"sw1"},{"name":"B","on":"sw3"}]}`)
	c.Open(c.base + "/nodes?search=sw&sort=id")
	c.Click("#pick-sw1", "")
	c.Click("#pick-sw2", "")
	c.Menu("#node-form", "[value=remove]", "")
	c.See("#confirm h2", "cannot be removed yet")
	c.See("#confirm li", `job unit "reload"`)
	c.Until(`!document.body.textContent.includes("--force")`)
	c.Click("#confirm button", "Close")

	c.admin.do(204, "DELETE", "jobs/reload", "")
	c.Menu("#node-form", "[value=remove]", "")
	c.See("#confirm li", "port on sw1")
	c.seeExactly("#confirm li:has(a)", "They are taken off this status page: public")
	c.See("#confirm li", "if they serve nothing else: port")
	c.Inspect("remove-nodes")
	c.admin.do(200, "GET", "nodes/sw1", "")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Nodes removed: 2")
	c.admin.do(404, "GET", "monitors/port", "")
}

func (c *consoleSite) useAHugeSelection() {
	const size = 2100
	var site futago.Repository
	for i := range size {
		site.Nodes = append(site.Nodes, futago.Node{ID: futago.FacilityID(fmt.Sprint("access", i)), Platform: "network"})
	}
	c.admin.importNodes(site)
	c.selectAll("access", size)
	c.Click("#node-form [data-open=to-scope]", "")
	c.Type("#to-scope [name=scope]", "WIFI")
	c.Eval(`document.querySelector("#to-scope form").requestSubmit()`)
	c.See("#toasts", fmt.Sprint("Nodes added to WIFI: ", size))

	c.admin.do(200, "PUT", "templates/idle", `{"name":"idle","monitors":[{"name":"idle-ping","ping":{},"disabled":true}]}`)
	c.selectAll("access", size)
	c.Click("#node-form [value=template]", "")
	c.Choose("#form [name=template]", "idle")
	c.Until(`!document.querySelector("#form [name=disk_warning]")`)
	c.Click("#save", "")
	c.Until(`location.pathname !== "/add/template" || !document.getElementById("save")`)
	if got := len(replyOf[futago.Scope](c.admin, "scopes/idle").Nodes); got != size {
		c.t.Errorf("%d nodes have the template, want %d", got, size)
	}

	c.selectAll("access", size)
	c.Menu("#node-form", "[data-open=from-scope]", "")
	c.Type("#from-scope [name=scope]", "WIFI")
	c.Eval(`document.querySelector("#from-scope form").requestSubmit()`)
	c.See("#toasts", fmt.Sprint("Nodes removed from WIFI: ", size))
}
