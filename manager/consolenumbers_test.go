package manager_test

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
		"/monitors?sort=name": {
			{".monitors td.n", `(await get("monitors")).map(m => parseInt(m.every))`},
			{"a.uptime > span", `["cpu", "disk", "memory"].map(async m => (await get("reports/availability?monitor=" + m)).total.available_percent)`},
		},
		"/monitors/disk?sort=-used_percent": {
			{"dd.counts", `[(await get("monitors/disk")).thresholds.used_percent].map(t => [t.warning, t.critical])`},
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
