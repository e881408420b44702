"use strict";
// Edits a threshold, for the page's node as an exception or for the whole monitor. It also ignores items, and undoes exceptions.
(() => {
  const graphs = document.getElementById("graphs"),
    dialog = document.getElementById("threshold"),
    form = dialog.querySelector("form");
  const { node } = graphs.dataset,
    f = form.elements,
    limits = ["warning", "critical", "recover"];
  const path = (monitor) => `/api/v1/monitors/${encodeURIComponent(monitor)}`;
  const ask = async (what, query) =>
    (
      await ui.api("GET", `/nodes/${encodeURIComponent(node)}/${what}?${new URLSearchParams(query)}`, null, {
        "Futago-Part": what,
        "Futago-Forward": "true",
      })
    ).reply;
  const shared = document.getElementById("threshold-shared");
  let charts, chart, stored, edited;

  // The monitor's form names its nodes, if they are several.
  async function sharedNote() {
    const html = await fetch(`/config?kind=monitors&name=${encodeURIComponent(chart.monitor)}`)
      .then((r) => r.text())
      .catch(() => "");
    return new DOMParser().parseFromString(html, "text/html").getElementById("shared")?.textContent ?? "";
  }

  // The factors of the units that a metric takes, by the end of its name.
  const multiples = (unit, step) =>
    Object.fromEntries([..."kmgtp"].map((prefix, i) => [prefix + unit, step ** (i + 1)]));
  const units = {
    percent: { "%": 1 },
    ms: { ms: 1, s: 1000 },
    seconds: { s: 1, min: 60, h: 3600, d: 86400 },
    days: { d: 1 },
    celsius: { "°c": 1 },
    bytes: { b: 1, ...multiples("b", 1000), ...multiples("ib", 1024) },
    bps: { "bit/s": 1, bps: 1, ...multiples("bit/s", 1000), ...multiples("bps", 1000) },
  };
  function parse(text) {
    const [, number, unit] = /^(-?[\d.]+(?:e[+-]?\d+)?) ?(.*)$/.exec(text.normalize("NFKC").trim().toLowerCase()) ?? [];
    return (
      number *
      (unit
        ? units[
            chart.metric
              .replace(/_per_second$/, "")
              .split("_")
              .at(-1)
          ]?.[unit]
        : 1)
    );
  }
  // A limit is shown with its unit only if that does not round it.
  const show = (v) =>
    v == null
      ? ""
      : parse(ui.quantity(chart.metric, v)) === v
        ? ui.quantity(chart.metric, v)
        : (ui.exactQuantity(chart.metric, v) ?? String(v));

  function current() {
    if (f.reach.value === "all") return stored.reply.thresholds?.[chart.metric] ?? {};
    return (f.key.value ? chart.lines.find((l) => l.key === f.key.value).threshold : chart.of_node) ?? {};
  }
  const lowIsBad = () =>
    /^(free|available|certificate|charge|level|runtime)_|^(connected|running|active|up)$/.test(chart.metric);
  // Until it is edited, the recovery limit keeps its distance from the first limit.
  function fill() {
    const was = current();
    f.key.parentNode.hidden = f.reach.value === "all" || f.key.length === 1;
    shared.hidden = f.reach.value !== "all" || !shared.textContent;
    const runsOut = !Object.keys(was).length && lowIsBad();
    if (!edited.has("below")) f.below.value = was.below || runsOut ? "1" : "";
    for (const name of limits) if (!edited.has(name)) f[name].value = show(was[name]);
    const moved = was.recover + parse(f.warning.value || f.critical.value) - (was.warning ?? was.critical);
    if (!edited.has("recover"))
      f.recover.value =
        Number.isFinite(moved) && (moved > 0 || was.recover <= 0) ? show(Number(moved.toPrecision(15))) : "";
  }
  form.addEventListener(
    "input",
    ({ target }) => {
      edited.add(target.name);
      if (target === f.metric) [chart, edited] = [charts[f.metric.selectedIndex], new Set()];
      fill();
    },
    true,
  );

  // open shows the dialog for some metrics of one monitor.
  async function open(list) {
    [charts, chart, edited] = [list, list[0], new Set()];
    stored = await ui.api("GET", path(chart.monitor));
    shared.textContent = await sharedNote();
    form.reset();
    form.querySelector("[role=alert]").hidden = true;
    f.what.value = [node, chart.monitor, list.length === 1 && chart.label].filter(Boolean).join(" · ");
    f.metric.replaceChildren(...list.map((c) => new Option(c.label, c.metric)));
    f.metric.parentNode.hidden = list.length === 1;
    f.key.replaceChildren(
      new Option(t("All items"), ""),
      ...chart.lines.filter((l) => l.key).map((l) => new Option(l.key, l.key)),
    );
    if (chart.lines.length === 1) f.key.value = chart.lines[0].key;
    fill();
    dialog.showModal();
    f.warning.select();
  }
  const report = (e) => errorText(e.message).then((text) => ui.toast(text, "bad"));
  graphs.addEventListener("threshold", ({ detail }) => open([detail]).catch(report));

  const queryOf = ({ monitor, key, metrics }) => [
    ["monitor", monitor],
    ["key", key],
    ...metrics.map((metric) => ["metric", metric]),
  ];
  // change stores the monitor as the manager plans it for an action on an item.
  async function change(item, action, more = []) {
    const { monitor, revision, remaining } = await ask("exception", [...queryOf(item), ["action", action], ...more]);
    await ui.api("PUT", path(item.monitor), monitor, { "If-Match": `"${revision}"` });
    ui.refresh();
    graphs.dispatchEvent(new Event("outdated"));
    return remaining;
  }
  const wayBack = () => t("You can undo it under Exceptions on the node's page.");
  const chooseLink = (action) => async (item) => {
    await change(item, action);
    ui.toast(t("Saved the exception. It applies from the next check."));
  };
  const actions = {
    "link-alert": chooseLink("link-alert"),
    "link-quiet": chooseLink("link-quiet"),
    threshold: async (item) => open(await ask("thresholds", queryOf(item))),
    async ignore(item) {
      if (
        !(await ui.confirm(t("Ignore {} on {}?", item.key, node), [
          t("{} no longer checks this item, and its alerts end.", item.monitor),
          wayBack(),
        ]))
      )
        return;
      await change(item, "ignore");
      ui.toast(t("Saved the exception. It applies from the next check."));
    },
    async off(item) {
      const labels = (await ask("thresholds", queryOf(item))).map((c) => c.label).join(", ");
      const effect = t("{} continues, with its other thresholds. A failed check still raises an alert.", item.monitor);
      if (
        !(await ui.confirm(
          t("Turn off the threshold of {} on {}?", [item.key, labels].filter(Boolean).join(" · "), node),
          [effect, wayBack()],
        ))
      )
        return;
      await change(item, "off");
      ui.toast(t("Saved the exception. It applies from the next check."));
    },
    async undo(item) {
      await change(item, "undo");
      ui.toast(t("Removed the exception."));
    },
  };
  document.addEventListener("click", ({ target }) => {
    const button = target.closest("[data-exception]"),
      holder = button?.closest("[data-monitor]");
    if (!button) return;
    actions[button.dataset.exception]({
      ...holder.dataset,
      metrics: [...holder.querySelectorAll("data")].map((e) => e.value),
    }).catch(report);
  });

  ui.submits(form, async () => {
    const threshold = { ...current(), below: Boolean(f.below.value) || (lowIsBad() ? false : undefined) };
    for (const name of limits) {
      threshold[name] = f[name].value.trim() ? parse(f[name].value) : undefined;
      if (!Number.isFinite(threshold[name] ?? 0))
        throw new Error(t("{} is not a valid threshold for this metric.", f[name].value));
    }
    const beyond = (a, b) => (threshold.below ? a < b : a > b);
    if (beyond(threshold.warning, threshold.critical))
      throw new Error(t("The warning threshold is beyond the critical one."));
    if (beyond(threshold.recover, threshold.warning ?? threshold.critical))
      throw new Error(t("The recovery value must be on the healthy side of the thresholds."));
    const all = f.reach.value === "all",
      item = { monitor: chart.monitor, key: all ? "" : f.key.value, metrics: [chart.metric] };
    const was = current(),
      sameLimits = limits.every((name) => threshold[name] === was[name]),
      sameSide = Boolean(threshold.below) === Boolean(was.below) || limits.every((name) => was[name] === undefined);
    if (!all && sameLimits && sameSide) {
      dialog.close(); // an exception would only detach the node from its monitor
      return ui.toast(t("Nothing changed."));
    }
    const exceptions = await change(item, all ? "set-all" : "set", [["threshold", JSON.stringify(threshold)]]);
    dialog.close();
    exceptions
      ? ui.toast(t("Saved the threshold. Exceptions that still apply: {}.", exceptions), "poor")
      : ui.toast(t("Saved the threshold."));
  });
})();
