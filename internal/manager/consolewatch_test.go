package manager_test

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/alert"
)

func (c *consoleSite) checkOverview() {
	c.t.Helper()
	c.Open(c.base + "/")
	c.CompareNumbers()
}

// TestConsoleMonitoring does the daily tasks on alerts and nodes, and compares the pages' numbers with the API.
func TestConsoleMonitoring(t *testing.T) {
	c := newConsoleSite(t)
	c.admin.monitorServers(func(monitor string, node int) float64 {
		return float64(map[string]int{"disk": node*37%95 + 4, "cpu": node * 13 % 86, "memory": node*7%60 + 25}[monitor])
	})
	c.admin.do(200, "PUT", "rules/link", `{"name":"link","priority":"critical","event":{"pattern":"changed state to down"}}`)
	for i := 1; i <= 12; i++ {
		c.admin.s.sendAs(fmt.Sprintf("osa-sw%02d", i), "Interface <b>Gi0/1</b>, changed state to down", c.admin.at)
	}
	c.admin.awaitAlerts("on=OSAKA-SW", 12, (*alert.Alert).Open)
	c.admin.do(200, "PUT", "jobs/close", `{"id":"close","jobs":[{"id":"rates","on":"n1","run":{"command":"echo no rate for today >&2; exit 3"}}]}`)
	session := c.admin.start("close")
	c.admin.awaitAlerts("name=job-failed", 1, (*alert.Alert).Open)
	c.checkOverview()

	c.task("acknowledge a scope", 3, func() {
		c.Click(".scope-alerts a", "OSAKA-SW")
		c.Click("[name=all]", "")
		c.See("output.selected", "12 selected")
		c.Inspect("alerts-selected")
		c.Click("#alert-form button", "Acknowledge")
		c.See("#toasts", "Acknowledged: 12")
		c.See("#alerts", "No unhandled alerts")
		c.admin.awaitAlerts("priority=critical", 12, isAcknowledged)
	})
	c.Open(fmt.Sprint(c.base, "/alerts/", c.admin.awaitAlerts("on=OSAKA-SW", 12, isAcknowledged)[0].ID))
	c.offersToUndo("unacknowledge")
	c.task("find a failed job's output", 2, func() {
		c.Click("#alerts a", "job-failed")
		c.See("#story", "no rate for today")
		c.Click(".head a", "Job output")
		c.Until(fmt.Sprintf("location.pathname === '/%s'", session))
	})
	c.task("see an alert's graph, and silence it", 2, func() {
		c.Click("#alerts a", "/data")
		c.See("#graphs .u-legend", "%")
		c.offersToUndo("")
		c.Click("#alert-form button", "Silence")
		c.offersToUndo("unsilence")
		c.admin.awaitAlerts("name=disk", 1, (*alert.Alert).Silenced)
	})
	c.task("silence a scope for a night", 3, func() {
		c.Click("#node-grid a", "Nagoya")
		c.Click(".head a", "Silence")
		c.CompareNumbers()
		c.Type("[name=from]", "2098-12-26 23:00")
		c.Type("[name=until]", "6:00")
		c.Click("[name=save]", "")
		c.See("#silences", "2098-12-27 06:00")
		c.admin.await("silences", `"on":["NAGOYA"],"from":"2098-12-26T14:00:00Z","until":"2098-12-26T21:00:00Z"`)
	})
	c.task("find the fullest disks", 1, func() {
		c.Click("#top-disk a", "View all")
		c.CompareNumbers()
	})
	c.task("change one host's disk threshold", 3, func() {
		c.Type("#find", "tok-web03")
		c.Click("#suggestions div", "tok-web03")
		c.Click(`button[value="disk used_percent"]`, "")
		c.Type("[name=warning]", "70%")
		c.Inspect("threshold")
		c.Fill("#threshold [name=reach]", "all")
		c.See("#threshold-shared:not([hidden])", "210 nodes")
		c.Fill("#threshold [name=reach]", "node")
		c.Click("#threshold [name=save]", "")
		c.admin.await("monitors/disk", `"overrides":[{"on":"tok-web03","thresholds":{"used_percent":{"warning":70,"critical":90,"recover":68}}}]`)
	})
	c.checkOverview()
	c.Until(`document.querySelectorAll('.cells .handled[href*="-sw"]').length === 12`)
	c.checkLists()
	c.checkEdits()
	disk := c.admin.awaitAlerts("name=disk", 1, (*alert.Alert).Silenced)[0]
	for name, path := range map[string]string{
		"overview": "/", "wall": "/wall", "alerts": "/alerts?show=all&group=name", "alert": fmt.Sprint("/alerts/", disk.ID), "silences": "/silences?on=OSAKA",
		"nodes": "/nodes?scope=TOKYO", "node": "/nodes/" + disk.Node, "monitors": "/monitors", "monitor": "/monitors/disk",
	} {
		c.inspectAll("site-"+name, path)
	}
	c.Resize(390, 844)
	c.Open(c.base + "/")
	c.Until("document.querySelector('#alerts tbody tr').getBoundingClientRect().bottom < innerHeight")
	c.checkWall()
}

func (c *consoleSite) offersToUndo(verbs string) {
	c.t.Helper()
	c.Until(fmt.Sprintf("[...document.querySelectorAll('#alert-form [value^=un]')].filter(e => getComputedStyle(e).display !== 'none').map(e => e.value).join() === %q", verbs))
}

// checkLists uses the filter and the actions on a selection.
func (c *consoleSite) checkLists() {
	c.Open(c.base + "/nodes")
	c.Type("#search", "-web")
	c.See(".pager", "of 105")
	c.Click("[name=all]", "")
	c.Eval("scrollTo(0, 500); document.querySelector('main').addEventListener('renewed', () => window.renewed = true)")
	c.Until("window.renewed && scrollY === 500 && document.activeElement.value === '-web' && document.querySelectorAll('td :checked').length === 100")
	c.Click("td.tick input:not(#pick-osa-web35)", "")
	c.See("output.selected", "104 selected")
	c.Click("#node-form button", "Add to scope")
	c.Type("#to-scope [name=scope]", "FRONT")
	c.admin.do(200, "PUT", "scopes/FRONT", `{"id":"FRONT"}`)
	c.Eval(`{ const api = ui.api; ui.api = async (...a) => { // another edit comes just before the write
		if (a[0] === "PATCH") await (ui.api = api)("PUT", "/api/v1/scopes/FRONT", {id: "FRONT", name: "kept"});
		return api(...a) } }`)
	c.Click("#to-scope [name=save]", "")
	c.See("#toasts", "Nodes added to FRONT: 104")
	c.admin.stores("scopes/FRONT", "osa-web35", "kept")

	c.Menu(".head", "button", "Import")
	c.Eval(`{ const d = new DataTransfer(); d.items.add(new File(["\ufeffid;platform\r\nnew1;linux\r\n"], "nodes.csv"));
		Object.assign(document.querySelector("[name=file]"), {files: d.files}).dispatchEvent(new Event("change")) }`)
	c.See("#import pre", "new1: added")
	c.admin.do(404, "GET", "nodes/new1", "")
	c.Click("#import [name=save]", "")
	c.See("#toasts", "Changes: 1")
	c.admin.do(200, "GET", "nodes/new1", "")

	c.Open(c.base + "/monitors?sort=name")
	c.CompareNumbers()
	c.Click("#pick-memory", "")
	c.Click("#monitor-form button", "Pause")
	c.See("#confirm", "closes these open alerts without a recovery")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Monitors paused: 1")
	c.admin.await("monitors/memory", `"disabled":true`)
}
