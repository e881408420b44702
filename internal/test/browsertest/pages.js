// consolePages says, by route, which values of the REST API a page shows. Values are in seconds and bytes.
function consolePages({ all, get, numbers, texts, times, same, seconds, local, plots, now, fixed }) {
  const query = new URLSearchParams(location.search), rendered = Date.parse(document.body.dataset.now);
  const sum = (list) => list.reduce((a, b) => a + b, 0), each = (list, f) => Promise.all(list.map(f)), iso = (at) => new Date(at).toISOString();
  const words = (selector, root) => all(selector, root).map((e) => e.textContent.trim());
  const parameter = (a, name) => new URL(a.getAttribute("href"), location).searchParams.get(name);
  // rowsOf returns the objects that some elements name, in the page's order.
  const rowsOf = (selector, list, key = "name") => words(selector).map((name) => list.find((o) => o[key] === name));
  const shownWorkDays = async () => rowsOf("[id^=work-] .main code", await get("work"), "id").map((w) => w.day);
  const pager = (n) => numbers(".pager", n > 0 && [1, Math.min(n, 100), n]);
  const fraction = (at) => Number(/\.\d+/.exec(at) ?? 0), whole = (at) => Math.floor(Date.parse(at) / 1000);
  const between = (from, to) => from && to && whole(to) - whole(from) + fraction(to) - fraction(from);
  const took = (j) => between((j.whole ?? j).began_at ?? j.started_at, (j.whole ?? j).ended_at), tree = (j) => [j, ...(j.jobs ?? []).flatMap(tree)];

  const priorities = ["critical", "warning", "unknown"], states = [...priorities, "ok", "not monitored"];
  const alerts = async (filter = "") => (await get(`alerts?limit=1000&${filter}`)).alerts;
  const unhandled = (list) => list.filter((a) => !a.acknowledged && a.hold !== "silence");
  const byPriority = (list) => priorities.map((p) => unhandled(list).filter((a) => a.priority === p).length);
  const nodesOf = async (scope) => each(states, async (s) => (await get("alerts")).scopes.find((x) => x.scope === scope)?.nodes[s] ?? 0);
  const statuses = async (key, value) => (await get("monitor-status?limit=1000")).statuses.filter((s) => !key || s[key] === value);
  const byState = (list) => states.map((p) => list.filter((s) => p === states.find((q) => s.items.some((i) => i.priority === q))).length || null);
  const valueOf = (item, metric) => item.values?.find((v) => v.metric === metric)?.value;
  const base = (metric, v) => v && v * (metric.endsWith("_ms") ? 1e-3 : metric.endsWith("_days") ? 86400 : 1);
  // usage returns the nodes by their highest used_percent in a type of check.
  async function usage(type) {
    const monitors = (await get("monitors")).filter((m) => m[type]).map((m) => m.name);
    return (await statuses()).filter((s) => monitors.includes(s.monitor)).map((s) => ({ node: s.node, used: Math.max(...s.items.map((i) => valueOf(i, "used_percent") ?? -1)) }))
      .filter((u) => u.used >= 0).sort((a, b) => b.used - a.used || (a.node < b.node ? -1 : 1));
  }
  const rest = (list, limit) => numbers(".rest", list.length > limit && list.length - limit);
  const uptime = async () => numbers("a.uptime > span", await each(all("a.uptime"), async (a) => (await get(`reports/availability${a.search}`)).total.available_percent));
  async function bars() {
    fixed(".bars :is(a, p.sub)");
    numbers(".bars b", await each(all(".bars a"), async (a) => (await get(`reports/availability${a.search}`)).total.available_percent));
  }

  // history returns the stored samples of a period by series.
  async function history(selector, from, to) {
    const { data } = await get(`/prometheus/api/v1/query?${new URLSearchParams({ query: `${selector}[${to - from + 1}s]`, time: to + 1 })}`);
    return data.result.map(({ metric, values }) => ({ ...metric, points: values.map(([at, v]) => [at, Number(v)]) }));
  }
  const valuesOf = (points) => points.map(([, v]) => v), mean = (list) => sum(list) / list.length;
  const spanOf = (u) => [u.scales.x.min, u.scales.x.max];
  // line compares every point of a drawn line with the samples of its 720th of the period, and returns the last.
  function line(u, index, points, summarise = mean) {
    const [from, to] = spanOf(u), period = Math.max(Math.floor((to - from) / 720), 1);
    const want = summarise ? [...Map.groupBy(points, ([at]) => Math.floor(at / period) * period)].map(([at, some]) => [at, summarise(valuesOf(some))]) : points;
    const text = (list) => list.filter(([, v]) => v != null).map(([at, v]) => `${at}=${v.toPrecision(9)}`);
    same(`line ${index} of graph ${plots.indexOf(u)}`, text(u.data[0].map((at, i) => [at, u.data[index][i]])), text(want));
    return want.at(-1)?.[1];
  }
  async function graphs(node) {
    same("graphs that are loading", all("#graphs-note:empty").length, 0);
    numbers("#graphs .u-value", await each(all("#graphs figure"), async (figure, n) => {
      const u = plots[n], metric = figure.querySelector(".sub").title;
      const series = await history(`{__name__=~"(.+_)?${metric}",node="${node}",monitor="${words("b", figure)[0]}"}`, ...spanOf(u));
      return u.series.slice(1).map(({ label }, i) => {
        const extreme = ["min", "max"].includes(label), key = extreme ? u.series[1].label : label;
        return base(metric, line(u, i + 1, series.find((s) => !s.key || s.key === key)?.points ?? [], extreme ? (list) => Math[label](...list) : mean));
      });
    }));
    const own = await alerts(`on=${node}`);
    numbers("#graphs .tag", all("#graphs figure:has(.tag)").map((f) => own.find((a) => a.name === words("b", f)[0]).id));
  }
  async function panels(list) {
    const nodes = await get("nodes");
    numbers(".series :is(th, td.n)", await each(list, async (p, n) => {
      const u = plots[n], [from, to] = spanOf(u), latest = (s) => s.points.at(-1)[1];
      const series = p.query
        ? (await get(`/prometheus/api/v1/query_range?${new URLSearchParams({ query: p.query, start: from, end: to, step: (to - from) / 360 })}`)).data.result
          .map(({ metric, values }) => ({ ...metric, points: values.map(([at, v]) => [at, Number(v)]) }))
        : (await history(p.metric, from, to)).filter((s) => !p.on || nodes.find((x) => x.id === s.node).scopes?.includes(p.on));
      const top = series.map(latest).sort((a, b) => p.lowest ? a - b : b - a).slice(0, p.top ?? 10);
      const shown = all("tbody tr", all(".series")[n]).map((row) => series.find((s) => s.node === words("a", row)[0] && (!s.key || words(".sub", row)[0].endsWith(s.key))));
      same("the ranking", shown.map(latest), top);
      shown.forEach((s, i) => line(u, i + 1, s.points, p.query ? null : mean));
      return [top.length, series.length, shown.map((s) => valuesOf(s.points)).map((v) => [v.at(-1), Math.min(...v), mean(v), Math.max(...v)])];
    }));
  }

  // everyEntry reads all pages, because the console counts a request as one entry, and the API each of its objects.
  async function everyEntry(filter) {
    const q = new URLSearchParams(filter), entries = [];
    for (q.set("limit", 1000); ;) {
      const page = await get(`timeline?${q}`);
      entries.push(...page.entries);
      if (!page.older) return entries;
      q.set("from", page.from);
      q.set("to", page.older);
    }
  }
  // timeline compares each row with its entry. The numbers in a row are the entry's own texts.
  // An alert's page and a hand-over reorder their entries and fold repeats, so each of their rows is matched by its time and texts.
  // The changes of one request share a row. An alert's page has only the related entries, and all of its own.
  async function timeline(filter, reordered, related) {
    const rows = all(".timeline tbody tr:has(time)"), isChange = (e) => e.subject?.includes("/") && ["added", "changed", "removed"].includes(e.state) && ["change", "silence"].includes(e.kind) || e.kind === "change";
    const listed = await everyEntry(filter), limit = Number(new URLSearchParams(filter).get("limit")) || Infinity;
    const entries = [...Map.groupBy(listed, (e) => isChange(e) ? `${e.at} ${e.who}` : e).values()].map((parts) => isChange(parts[0]) ? { ...parts[0], parts } : parts[0]).slice(0, limit);
    const ownText = (e) => e.text?.split("\n")[0]
      .replace(/^removed: closed by hand.*/, "Resolved by hand").replace(/; (still owed|did not run|retry it|see futago).*/, "").slice(0, 200);
    const ofPart = (e, i) => [e.subject, ...i < 100 && e.diff?.slice(1) || []];
    const texts = (e) => (e.parts ? [e.who, ...e.parts.toReversed().flatMap(ofPart)] : [e.kind !== "failover" && e.state?.replace("removed", ""), e.node, e.subject, ownText(e)]).filter(Boolean);
    const shownParts = (row, e) => related && e.parts ? { ...e, parts: e.parts.filter((p) => words(".change > :first-child", row).includes(p.subject)) } : e;
    const lacks = (row, e) => texts(row ? shownParts(row, e) : e).filter((text) => !row?.textContent.includes(text.slice(0, 200)));
    const entryOf = (row) => entries.find((e) => +new Date(e.at) === Date.parse(row.querySelector("time").dateTime) && !lacks(row, e).length) ?? {};
    const shown = reordered ? rows.map(entryOf) : entries.slice(0, 100);
    const routine = (e) => e.kind === "log" || e.kind === "job" && ["succeeded", "exit 0"].includes(e.state);
    const count = new Set(entries.map((e) => reordered && routine(e) ? JSON.stringify([e.kind, e.node, e.subject, e.state, e.text]) : e)).size;
    same("important rows among the rest", all(".timeline tr:not(:has(time)) ~ :is(.own, .kind-note, .kind-change, .kind-silence)").length, 0);
    const paged = location.pathname === "/timeline" && count > 100, standsFor = (row) => 1 + parseInt(row.querySelector(".more > .sub")?.textContent ?? 0);
    if (related) same("entries but changes, with the folded ones", sum(rows.filter((row) => !row.querySelector(".request")).map(standsFor)), entries.filter((e) => !e.parts).length);
    else if (reordered && !paged) same("entries, with the folded ones", sum(rows.map(standsFor)), entries.length);
    times(".timeline td:first-child", shown.map((e) => e.at));
    same("texts that the timeline lacks", shown.flatMap((e, i) => lacks(rows[i], e)), []);
    fixed(".timeline td:not(:first-child)");
    return count;
  }

  // heldNodes compares a wall's row for each badge, which names three nodes and counts the others.
  async function heldNodes() {
    const wordOf = (c) => c.is === "maintenance" ? "in maintenance" : `${c.partly ? "partly " : ""}${c.is}`;
    const badgesOf = ({ situation }) => situation.conditions.filter((c, i, list) => c.is !== list[i - 1]?.is).map(wordOf);
    const badges = (await get("nodes?situation=true")).flatMap(badgesOf).sort();
    const counts = [...Map.groupBy(badges, (word) => word).values()].map((list) => list.length);
    const rows = all("#held-nodes .condition > span:last-child");
    same("named nodes of each badge", rows.map((row) => all("a", row).length), counts.map((n) => Math.min(n, 3)));
    same("other nodes of each badge", rows.map((row) => /(\d+) more$/.exec(row.textContent)?.[1] ?? 0), counts.map((n) => Math.max(n - 3, 0)));
    fixed("#held-nodes .condition > span:last-child");
  }

  const exitOf = (j) => j.runs && j.value;
  const outputSizes = (run) => [run.result?.stdout.size || null, run.result?.stderr.size || null];
  async function jobDetail(j) {
    const runs = await each(j.runs ?? [], (r) => get(`runs/${r.run}`)), earlier = await each(all(".attempts a[href^='/runs']"), (a) => get(a.pathname.slice(1)));
    times(".session-view dl", j.queued_at, j.began_at ?? j.started_at, j.ended_at);
    numbers(".session-view dd", between(j.started_at, j.began_at) >= 2 && between(j.started_at, j.began_at), took(j), j.status && (j.value ?? 0), j.times > 1 && j.times);
    numbers(".run :is(.is, .bar .sub, figcaption)", runs.map((r) => [r.result.exit_code, between(r.granted_at, r.ended_at), outputSizes(r)]));
    times(".attempts", earlier.map((r) => r.batch.ordered_at));
    numbers(".attempts :is(.is, .sub)", earlier.map((r) => [r.result.exit_code, between(r.granted_at, r.ended_at)]), j.jobs?.map(exitOf));
  }
  const sessionsOf = async (unit) => (await get(`sessions?unit=${unit}&limit=20`)).sessions;
  const scheduleOf = ({ schedule: s }) => s?.every ? seconds(s.every) : s?.cron.split(" ").slice(0, 2).reverse().map(Number);
  const phases = (s) => [s.detect, s.elect, s.barrier, s.address].map((d) => Math.max(seconds(d), 0));
  // A sentence about a failover adds up rounded phases, as futago why does.
  function inWords(s) {
    const step = sum(phases(s)) < 10 ? 1e-4 : 0.1;
    return [s.detail?.match(/\d+/g)?.map(Number), sum(phases(s).map((d) => Math.round(d / step) * step)) || null];
  }
  // A report of a recent period ends when its page was rendered.
  function reportOf(kind) {
    const [from, to] = all("h1 time").map((e) => e.dateTime);
    same("the period ends now", Math.abs(rendered - Date.parse(to)) < 60e3, true);
    times("h1", Date.parse(to) - 30 * 86400e3, to);
    return get(`reports/${kind}?${new URLSearchParams({ ...Object.fromEntries(query), from, to })}`);
  }

  return {
    async ".*"() {
      // Captions, choices and help, whose numbers are constants; and the scales of time axes.
      fixed("script, .about, option, .stat > span, #recent-jobs h2, dt, #first-steps b, .sortable, output.selected, [aria-label='Time range'], .slice-key, #form, dialog, .ticks text, .strip title");
      numbers("#cluster-line .finding b", all("#cluster-line .finding b").length > 0 && (await get("status")).advice.length);
      await get("status");
      if (all("#unhandled a").length) numbers("#unhandled", unhandled(await alerts() ?? []).length);
      const rows = await each(all("[id^=alert-row-]"), (row) => get(`alerts/${row.id.slice(10)}`));
      if (rows.length) await get("monitor-status?limit=1000"); // a row has its latest value
      times("table.alerts", rows.map((a) => a.since));
      if (query.has("resolved")) numbers(".handling", rows.map((a) => between(a.since, a.changed_at)));
    },
    async "/|/wall"() {
      const open = await alerts(), nodes = await nodesOf("ALL"), jobs = (await get("reports/jobs?period=24h")).rows, total = (key) => sum(jobs.map((r) => r[key]));
      const { events } = await get(`events?limit=1000&from=${iso(now - 300e3)}`), failed = total("failed") + total("warned");
      numbers("#unhandled, #alerts h2", unhandled(open).length, unhandled(open).length);
      numbers(".stat b", byPriority(open), open.length - unhandled(open).length, nodes[3], sum(nodes), failed, events.length / 5);
      rest(unhandled(open), 12);
      const silenced = (await get("silences")).filter((s) => !s.subject && !(Date.parse(s.from) > now) && Date.parse(s.until) > now);
      numbers("#silenced h2", silenced.length || null);
      same("ends of no silence", all("#silenced time").filter((e) => !silenced.some((s) => Date.parse(s.until) === Date.parse(e.dateTime))).length, 0);
      fixed("#silenced time");
      if (location.pathname === "/wall") await heldNodes();
      for (const type of ["disk", "cpu", "memory"]) {
        const top = (await usage(type)).slice(0, 5);
        texts(`#top-${type} li a`, top.map((u) => u.node));
        numbers(`#top-${type} .meter`, top.map((u) => u.used));
      }
      for (const links of [".scope-alerts a", "#node-grid a.push"]) numbers(`${links} .is`, await each(all(links), async (a) => byPriority(await alerts(a.search.slice(1))).filter(Boolean)));
      const groups = await each(all("#node-grid h3 a[href*=scope]"), async (a) => sum(await nodesOf(parameter(a, "scope"))));
      numbers("#node-grid .count", sum(nodes), groups, sum(nodes) - sum(groups) || null);
      numbers("#node-grid .state-key", nodes.filter(Boolean));
      same("cells", ["bad", "poor", "fair", "good", "dim"].map((look) => all(`.cells .${look}`).length), nodes);
      numbers("#recent-jobs .state-key", total("open"), total("succeeded"), failed, total("not_run") || null);
      times("#recent-jobs", (await get("sessions?result=failed&limit=5")).sessions.map((s) => s.whole.ended_at), (await get("triggers")).map((t) => Date.parse(t.next)).filter(Boolean).sort().slice(0, 5));
    },
    async "/alerts"() {
      if (query.has("resolved")) return pager((await alerts("resolved=true")).length);
      const open = await alerts(), n = unhandled(open).length;
      numbers(".segments .count", n, open.length - n);
      numbers(".group .count", words(".group a").map((name) => open.filter((a) => a.name === name).length));
      pager(query.get("show") === "all" ? open.length : n);
    },
    async "/alerts/ID"(id) {
      const a = await get(`alerts/${id}`);
      await get("nodes");
      if (a.exceeded?.length) await statuses(); // its heading has the latest value
      numbers(".crumbs, .facts a[href^='/events']", a.id, a.event);
      if (all("[data-closed]").length) numbers("#alert .head > .sub", between(a.since, a.changed_at));
      times("#alert, .facts", a.since, a.since);
      fixed("#advice");
      await timeline(`alert=${id}`, true, true);
      const rows = all(".timeline tr").map((row) => row.textContent);
      same("the last change is not in the timeline", fixed("#last-change :is(time, p, .change)").filter((text) => !rows.some((row) => row.includes(text))), []);
      await bars();
      if (a.source === "monitor") await graphs(a.node);
    },
    async "/timeline"() {
      const [from, to] = all(".period time").map((e) => e.dateTime);
      times(".period", from, to);
      pager(await timeline(new URLSearchParams({ ...Object.fromEntries(query), from, to, limit: 1000 }), query.get("from") === "shift"));
    },
    async "/silences"() {
      const list = await get("silences"), on = query.get("on");
      times(".silences", rowsOf(".silences .main", list).map((s) => [s.from, s.until]));
      pager(list.length);
      if (!on) return;
      numbers("#preview header", (await alerts(`on=${on}`)).length, sum(await nodesOf(on)));
      rest(await alerts(`on=${on}`), 8);
      fixed("output[name=period]"); // it repeats the form's input
    },
    async "/nodes"() {
      const counts = await nodesOf(query.get("scope") ?? "ALL"), open = await alerts(), columns = await each(["cpu", "memory", "disk"], usage);
      numbers(".scope-tree .count", await each(all(".scope-tree a"), async (a) => (await get(`nodes?scope=${parameter(a, "scope")}`)).length));
      numbers(".segments .count", sum(counts), counts.filter(Boolean));
      const results = await statuses();
      const response = (id) => base("latency_ms", results.filter((s) => s.node === id).flatMap((s) => s.items.map((i) => valueOf(i, "latency_ms"))).filter((v) => v != null).sort((a, b) => b - a)[0]);
      const problems = all(".nodes .problem a").map((a) => [a.textContent, open.find((x) => a.pathname === `/alerts/${x.id}`)]);
      const latest = (a) => a?.exceeded?.length && results.find((s) => s.monitor === a.name && s.node === a.node)?.items.find((i) => i.key === a.key)?.message;
      same("problems that are not their alerts' messages", problems.filter(([text, a]) => !(latest(a) || a?.message)?.includes(text.replace(/…$/, ""))), []);
      fixed(".nodes :is(.problem, .address)");
      await uptime();
      numbers(".nodes td:is(.n, .usage)", words(".nodes .main a").map((id) => [open.filter((a) => a.node === id).length || null, response(id), columns.map((c) => c.find((u) => u.node === id)?.used)]));
      if (query.get("sort") === "-disk") numbers("[data-label=Disk]", columns[2].slice(0, 100).map((u) => u.used));
      pager(sum(counts));
    },
    async "/nodes/ID"(id) {
      const checks = rowsOf(".checks .main", await statuses("node", id), "monitor"), agents = (await get("agents")).filter((a) => a.serves?.includes(id));
      await get(`nodes/${id}`);
      numbers(".readings > span:not(.verdict)", checks.map((s) => all(`#check-${s.monitor} .readings`).map((e) => s.items.find((i) => i.key === (words("b", e)[0] ?? ""))
        .values?.filter((v) => !["up", "connected"].includes(v.metric)).map((v) => base(v.metric, v.value)))));
      const applied = all("#uses dd").length ? await get(`template-uses?node=${id}`) : [];
      const own = applied.flatMap(({ values, http = {} }) => [...Object.values(values), http.user, http.status?.join(", "), Object.keys(http.headers ?? {}).join(", ")]).filter(Boolean);
      const page = checks.find((s) => applied.some((u) => u.template === "web-site" && u.monitors.includes(s.monitor))), days = page && valueOf(page.items[0], "certificate_days");
      numbers("#response, #certificate", page && base("latency_ms", valueOf(page.items[0], "latency_ms")), base("certificate_days", days));
      same("the certificate's end", fixed("#certificate time"), days == null ? [] : local(Date.parse(page.at) + days * 864e5).slice(0, 10));
      await bars();
      same("#uses", fixed("#uses dd").map((text) => text.replace(/ ms$/, "")).sort(), own.sort());
      const host = checks.find((s) => s.host), disks = checks.flatMap((s) => s.items).filter((i) => i.size_bytes);
      numbers("#uptime b, #cpus, #memory", host && [valueOf(host.items[0], "uptime_seconds"), host.host.cpus, host.host.memory_bytes]);
      times("#uptime", host ? [host.host.booted_at] : []);
      numbers(".file-systems td:not(.main)", words(".file-systems .main").map((key) => disks.find((i) => i.key === key)).map((i) => [valueOf(i, "used_percent"), valueOf(i, "free_bytes"), i.size_bytes]));
      fixed(".host .system");
      fixed("#offers"); // TestHostServices compares them with a real host
      times(".checks", checks.map((s) => s.at));
      times("#agent", agents.map((a) => a.since));
      numbers("#agent tr:nth-last-child(3)", agents.map((a) => seconds(a.clock_offset)));
      await timeline(`on=${id}&from=7d&limit=50`);
      fixed("#tab-timeline h2");
      fixed("#exceptions td"); // TestConsoleExceptions compares them with the stored monitor
      await graphs(id);
    },
    async "/agents"() {
      const list = await get("agents"), rows = rowsOf(".agents .main b", list), kind = (a) => !a.connected ? 0 : !a.serves ? 1 : a.problem ? 2 : 3;
      numbers(".tally", [0, 1, 2, 3].map((k) => list.filter((a) => kind(a) === k).length));
      numbers("[data-label=Nodes], [data-label=Clock]", rows.map((a) => [a.serves?.length > 3 && a.serves.length - 3, a.connected && seconds(a.clock_offset)]));
      times(".agents", rows.map((a) => a.since));
      pager(list.length);
    },
    async "/monitors"() {
      const list = await get("monitors");
      numbers(".monitors :is(.counts, td.n)", await each(rowsOf(".monitors .main", list), async (m) => [byState(await statuses("monitor", m.name)), seconds(m.every ?? "1m")]));
      pager(list.length);
      await uptime();
    },
    async "/monitors/ID"(name) {
      const m = await get(`monitors/${name}`), list = await statuses("monitor", name), items = list.flatMap((s) => s.items.map((i) => ({ ...s, ...i, name: `${s.node} ${i.key}`.trim() })));
      const rows = rowsOf(".results .main", items), metrics = all(".results th.n a").map((a) => parameter(a, "sort").replace("-", ""));
      numbers("dd:not(.uptime)", seconds(m.every ?? "1m"), Object.entries(m.thresholds ?? {}).map(([metric, t]) => [base(metric, t.warning), base(metric, t.critical)]), m.overrides?.length);
      numbers(".toolbar .counts", byState(list));
      numbers(".results td.n", rows.map((i) => metrics.map((metric) => base(metric, valueOf(i, metric)))));
      if (query.get("sort") === "-used_percent") numbers(".results .meter", items.map((i) => valueOf(i, "used_percent")).sort((a, b) => b - a).slice(0, 100));
      times(".results", rows.map((i) => i.at));
      pager(items.length);
      await uptime();
    },
    "/explore": () => panels([{ metric: "disk_used_percent", ...Object.fromEntries(query) }]),
    "/dashboards": async () => numbers("td.n", (await get("dashboards")).map((d) => d.panels.length)),
    "/dashboards/ID": async (name) => panels((await get(`dashboards/${name}`)).panels),
    async "/events"() {
      const { events } = await get(`events?limit=1000&${query}`), rows = events.slice(0, all(".events tbody tr").length || 1);
      const sent = ({ at, trap }) => [(trap.syslog ?? trap.custom)?.timestamp].filter((t) => t && Math.abs(Date.parse(t) - Date.parse(at)) > 5000);
      times(".events", rows.map((e) => [e.at, sent(e), e.receipts?.map((r) => r.first)]));
      numbers(".events td:is(.n, .got)", rows.map((e) => [e.count, e.receipts?.map((r) => r.count > 1 && r.count)]));
      texts(".events .message bdi", rows.map(({ trap: t }) => (t.syslog?.app ? `${t.syslog.app}: ` : "") + t.message));
      const bars = all("#histogram svg a").map((a) => ["from", "to"].map((end) => Date.parse(parameter(a, end))));
      const within = bars.map(([from, to]) => events.filter((e) => Date.parse(e.at) >= from && Date.parse(e.at) < to)), severe = (e) => /emerg|alert|crit|err/.test(e.trap.severity);
      texts("#histogram title", within.map((list, i) => `${list.length} events from ${local(bars[i][0])}, ${list.filter(severe).length} of them errors or worse`));
      numbers("#histogram figcaption", events.length, Math.max(...within.map((list) => list.length)), (bars[0][1] - bars[0][0]) / 1000);
      times("#histogram", bars[0][0], bars.at(-1)[1]);
    },
    async "/event-senders"() {
      const { hour, day } = await get("event-senders");
      numbers("td.n", [hour, day].map((p) => p.senders.map((s) => [s.events, Math.round(100 * s.events / p.events)])));
    },
    async "/events/ID"(id) {
      const e = await get(`events/${id}`), receipts = e.receipts ?? [], { syslog } = e.trap;
      numbers("h1, .two td.n, .two p.sub, .two ~ table tr:nth-child(2)", e.id, receipts.map((r) => r.count), e.count, e.copies ?? 0, syslog?.facility);
      times("main", receipts.map((r) => [r.first, r.last]), e.at, syslog?.timestamp);
      texts(".two code, pre.raw", e.key, e.trap.raw && atob(e.trap.raw));
    },
    async "/jobs"() {
      const list = await get("jobs"), rows = rowsOf(".units .main", list, "id"), triggers = await get("triggers"), recent = await each(rows, (u) => sessionsOf(u.id));
      numbers(".units td.n", rows.map((u) => u.jobs));
      times(".units", rows.map((u, i) => [recent[i][0]?.started_at, triggers.filter((t) => t.start.unit === u.id && t.next).map((t) => Date.parse(t.next)).sort()[0]]));
      numbers(".run-bars", recent.map((some) => some.toReversed().map((s) => [s.day.match(/-?\d+/g).map(Number), took(s)])));
      pager(list.length);
    },
    async "/jobs/ID"(id) {
      texts("[id^=work-] [data-label='Business day']", await shownWorkDays());
      const recent = await sessionsOf(id), triggers = (await get("triggers")).filter((t) => t.start.unit === id);
      numbers("details:has(.defs) > p", (await get(`jobs/${id}`)).revision);
      times("#of-unit", triggers.map((t) => t.next), recent.map((s) => s.started_at));
      numbers("#of-unit", triggers.map(scheduleOf), recent.map(took));
      texts(".run-grid thead a", recent.toReversed().map((s) => local(s.started_at).slice(5, 16).split(" ")));
      const start = all(".plan time")[0].dateTime; // no job of the site waits for a time
      same("the plan starts now", Math.abs(rendered - Date.parse(start)) < 60e3, true);
      times(".plan", all(".plan tbody tr").map(() => start));
    },
    async "/sessions"() {
      const rows = rowsOf(".sessions code", (await get("sessions")).sessions, "id");
      times(".sessions", rows.map((s) => s.started_at));
      numbers(".sessions td:is(.n, .more)", await each(rows, async (s) => [took(s), tree((await get(`sessions/${s.id}`)).whole).map(exitOf)]));
    },
    async "/sessions/ID"(id) {
      const s = await get(`sessions/${id}`), jobs = tree(s.whole), leaves = jobs.filter((j) => !j.jobs), ran = leaves.filter((j) => j.reason === "ran");
      const count = (status) => ran.filter((j) => j.status === status).length, chosen = jobs.find((j) => j.job === all("#chosen")[0]?.dataset.job);
      same("the business day", fixed("h1 time"), s.day ?? []);
      times(".head p, .tree", s.started_at, s.whole.retried_at, jobs.map((j) => j.began_at ?? j.started_at));
      fixed("#owed td"); // the page of all work has the same table
      numbers(".head, .tree", took(s.whole), jobs.map((j) => [exitOf(j), took(j)]));
      numbers(".progress", count("normal"), leaves.length, count("abnormal") || null, count("warning") || null, leaves.length - ran.length || null, jobs.map(exitOf));
      numbers("#chosen h2, .net-graph", chosen && exitOf(chosen), jobs.map(exitOf));
      if (chosen) await jobDetail(chosen);
    },
    async "/sessions/ID/jobs/ID"(id, job) {
      texts("[id^=work-] [data-label='Business day']", await shownWorkDays());
      const s = await get(`sessions/${id}`), j = tree(s.whole).find((x) => x.job === job);
      texts(".crumbs a:nth-child(2)", `${s.unit} ${s.id}`);
      numbers("h1", exitOf(j));
      await jobDetail(j);
    },
    async "/runs/ID"(name) {
      const r = await get(`runs/${name}`), { job, session } = r.batch.order;
      texts(".crumbs a:nth-child(3)", `job ${job} of session ${session}`);
      times("main", r.batch.ordered_at, r.granted_at, r.ended_at);
      numbers("h1, figcaption, .fields tr:nth-child(3)", r.result.exit_code ?? 0, outputSizes(r), between(r.granted_at, r.ended_at));
    },
    async "/work"() {
      const rows = (await get("work")).slice(0, 200);
      const inputs = (w) => Object.entries(w.inputs ?? {}).filter(([name]) => name !== "session.day").map((pair) => pair.join("=")).join(", ") || null;
      texts("[id^=work-] .main code", rows.map((w) => w.id));
      texts("[data-label='Business day']", rows.map((w) => w.day));
      texts("[data-label=Inputs]", rows.map(inputs));
    },
    async "/schedule"() {
      const from = all(".toolbar time")[0].dateTime, until = Date.parse(from) + (query.get("days") ?? 1) * 86400e3;
      const { starts } = await get(`trigger-plan?from=${from}&until=${iso(until)}`), of = (name) => starts.filter((s) => s.trigger === name);
      const rows = rowsOf(".schedule .main a", await get("triggers"));
      same("the period starts now", Math.abs(now - Date.parse(from)) < 60e3, true);
      times(".toolbar, .schedule, .starts", from, until, rows.map((t) => t.next), starts.filter((s) => s.change || of(s.trigger).indexOf(s) < 3).map((s) => s.at));
      numbers(".schedule tr[id]", rows.map((t) => [scheduleOf(t), of(t.name).filter((s) => !s.problem).length]));
      same("ticks", all(".schedule path.busy").map((p) => p.getAttribute("d").split("M").length - 1), rows.map((t) => of(t.name).filter((s) => !s.problem && !s.change).length));
    },
    "/calendars": async () => times("main", (await get("calendars")).map((c) => c.changes_at)),
    async "/calendars/ID"(name) {
      const c = (await get("calendars")).find((x) => x.name === name), zone = { timeZone: c.time_zone }, today = new Date(rendered);
      const days = await get(`calendars/${name}/days?month=${today.toLocaleString("sv", zone).slice(0, 7)}`);
      times("main", c.changes_at);
      texts(".bar h2", today.toLocaleString("en", { ...zone, month: "long", year: "numeric" }));
      texts(".month :is(b, span), [data-label=Hours] bdi", days.map((d) => [Number(d.date.slice(8)), d.hours]), c.rules.map((r) => r.hours));
    },
    async "/reports"() {
      query.set("by", parameter(all("[aria-label=Rows] [aria-current]")[0], "by"));
      const a = await reportOf("availability"), outages = a.outages ?? [], left = a.left_out;
      const cells = (r) => [r.available_percent, r.when_measured_percent, r.down_seconds, r.maintenance_seconds, r.no_data_seconds, r.outages];
      numbers("#total b, #availability .count, td.n", cells(a.total), a.rows.slice(0, 100).map((r) => [!r.node && r.nodes, cells(r)]), outages.map((o) => o.down_seconds));
      numbers("main .note", a.total.unmeasured_nodes > 0 && [a.total.unmeasured_nodes, a.total.nodes], left?.nodes + left?.checks > 0 && [left.nodes, left.checks]);
      times("#outages + table", outages.map((o) => [o.from, Date.parse(o.to) < Date.parse(a.to) && o.to]));
      pager(a.rows.length);
    },
    async "/reports/jobs"() {
      const { rows } = await reportOf("jobs");
      numbers("td.n", rows.map((r) => [r.success_percent, r.sessions, r.succeeded, r.warned, r.failed, r.not_run, r.open, r.repaired, r.not_repaired, r.median_seconds, r.longest_seconds]));
      pager(rows.length);
    },
    async "/config"() {
      if (all("#objects").length) pager((await get(query.get("kind"))).length);
    },
    async "/audit"() {
      const { entries } = await get("audit");
      times("main", entries.map((e) => e.at));
      const values = (text) => text.match(/\d+/g) ?? [], recorded = JSON.stringify(entries);
      fixed("main pre");
      same("numbers that no change has", all(".diff :is(.added, .removed)").flatMap((e) => values(e.textContent)).filter((n) => !recorded.includes(n)), []);
    },
    async "/cluster"() {
      const s = await get("status"), vote = s.third_vote, switches = await get("switches");
      numbers(".meaning", s.cluster_version);
      // A receiver's drops include what the spool refused.
      numbers(".card :is(dd, td.n)", s.members.map(({ local: { spool, receivers, free_bytes }, ...m }) => [m.applied, m.lag, spool.depth, Math.max(spool.overflowed, sum(receivers.map((r) => r.dropped))),
        seconds(m.clock_offset), free_bytes, receivers.map((r) => [r.received, r.dropped, r.refused, r.unparsed])]), vote.version, vote.term);
      times("#status", s.leader_since, s.members.map((m) => [s.maintenance?.find((w) => w.member === m.member)?.until, m.local.spool.oldest_at]), vote.read_at);
      numbers("#what-if td.n", (await get("what-if")).outcomes.map((o) => Math.max(seconds(o.writes?.about), seconds(o.address?.about)) || null));
      numbers("#history td.n", switches.map((x) => [...phases(x), sum(phases(x))].filter(Boolean)));
      times("#history", switches.map((x) => x.at));
    },
    async "/groups"() {
      const onHost = (h) => [(h.problem ?? h.unfit ?? h.stray) && h.since, h.resources?.map((r) => r.since), h.monitors?.map((m) => m.since)];
      const [last] = await get("switches"), own = "[aria-label='Group managers'] > p";
      if (all(own).length) numbers(own, inWords(last)[0]); // it names the cause, and no times
      times("main", (await get("group-hosts")).map((h) => h.barred && h.since), (await get("groups")).map((g) => [g.state.since, g.state.failed?.map((f) => f.at), g.on?.map(onHost)]));
    },
    async "/groups/ID"(name) {
      if (name !== "managers") return times("main", await each(all("#steps a"), async (a) => (await get(a.pathname.slice(1))).at));
      const switches = await get("switches");
      times("main", switches.map((s) => s.at));
      numbers("td.message", switches.map(inWords));
    },
    async "/lb"() {
      const list = await get("virtual-services");
      numbers(".bar .sub, td.n", list.map((v) => [seconds(v.persistence_timeout) || null, v.rate?.connections ?? 0,
        v.servers?.map((s) => [s.in_table && s.weight, s.active_connections, s.inactive_connections, ["connections", "bytes_in", "bytes_out"].map((key) => s.rate?.[key] ?? 0)])]));
      times("main", list.map((v) => v.servers?.map((s) => s.drain?.at)));
    },
    "/guests": async () => numbers("#guests p", (await get("guest-status") ?? []).map((g) => g.host && [g.records, g.lost])),
  };
}
