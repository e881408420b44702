"use strict";
// Edits the threshold of a graph: for its node as an override, or for the whole monitor.
(() => {
  const graphs = document.getElementById("graphs"), dialog = document.getElementById("threshold"), form = dialog.querySelector("form");
  const { node } = graphs.dataset, f = form.elements, limits = ["warning", "critical", "recover"];
  const path = () => `/api/v1/monitors/${encodeURIComponent(chart.monitor)}`;
  const shared = document.getElementById("threshold-shared");
  let chart, stored, edited;

  // The monitor's form names its nodes, if they are several.
  async function sharedNote() {
    const html = await fetch(`/config?kind=monitors&name=${encodeURIComponent(chart.monitor)}`).then((r) => r.text()).catch(() => "");
    return new DOMParser().parseFromString(html, "text/html").getElementById("shared")?.textContent ?? "";
  }

  // The factors of the units that a metric takes, by the end of its name.
  const multiples = (unit, step) => Object.fromEntries([..."kmgtp"].map((prefix, i) => [prefix + unit, step ** (i + 1)]));
  const units = {
    percent: { "%": 1 }, ms: { ms: 1, s: 1000 }, seconds: { s: 1, min: 60, h: 3600, d: 86400 }, days: { d: 1 }, celsius: { "°c": 1 },
    bytes: { b: 1, ...multiples("b", 1000), ...multiples("ib", 1024) }, bps: { "bit/s": 1, bps: 1, ...multiples("bit/s", 1000), ...multiples("bps", 1000) },
  };
  function parse(text) {
    const [, number, unit] = /^(-?[\d.]+(?:e[+-]?\d+)?) ?(.*)$/.exec(text.normalize("NFKC").trim().toLowerCase()) ?? [];
    return number * (unit ? units[chart.metric.replace(/_per_second$/, "").split("_").at(-1)]?.[unit] : 1);
  }
  // A limit is shown with its unit only if that does not round it.
  const show = (v) => v == null ? "" : parse(ui.quantity(chart.metric, v)) === v ? ui.quantity(chart.metric, v) : ui.exactQuantity(chart.metric, v) ?? String(v);

  function current() {
    if (f.reach.value === "all") return stored.reply.thresholds?.[chart.metric] ?? {};
    return (f.key.value ? chart.lines.find((l) => l.key === f.key.value) : chart).threshold ?? {};
  }
  const lowIsBad = () => /^(free|available|certificate|charge|level|runtime)_|^(connected|running|active|up)$/.test(chart.metric);
  // Until it is edited, the recovery limit keeps its distance from the first limit.
  function fill() {
    const was = current();
    f.key.parentNode.hidden = f.reach.value === "all" || f.key.length === 1;
    shared.hidden = f.reach.value !== "all" || !shared.textContent;
    const runsOut = !Object.keys(was).length && lowIsBad();
    if (!edited.has("below")) f.below.value = was.below || runsOut ? "1" : "";
    for (const name of limits) if (!edited.has(name)) f[name].value = show(was[name]);
    const moved = was.recover + parse(f.warning.value || f.critical.value) - (was.warning ?? was.critical);
    if (!edited.has("recover")) f.recover.value = Number.isFinite(moved) && (moved > 0 || was.recover <= 0) ? show(Number(moved.toPrecision(15))) : "";
  }
  for (const e of f) e.addEventListener("input", () => { edited.add(e.name); fill(); });

  graphs.addEventListener("threshold", async ({ detail }) => {
    [chart, edited] = [detail, new Set()];
    try { stored = await ui.api("GET", path()); } catch (e) { return ui.toast(e.message, "bad"); }
    shared.textContent = await sharedNote();
    form.reset();
    form.querySelector("[role=alert]").hidden = true;
    f.what.value = `${node} · ${chart.monitor} · ${chart.label}`;
    f.key.replaceChildren(new Option(t("All items"), ""), ...chart.lines.filter((l) => l.key).map((l) => new Option(l.key, l.key)));
    if (chart.lines.length === 1) f.key.value = chart.lines[0].key;
    fill();
    dialog.showModal();
    f.warning.select();
  });

  // apply changes a monitor. The node's earlier overrides of the metric go, because they could hide the change.
  function apply(monitor, threshold) {
    const all = f.reach.value === "all", key = all ? "" : f.key.value, overrides = monitor.overrides ?? [];
    const whole = all || monitor.on === node && !key;
    // An override without thresholds can still enable what something else leaves out.
    const enables = (o) => (monitor.include || monitor.exclude || overrides.some((x) => x.disabled)) && (whole || (o.key ?? "") !== key);
    monitor.overrides = overrides.filter((o) => {
      if (o.on !== node || key && o.key !== key || !o.thresholds?.[chart.metric]) return true;
      delete o.thresholds[chart.metric];
      return Object.keys(o.thresholds).length || o.disabled || enables(o);
    });
    if (whole) (monitor.thresholds ??= {})[chart.metric] = threshold;
    else monitor.overrides.push({ on: node, key: key || undefined, thresholds: { [chart.metric]: threshold } });
    return whole ? monitor.overrides.filter((o) => o.thresholds?.[chart.metric]).length : 0;
  }

  ui.submits(form, async () => {
    const monitor = structuredClone(stored.reply), threshold = { ...current(), below: Boolean(f.below.value) || (lowIsBad() ? false : undefined) };
    for (const name of limits) {
      threshold[name] = f[name].value.trim() ? parse(f[name].value) : undefined;
      if (!Number.isFinite(threshold[name] ?? 0)) throw new Error(t("{} is not a valid threshold for this metric.", f[name].value));
    }
    const beyond = (a, b) => threshold.below ? a < b : a > b;
    if (beyond(threshold.warning, threshold.critical)) throw new Error(t("The warning threshold is beyond the critical one."));
    if (beyond(threshold.recover, threshold.warning ?? threshold.critical)) throw new Error(t("The recovery value must be on the healthy side of the thresholds."));
    const exceptions = apply(monitor, threshold);
    await ui.api("PUT", path(), monitor, { "If-Match": stored.etag });
    dialog.close();
    exceptions ? ui.toast(t("Saved the threshold. Exceptions that still apply: {}.", exceptions), "poor") : ui.toast(t("Saved the threshold."));
    graphs.dispatchEvent(new Event("outdated"));
  });
})();
