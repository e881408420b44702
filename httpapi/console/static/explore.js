"use strict";
// The Metrics page: one panel, described by the URL, which can be saved to a dashboard.
(async () => {
  const $ = (id) => document.getElementById(id),
    form = $("explore"),
    f = form.elements,
    query = new URLSearchParams(location.search);
  let panel = {},
    promQL = query.has("query");
  function show() {
    range.mark([range.current()]);
    draw(panel, range.current());
  }
  const range = metricPanel.timeRange(show),
    draw = metricPanel.create($("result"), 300, range.zoom);

  function apply() {
    for (const button of $("modes").children) button.ariaPressed = (button.value === "query") === promQL;
    for (const name of ["metric", "on", "query"]) f[name].closest("label").hidden = (name === "query") !== promQL;
    const text = (name) => (!f[name].closest("label").hidden && f[name].value.trim()) || undefined;
    panel = {
      metric: text("metric"),
      on: text("on"),
      query: text("query"),
      top: Number(f.top.value) || 10,
      lowest: f.lowest.value ? true : undefined,
      view: text("view"),
    };
    if ($("pin")) $("pin").disabled = !panel.metric && !panel.query;
    range.update(panel);
  }
  const places = () => f.on.value.split(/[\s,]+/).filter(Boolean);
  const matchers = () => places().flatMap((id) => ["node", "scope"].map((label) => `{${label}=${JSON.stringify(id)}}`));
  const asQuery = () =>
    matchers()
      .map((m) => panel.metric + m)
      .join(" or ") || panel.metric;

  $("modes").onclick = ({ target }) => {
    promQL = target.value === "query";
    if (promQL && panel.metric) f.query.value ||= asQuery();
    apply();
  };
  ui.submits(form, () => apply()).onchange = () => apply();

  // dashboardNamed resolves to the dashboard with a name. A new one keeps a text that is no valid name as its description.
  async function dashboardNamed(text) {
    if (ui.isName(text)) return { name: text };
    const known = (await ui.api("GET", "/api/v1/dashboards")).reply.find((d) => d.description === text);
    return known ?? { name: await ui.freeName(ui.latinSlug(text) || "dashboard", "dashboards"), description: text };
  }
  async function pin({ dashboard, caption }) {
    const { name, description } = await dashboardNamed(dashboard.value.trim()),
      path = `/api/v1/dashboards/${encodeURIComponent(name)}`;
    const { reply = { name, description }, etag } = await ui.api("GET", path).catch((e) => {
      if (e.status !== 404) throw e;
      return {};
    });
    const replaces = query.has("panel") && name === query.get("dashboard"),
      panels = (reply.panels ??= []);
    panels.splice(replaces ? query.get("panel") : panels.length, 1, {
      ...panel,
      ...(panel.metric && { on: places()[0], also: places().length > 1 ? places().slice(1) : undefined }),
      ...metricPanel.stored(range.current()),
      title: caption.value.trim() || undefined,
    });
    await ui.api(
      "PUT",
      path,
      reply,
      etag ? { "If-Match": replaces ? query.get("revision") : etag } : { "If-None-Match": "*" },
    );
    ui.forgetEdits();
    location.assign(`/dashboards/${encodeURIComponent(name)}`);
  }
  ui.submits($("pinning").querySelector("form"), pin);
  $("pinning").querySelector("[name=dashboard]").value = query.get("dashboard") ?? "";
  $("pinning").querySelector("[name=caption]").value = query.get("title") ?? "";

  for (const name of ["on", "query", "top", "lowest", "view"]) if (query.has(name)) f[name].value = query.get(name);
  const asked = query.get("metric"),
    offer = (names, chosen) =>
      f.metric.replaceChildren(...names.map((name) => new Option(name, name, false, name === chosen)));
  if (asked) offer([asked], asked);
  if (asked || promQL) apply();
  // metricNames returns the metrics of the chosen nodes and scopes, those of their exporters too.
  async function metricNames() {
    const selectorsPerRequest = 20,
      left = matchers(),
      names = [];
    do {
      const only = new URLSearchParams(left.splice(0, selectorsPerRequest).map((m) => ["match[]", m]));
      const { reply } = await ui.api("GET", `/prometheus/api/v1/label/__name__/values?${only}`);
      names.push(...(reply.data ?? []));
    } while (left.length > 0);
    return names.sort();
  }
  async function list(chosen) {
    const names = await metricNames().catch(async (e) => {
      ui.toast(await errorText(e.message), "bad");
      return [];
    });
    offer(
      [...new Set([...names, chosen])].filter(Boolean),
      chosen || ["disk_used_percent", "http_latency_ms", "ping_latency_ms"].find((name) => names.includes(name)),
    );
  }
  f.on.addEventListener("change", () => list(f.metric.value));
  await list(asked);
  if (!asked && !promQL) apply();
})();
