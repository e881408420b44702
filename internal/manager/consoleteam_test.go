package manager_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/site/display"
)

func (c *consoleSite) pressEnter() {
	c.Call("Input.dispatchKeyEvent", `{"type":"keyDown","key":"Enter","code":"Enter","windowsVirtualKeyCode":13,"text":"\r"}`)
}

// TestConsoleTeam does the tasks of people who share a shift.
func TestConsoleTeam(t *testing.T) {
	c := newConsoleSite(t)
	r := c.admin
	r.monitorServers(func(_ string, node int) float64 { return float64(20 + node%40) })
	r.do(200, "PUT", "rules/link", `{"name":"link","event":{"pattern":"port down"}}`)
	r.do(200, "PUT", "rules/link", `{"name":"link","priority":"critical","event":{"pattern":"port down"}}`)
	r.do(200, "PUT", "dependencies/uplink", `{"name":"uplink","on":["osa-sw02"],"parents":["osa-sw01"]}`)
	r.s.sendAs("osa-sw02", "fan is slow", r.at)
	r.s.sendAs("osa-sw02", "port down", r.at)
	page := fmt.Sprint("/alerts/", r.awaitAlerts("name=link", 1, (*alert.Alert).Open)[0].ID)
	r.await("timeline", "dependencies/uplink")

	c.task("see what changed before an outage", 1, func() {
		c.Click("#alerts a", "link")
		c.See("#timeline .diff .added", "priority: critical")
		c.See("#timeline", "fan is slow")
	})
	c.Click("#timeline .kind-log a", "Details")
	c.Click(".head a", "Lines before and after")
	c.See("#events", "port down")
	c.checkNotes(page)
	c.checkTeamLists()
	c.checkOutput()
	for name, path := range map[string]string{"alert": page, "timeline": "/timeline?from=shift", "node": "/nodes/osa-sw02", "audit": "/audit?object=rules"} {
		c.inspectAll("team-"+name, path)
	}
	c.checkDisplaysAndDrafts(page)
}

func (c *consoleSite) checkNotes(page string) {
	c.Open(c.base + page)
	c.Type("[name=owner]", "ken")
	c.pressEnter()
	c.Type("[name=comment]", "vendor ticket 4711")
	c.pressEnter()
	c.See("#timeline .kind-note", "comment by mai: vendor ticket 4711")
	c.Until(`document.querySelector("#timeline tbody tr").matches(".own") && !!document.querySelector("#timeline .kind-note ~ .kind-log")`)
	c.admin.awaitAlerts("name=link", 0, isAcknowledged)
	c.Open(c.base + "/alerts?show=all&search=4711")
	c.See("#alerts .handling", "vendor ticket 4711")

	c.Open(c.base + page)
	c.Type("[name=owner]", "ken")
	c.Choose("[name=for]", "")
	c.Click("#alert-form button", "Acknowledge")
	c.See("#toasts", "Acknowledged: 1")
	c.admin.awaitAlerts("name=link", 1, func(a *alert.Alert) bool { return a.Ack != nil && a.Ack.Owner == "ken" && a.Ack.Until.IsZero() })
	c.Open(c.base + "/silences?on=OSAKA")
	c.Click("[name=save]", "")
	c.See("#silences [data-label=Author]", "mai")
	c.task("hand over", 2, func() {
		c.Click(".nav a", "Timeline")
		c.Click(".segments a", "Since my last shift")
		c.Until("location.search === '?from=shift'")
		c.See("#timeline .kind-silence", "mai")
		c.CompareNumbers()
	})
}

