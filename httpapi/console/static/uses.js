"use strict";
// uses does what futago monitor add, pause, resume and drop do, and lists a node's templates on its page.
const uses = (() => {
  const { h } = ui,
    current = { "Futago-Forward": "true" };
  const direct = (method, path, ...rest) => ui.api(method, `/api/v1/${path}`, ...rest);
  const of = async (node) => (await direct("GET", `template-uses?${new URLSearchParams({ node })}`)).reply;
  const siteLabels = {
    contains: t("Must contain"),
    every: t("Interval"),
    slow_ms: t("Warn if slower than"),
    ca: t("CA certificate"),
    insecure: t("Skip certificate check"),
    user: t("User"),
    status: t("Expected status"),
    headers: t("Headers"),
    via: t("Checked by"),
  };
  const label = (name) =>
    siteLabels[name] ??
    window.translations?.[`parameter ${name}`] ??
    name.replaceAll("_", " ").replace(/^(cpu|url|tls|.)/, (start) => start.toUpperCase());

  // withRequest gives a planned monitor a site's settings. A mask stands for a secret only in the node's stored use.
  function withRequest({ uses: [use] = [], ...m }, own) {
    const keepsSecret = use && JSON.stringify(own).includes("********");
    if (keepsSecret) return { ...m, uses: [{ node: use.node, http: { ...own, server: use.http.server } }] };
    const { user, password } = own.user ? own : m.http,
      names = Object.keys(own.headers ?? {}).map((name) => name.toLowerCase());
    const shared = Object.entries(m.http.headers ?? {}).filter(([name]) => !names.includes(name.toLowerCase()));
    return {
      ...m,
      http: {
        ...m.http,
        user,
        password,
        headers: { ...Object.fromEntries(shared), ...own.headers },
        status: own.status ?? m.http.status,
      },
    };
  }
  // A use or an offer has a template, and a name unless it is the node's first.
  const title = ({ template, use }) => (use ? `${template} (${use})` : template);
  const query = (node, { template, use }, more) =>
    new URLSearchParams({ node, template, ...(use && { use }), ...more });
  const isNamedIn = (params, { template, use }) =>
    template === params.get("template") && (use ?? "") === (params.get("use") ?? "");
  // tests resolves to the monitors as an intent would store them for one node.
  async function tests(template, names, { values = {}, unset = [], http, use }) {
    const q = new URLSearchParams({ template, action: "set", consistency: "strong" });
    if (use) q.set("use", use);
    for (const name of names) q.append("name", name);
    for (const name of unset) q.append("unset", name);
    for (const [name, value] of Object.entries(values)) if (value !== undefined) q.append("set", `${name}=${value}`);
    const planned = (await direct("GET", `template-plan?${q}`, null, current)).reply.tests;
    if (!http) return planned;
    return planned.map((m) => withRequest(m, http)); // secrets must stay out of the query
  }
  // send has the leader carry out an intent, in one request.
  const send = async (template, names, intent, call = direct, query = "") =>
    (await call("POST", `template-uses${query}`, { template, names, ...intent })).reply;
  const preview = (template, names, intent) => send(template, names, intent, direct, "?dry_run=true");

  async function operate(node, use, action) {
    if (action === "drop") {
      await preview(use.template, [node], { action, use: use.use }); // a refusal comes before the question
      if (
        !(await ui.confirm(t("Stop the checks of {} on {}?", title(use), node), [
          t("It stays in the list of nodes, with its other checks. No other node changes."),
        ]))
      )
        return;
    }
    const intent = { template: use.template, names: [node], action, use: use.use };
    ui.flash(ui.outcome(await ui.api("POST", "/api/v1/template-uses", intent), t("Saved {}.", node)));
    location.reload();
  }

  async function show(panel) {
    const { node, writes, removes, site } = panel.dataset,
      list = await of(node);
    const value = ([name, text]) =>
      h("div", {}, h("dt", {}, label(name)), h("dd", {}, name.endsWith("_ms") && !isNaN(text) ? `${text} ms` : text));
    const request = ({ user, status, headers } = {}) =>
      Object.entries({ user, status: status?.join(", "), headers: Object.keys(headers ?? {}).join(", ") }).filter(
        ([, text]) => text,
      );
    const isSite = (use) => site && use.template === "web-site"; // its Edit and Remove are in the heading
    const hasValues = ({ values, defaults }) => Object.keys({ ...values, ...defaults }).length > 0;
    // A command reaches only the first entry of a use, and not those through further scopes.
    const isFirst = (use) => use === list.find((other) => other.template === use.template && other.use === use.use);
    const buttons = (use) =>
      h(
        "span",
        { className: "buttons push" },
        h(
          "button",
          { className: "quiet small", value: use.paused ? "resume" : "pause" },
          use.paused ? t("Resume") : t("Pause"),
        ),
        ...ui.menu(
          !isSite(use) && hasValues(use) && h("a", { href: `/add/use?${query(node, use)}` }, t("Adjust these checks")),
          !(isSite(use) && removes) && h("button", { className: "danger", value: "drop" }, t("Stop these checks")),
        ),
      );
    const row = (use) =>
      ui.submits(
        h(
          "form",
          { className: "body use", ariaLabel: title(use) },
          h("b", {}, isSite(use) ? t("Web site") : t("Template {}", title(use))),
          use.paused && h("span", { className: "is held" }, t("paused")),
          h(
            "dl",
            {},
            ...Object.entries(use.values)
              .sort(([a], [b]) => (b === "url") - (a === "url"))
              .concat(request(use.http))
              .map(value),
          ),
          writes && isFirst(use) && buttons(use),
        ),
        (_, action) => operate(node, use, action),
      );
    panel.replaceChildren(...list.flatMap((use) => row(use)));
    panel.hidden = !list.length;
  }
  const panel = document.getElementById("uses");
  if (panel) {
    show(panel).catch(async (e) => {
      panel.replaceChildren(h("p", { className: "body sub" }, await errorText(e.message)));
      panel.hidden = false;
    });
  }
  return { of, title, query, isNamedIn, label, tests, send, preview };
})();
