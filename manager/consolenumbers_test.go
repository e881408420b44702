package manager_test

import (
	"fmt"
	"strconv"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/report"
)

// checkNumbers compares the counts and values that the daily tasks do not read with the API.
func (c *consoleSite) checkNumbers() {
	const (
		byState = `states.map(p => of("disk").filter(s => worst(s) === p).length).filter(Boolean)`
		scopeOf = `new URLSearchParams(a.search).get("scope")`
	)
	for path, checks := range map[string][][2]string{
		"/": {
			{"#node-grid h2 .count", `[sum(nodes("ALL"))]`},
			{"#node-grid h3 a + .count", `all("#node-grid h3 a[href*=scope]").map(a => sum(nodes(` + scopeOf + `)))`},
			{"#alerts .rest", `[unhandled(alerts).length - 12]`},
			{"#recent-jobs .state-key b", `(await get("reports/jobs?period=24h")).rows.map(r => [r.open, r.succeeded, r.failed])`},
		},
		"/alerts?show=all&group=name": {
			{".segments .count", `[unhandled(alerts).length, alerts.length - unhandled(alerts).length]`},
			{".group .count", `all(".group a").map(({text}) => alerts.filter(a => a.name === text).length)`},
			{".pager", `[1, Math.min(100, alerts.length), alerts.length]`},
		},
		"/nodes": {
			{".scope-tree > ul:first-child .count", `all(".scope-tree > ul:first-child a").map(a => sum(nodes(` + scopeOf + `)))`},
			{".pager", `[1, 100, sum(nodes("ALL"))]`},
		},
		"/nodes/tok-db01": {
			{".checks .meter", `all(".checks tr:has(.meter) .readings").map(e => of(e.closest("tr").id.slice(6)).find(s => s.node === "tok-db01")
				.items.find(i => i.key === (e.querySelector("b")?.textContent ?? "")).values[0].value)`},
			{"#check-disk .readings span:has(.sub)", `(of("disk")[0].items.find(i => i.key === "/").values[1].value / 2 ** 30).toFixed(1).split(".")`},
		},
		"/nodes/tok-db01?monitor=cpu": {
			{"#graphs .u-series:not(.moment, .extreme) .u-value", `[used(of("cpu").find(s => s.node === "tok-db01")), 1]`}, // 1 is "Up"
		},
		"/monitors?sort=name": {
			{".monitors td.n", `(await get("monitors")).map(m => parseInt(m.every))`},
			{"a.uptime > span", `["cpu", "disk", "memory"].map(async m => (await get("reports/availability?monitor=" + m)).total.available_percent)`},
		},
		"/monitors/disk?sort=-used_percent": {
			{"dd.counts", `[(await get("monitors/disk")).thresholds.used_percent].map(t => [t.warning, t.critical])`},
			{"a.uptime > span", `[(await get("reports/availability?monitor=disk")).total.available_percent]`},
			{".toolbar .counts .is", byState},
			{".results .meter", `of("disk").map(used).sort((a, b) => b - a).slice(0, 100)`},
			{".pager", `[1, 100, sum(of("disk").map(s => s.items.length))]`},
		},
		"/silences?on=OSAKA": {
			{"#preview header b", `[sum(nodes("OSAKA"))]`},
			{".pager", `[1, (await get("silences")).length, (await get("silences")).length]`},
		},
		"/agents":       {{".pager", `[1, (await get("agents")).length, (await get("agents")).length]`}},
		"/reports/jobs": {{"#job-results td.n", `(await get("reports/jobs")).rows.map(r => [r.success_percent, r.sessions, r.succeeded, r.warned, r.failed, r.not_run, r.open])`}},
	} {
		c.Open(c.base + path)
		for _, check := range checks {
			c.agrees(check[0], check[1])
		}
	}
}

// checkEventNumbers compares a search's rows, its total and each bar of its histogram with the API.
func (c *consoleSite) checkEventNumbers() {
	const search = "events?text=Interface"
	c.admin.s.sendAs("osa-sw01", "Interface Gi0/2 is slow", c.admin.at) // a histogram needs a second bar
	c.admin.await(search, "is slow")
	c.admin.s.awaitEqual()
	c.Open(c.base + "/" + search)
	c.Until(`(async () => {
		const events = async (link) => (await ui.api("GET", "/api/v1/events" + new URL(link, location).search)).reply.events;
		const all = (selector) => [...document.querySelectorAll(selector)], found = await events(location);
		const bars = all("#histogram svg a"), counts = await Promise.all(bars.map(async a => (await events(a.href.baseVal)).length));
		return String(all(".events tbody tr").map(r => r.dataset.id)) === String(found.map(e => e.id))
			&& String(bars.map(a => parseInt(a.textContent))) === String(counts)
			&& all("#histogram figcaption > span").some(e => e.textContent.startsWith(found.length + " events, up to " + Math.max(...counts) + " "));
	})()`)
}

// checkJobNumbers compares the job pages with the API. The site has one flat unit, whose sessions have ended.
func (c *consoleSite) checkJobNumbers() {
	var durations []string
	for _, s := range replyOf[futago.SessionPage](c.admin, "sessions").Sessions {
		whole := replyOf[futago.SessionDetail](c.admin, "sessions/"+s.ID).Whole
		want, succeeded := []string{shownTook(whole.StartedAt, whole.EndedAt)}, 0
		for _, j := range whole.Jobs {
			want = append(want, shownTook(j.StartedAt, j.EndedAt))
			if j.Status == futago.JobNormal {
				succeeded++
			}
		}
		c.Open(c.base + "/sessions/" + s.ID)
		c.seeExactly(".tree ul .n", want...)
		c.See(".progress", fmt.Sprintf("%d of %d jobs succeeded", succeeded, len(whole.Jobs)))
		durations = append(durations, shownTook(s.StartedAt, s.Whole.EndedAt))
	}
	c.Open(c.base + "/sessions")
	c.seeExactly(".sessions td.n", durations...)

	row := replyOf[report.Jobs](c.admin, "reports/jobs").Rows[0]
	c.Open(c.base + "/reports/jobs")
	c.seeExactly("#job-results td:nth-child(n+9)", shownSeconds(*row.Median), shownSeconds(*row.Longest))
	c.Open(c.base + "/jobs")
	c.seeExactly(".units td.n", strconv.Itoa(len(replyOf[futago.JobUnit](c.admin, "jobs/"+string(row.Unit)).Jobs)))
	c.Until(fmt.Sprint("document.querySelectorAll('.run-bars a').length === ", row.Sessions))
}

func shownTook(from, to time.Time) string {
	d := to.Sub(from)
	switch {
	case from.IsZero():
		return ""
	case d < time.Second:
		return fmt.Sprint(d.Milliseconds(), " ms")
	case d < time.Minute:
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return shownSeconds(d.Truncate(time.Second).Seconds())
}
