package manager_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
)

// TestConsoleNumbers compares the numbers of each page in the menu, and of the pages below
// them, with the API. A new page or number fails it until internal/test/browsertest/pages.js claims it.
func TestConsoleNumbers(t *testing.T) {
	c := newConsoleSite(t)
	details := slices.Concat(c.addJobHistory(), c.addMonitoringHistory(), c.addSites())
	var menu []string
	c.admin.s.must(json.Unmarshal([]byte(c.Eval(`[...new Set([...document.querySelectorAll(".nav a")].map(a => a.getAttribute("href")))]`)), &menu))
	for _, path := range slices.Concat(menu, details) {
		if path != "/cluster" { // its clock offsets differ in every reply; see TestConsoleClusterNumbers in httpapi
			c.Open(c.base + path)
			c.CompareNumbers()
		}
	}
	c.inspectAll("sites-and-hosts", "/nodes") // with every column
	for _, width := range []int{1000, 1200, 1360} {
		c.Resize(width, 900)
		c.Inspect(fmt.Sprint("sites-and-hosts-", width))
	}
}

// addMonitoringHistory returns the pages that show what it added.
func (c *consoleSite) addMonitoringHistory() []string {
	r, results := c.admin, 0
	r.do(200, "PUT", "rules/link", `{"name":"link","priority":"critical","event":{"pattern":"changed state to down"}}`)
	r.s.sendAs("osa-sw01", "Interface Gi0/1, changed state to down", r.at)
	link := r.awaitAlerts("name=link", 1, (*alert.Alert).Open)[0]
	r.monitorServers(func(monitor string, node int) float64 {
		results++
		return float64(map[string]int{"disk": node*37%95 + 4, "cpu": node * 13 % 86, "memory": node*7%60 + 25}[monitor]) + float64(results%11+1)/13
	}, 40*time.Minute, 25*time.Minute, 10*time.Minute)
	disk := r.awaitAlerts("name=disk&on=tok-web06", 1, (*alert.Alert).Open)[0]
	r.do(200, "PUT", "silences/work", `{"name":"work","on":["NAGOYA"],"until":"2099-01-01T00:00:00Z"}`)
	r.do(200, "PUT", "dashboards/load", `{"name":"load","panels":[{"metric":"cpu_used_percent","on":"ROLE-DB","top":3,"lowest":true},{"query":"avg(memory_used_percent)"}]}`)
	r.s.sendAs("osa-sw02", "Interface Gi0/2, changed state to down", r.at)
	r.awaitAlerts("name=link", 2, (*alert.Alert).Open)
	c.Open(fmt.Sprint(c.base, "/alerts/", link.ID))
	c.Menu("#alert-form", "button", "Resolve")
	r.awaitAlerts("name=link", 1, (*alert.Alert).Open)
	c.Open(c.base + "/")
	return []string{
		"/groups", "/lb", "/guests", "/dashboards", "/calendars", "/config?kind=displays", // the menu may leave these out
		"/event-senders", "/wall", "/alerts?show=all&group=name", fmt.Sprint("/alerts/", disk.ID), fmt.Sprint("/alerts/", link.ID), fmt.Sprint("/events/", link.Event),
		"/silences?on=OSAKA", "/nodes?scope=TOKYO", "/nodes/tok-web06", "/nodes/osa-sw02", "/monitors/disk?sort=-used_percent",
		"/explore?metric=memory_used_percent&on=ROLE-WEB&top=7", "/dashboards/load", "/reports?by=check", "/reports?by=monitor", "/groups/managers",
	}
}

// addJobHistory returns the pages that show what it added. No trigger is due during the test.
func (c *consoleSite) addJobHistory() []string {
	r := c.admin
	r.do(200, "POST", "jobs", `[{"id":"backup","jobs":[{"id":"copy","on":"n1","run":{"command":"echo copied"}}]}, {"id":"close","jobs":[
		{"id":"orders","on":"n1","run":{"command":"true"}}, {"id":"rates","on":"n1","run":{"command":"echo no rate; exit 3"}},
		{"id":"pay","on":"n1","when":{"job":"rates"},"run":{"command":"true"}}]}]`)
	r.do(200, "PUT", "calendars/office", `{"name":"office","time_zone":"Asia/Tokyo","rules":[{"days":["mon-fri"],"hours":["09:00-17:00"]}]}`)
	for i, unit := range []string{"backup", "close"} {
		r.do(204, "PUT", "triggers/"+unit, fmt.Sprintf(`{"name":%q,"start":{"unit":%[1]q},"schedule":{"cron":"30 %d * * %s"}}`, unit, (time.Now().UTC().Hour()+6+i)%24, []string{"*", "1-5"}[i]))
	}
	r.await(r.start("backup"), `"outcome":"succeeded"`)
	r.start("backup")
	session := r.start("close")
	r.await("reports/jobs", `"failed":1,"not_run":0,"open":0`)
	run := replyOf[futago.SessionDetail](r, session).Whole.Jobs[1].Runs[0].Run
	return []string{"/jobs/backup", "/jobs/close", "/" + session, "/" + session + "/jobs/rates", "/runs/" + run, "/nodes/n1", "/schedule?days=31", "/calendars/office", "/reports/jobs"}
}

// addSites returns the pages of a web site that answers, and of one that fails.
func (c *consoleSite) addSites() []string {
	web := httptest.NewTLSServer(http.NotFoundHandler())
	c.t.Cleanup(web.Close)
	for name, status := range map[string]int{"shop": http.StatusNotFound, "blog": http.StatusOK} {
		c.admin.do(200, "POST", "template-uses", fmt.Sprintf(`{"template":"web-site","names":[%q],"values":{"url":%q,"insecure":"true","every":"10s"},"http":{"status":[%d]}}`, name, web.URL, status))
	}
	outage := c.admin.awaitAlerts("on=blog", 1, (*alert.Alert).Open)[0]
	return []string{"/nodes?scope=web-site", "/nodes/shop", "/nodes/blog", fmt.Sprint("/alerts/", outage.ID)}
}
