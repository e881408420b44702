package manager_test

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/browsertest"
)

// newSmallSite has the switches sw1 to sw3 in the scope LAN, each with an open alert port, and n1 with its agent.
func newSmallSite(t *testing.T) *consoleSite {
	t.Helper()
	c := newSingleHost(t, browsertest.New(t))
	for i := 1; i <= 3; i++ {
		c.admin.do(200, "PUT", fmt.Sprint("nodes/sw", i), fmt.Sprintf(`{"id":"sw%d","platform":"network","addresses":["127.2.0.%[1]d"]}`, i))
	}
	c.admin.do(200, "PUT", "scopes/LAN", `{"id":"LAN","nodes":["sw1","sw2","sw3"]}`)
	c.admin.do(200, "PUT", "monitors/port", `{"name":"port","on":"LAN","every":"1s","confirm":1,"tcp":{"port":1}}`)
	_, start := c.admin.s.enrolMonitored(t, c.admin.at)
	start()
	c.admin.awaitAlerts("name=port", 3, (*alert.Alert).Open)
	return c
}

// texts returns those of the elements, once there is one.
func (c *consoleSite) texts(selector string) (list []string) {
	c.t.Helper()
	c.See(selector, "")
	script := fmt.Sprintf("[...document.querySelectorAll(%q)].map(e => e.textContent.trim())", selector)
	c.admin.s.must(json.Unmarshal([]byte(c.Eval(script)), &list))
	return list
}

func (c *consoleSite) wantFile(path, want string) {
	c.t.Helper()
	got, err := os.ReadFile(path)
	if string(got) != want {
		c.t.Errorf("%s has %q, want %q: %v", path, got, want, err)
	}
}

// TestConsolePreviewsAreEffects compares each preview with what its button then does.
func TestConsolePreviewsAreEffects(t *testing.T) {
	c := newSmallSite(t)
	c.previewStart()
	c.previewSilence()
	c.previewBulkEdit()
	c.previewRemoval()
	c.previewRule()
}

func (c *consoleSite) previewStart() {
	file := c.t.TempDir() + "/days"
	c.admin.do(200, "PUT", "jobs/purge", fmt.Sprintf(`{"id":"purge","jobs":[{"id":"j","on":"n1","run":{"command":"echo {{session.day}} >>%s"}}]}`, file))
	c.Open(c.base + "/jobs/purge?day=2026-12-01")
	c.See("#plan .message", "2026-12-01")
	start := func(answer string) {
		c.Open(c.base + "/jobs/purge")
		c.Fill("[name=day]", "2026-12-01")
		c.Click("#start", "")
		c.See("#confirm li", "2026-12-01 >>"+file)
		c.Inspect("preview-start")
		c.Click("#confirm button", answer)
		c.See("h1", "succeeded")
		c.See("h1", "2026-12-01")
	}
	start("Yes")
	c.wantFile(file, "2026-12-01\n")
	start("Run again")
	c.wantFile(file, "2026-12-01\n2026-12-01\n")
}

func (c *consoleSite) previewSilence() {
	c.Open(c.base + "/silences?on=sw1,sw3&name=port,other")
	c.seeExactly("#preview .count", "2")
	previewed := c.texts("#preview td.node a")
	c.Inspect("preview-silence")
	c.Click("#silence-form [name=save]", "")
	c.See("#toasts", "Silenced from")
	for _, a := range c.admin.awaitAlerts("name=port", len(previewed), (*alert.Alert).Silenced) {
		if !slices.Contains(previewed, a.Node) {
			c.t.Errorf("the alert of %s is silenced, and the preview had %s", a.Node, previewed)
		}
	}
}

func (c *consoleSite) previewBulkEdit() {
	c.admin.do(200, "PATCH", "nodes/sw2", `{"variables":{"rack":"7"}}`)
	edit := func(variable string) {
		c.selectAll("sw", 3)
		c.Click("[data-open=edit-nodes]", "")
		c.Type("#edit-nodes [name=variable]", variable)
		c.Type("#edit-nodes [name=value]", "7")
		c.Eval("document.activeElement.blur()")
	}
	edit("")
	c.Click("#edit-nodes button", "Save")
	c.See("#edit-nodes [name=variable][aria-invalid]", "")
	for _, want := range []struct{ preview, result string }{
		{"Nodes that this changes: 2", "Nodes updated: 2"},
		{"Nodes that this changes: 0", "Nothing changed."},
	} {
		edit("rack")
		c.seeExactly("#edit-nodes output", want.preview)
		c.Inspect("preview-bulk-edit")
		c.Click("#edit-nodes button", "Save")
		c.See("#toasts", want.result)
	}
	c.admin.stores("nodes/sw1", `"rack":"7"`)
	c.admin.stores("nodes/sw3", `"rack":"7"`)
}

func (c *consoleSite) previewRemoval() {
	c.admin.do(200, "PUT", "jobs/reload", `{"id":"reload","jobs":[{"id":"a","on":"LAN","run":{"command":"true"}}]}`)
	session := c.admin.start("reload")
	c.admin.await("runs?on=sw2", `"sw2"`)
	c.Open(c.base + "/nodes/sw2")
	c.Menu("#health .head", "#remove-node", "")
	c.See("#confirm li", "closes these open alerts without a recovery: port on sw2")
	c.See("#confirm li", "on which these job units run: reload")
	c.See("#confirm li", "of these runs, which have not ended")
	c.Inspect("preview-removal")
	c.admin.stores(session, "sw2")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Removed sw2")
	c.admin.awaitAlerts("name=port", 2, (*alert.Alert).Open)
	c.admin.stores("scopes/LAN", `["sw1","sw3"]`)
}

func (c *consoleSite) previewRule() {
	send := func(round int) {
		for _, code := range []int{0, 1} {
			line := fmt.Sprintf("backup %d finished with exit code %d", round, code)
			c.admin.s.sendAs(fmt.Sprint("host", code), line, c.admin.at)
			c.admin.await("events", line)
		}
	}
	send(1)
	events := replyOf[futago.EventPage](c.admin, "events").Events
	failure := events[slices.IndexFunc(events, func(e futago.Event) bool { return e.Trap.Host == "host1" })]
	c.Open(fmt.Sprint(c.base, "/events/", failure.ID))
	c.Click("a", "Create a rule from this event")
	c.See("#outcome", "1 of the newest")
	c.See("#outcome", "backup 1 finished with exit code 1")
	c.Inspect("preview-rule")
	c.Click("#save", "")
	c.See(".note.good", "Saved")
	send(2)
	c.admin.await("alerts", "backup 2 finished with exit code 1")
	c.admin.awaitAlerts(fmt.Sprint("name=event-", failure.ID), 1, (*alert.Alert).Open)
}
