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

  const unlessStatus = (status) => (e) => { if (e.status !== status) throw e; };

  // join puts a node in a template's scope.
  async function join(id, scope, url) {
    const path = `/api/v1/nodes/${encodeURIComponent(id)}`;
    const stored = await call("GET", path).catch((e) => { if (e.status !== 404 || !url) throw e; });
    const node = stored?.reply ?? { id, platform: "other" };
    if (url) node.variables = { ...node.variables, url };
    if (scope === "web-site" && !node.variables?.url) throw new Error(t("{}: is required", "URL"));
    if (node.unmanaged) throw new Error(t("Node {} is unmanaged, so it would not be monitored.", id));
    if (!await call("GET", `/api/v1/scopes/${scope}`).catch(unlessStatus(404))) await call("PUT", `/api/v1/scopes/${scope}`, { id: scope });
    node.scopes = [...new Set([...node.scopes ?? [], scope])];
    await call("PUT", path, node, stored?.etag ? { "If-Match": stored.etag } : {});
  }

  // As with futago monitor add, a node joins the template's scope, whose monitors are created on first use.
  // A scope gets the monitors itself, as with futago monitor template --on.
  function templateForm() {
    const templates = JSON.parse(root.dataset.templates);
    const url = h("input", { name: "url", type: "url", pattern: "https?://[^@\\/]+(/.*)?" }), urlField = h("label", {}, "URL", url);
    const oninput = () => { url.disabled = choice.value !== "web-site"; urlField.style.display = url.disabled ? "none" : ""; };
    const choice = h("select", { name: "template", oninput }, ...Object.keys(templates).map((name) => h("option", {}, name)));
    const on = h("input", { name: "on", required: true, value: query.get("on") ?? "" });
    oninput();
    const onsubmit = action(async () => {
      const target = on.value.trim(), monitors = templates[choice.value];
      const isScope = await call("GET", `/api/v1/scopes/${encodeURIComponent(target)}`).catch(unlessStatus(404)), scope = isScope ? target : choice.value;
      const names = monitors.flatMap((m) => [m.name, `${m.name}-${target}`]); // the second form is an earlier release's
      const stored = (await Promise.all(names.map((name) => call("GET", pathOf(name)).catch(unlessStatus(404))))).filter((s) => s).map((s) => s.reply);
      const other = stored.find((m) => m.on !== scope);
      if (other) throw new Error(t("Monitor {} already runs on {}. Add the nodes there, or rename that monitor.", other.name, other.on));
      if (!isScope) await join(target, scope, url.disabled ? "" : url.value);
      if (!stored.length) await call("POST", "/api/v1/monitors", monitors.map((m) => ({ ...m, on: scope })));
      done(`${t("{} is monitored as {}.", target, choice.value)} ${t("Added {} monitors.", stored.length ? 0 : monitors.length)}`);
    });
    return h("form", { className: "search", onsubmit }, h("label", {}, t("Template"), choice), h("label", {}, t("Node or scope"), on), urlField, h("button", { id: "apply" }, t("Apply")));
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
    root.append(h("div", {}, h("p", {}, h("a", { id: "new", href: `${list}&new` }, t("New {}", noun))), root.dataset.templates && templateForm(), outcome,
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
