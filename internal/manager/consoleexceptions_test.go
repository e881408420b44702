package manager_test

import (
	"fmt"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// TestConsoleExceptions sets, lists and undoes the exceptions of one host.
func TestConsoleExceptions(t *testing.T) {
	c := newConsoleSite(t)
	const node, data = "tok-web01", `#check-disk .item-menu:has([data-key="/data"])`
	c.admin.monitorUsage(node, []futago.FacilityID{node}, func(string, int) float64 { return 95.2 })
	c.admin.do(200, "PATCH", "monitors/cpu", `{"overrides":[{"on":"tok-web02","disabled":true}]}`)
	cpu := c.admin.awaitAlerts("name=cpu", 1, (*alert.Alert).Open)[0]
	setThreshold := func(key, warning, critical string) {
		c.See("#threshold[open]", "Edit threshold")
		c.Fill("#threshold [name=key]", key)
		c.Type("#threshold [name=warning]", warning)
		c.Type("#threshold [name=critical]", critical)
		c.Click("#threshold [name=save]", "")
		c.See("#exceptions", warning+"%")
	}
	c.Open(c.base + "/nodes/" + node)
	c.Menu(data, "button", "Threshold")
	c.Click("#threshold[open] [name=save]", "")
	c.See("#toasts", "Nothing changed.")
	c.admin.shows("monitors/disk", nil, []string{"overrides"})
	c.Menu(data, "button", "Threshold")
	setThreshold("/data", "97", "99")
	c.admin.await("monitors/disk", `"overrides":[{"on":"tok-web01","key":"/data","thresholds":{"used_percent":{"warning":97,"critical":99,"recover":95}}}]`)
	c.Menu(data, "button", "Ignore")
	c.Click("#confirm button", "Yes")
	c.See("#exceptions", "Ignored")
	c.admin.await("monitors/disk", `{"on":"tok-web01","key":"/data","disabled":true}`)

	c.Open(fmt.Sprint(c.base, "/alerts/", cpu.ID))
	c.See("#advice", "top")
	c.Inspect("alert-exceptions")
	c.Menu(".head", "button", "Ignore")
	c.Click("#confirm button", "Yes")
	c.admin.await("monitors/cpu", `"overrides":[{"on":"tok-web02","disabled":true},{"on":"tok-web01","thresholds":{"used_percent":{}}}]`)

	c.inspectAll("node-exceptions", "/nodes/"+node)
	c.Open(c.base + "/nodes/" + node)
	c.See("#exceptions", "No threshold")
	for left := 2; left >= 0; left-- {
		c.Click("#exceptions button", "Undo")
		c.Until(fmt.Sprintf("document.querySelectorAll('#exceptions tbody tr').length === %d", left))
	}
	c.admin.await("monitors/disk", `"recover":78}}}`)
	c.admin.await("monitors/cpu", `"overrides":[{"on":"tok-web02","disabled":true}]`)

	c.checkAdjustedValues()
	c.checkWeeklyMaintenance()
	c.checkLogAlert()
}

// checkAdjustedValues has the form of a template's values meet an exception, and a critical threshold.
func (c *consoleSite) checkAdjustedValues() {
	const form = "/add/use?node=tok-web02&template=linux-host"
	c.admin.do(200, "POST", "template-uses", `{"template":"linux-host","names":["tok-web02"],"action":"set"}`)
	c.Open(c.base + form)
	c.Type("#form [name=disk_warning]", "92")
	c.Click("#save", "")
	c.See("#outcome", "The critical threshold is 90; raise it too.")
	c.admin.do(200, "PATCH", "monitors/linux-disk", `{"overrides":[{"on":"tok-web02","thresholds":{"used_percent":{"warning":88,"critical":93}}}]}`)
	c.Type("#form [name=disk_critical]", "96")
	c.Click("#save", "")
	c.See("#toasts, #outcome", "Saved")
	c.Open(c.base + form)
	c.See("#replaced", "Disk warning: 88, Disk critical: 93")
	c.Until(`!document.querySelector("#form [name=disk_warning]")`)
	c.Click("#replaced a", "")
	c.See("#exceptions", "88%")
}

func (c *consoleSite) checkWeeklyMaintenance() {
	c.Open(c.base + "/silences?on=tok-web01")
	c.Fill("#silence-form [name=repeat]", "weekly")
	c.Click("#silence-form [value=sat]", "")
	c.Fill("#silence-form [name=opens]", "23:00")
	c.Fill("#silence-form [name=closes]", "01:30")
	c.Inspect("weekly-maintenance")
	c.Click("#silence-form [name=save]", "")
	c.See("#silences", "Sat 23:00–01:30")
	c.admin.await("calendars", `"time_zone":"Asia/Tokyo","rules":[{"days":["sat"],"hours":["23:00-25:30"]}]`)
	c.admin.await("silences", `"on":["tok-web01"],"calendar":"weekly-`)
	c.Click("#silences [data-end]", "Remove")
	c.Click("#confirm button", "Yes")
	c.See("#toasts", "Ended the silence")
	c.admin.await("calendars", "[]")
}

func (c *consoleSite) checkLogAlert() {
	c.Open(c.base + `/config?kind=monitors&new={"name":"app-log","on":"tok-web01","log":{"path":"/var/log/app.log","match":"ERROR"}}`)
	c.See("#form [data-key=alert]", "Raise an alert")
	c.Click("#save", "")
	c.See("#toasts", "Saved app-log.")
	c.admin.await("monitors/app-log", `"alert":{}`)
}
