"use strict";
// Edits and tests an object of one kind through the REST API.
(() => {
  const { h } = ui,
    page = formPage,
    { call, get, note, link, query, data } = page,
    { plural, key, writes } = data;
  const list = `/config?kind=${plural}`,
    fields = data.fields,
    pathOf = (name) => page.pathOf(plural, name);
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const shared = [...document.querySelectorAll("#shared")].map((p) => p.textContent);
  const routesOf = (routes, channel) =>
    routes.filter((r) => [r, ...(r.escalate ?? [])].some((step) => step.channels.includes(channel)));
  const readRoutes = () =>
    plural === "channels"
      ? get("routes").catch((e) => {
          if (e.status !== 403) throw e;
        })
      : undefined;

  const tests = {
    monitors: async (monitor) => [await page.results((await call("POST", "monitor-tests", monitor)).reply)],
    async rules(rule) {
      const { reply } = await call("POST", "rule-tests", { rules: [rule], limit: 10 });
      return [
        note(
          "",
          ...[
            t("{} of the newest {} events match.", reply.matched, reply.scanned),
            ...(reply.findings ?? []).map((f) => `${t(f.effect)}: ${f.message}`),
          ].map((line) => h("span", {}, line)),
        ),
        ...(await page.messages(reply.warnings ?? [])).map((w) => note("poor", w)),
      ];
    },
    async channels(channel) {
      await call("POST", "channel-tests", channel).catch((e) => {
        throw e.fact?.code === "no-starttls"
          ? page.fieldError(
              "mail.security",
              "The server does not offer STARTTLS. Enable it there, or choose none to send unencrypted.",
            )
          : e;
      });
      return [
        note("good", t("The test message was accepted. Check that it arrived, then save.")),
        ...(await page.messages(page.warnings)).map((w) => note("poor", w)),
      ];
    },
  };

  async function proposed() {
    if (query.has("copy"))
      return { ...(await get(pathOf(query.get("copy")))), [key]: `${query.get("copy").slice(0, 59)}-copy` };
    const given = JSON.parse(query.get("new") || "{}");
    for (const log of [given.log, given.event_log].filter(Boolean)) log.alert ??= {};
    if (data.flow === "mail") given.name = (await page.find(plural, "mail")) ? undefined : "mail";
    return {
      ...{
        channels: { language: document.documentElement.lang, time_zone: zone },
        calendars: { time_zone: zone },
        "retention-policies": { name: "default" },
        endpoints: { name: "default" },
        "backup-schedules": { name: "daily", at: "02:30", time_zone: zone },
        destinations: { details: true },
        users: { role: ["viewer"] },
        silences: { name: `silence-${Date.now().toString(36)}` },
      }[plural],
      ...given,
    };
  }

  // nextStarts says when a stored schedule is due, and collects its warnings.
  async function nextStarts(name) {
    const status = (await get("triggers")).find((x) => x.name === name);
    page.warnings.push(...[status.problem, ...(status.warnings ?? [])].filter(Boolean));
    if (!status.next) return "";
    const from = new Date(status.next),
      plan = await get(`trigger-plan?from=${from.toISOString()}&until=${new Date(+from + 31 * 864e5).toISOString()}`);
    return t(
      "Next starts: {}.",
      plan.starts
        .filter((s) => s.trigger === name)
        .slice(0, 5)
        .map((s) => ui.formatTime(new Date(s.at)))
        .join(", "),
    );
  }

  // routeOffer is for a channel that no route uses, and that would therefore receive nothing.
  function routeOffer(routes, name) {
    if (!routes || routesOf(routes, name).length) return null;
    const form = buildForm(
      {
        fields: [
          {
            key: "route",
            type: "boolean",
            label: t("Send all alerts"),
            help: t("Creates a route, which you can narrow later. Without a route, a channel receives no alerts."),
          },
        ],
      },
      { route: !name },
    );
    // A command or job for every alert is never a default.
    page.root.addEventListener("input", ({ target }) => {
      if (target.name !== "variant") return;
      form.element.hidden = target.value === "heartbeat";
      if (["command", "job"].includes(target.value)) form.element.querySelector(":checked")?.click();
    });
    return { element: form.element, isTaken: (channel) => !channel.heartbeat && form.read().route };
  }

  async function describeRoute(channel) {
    const [route] = routesOf(await get("routes"), channel);
    return route ? t("Route {} sends it all alerts.", route.name) : "";
  }

  // views shows a value as a form or as YAML, and reads it from the one in sight.
  function views(initial) {
    const slot = h("div"),
      text = h("textarea", { id: "yaml", rows: 20, spellcheck: false, ariaLabel: "YAML", readOnly: !writes });
    const convert = async (body) => {
      const { reply } = await ui.api("POST", `/config/yaml?kind=${plural}`, body, {
        "Futago-Part": "yaml",
        "Futago-Forward": "false",
      });
      if (reply.error) throw new Error(reply.error);
      return reply;
    };
    const read = async (draft) => (page.form ? page.form.read(draft) : (await convert({ text: text.value })).value);
    function showForm(value) {
      const { element, unshown } = (page.form = buildForm({ fields }, value));
      const more = data.yaml
        ? t("More is in the YAML: {}", unshown.join(", "))
        : t("Saving keeps: {}", unshown.join(", "));
      slot.replaceChildren(
        h("fieldset", { disabled: !writes }, element),
        unshown.length ? h("p", { className: "sub", id: "unshown" }, more) : "",
      );
    }
    const tab = (id, label, show) =>
      page.button(
        id,
        label,
        async () => {
          await show(await read(true));
          for (const b of tabs.children) b.ariaPressed = b.id === id;
          page.report();
        },
        "",
      );
    const tabs = h(
      "div",
      { className: "tabs" },
      Object.assign(tab("as-form", t("Form"), showForm), { ariaPressed: true }),
      tab("as-yaml", "YAML", async (value) => {
        text.value = (await convert({ value })).text;
        page.form = null;
        slot.replaceChildren(text);
      }),
    );
    showForm(initial);
    return { element: h("div", {}, data.yaml && !data.flow && tabs, slot), read };
  }

  // arrangeDisplay leaves only the fields of a status page, or of a wall screen.
  function arrangeDisplay(field, isWall) {
    Object.assign(field("on"), {
      hidden: !isWall,
      label: t("Show only"),
      help: t("A scope, which is a group of sites and hosts. Default: everything."),
    });
    field("time_zone").hidden = isWall;
    const services = Object.assign(field("services"), {
      hidden: isWall,
      required: true,
      label: t("Sites and hosts"),
      help: t("The page shows whether each is up, and no addresses or error messages."),
    });
    const member = (k, changes) => ({ ...services.item.fields.find((f) => f.key === k), ...changes });
    services.item.fields = [
      member("on", {
        required: true,
        pick: "nodes scopes",
        label: t("Site or host"),
        help: t("Or a scope, which is a group of them."),
      }),
      member("name", {
        required: false,
        label: t("Shown as"),
        help: t(
          "The name that customers see. If it is empty, saving copies the current name. After that, it changes only on this form.",
        ),
      }),
      member("monitor", { advanced: true }),
    ];
  }
  // completeServices names a status page's services. Without any, the API would publish a wall screen.
  async function completeServices({ services }) {
    if (!services?.length) throw page.fieldError("services", "Choose at least one site or host.");
    for (const service of services.filter((s) => s.on && !s.name))
      service.name =
        ((await page.find("nodes", service.on)) ?? (await page.find("scopes", service.on)))?.name || service.on;
  }
  // nameDisplay derives a valid name from any other text, which becomes the title if there is none.
  async function nameDisplay(display, fallback) {
    if (!display.name || ui.isName(display.name)) return;
    display.title ||= display.name;
    display.name = await ui.freeName(ui.latinSlug(display.name) || fallback, "displays");
  }
  // nameFacility derives the ID of a node or scope from any other text, which becomes its name if it has none.
  async function nameFacility(facility) {
    if (!facility.id || ui.isName(facility.id)) return;
    facility.name ||= facility.id;
    facility.id = await ui.freeName(ui.latinSlug(facility.id) || plural.slice(0, -1), "nodes", "scopes");
  }
  // closeFirst puts the closed dates that were added at a calendar's end, where they could close nothing, before
  // its other rules. It takes the dates out of its holidays, and resolves to those that the request is to close.
  // In a list of holidays, which operates on its holidays, they become an open rule instead.
  async function closeFirst(calendar, storedRules = []) {
    const isDate = (text) => /^\d{4}-\d\d-\d\d$/.test(text);
    const isStored = (rule) => storedRules.some((old) => !Object.keys(ui.patchOf(old, rule)).length);
    const closesNewDates = (rule) => rule.closed && rule.days?.every(isDate) && !isStored(rule);
    const { rules = [], holidays = [] } = calendar;
    rules.unshift(...rules.splice(rules.findLastIndex((rule) => !closesNewDates(rule)) + 1));
    const dates = holidays.filter(isDate);
    if (!dates.length) return [];
    calendar.holidays = holidays.every(isDate) ? undefined : holidays.filter((name) => !isDate(name));
    const { reply: all } = await ui.api("GET", "/api/v1/calendars");
    if (!all.some((other) => other.holidays?.includes(calendar.name))) return dates;
    calendar.rules = [{ days: dates }, ...rules];
    return [];
  }
  const wallWarning = () =>
    Object.assign(
      note(
        "poor",
        t(
          "A wall screen shows the overview in your own office. Anyone with its link sees, without signing in, your open alerts with host names, internal URLs and error messages. Do not give it to customers.",
        ),
      ),
      { id: "reveals" },
    );

  // webhookChoices offers each known service as a type of its own, and then any other webhook.
  const serviceNames = {
    teams: "Microsoft Teams",
    pagerduty: "PagerDuty",
    "google-chat": "Google Chat",
    ntfy: "ntfy",
    alertmanager: t("Webhook in Alertmanager's format"),
  };
  const presets = fields.find((f) => f.key === "webhook")?.fields?.find((f) => f.key === "preset")?.choices ?? [];
  const webhookChoices = (webhook) =>
    [...presets, undefined].map((preset) => ({
      ...webhook,
      choice: preset,
      label: preset ? (serviceNames[preset] ?? preset.replace(/^./, (c) => c.toUpperCase())) : t("Other webhook"),
      help: preset ? "" : webhook.help,
      fields: webhook.fields.filter((f) => f.key !== "preset" && (f.key !== "routing_key" || preset === "pagerduty")),
      matches: (stored) => (stored.preset || undefined) === preset,
      sets: { preset, routing_key: undefined },
    }));

  // withTokenChoice sends a change. If it ends the access of a user with API tokens, it asks what becomes of them.
  // It resolves to whether the change was made.
  async function withTokenChoice(send) {
    try {
      await send("");
    } catch (e) {
      if (e.fact?.code !== "tokens-need-choice") throw e;
      const choice = await ui.choose(t("Revoke the API tokens that this user created?"), [e.fact.args.tokens], {
        revoke_tokens: t("Revoke"),
        keep_tokens: t("Keep"),
      });
      if (!choice) return false;
      await send(`?${choice}=true`);
    }
    return true;
  }

  async function edit(name) {
    const [stored, routes] = await Promise.all([name && call("GET", pathOf(name)), readRoutes()]);
    const unchanged = stored?.etag ? { "If-Match": stored.etag } : {},
      field = (k) => fields.find((f) => f.key === k);
    const pageOf = (x) => data.next || (data.home ? data.home + (x ? `/${encodeURIComponent(x)}` : "") : list);
    field(key).fixed = !!name;
    if (plural === "users") {
      const custom = await get("roles");
      Object.assign(field("role"), {
        type: "list",
        choices: ["viewer", "operator", "admin", ...custom.map((r) => r.name)],
        help: t("One built-in role, or one or more custom roles."),
        details: {
          viewer: t("Reads everything except accounts and secrets."),
          operator: t("Also changes configuration and runs commands."),
          admin: t("Also manages accounts and the cluster."),
          ...Object.fromEntries(custom.map((r) => [r.name, r.description])),
        },
      });
      if (name) Object.assign(field("password"), { required: false, help: t("Leave it empty to keep the password.") });
      if (name && !field("disabled"))
        fields.push({ key: "disabled", type: "boolean", label: t("Disabled"), help: t("The user cannot sign in.") });
      if (name) stored.reply.role = stored.reply.role.split(",");
      // A built-in role excludes all others.
      page.root.addEventListener("input", ({ target }) => {
        const builtIn = (box) => !custom.some((r) => r.name === box.value);
        if (target.name === "role")
          for (const box of page.root.querySelectorAll("[name=role]"))
            if (box !== target && (builtIn(box) || builtIn(target))) box.checked = false;
      });
    }
    const initial = name ? stored.reply : await proposed();
    const isWall = plural === "displays" && (name || query.has("copy") ? !initial.services?.length : query.has("wall"));
    if (plural === "displays") arrangeDisplay(field, isWall);
    if (plural === "channels") fields.splice(fields.indexOf(field("webhook")), 1, ...webhookChoices(field("webhook")));
    const view = views(initial);
    const offer = writes && !stored?.reply?.heartbeat ? routeOffer(routes, name) : null;
    async function read() {
      const value = await view.read();
      if (plural === "displays" && !name) await nameDisplay(value, isWall ? "wall" : "status");
      if (key === "id" && !name) await nameFacility(value);
      page.checkName(key, value[key]);
      if (plural === "displays" && !isWall) await completeServices(value);
      return value;
    }
    async function save() {
      const value = await read();
      const everything =
        plural === "silences" &&
        !name &&
        !["on", "alerts", "priorities", "keys", "units", "variables", "labels", "subject"].some((k) => value[k]);
      if (everything && !(await ui.confirm(t("Silence every alert of every node?")))) return page.report();
      if (everything) value.all = true;
      const variablesOf = (object) => JSON.stringify(object).match(/\{\{node\.[^}]*\}\}/g) ?? [];
      const losesVariable = shared.length && variablesOf(stored.reply).some((v) => !variablesOf(value).includes(v));
      if (losesVariable && !(await ui.confirm(t("Use the same value for every node?"), shared))) return page.report();
      if (plural === "nodes" && initial.scopes) value.scopes ??= []; // otherwise they would stay
      const withRoute = offer?.isTaken(value) ? "?with_route=true" : "",
        closed = plural === "calendars" ? await closeFirst(value, initial.rules) : [],
        options = closed.length ? `?close=${closed}` : withRoute;
      if (plural === "users" && name) {
        const account = ({ role, password, disabled }) => ({ role: role.join(), password, disabled: !!disabled }),
          change = ui.patchOf(account(initial), account(value));
        if (!(await withTokenChoice((query) => call("PATCH", pathOf(name) + query, change, unchanged))))
          return page.report();
      } else if (plural === "users")
        await call("POST", plural, { name: value.name, role: value.role.join(), password: value.password });
      else if (name) await call("PATCH", pathOf(name) + options, ui.patchOf(initial, value), unchanged);
      else await page.create(plural, key, value, options);
      const whatFollows = value.schedule ? nextStarts : withRoute && describeRoute;
      const more = whatFollows ? await whatFollows(value.name).catch((e) => e.message) : "";
      await page.done(
        `${t("Saved {}.", value[key])} ${more}`,
        plural === "displays" ? `${list}&name=${encodeURIComponent(value[key])}` : pageOf(value[key]),
      );
    }
    async function remove() {
      if (plural === "nodes") return (await removeNodes([name])) ? location.assign("/nodes") : page.report();
      const isUser = plural === "users",
        path = pathOf(name) + (plural === "silences" ? ui.withOwnCalendars([initial]) : "");
      const planned = await ui.dryRun("DELETE", `/api/v1/${path}${isUser ? "?keep_tokens=true" : ""}`, null, unchanged),
        ends = isUser ? [] : await ui.allConsequences(planned); // the next question names a user's tokens
      if (!(await ui.confirm(t("Remove {}?", name), [...shared, ...ends]))) return page.report();
      if (!(await withTokenChoice((query) => call("DELETE", path + query, null, unchanged)))) return page.report();
      page.warnings.length = 0;
      await page.done(t("Removed {}.", name), data.home || list);
    }
    page.show(
      [isWall && wallWarning(), view.element, offer?.element],
      writes && t("Save"),
      save,
      writes &&
        tests[plural] &&
        page.button("test", t("Test"), async () => page.report(...(await tests[plural](await read())))),
      link(pageOf(name), t(writes ? "Cancel" : "Back"), "button quiet"),
      writes && name && page.button("remove", t("Remove"), remove, "quiet danger push"),
    );
    if (!writes) page.report(note("", t("Your role may not change this.")));
    else if (name && plural === "displays") await showLink(name);
    else if (plural === "rules" && query.get("new")) document.getElementById("test").click(); // it is made from an event
  }

  // managerOrigins returns the origins of the managers, or none if the role may not read the status.
  async function managerOrigins() {
    const { members = [] } = await get("status").catch(() => ({}));
    return members.filter((m) => m.member !== "w" && m.address).map((m) => new URL(`https://${m.address}`).origin);
  }
  // showLink shows a display's link. At a manager's own address, it also shows the other manager's.
  async function showLink(name) {
    const [{ path }, origins] = await Promise.all([get(`${pathOf(name)}/link`), managerOrigins()]);
    const linkAt = (origin, id) => Object.assign(link(origin + path, origin + path), { id });
    const peer = origins.includes(location.origin) && origins.find((origin) => origin !== location.origin);
    page.root.prepend(
      note(
        "",
        t("Anyone with this link can open it:"),
        " ",
        linkAt(location.origin, "display-link"),
        peer &&
          h(
            "span",
            {},
            h("br"),
            t("On the other manager:"),
            " ",
            linkAt(peer, "peer-link"),
            h("br"),
            t(
              "Each link works only while its manager runs. For one link that survives a failover, open this page at a floating address.",
            ),
            " ",
            link("/docs/install#add-a-second-manager", t("Add a floating address")),
          ),
      ),
    );
  }

  // The proposed name of a new channel follows its type.
  page.root.addEventListener("input", ({ target }) => {
    const name = page.root.querySelector("[name=name]");
    if (data.flow === "mail" && target.name === "variant" && ["mail", "chat"].includes(name.value))
      ui.changed(name, ["webhook", ...presets].includes(target.value) ? "chat" : "mail");
  });

  edit(query.get("name")).catch(page.fail);
})();
