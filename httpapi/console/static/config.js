"use strict";
// Lists, creates, edits and tests configuration through the REST API.
(async () => {
  const root = document.getElementById("config"), outcome = document.getElementById("outcome");
  const { plural } = root.dataset, noun = t(root.dataset.noun), query = new URLSearchParams(location.search);
  const key = plural === "nodes" || plural === "scopes" ? "id" : "name", list = `/config?kind=${plural}`;
  const pathOf = (name) => `/api/v1/${plural}/${encodeURIComponent(name)}`;
  const pageSize = 200;
  const warnings = [];
  let form;

  async function call(method, path, body, headers) {
    const r = await fetch(path, { method, body: body && JSON.stringify(body), headers: { "Content-Type": "application/json", ...headers } });
    const text = await r.text(), reply = text ? JSON.parse(text) : null;
    if (!r.ok) throw Object.assign(new Error(reply.detail + (reply.action ? `; ${reply.action}` : "")), { status: r.status, errors: reply.errors });
    if (r.headers.has("Futago-Warning")) warnings.push(r.headers.get("Futago-Warning"));
    return { reply, etag: r.headers.get("ETag"), more: r.headers.has("Link") };
  }
  const report = (...lines) => outcome.replaceChildren(...lines.map((line) => h("p", { className: "note" }, line)));

  // Errors name their field in a list, or before a colon.
  function showError(e) {
    outcome.replaceChildren(h("p", { className: "note bad" }, e.message));
    const paths = [...form?.fields.keys() ?? []].filter((p) => p).sort((a, b) => b.length - a.length);
    for (const { field, message } of e.errors ?? [{ field: "", message: e.message }]) {
      const path = paths.find((p) => field === `body.${p}` || ` ${message}`.includes(` ${p}:`) || message.includes(`body.${p}:`));
      const at = form?.fields.get(path), input = at?.querySelector("input, select, textarea");
      at?.append(h("p", { className: "warn", role: "alert" }, message));
      if (input) { input.ariaInvalid = true; input.focus(); }
    }
  }
  const action = (work) => async (event) => {
    event.preventDefault();
    if (root.ariaBusy) return;
    for (const e of root.querySelectorAll(".warn")) e.remove();
    for (const e of root.querySelectorAll("[aria-invalid]")) e.ariaInvalid = null;
    root.ariaBusy = true;
    report(t("Working…"));
    try { await work(); } catch (e) { showError(e); } finally { root.ariaBusy = null; }
  };
  const done = (message) => { sessionStorage.setItem("outcome", [message, ...warnings].join(" ")); location.assign(list); };

  const tests = {
    async monitors(monitor) {
      const { reply } = await call("POST", "/api/v1/monitor-tests", monitor);
      const values = (item) => (item.values ?? []).map((v) => `${v.metric}=${Number(v.value.toPrecision(6))}`).join(" ");
      return reply.flatMap((s) => s.items.map((item) => `${s.node} ${item.key}: ${t(item.priority)} ${item.message ?? ""} ${values(item)}`)).slice(0, 100);
    },
    async rules(rule) {
      const { reply } = await call("POST", "/api/v1/rule-tests", { rules: [rule], limit: 10 });
      return [t("{} of the newest {} events match.", reply.matched, reply.scanned), ...(reply.findings ?? []).map((f) => `${f.effect}: ${f.message}`)];
    },
    async channels(channel) {
      await call("POST", `${pathOf(channel.name)}/test`);
      return [t("The stored channel has sent a test message.")];
    },
  };

  async function edit(name) {
    const [{ reply: api }, stored] = await Promise.all([call("GET", "/openapi.json"), name && call("GET", pathOf(name))]);
    const newUser = plural === "users" && !name;
    const operation = newUser ? api.paths["/api/v1/users"].post : api.paths[`/api/v1/${plural}/{${key}}`].put;
    const precondition = !name ? { "If-None-Match": "*" } : stored.etag ? { "If-Match": stored.etag } : {};
    form = schemaForm(api.components.schemas, operation.requestBody.content["application/json"].schema, name ? stored.reply : JSON.parse(query.get("new") || "{}"));
    const nameField = form.element.querySelector(`:scope > .field > [name=${key}]`);
    if (name && nameField) nameField.readOnly = true;
    const onsubmit = action(async () => {
      const value = form.read(), target = name || value[key];
      if (!target) throw new Error(t("{}: is required", key));
      if (plural === "nodes") value.scopes ??= []; // otherwise they would stay
      if (newUser) await call("POST", "/api/v1/users", value);
      else await call("PUT", pathOf(target), value, precondition);
      if (plural === "triggers" && value.schedule) warnings.push(...await nextStarts(target).catch((e) => [e.message]));
      done(t("Saved {}.", `${noun} ${target}`));
    });
    const test = action(async () => report(...await tests[plural](form.read())));
    const remove = action(async () => {
      if (!confirm(t("Remove {}?", `${noun} ${name}`))) return report();
      await call("DELETE", pathOf(name), undefined, precondition);
      done(t("Removed {}.", `${noun} ${name}`));
    });
    root.append(h("form", { className: "edit", onsubmit }, h("h2", {}, name ? t("Edit {}", name) : t("New {}", noun)), form.element,
      h("div", { className: "actions" }, outcome, h("div", { className: "buttons" }, h("button", { id: "save" }, t("Save")),
        tests[plural] && (name || plural !== "channels") && h("button", { type: "button", id: "test", className: "quiet", onclick: test }, t("Test")),
        name && h("button", { type: "button", id: "remove", className: "quiet", onclick: remove }, t("Remove")), h("a", { href: list }, t("Cancel"))))));
    form.element.querySelector("input:not([readonly]), select")?.focus();
  }

  // templateForm stores what the manager plans, as futago monitor add does. A role that may not change monitors gets none.
  async function templateForm() {
    const all = (await call("GET", "/api/v1/available-templates").catch((e) => { if (e.status !== 403) throw e; }))?.reply;
    if (!all) return null;
    const values = h("div", { className: "search" }), about = h("p", { className: "sub" });
    const oninput = () => {
      const chosen = all.find((x) => x.name === choice.value);
      about.textContent = t(chosen.description ?? "");
      values.replaceChildren(...(chosen.parameters ?? []).map((p) =>
        h("label", { title: t(p.description ?? "") }, p.name, h("input", { name: p.name, placeholder: chosen.defaults[p.name] }))));
    };
    const choice = h("select", { name: "template", oninput }, ...all.map((x) => h("option", { selected: x.name === "linux-host" }, x.name)));
    const on = h("input", { name: "on", required: true, value: query.get("on") ?? "" }), replace = h("input", { type: "checkbox", name: "replace" });
    oninput();
    const onsubmit = action(async () => {
      const q = new URLSearchParams({ template: choice.value, name: on.value.trim(), replace: replace.checked, consistency: "strong" });
      for (const input of values.querySelectorAll("input")) if (input.value) q.append("set", `${input.name}=${input.value}`);
      const { reply: plan } = await call("GET", `/api/v1/template-plan?${q}`, undefined, { "Futago-Forward": "true" });
      warnings.push(...plan.warnings ?? []);
      if (plan.repository) await call("PUT", "/api/v1/repository", plan.repository);
      if (plan.monitors) await call("POST", "/api/v1/monitors", plan.monitors);
      if (plan.dependencies) await call("POST", "/api/v1/dependencies", plan.dependencies);
      done(`${t("{} is monitored as {}.", plan.uses[0].id, choice.value)} ${t("Added {} monitors.", plan.monitors?.length ?? 0)}`);
    });
    return h("form", { onsubmit }, h("div", { className: "search" }, h("label", {}, t("Template"), choice), h("label", {}, t("Node or scope"), on),
      h("label", { className: "pick" }, replace, t("Replace its monitors")), h("button", { id: "apply" }, t("Apply"))), about, values);
  }

  // nextStarts describes when a stored schedule is due, in the browser's zone, and what is doubtful about it.
  async function nextStarts(name) {
    const status = (await call("GET", "/api/v1/triggers")).reply.find((x) => x.name === name);
    const notes = [status.problem, ...status.warnings ?? []].filter((n) => n);
    if (!status.next) return notes;
    const from = new Date(status.next), until = new Date(+from + 31 * 86400e3);
    const { reply } = await call("GET", `/api/v1/trigger-plan?from=${from.toISOString()}&until=${until.toISOString()}`);
    const starts = reply.starts.filter((s) => s.trigger === name).slice(0, 5).map((s) => new Date(s.at).toLocaleString("sv", { dateStyle: "short", timeStyle: "short" }));
    return [t("Next starts: {}.", starts.join(", ")), ...notes];
  }

  async function index() {
    const { reply, more } = await call("GET", `/api/v1/${plural}?limit=${pageSize}&after=${encodeURIComponent(query.get("after") ?? "")}`);
    const items = (reply ?? []).filter((item) => !item.built_in);
    const summary = (item) => Object.entries(item).filter(([k]) => k !== key && k !== "description" && k !== "revision")
      .map(([k, v]) => typeof v === "object" ? k : `${k}: ${v}`.slice(0, 40)).join(", ");
    const rows = items.map((item) => h("tr", {}, h("td", { className: "main" }, h("a", { href: `${list}&name=${encodeURIComponent(item[key])}` }, item[key])),
      h("td", {}, item.description), h("td", {}, summary(item))));
    root.append(h("div", {}, h("p", {}, h("a", { id: "new", href: `${list}&new` }, t("New {}", noun))), plural === "monitors" && await templateForm(), outcome,
      rows.length ? h("table", { className: "list" }, h("thead", {}, h("tr", {}, ...["Name", "Description", "Settings"].map((title) => h("th", {}, t(title))))), h("tbody", {}, ...rows))
        : h("p", { className: "empty" }, t("There are none yet. Start with “New {}”.", noun)),
      more && h("a", { href: `${list}&after=${encodeURIComponent(reply.at(-1)[key])}` }, t("Next page"))));
    if (sessionStorage.getItem("outcome")) report(sessionStorage.getItem("outcome"));
    sessionStorage.removeItem("outcome");
  }

  try {
    await (query.has("name") || query.has("new") ? edit(query.get("name")) : index());
  } catch (e) {
    showError(e);
  }
})();
