"use strict";
// uses plans and stores what futago monitor add, pause, resume and drop do, and lists a node's templates on its page.
const uses = (() => {
  const { h } = ui, current = { "Futago-Forward": "true" };
  const direct = (method, path, ...rest) => ui.api(method, `/api/v1/${path}`, ...rest);
  const of = async (node) => (await direct("GET", `template-uses?${new URLSearchParams({ node })}`)).reply;
  const siteLabels = { contains: t("Must contain"), every: t("Interval"), slow_ms: t("Warn if slower than"), insecure: t("Skip certificate check") };
  const label = (name) => siteLabels[name] ?? window.translations?.[`parameter ${name}`] ?? name.replaceAll("_", " ").replace(/^(cpu|url|tls|.)/, (start) => start.toUpperCase());

  async function plan(template, names, { values = {}, unset = [], replace = false, action = "set" } = {}) {
    const q = new URLSearchParams({ template, replace, action, consistency: "strong" });
    for (const name of names) q.append("name", name);
    for (const name of unset) q.append("unset", name);
    for (const [name, value] of Object.entries(values)) if (value !== undefined) q.append("set", `${name}=${value}`);
    return (await direct("GET", `template-plan?${q}`, null, current)).reply;
  }
  async function apply(p, call = direct) {
    if (p.repository) await call("PUT", "repository", p.repository);
    const bases = new Map(Object.entries(p.bases ?? {})), monitors = p.monitors ?? [], others = monitors.filter((m) => !bases.has(m.name));
    for (const m of monitors.filter((x) => bases.has(x.name))) { // another node's edit must not be overwritten
      const path = `monitors/${encodeURIComponent(m.name)}`, { reply, etag } = await direct("GET", `${path}?consistency=strong`, null, current);
      if (JSON.stringify(reply) !== JSON.stringify(bases.get(m.name))) throw new Error(t("Monitor {} was changed meanwhile. Try again.", m.name));
      await call("PUT", path, m, { "If-Match": etag });
    }
    if (others.length) await call("POST", "monitors", others);
    if (p.dependencies) await call("POST", "dependencies", p.dependencies);
    for (const path of p.removals ?? []) await call("DELETE", path);
  }

  // offerRemoval is for a node that was only a name for its URL. It resolves to whether the node is gone.
  async function offerRemoval(node) {
    const path = `nodes/${encodeURIComponent(node)}`, dry = await direct("DELETE", `${path}?dry_run=true`).catch(() => null); // it is in use
    if (!dry || !await ui.confirm(t("Also remove the node {}?", node), dry.warning ? [await errorText(dry.warning)] : [])) return false;
    await direct("DELETE", path);
    return true;
  }
  async function operate(node, use, action, last) {
    const planned = () => plan(use.template, [node], { action });
    if (action === "drop") {
      await planned(); // a refusal comes before the question
      if (!await ui.confirm(t("Stop monitoring {} as {}?", node, use.template), [t("No other node changes.")])) return;
    }
    await apply(await planned());
    const gone = action === "drop" && last && await offerRemoval(node);
    ui.flash(gone ? t("Removed {}.", node) : t("Saved {}.", node));
    if (gone) location.assign("/nodes");
    else location.reload();
  }

  async function show(panel) {
    const { node, writes, bare } = panel.dataset, list = await of(node);
    const value = ([name, text]) => h("div", {}, h("dt", {}, label(name)), h("dd", {}, name.endsWith("_ms") && !isNaN(text) ? `${text} ms` : text));
    const buttons = (use) => h("span", { className: "buttons push" },
      h("a", { className: "button quiet small", href: `/add/use?${new URLSearchParams({ node, template: use.template })}` }, ui.icon("pencil"), t("Edit")),
      h("button", { className: "quiet small", value: use.paused ? "resume" : "pause" }, use.paused ? t("Resume checks") : t("Pause checks")),
      h("button", { className: "quiet small danger", value: "drop" }, t("Remove")));
    const row = (use) => ui.submits(h("form", { className: "body use", ariaLabel: use.template },
      h("b", {}, use.template), use.paused && h("span", { className: "is" }, t("Checks are paused")),
      h("dl", {}, ...Object.entries(use.values).sort(([a], [b]) => (b === "url") - (a === "url")).map(value)), writes && buttons(use)),
    (_, action) => operate(node, use, action, bare && list.length === 1));
    panel.replaceChildren(...list.map(row));
    panel.hidden = !list.length;
  }
  const panel = document.getElementById("uses");
  if (panel) {
    show(panel).catch(async (e) => {
      panel.replaceChildren(h("p", { className: "body sub" }, await errorText(e.message)));
      panel.hidden = false;
    });
  }
  return { of, label, plan, apply };
})();
