package manager_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/agent/identity"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// TestConsoleQuestionsAreComplete reads the questions before a removal, and before taking over an alert.
func TestConsoleQuestionsAreComplete(t *testing.T) {
	c := newSmallSite(t)
	c.takeOverAnAlert()
	c.removeUnitWithFailedWork()
	c.removeNodeOfAUnit()
	c.removeOneOfAnAgentsNodes()
	c.askInJapanese()
}

func (c *consoleSite) takeOverAnAlert() {
	a := c.admin.awaitAlerts("name=port&on=sw1", 1, (*alert.Alert).Open)[0]
	c.admin.do(204, "POST", "alerts/operations", fmt.Sprintf(`{"ids":[%d],"action":"acknowledge","owner":"kim","for":"2h"}`, a.ID))
	c.Open(c.base + "/alerts?show=all&on=sw1")
	c.See("#alerts .ack-end", "acknowledged until")
	for _, key := range []string{"j", "a"} {
		c.Call("Input.dispatchKeyEvent", fmt.Sprintf(`{"type":"keyDown","key":%q}`, key))
	}
	c.See("#confirm", "Take this alert over from kim?")
	c.See("#confirm li", "acknowledged until")
	c.admin.stores(fmt.Sprint("alerts/", a.ID), `"owner":"kim"`)
	c.Click("#confirm button", "Yes")
	c.admin.await(fmt.Sprint("alerts/", a.ID), `"owner":"mai"`)
}

func (c *consoleSite) removeUnitWithFailedWork() {
	c.admin.do(200, "PUT", "jobs/payroll", `{"id":"payroll","jobs":[{"id":"pay","on":"n1","run":{"command":"false"}}]}`)
	c.admin.start("payroll")
	c.admin.await("work?unit=payroll", `"failed"`)
	c.Open(c.base + "/editor?unit=payroll")
	c.See("#review:enabled", "")
	c.Click("#remove-unit", "")
	c.See("#confirm li", "gives up unfinished work (1)")
	c.Inspect("remove-unit-with-work")
}

func (c *consoleSite) askToRemove(node string) {
	c.Open(c.base + "/nodes/" + node)
	c.Menu("#health .head", "#remove-node", "")
}

func (c *consoleSite) removeNodeOfAUnit() {
	c.askToRemove("n1")
	c.See("#confirm", "n1 cannot be removed yet")
	c.See(`#confirm a[href="/editor?unit=payroll"]`, "payroll")
	c.Until(`!document.querySelector("#confirm").textContent.includes("--force")`)
}

func (c *consoleSite) removeOneOfAnAgentsNodes() {
	token := c.admin.s.agentToken(c.admin.at, map[string][]futago.FacilityID{"facilities": {"sw2", "sw3"}})
	_, err := identity.Enrol(c.t.Context(), identity.Enrolment{Dir: c.t.TempDir(), Name: "relay", Token: token})
	c.admin.s.must(err)
	advisesRevoking := func(line string) bool { return strings.Contains(line, "futago agents remove") }
	for _, node := range []string{"sw2", "sw3"} {
		c.askToRemove(node)
		if lines := c.texts("#confirm li"); slices.ContainsFunc(lines, advisesRevoking) != (node == "sw3") {
			c.t.Errorf("only the agent's last node must advise revoking it, and %s has %q", node, lines)
		}
		c.Click("#confirm button", "Yes")
		c.See("#toasts", "Removed "+node)
	}
}

func (c *consoleSite) askInJapanese() {
	c.askToRemove("sw1")
	c.See("#confirm li", "ends the graphs and availability")
	c.Until(`!document.querySelector("#confirm").textContent.includes("history stays")`)

	c.Eval("document.cookie = 'futago-language=ja; path=/; secure'")
	c.askToRemove("sw1")
	isJapanese := func(r rune) bool { return r >= 'ぁ' && r <= 'ん' }
	for _, line := range c.texts("#confirm li:not(:has(details)), #confirm details p") {
		if !strings.ContainsFunc(line, isJapanese) {
			c.t.Errorf("the question has a sentence in English: %s", line)
		}
	}
	c.See("#confirm li", "sw1 の")
	c.Inspect("ja-remove-node")
}
