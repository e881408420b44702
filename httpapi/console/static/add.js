"use strict";
// The short ways to monitor something: a web site, a host, a template and a subnet.
(() => {
  const { h } = ui,
    page = formPage,
    { call, get, note, link, query, data } = page;
  const declared = (key, changes) => ({ ...data.fields.find((f) => f.key === key), ...changes });
  const input = (name) => page.root.querySelector(`[name=${name}]`);
  const nodePage = (id) => `/nodes/${encodeURIComponent(id)}`;

  // test runs monitors once.
  async function test(monitors, title) {
    const replies = await Promise.all(monitors.map((m) => call("POST", "monitor-tests", m)));
    const statuses = replies.map(({ reply }) => ({ ...reply[0], title: title ?? reply[0].monitor }));
    if (statuses.some((s) => s.items[0]?.priority === "critical"))
      input("insecure")?.closest("details")?.setAttribute("open", ""); // its CA may be the cause
    page.report(await page.results(statuses));
  }

  function address(text) {
    text = text.trim().replace(/[{}]/g, encodeURIComponent); // a check would take braces for a variable
    try {
      const url = new URL(text.includes("://") ? text : `https://${text}`);
      return /^https?:$/.test(url.protocol) && !url.host.includes("%") ? url : null;
    } catch {
      return null;
    }
  }

  const siteFields = [
    { key: "url", type: "string", label: "URL", required: true, example: "https://www.example.com/" },
    {
      key: "name",
      type: "string",
      label: t("Name"),
      required: true,
      help: t("Lists and alerts show the site under this name."),
    },
    { key: "contains", type: "string", label: t("Must contain"), help: t("Text that the page must contain.") },
    {
      key: "user",
      type: "string",
      label: t("User"),
      help: t("If the site asks for a password (basic authentication)."),
    },
    {
      key: "password",
      type: "secret",
      label: t("Password"),
      help: t("It is stored encrypted, and never shown again."),
    },
    {
      key: "status",
      type: "list",
      item: { type: "integer" },
      label: t("Expected status"),
      example: "200, 403",
      help: t("Default: 200 to 399."),
    },
    {
      key: "headers",
      type: "map",
      item: { type: "string" },
      label: t("Headers"),
      help: t("Authorization, Cookie and names that end in Key or Token are stored encrypted."),
    },
    { key: "every", type: "duration", label: t("Interval"), example: "30s", advanced: true },
    { key: "slow_ms", type: "integer", label: t("Warn if slower than"), unit: "ms", example: "3000", advanced: true },
    {
      key: "ca",
      type: "string",
      label: t("CA certificate"),
      help: t("PEM certificates to trust instead of the system's."),
      multiline: true,
      advanced: true,
    },
    {
      key: "insecure",
      type: "boolean",
      label: t("Skip certificate check"),
      help: t("For a self-signed certificate."),
      advanced: true,
    },
  ];
  function siteAddress(text = "") {
    const url = address(text);
    if (!url) throw page.fieldError("url", "Enter an http:// or https:// address.");
    if (url.username || url.password)
      throw page.fieldError("url", "Enter the user and the password in their own fields.");
    return url;
  }
  const httpKeys = ["user", "password", "status", "headers"];
  // splitSite returns the settings of a site's HTTP check, and the template's values.
  function splitSite(all) {
    const part = (http) => Object.fromEntries(Object.entries(all).filter(([key]) => httpKeys.includes(key) === http));
    if (all.password && !all.user) throw page.fieldError("user", "Fill in this field.");
    return [part(true), part(false)];
  }
  const explain = (e) => {
    if (e.fact?.code === "warning-above-critical")
      throw page.fieldError("", "The critical threshold is {}; raise it too.", e.fact.args.critical);
    if (e.fact?.code === "warning-below-critical")
      throw page.fieldError("", "The critical threshold is {}; lower it too.", e.fact.args.critical);
    throw e.fact?.code === "variable-is-secret"
      ? page.fieldError("url", "For an address with a token or key, use “Other check”, which stores it encrypted.")
      : e;
  };
  const { slug } = ui;
  // newNode returns the ID and the display name of a new node, whose name was typed in field.
  // A name that is not a valid ID gets a unique one, which is fallback unless the name is in Latin letters.
  async function newNode(field, name, fallback) {
    if (!name) throw page.fieldError(field, "Fill in this field.");
    if (ui.isName(name)) return { id: name };
    const { reply: similar } = await ui.api("GET", `/part/names?${new URLSearchParams({ kinds: "nodes", q: name })}`);
    if (similar.some((node) => node.detail === name))
      throw page.fieldError(field, "{} exists already. Choose another name.", name);
    return { id: await ui.freeName(ui.latinSlug(name) || fallback, "nodes", "scopes"), name };
  }
  // siteNode is newNode for a site. A name that the form has suggested is made unique.
  async function siteNode(name, url, suggested) {
    if (ui.isName(name) && name === suggested) return { id: await ui.freeName(name, "nodes", "scopes") };
    return newNode("name", name, slug(url.host + url.pathname) || "site");
  }
  const parameterField = (p, defaults) => ({
    key: p.name,
    type: "string",
    label: uses.label(p.name),
    help: t(p.description ?? ""),
    example: defaults[p.name],
  });

  const viaField = {
    key: "via",
    type: "string",
    label: t("Checked by"),
    choices: ["_agent"],
    help: t("With _agent, each host's own agent checks, so the service may listen only on localhost."),
  };

  // replacedParameters returns the parameters that would have no effect because of an exception, each with the value in force.
  async function replacedParameters(node, use, parameters) {
    const { reply: exceptions } = await ui.api("GET", `${nodePage(node)}/exceptions`, null, {
        "Futago-Part": "exceptions",
      }),
      replaced = new Map();
    for (const p of parameters) {
      const [member, field, metric, level] = p.sets?.[0].split(".") ?? [];
      const ofMember = (name) =>
        use.monitors.includes(name) &&
        (member === "*" || name === member || name === [member, use.on, use.use].filter(Boolean).join("-"));
      const found =
        field === "thresholds" &&
        exceptions.find((x) => x.override && !x.key && x.metric === metric && ofMember(x.monitor));
      if (found) replaced.set(p, found.in_force[level]);
    }
    return replaced;
  }

  // use edits one node's values in the form that has added them. A monitor that no template has made opens in its own form.
  async function use() {
    const node = query.get("node"),
      monitor = query.get("monitor"),
      [all, applied] = await Promise.all([get("available-templates"), uses.of(node)]);
    const formOf = (name) => `/config?${new URLSearchParams({ kind: "monitors", name, next: nodePage(node) })}`;
    const stored = applied.find((u) => uses.isNamedIn(query, u) || u.monitors.includes(monitor));
    if (!stored) return location.replace(monitor ? formOf(monitor) : nodePage(node));
    const isSite = stored.template === "web-site",
      initial = { ...stored.values };
    const definition = all.find((x) => x.name === stored.template),
      account = accountPart(definition, { optional: true }, () => stored.values.via === "_agent");
    const parameters = (definition.parameters ?? []).filter((p) => p.variable || p.name in stored.defaults);
    const replaced = await replacedParameters(node, stored, parameters);
    const fields = parameters
      .filter((p) => !replaced.has(p))
      .map((p) => ({
        ...parameterField(p, stored.defaults),
        ...(isSite && siteFields.find((f) => f.key === p.name)),
        required: p.variable,
        example: stored.defaults[p.name],
      }));
    for (const p of replaced.keys()) delete initial[p.name];
    for (const { key } of fields.filter((f) => f.type === "boolean"))
      initial[key] = (initial[key] ?? stored.defaults[key]) === "true" || undefined;
    const hasRequest = isSite && !!stored.http;
    if (hasRequest) {
      const own = siteFields.filter((f) => httpKeys.includes(f.key)),
        name = { key: "name", type: "string", label: t("Name"), example: node };
      fields.splice(1, 0, name);
      fields.splice(3, 0, ...own);
      Object.assign(initial, stored.http, { name: (await get(page.pathOf("nodes", node))).name });
    }
    if (definition.account) fields.push(viaField);
    page.form = buildForm({ fields: [...fields, ...account.fields] }, initial);
    document.querySelector("h1").textContent = isSite ? initial.name || node : `${node} · ${uses.title(stored)}`;
    function read() {
      const { account: login, ...entered } = page.form.read(),
        [http, { name, ...rest }] = hasRequest ? splitSite(entered) : [undefined, {}];
      const changes = Object.entries(hasRequest ? rest : entered).filter(([key, value]) => value !== initial[key]),
        values = Object.fromEntries(changes);
      if (isSite && values.url) values.url = siteAddress(values.url).href;
      if (initial.via && !entered.via && initial.unit) changes.push(["unit", undefined]); // only the node's own agent knows its units
      const renamed = hasRequest && name !== initial.name;
      return {
        values,
        use: stored.use,
        unset: changes.filter(([, value]) => value === undefined).map(([key]) => key),
        http,
        display_name: renamed ? (name ?? "") : undefined,
        account: account.read({ account: login }),
      };
    }
    const others = h(
      "p",
      { className: "sub", id: "whole-monitors" },
      stored.on === node ? t("All settings:") : t("All settings, for every node of {}:", stored.on),
      ...stored.monitors.flatMap((name) => [" ", link(formOf(name), name)]),
    );
    const noValues = t("This template has no values of its own. Threshold on the node's page changes a limit.");
    const inForce = [...replaced].map(([p, value]) => `${uses.label(p.name)}: ${value ?? t("off")}`).join(", ");
    const exceptions =
      replaced.size > 0 &&
      Object.assign(
        page.note(
          "",
          t("An exception sets these values: {}.", inForce),
          " ",
          link(`${nodePage(node)}#exceptions`, t("Change or undo it")),
        ),
        { id: "replaced" },
      );
    page.show(
      [exceptions, !fields.length && note("", noValues), page.form.element, account.element, others],
      fields.length > 0 && t("Save"),
      async () => {
        await uses.send(stored.template, [node], read(), call).catch(explain);
        await page.done(t("Saved {}.", node), nodePage(node));
      },
      page.button("test", t("Test"), async () =>
        test(account.sign(await uses.tests(stored.template, [node], read()), read().account)),
      ),
      link(nodePage(node), t("Cancel"), "button quiet"),
    );
    account.watch?.();
  }

  // offer applies a template to a service that the node's agent has found.
  async function offer() {
    const node = query.get("node"),
      [all, found] = await Promise.all([get("available-templates"), get(`offers?${new URLSearchParams({ node })}`)]);
    const offered = found.services.flatMap((s) => s.offers ?? []).find((o) => uses.isNamedIn(query, o));
    if (!offered) return location.replace(nodePage(node));
    const chosen = all.find((x) => x.name === offered.template),
      account = accountPart(chosen, offered);
    const parameters = (chosen.parameters ?? []).map((p) => ({
      ...parameterField(p, chosen.defaults),
      advanced: true,
    }));
    page.form = buildForm({ fields: [...account.fields, ...parameters] }, { ...offered.values, ...account.initial });
    document.querySelector("h1").textContent = `${node} · ${uses.title(offered)}`;
    function read() {
      const { account: login, ...values } = page.form.read();
      return { values, use: offered.use, account: account.read({ account: login }) };
    }
    const check = page.button("test", t("Test"), async () =>
      test(account.sign(await uses.tests(chosen.name, [node], read()), read().account)),
    );
    page.show(
      [h("p", {}, t(chosen.description ?? "")), page.form.element, account.element],
      t("Save"),
      async () => {
        await uses.send(chosen.name, [node], read(), call).catch(explain);
        await page.done(t("{} is monitored as {}.", node, uses.title(offered)), nodePage(node));
      },
      check,
      link(nodePage(node), t("Cancel"), "button quiet"),
    );
    account.watch?.();
    if (query.has("test")) check.click();
  }

  function site() {
    page.form = buildForm({ fields: siteFields });
    let suggested = "";
    async function read() {
      const [http, { name, ...values }] = splitSite(page.form.read(true)),
        url = siteAddress(values.url);
      return {
        node: await siteNode(name, url, suggested),
        values: { ...values, url: url.href },
        http: Object.values(http).some(Boolean) ? http : undefined,
      };
    }
    page.show(
      [page.form.element],
      t("Save"),
      async () => {
        const { node, values, http } = await read();
        await uses
          .send("web-site", [node.id], { values, http, create: true, display_name: node.name }, call)
          .catch((e) => {
            throw e.status === 412 ? page.fieldError("name", "{} exists already. Choose another name.", node.id) : e;
          })
          .catch(explain);
        await page.done(t("{} is now monitored.", node.name ?? node.id), nodePage(node.id));
      },
      page.button("test", t("Test"), async () => {
        const { node, values, http } = await read();
        await test(await uses.tests("web-site", [node.id], { values, http }).catch(explain), values.url);
      }),
    );
    input("url").addEventListener("input", ({ target }) => {
      const url = address(target.value);
      if (input("name").value !== suggested) return;
      suggested = url ? slug(url.host + url.pathname) : "";
      ui.changed(input("name"), suggested);
    });
  }

  async function host(platform, chosen, offered, access) {
    const all = (await get("available-templates")).filter((x) => !x.parameters?.some((p) => p.variable)),
      names = all.map((x) => x.name);
    const choices = [...new Set([...chosen, ...offered, ...all.filter((x) => !x.shipped).map((x) => x.name)])].filter(
      (x) => names.includes(x),
    );
    page.form = buildForm(
      {
        fields: [
          declared("id", {
            label: t("Name"),
            help: t("Such as the host name. Lists and alerts show it under this name."),
          }),
          declared("addresses", {
            label: t("Address"),
            required: platform !== "linux",
            help: t(
              platform === "linux" ? "Optional with an agent, which reports it." : "An IP address or a DNS name.",
            ),
          }),
          declared("scopes", { help: t("Optional. A scope is a group of hosts or sites, such as an office.") }),
          {
            key: "templates",
            type: "list",
            label: t("What to monitor"),
            choices,
            details: Object.fromEntries(all.map((x) => [x.name, t(x.description ?? "")])),
          },
          ...(access ? [declared(access)] : []),
          declared("description", { advanced: true }),
          declared("credentials"),
          declared("via"),
        ],
      },
      {
        templates: chosen.filter((x) => names.includes(x)),
        scopes: query.has("scope") ? query.getAll("scope") : undefined,
        ...(access && { [access]: {} }),
      },
    );
    page.show([page.form.element], t("Save"), async () => {
      const { templates = [], ...node } = { ...page.form.read(), platform };
      const needsAgent = all.some((x) => templates.includes(x.name) && x.down === "agent-connection");
      Object.assign(node, await newNode("id", node.id, slug(node.addresses?.[0] ?? "") || "host"));
      if (templates.length && !needsAgent && !node.addresses) throw page.fieldError("addresses", "Fill in this field.");
      if (templates.includes("windows-host") && !node.winrm)
        throw page.fieldError("winrm", "windows-host needs a WinRM account.");
      const isName = (a) => /[a-z]/i.test(a) && !a.includes(":");
      Object.assign(node, {
        host_names: node.addresses?.filter(isName),
        addresses: node.addresses?.filter((a) => !isName(a)),
      });
      if (node.snmp?.user) node.snmp.version ??= "3";
      const scope_names = {};
      for (const [i, text] of (node.scopes ?? []).entries()) {
        const scope = await ui.scopeNamed(text, Object.keys(scope_names));
        node.scopes[i] = scope.id;
        if (await page.find("scopes", scope.id)) continue;
        if (!(await ui.confirm(t("Create the scope {}?", text)))) return page.report();
        if (scope.name) scope_names[scope.id] = scope.name;
      }
      node.templates = Object.fromEntries(templates.map((name) => [name, {}]));
      const addition = { node, expects_agent: needsAgent, ...(Object.keys(scope_names).length > 0 && { scope_names }) },
        add = (silence) => call("POST", "repository/additions", { ...addition, silence });
      await (needsAgent ? enrolment.withSilence(node.id, add) : add()).catch((e) => {
        throw e.status === 412 ? page.fieldError("id", "{} exists already. Choose another name.", node.id) : e;
      });
      await page.done(
        t("Saved {}.", node.name ?? node.id),
        needsAgent || platform === "windows" ? `/add/agent?node=${encodeURIComponent(node.id)}` : nodePage(node.id),
      );
    });
  }

  // chosenNodes returns those that were selected in the list of nodes, or that the address names.
  function chosenNodes() {
    if (query.has("selection")) return JSON.parse(sessionStorage.getItem("selection")) ?? undefined;
    return query.has("on") ? query.getAll("on") : undefined;
  }

  const maxNames = 1000; // of one request
  // sendAll applies a template to any number of nodes. Repeating it after an error completes it.
  async function sendAll(name, names, intent) {
    const planned = { uses: [], added: 0 };
    for (let i = 0; i < names.length; i += maxNames) {
      const part = await uses.send(name, names.slice(i, i + maxNames), intent, call);
      planned.uses.push(...part.uses);
      planned.added += part.added ?? 0;
    }
    return planned;
  }

  async function template(initial = { template: "linux-host", on: chosenNodes() }) {
    const all = await get("available-templates"),
      chosen = all.find((x) => x.name === initial.template);
    const parameters = (chosen?.parameters ?? []).map((p) => parameterField(p, chosen.defaults));
    const overNetwork =
      chosen?.monitors.some((m) => m.sql || m.redis || m.tcp || m.http) && !parameters.some((p) => p.key === "via");
    if (overNetwork) parameters.unshift(viaField);
    const account = accountPart(chosen, { optional: true }, () => input("via")?.value === "_agent");
    page.form = buildForm(
      {
        fields: [
          {
            key: "template",
            type: "string",
            label: t("Template"),
            required: true,
            choices: all.map((x) => x.name),
            help: t(chosen?.description ?? ""),
          },
          {
            key: "on",
            type: "list",
            item: { type: "string" },
            label: t("Nodes or scopes"),
            required: true,
            pick: "nodes scopes",
          },
          ...account.fields,
          { key: "values", type: "object", bare: true, fields: parameters },
          {
            key: "replace",
            type: "boolean",
            label: t("Replace its monitors"),
            help: t("Rewrites the monitors that it already has from this template."),
          },
        ],
      },
      initial,
    );
    async function testOne() {
      const v = page.form.read(),
        monitors = await uses.tests(v.template, v.on.slice(0, 1), { values: v.values });
      if (!monitors) throw page.fieldError("on", "A test needs a node, not a scope.");
      await test(account.sign(monitors, account.read(v)));
    }
    page.show(
      [page.form.element, account.element],
      t("Apply"),
      async () => {
        const v = page.form.read(),
          intent = { values: v.values, replace: !!v.replace, account: account.read(v) };
        if (intent.account) {
          const request = { template: v.template, names: v.on.slice(0, maxNames), ...intent },
            warnings = await ui.allConsequences(await ui.dryRun("POST", "/api/v1/template-uses", request));
          if (warnings.length && !(await ui.confirm(t("Use this account?"), warnings))) return page.report();
        }
        const rewritten = v.replace ? (await uses.preview(v.template, v.on.slice(0, maxNames), intent)).uses : [];
        const reached = rewritten.filter((u) => u.reach > 1).map((u) => t("{}: {} nodes", u.id, u.reach));
        if (reached.length && !(await ui.confirm(t("Change the monitors of all these nodes?"), reached)))
          return page.report();
        const planned = await sendAll(v.template, v.on, intent).catch((e) => {
          throw e.fact?.code === "template-differs"
            ? page.fieldError("replace", "It has this template with other settings. Tick this to rewrite its monitors.")
            : e;
        });
        const [first, second] = planned.uses;
        await page.done(
          planned.uses.some((u) => u.paused)
            ? t("Saved. Paused checks stay paused.")
            : `${t("{} is monitored as {}.", v.on.slice(0, 5).join(", ") + (v.on.length > 5 ? ", …" : ""), v.template)} ${t("Added {} monitors.", planned.added ?? 0)}`,
          second ? "/nodes" : first.scope ? `/nodes?scope=${encodeURIComponent(first.id)}` : nodePage(first.id),
        );
      },
      page.button("test", t("Test"), testOne),
      link(
        `/config?kind=monitors&new=${encodeURIComponent(JSON.stringify({ on: query.get("on") ?? undefined }))}`,
        t("Add a single check instead"),
      ),
    );
    account.watch?.();
    input("template").addEventListener("input", () =>
      template({ ...page.form.read(true), values: {}, account: undefined }).then(
        () => input("template").focus(),
        page.fail,
      ),
    );
  }

  function subnet() {
    if (query.has("scan")) return follow(page.pathOf("scans", query.get("scan")));
    const community = {
      key: "community",
      type: "secret",
      label: t("SNMP community"),
      help: t("It is sent to each address, and stored as a credential. Default: public."),
    };
    const settings = data.fields.filter(
      (f) => !["name", "every", "description", "disabled", "calendar", "ranges"].includes(f.key),
    );
    page.form = buildForm({ fields: [declared("ranges"), community, ...settings] });
    page.show([page.form.element], t("Scan"), async () => {
      const { reply } = await call("POST", "scans", page.form.read());
      ui.forgetEdits();
      location.assign(`/add/subnet?scan=${reply.id}`);
    });
  }

  async function follow(path) {
    const bar = h("progress", { ariaLabel: t("Scan") }),
      count = h("p", { id: "progress" });
    page.show(
      [bar, count],
      null,
      () => {},
      page.button("stop", t("Stop"), () => call("POST", `${path}/stop`)),
    );
    let ended = false;
    await page.poll(async () => {
      const scan = await get(path);
      Object.assign(bar, { max: scan.total, value: scan.probed ?? 0 });
      count.textContent = t("{} of {} addresses probed, {} answered.", scan.probed ?? 0, scan.total, scan.found ?? 0);
      return (ended = scan.state.endsWith("complete"));
    });
    if (!ended) return;
    const table = document.getElementById("proposal");
    if (!table) return location.reload(); // the page of a scan that has ended has its proposal
    const proposal = await get(`${path}/proposal`),
      nodes = proposal.nodes ?? [];
    const notes = (await page.messages([...(proposal.scan.problems ?? []), ...(proposal.notes ?? [])])).map((text) =>
      note("", text),
    );
    table.before(
      count,
      ...(proposal.scan.state === "complete" ? [] : [note("poor", t("The scan is incomplete."))]),
      ...notes,
    );
    page.show(
      [],
      nodes.length > 0 && t("Add the selected"),
      async () => {
        const only = await ui.selected(page.root.firstChild),
          chosen = new Set(only),
          skip = nodes.map((n) => n.id).filter((id) => !chosen.has(id));
        if (!only.length) throw new Error(t("Select at least one host."));
        const { reply } = await call("POST", `${path}/accept`, only.length < skip.length ? { only } : { skip }),
          { scope } = proposal.scan.settings;
        page.warnings.push(...(reply.notes ?? []).filter((n) => !proposal.notes?.includes(n)));
        await page.done(
          t("Nodes added or changed: {}.", reply.nodes?.length ?? 0),
          scope && reply.nodes?.some((n) => n.new) ? `/nodes?scope=${encodeURIComponent(scope)}` : "/nodes",
        );
      },
      link("/add/subnet", t("New scan"), "button quiet"),
    );
    page.root.firstChild.id = "scan-form";
    table.inert = false;
    // Turning a page would lose what was unticked, so a longer list starts with nothing selected.
    if (!table.querySelector(".pager a")) document.getElementById("scan-form-all")?.click();
  }

  const flows = {
    site,
    use,
    offer,
    template,
    subnet,
    agent: () => enrolment.show(query.get("node")),
    host: () => host("linux", ["linux-host"], ["ping", "ssh", "nginx"]),
    windows: () => host("windows", ["windows-host"], ["ping", "rdp"], "winrm"),
    switch: () => host("network", ["snmp-switch", "snmp-health"], ["ping"], "snmp"),
  };
  Promise.resolve().then(flows[data.flow]).catch(page.fail);
})();