func (c *consoleSite) checkTeamLists() {
	c.Open(c.base + "/nodes/osa-sw02")
	c.Click("#topology a", "osa-sw01")
	c.See("#topology", "Behind it")
	for word, found := range map[string]string{"user": "Users", "mail": "Channels", "password": "Profile", "maintenance": "Silences"} {
		c.Type("#find", word)
		c.See("#suggestions", found)
	}
	c.Eval("document.cookie = 'futago-language=ja; path=/; secure'")
	c.Open(c.base + "/alerts?show=all&search=危険")
	c.See("#alerts", "osa-sw02")
	c.Eval("document.cookie = 'futago-language=en; path=/; secure'")

	c.Open(c.base + "/nodes?search=osa-sw1")
	c.Click("[name=all]", "")
	c.Click("#node-form button", "Edit")
	c.Type("#edit-nodes [name=variable]", "rack")
	c.Type("#edit-nodes [name=value]", "r7")
	c.Click("#edit-nodes [name=save]", "")
	c.See("#toasts", "Nodes updated: ")
	c.admin.stores("nodes/osa-sw11", `"rack":"r7"`)
	c.Click("#pick-osa-sw11", "")
	c.Menu("#node-form", "[value=remove]", "Remove")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Nodes removed: 1")
	c.admin.do(404, "GET", "nodes/osa-sw11", "")

	c.Open(c.base + "/monitors/disk")
	c.Menu(".head", "a", "Copy")
	c.Click("#save", "")
	c.See("#toasts", "Saved disk-copy.")
	c.admin.stores("monitors/disk-copy", "used_percent")
}

// checkOutput compares a run's live output with its stored output. The first line is Shift_JIS.
func (c *consoleSite) checkOutput() {
	gate := c.t.TempDir() + "/gate"
	command := `printf '\224\204\217\343\n\033[32mline <b>1\033[0m\n10%%\r50%%\r100%%\n'; until test -e ` + gate + `; do sleep 0.1; done`
	c.admin.do(200, "PUT", "jobs/colours", fmt.Sprintf(`{"id":"colours","jobs":[{"id":"one","on":"n1","run":{"command":%q}}]}`, command))
	c.Open(c.base + "/" + c.admin.start("colours") + "/jobs/one")
	const shown = `(e => e.textContent === '売上\nline <b>1\n100%%\n' && e.querySelector('.ansi-2').textContent === 'line <b>1')(document.querySelector('%s pre'))`
	c.Until(fmt.Sprintf(shown, "[data-run]"))
	c.admin.s.must(os.WriteFile(gate, nil, 0o600))
	c.Until(fmt.Sprintf(shown, "[data-terminal]"))
	c.Type("[data-terminal] input", "100")
	c.Until(`document.querySelector('[data-terminal] pre').innerText.trim() === '100%'`)
}

func (c *consoleSite) checkDisplaysAndDrafts(page string) {
	r := c.admin
	r.do(200, "PUT", "displays/noc", `{"name":"noc","title":"Osaka","on":"OSAKA"}`)
	r.do(200, "PUT", "displays/public", `{"name":"public","title":"Example Shop","note":"Orders are slow.","services":[{"name":"Web shop","on":"TOKYO"},{"name":"Reports","on":"OSAKA"}]}`)
	remote{r.s, r.at.Peer(), r.authorization}.await("displays", "Web shop")
	c.Open(c.base + "/config?kind=displays&name=noc")
	wall := replyOf[display.Link](r, "displays/noc/link").Path
	c.See("#display-link", wall)

	c.Open(c.base + page)
	c.Type("[name=comment]", "half a thought")
	c.Call("Network.clearBrowserCookies", "{}")
	c.Click("#alert-form button", "Comment")
	c.Until("!document.getElementById('signed-out').hidden")
	c.Eval("ui.refresh(); setTimeout(() => window.waited = true, 1000)")
	c.Until("window.waited && document.querySelector('[name=comment]').value === 'half a thought'")

	c.inspectAll("team-status-page", replyOf[display.Link](r, "displays/public/link").Path)
	c.inspectAll("team-wall", wall)
	c.hosts[r.at.Peer()].kill()
	r.s.sendAs("osa-sw03", "port down", r.at)
	r.awaitAlerts("name=link", 2, (*alert.Alert).Open)
	c.Until("document.querySelector('.cells [href$=osa-sw03]').matches('.bad') && document.getElementById('stale').hidden")
	c.hosts[r.at].kill()
	c.Until("!document.getElementById('stale').hidden")
}
