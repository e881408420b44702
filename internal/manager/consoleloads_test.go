package manager_test

import (
	"fmt"
	"testing"
)

// TestConsoleLoadsPartsLater counts the requests for the bars of a list, and for the diffs of the audit trail.
func TestConsoleLoadsPartsLater(t *testing.T) {
	c := newConsoleSite(t)
	requests := func(path string) string {
		return fmt.Sprintf("performance.getEntriesByType('resource').filter(e => e.name.includes(%q)).length", path)
	}
	c.admin.do(200, "PUT", "monitors/a", `{"name":"a","on":"tok-db01","disabled":true,"tcp":{"port":1}}`)
	for _, name := range []string{"b", "c"} {
		c.admin.do(200, "PUT", "monitors/"+name, `{"name":"`+name+`","on":"tok-db01","every":"1s","tcp":{"port":1}}`)
		c.admin.await("reports/availability?monitor="+name, `"available_percent"`)
	}
	c.admin.s.awaitEqual()
	c.Open(c.base + "/monitors")
	c.See("#uptime-a", "No data")
	c.See(`#uptime-b a[href*="monitor=b"]`, "%")
	c.See(`#uptime-c a[href*="monitor=c"]`, "%")
	c.Until(requests("/part/availability") + " === 1")

	c.admin.await("audit", "monitors/c")
	c.admin.s.awaitEqual()
	c.Open(c.base + "/audit?object=monitors")
	c.Click("summary", "monitors/b")
	c.See("details[open] .diff .added", "name: b")
	c.Until(requests("&change=") + " === 1")
}
