package manager_test

import (
	"fmt"
	"math"
	"net"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring/report"
)

func TestConsoleReportTasks(t *testing.T) {
	c := newConsoleSite(t)
	c.admin.do(200, "PUT", "sites/default", `{"name":"default","time_zone":"Asia/Tokyo"}`)
	period := c.compareAvailability()
	c.task("see last month's availability", 2, func() {
		c.Click(".nav a", "Reports")
		c.Click("a", "Last month")
		a := replyOf[report.Availability](c.admin, "reports/availability?period=last-month&time_zone=Asia/Tokyo")
		c.seeExactly("h1 time", a.From.Format("2006-01-02 15:04"), a.To.Format("2006-01-02 15:04"))
		c.See(".note", fmt.Sprint("nodes ", a.LeftOut.Nodes, ", checks ", a.LeftOut.Checks))
	})
	c.rankAndSave()
	for name, path := range map[string]string{"availability": "/reports?" + period, "explore": "/explore", "dashboards": "/dashboards", "dashboard": "/dashboards/capacity"} {
		c.inspectAll("reports-"+name, path)
	}
}

// compareAvailability lets a service fail, and compares the page of that period with the API.
func (c *consoleSite) compareAvailability() (period string) {
	from := time.Now()
	service, err := (&net.ListenConfig{}).Listen(c.t.Context(), "tcp", "127.1.2.1:0") // tok-db01
	c.admin.s.must(err)
	defer service.Close()
	_, port, _ := net.SplitHostPort(service.Addr().String())
	c.admin.do(200, "PUT", "silences/work", `{"name":"work","on":["tok-db02"],"until":"2099-01-01T00:00:00Z"}`)
	c.admin.do(200, "PUT", "monitors/db", `{"name":"db","on":"TOKYO-DB","every":"1s","tcp":{"port":`+port+`}}`)
	c.admin.await("reports/availability?on=tok-db01", `"when_measured_percent":100`)
	c.admin.s.must(service.Close())
	c.admin.await("reports/availability?on=tok-db01", `"outages":[{`)
	c.admin.await("reports/availability?on=TOKYO-DB", `"total":{"nodes":10,`)
	c.admin.do(204, "DELETE", "silences/work", "")
	c.admin.do(204, "DELETE", "monitors/db", "")
	period = url.Values{"on": {"TOKYO-DB"}, "from": {from.Format(time.RFC3339Nano)}, "to": {time.Now().Format(time.RFC3339Nano)}}.Encode()
	if total := replyOf[report.Availability](c.admin, "reports/availability?"+period).Total; total.Nodes != 10 || min(total.Up, total.Down, total.Maintenance, total.NotMonitored) <= 0 {
		c.t.Errorf("a state is missing in %+v", total)
	}
	for _, by := range []string{"scope", "node", "monitor", "check"} {
		c.admin.s.require("the page by "+by+" equals the API", func() error { // the last samples may still arrive
			a := replyOf[report.Availability](c.admin, "reports/availability?by="+by+"&"+period)
			var want []string
			for _, r := range append([]report.Row{a.Total}, a.Rows...) {
				want = append(want, shownPercent(r.Available), shownPercent(r.WhenMeasured), shownSeconds(r.Down), shownSeconds(r.Maintenance), shownSeconds(r.NoData), strconv.Itoa(r.Outages))
			}
			for _, o := range a.Outages {
				want = append(want, shownSeconds(o.Down))
			}
			c.Open(c.base + "/reports?by=" + by + "&" + period)
			got := c.Eval("[...document.querySelectorAll('#total b, main td.n')].map(e => e.textContent.replace('–', '')).join()")
			if len(a.Rows) == 0 || got != strconv.Quote(strings.Join(want, ",")) {
				return fmt.Errorf("got %s, want %q", got, want)
			}
			return nil
		})
	}
	c.Until(`Promise.all([document.querySelector("a[href*=csv]").href, "/api/v1/reports/availability.csv" + location.search + "&time_zone=Asia/Tokyo"]
		.map(url => fetch(url).then(r => r.text()))).then(([page, api]) => page === api && page.includes(",tok-db01,db,1,"))`)
	return period
}

func shownPercent(p *float64) string {
	if p == nil {
		return ""
	}
	if *p < 98.95 {
		return fmt.Sprint(math.Round(*p*10)/10, "%")
	}
	if *p < 99 {
		return "98.9%" // never rounded up to a service level
	}
	return strings.TrimSuffix(report.Decimal(p), ".000") + "%"
}

func shownSeconds(s float64) string {
	switch {
	case s == 0:
		return "0"
	case s < 1:
		return "< 1 s"
	case s < 60:
		return fmt.Sprintf("%.1f s", time.Duration(s*1e9).Round(time.Millisecond).Seconds())
	}
	return fmt.Sprintf("%d min %02d s", int(s+0.5)/60, int(s+0.5)%60)
}

func (c *consoleSite) rankAndSave() {
	for node, value := range map[string]int{"tok-db01": 91, "tok-web07": 12, "osa-db03": 97, "tok-app02": 55} {
		c.admin.do(200, "PUT", "monitors/"+node, fmt.Sprintf(`{"name":%q,"on":%[1]q,"every":"1s","promql":{"query":"vector(%d)"},"thresholds":{"value":{"critical":100}}}`, node, value))
	}
	c.admin.do(200, "PUT", "monitors/disk", `{"name":"disk","on":"n1","every":"1s","disk":{}}`)
	c.Until(`ui.api("GET", "/prometheus/api/v1/query?query=sum(promql_value) and count(disk_used_percent)").then(r => r.reply.data.result[0]?.value[1] === "255")`)
	c.task("see the fullest disks", 1, func() {
		c.Click(".nav a", "Metrics")
		c.See("#result td a", "n1")
		c.See("#result .current", "%")
	})
	c.Choose("[name=metric]", "promql_value")
	c.seeExactly("#result .current", "97", "91", "55", "12")
	c.Type("[name=on]", "TOKYO")
	c.Type("[name=top]", "2")
	c.Click("#explore button", "Show")
	c.seeExactly("#result td a", "tok-db01", "tok-app02")
	c.seeExactly("#result td.wide-only", "91", "91", "91", "55", "55", "55")
	c.See("#result th", "2 of 3 series")
	save := func(title string) {
		c.Click("#pin", "")
		c.Type("[name=caption]", title)
		c.Type("[name=dashboard]", "capacity")
		c.Click("#pinning button", "Save")
		c.See("#panels h2", title)
	}
	save("<b>Tokyo")
	c.Click("a", "Add a panel")
	c.See("#result td a", "n1")
	c.Click("#modes button", "PromQL")
	c.Type("[name=query]", "sum(")
	c.Click("#explore button", "Show")
	c.See("#result .note", "parse error")
	c.Type("[name=query]", "sum(promql_value)")
	c.Click("#explore button", "Show")
	save("Total")
	c.seeExactly("#panels .current", "91", "55", "255")
	c.Click("#panels [title=Edit]", "")
	c.Choose("[name=lowest]", "true")
	save("Lowest in Tokyo")
	c.Click("#panels [title='Move up']", "")
	c.seeExactly("#panels .current", "255", "12", "55")

	c.Type("#find", "capac")
	c.See("#suggestions", "capacity")

	osaka := c.admin.withRole("osaka", `"scopes":["OSAKA"],"permissions":{"monitors":"read"}`)
	if got := osaka.await("/explore/top?metric=promql_value", `"total":1,`); strings.Contains(got, "tok-") {
		c.t.Errorf("a limited role sees %s", got)
	}
	for _, path := range []string{"/dashboards", "/reports/jobs", "/editor", "/schedule/edit"} {
		osaka.do(403, "GET", path, "")
	}
}
