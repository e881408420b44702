"use strict";
// The actions of the pages of alerts, silences, nodes and monitors. Changes use the REST API.
(() => {
  const $ = (selector) => document.querySelector(selector);
  const objectPath = (plural, name) => `/api/v1/${plural}/${encodeURIComponent(name)}`;
  const maxNamed = 100; // nodes in one silence or graph
  const maxDescribed = 20; // silences in a question
  const fieldError = (field, message) => Object.assign(new Error(message), { field });

  // outcomeOf reports an action on some alerts under the name of its button.
  const outcomeOf = (verb, count) =>
    ({
      acknowledge: t("Acknowledged: {}", count),
      unacknowledge: t("Unacknowledged: {}", count),
      silence: t("Silenced: {}", count),
      unsilence: t("Silences ended: {}", count),
      comment: t("Comments added: {}", count),
      resolve: t("Resolved: {}", count),
    })[verb] ?? t("Alerts updated: {}", count);

  const updated = /^#updated-(\d+)$/.exec(location.hash)?.[1];
  if (updated) {
    ui.toast(outcomeOf(sessionStorage.getItem("verb"), updated), updated === "0" ? "poor" : "good");
    history.replaceState(null, "", location.pathname + location.search);
  }
  $("#alert-form")?.addEventListener("click", ({ target: button }) => {
    if (button.name !== "verb") return;
    sessionStorage.setItem("verb", button.value);
    button.form.elements.comment.required = button.value === "comment";
    button.form.elements.for.setCustomValidity(
      button.value === "silence" && !button.form.elements.for.value ? t("A silence needs a duration.") : "",
    );
  });
  // In the list of alerts, j and k move between the rows, and a acknowledges the current one.
  async function acknowledge(row) {
    const operation = {
      action: "acknowledge",
      ids: [Number(row.id.replace("alert-row-", ""))],
      for: $("#alert-form").elements.for.value || undefined,
    };
    await ui.api("POST", "/api/v1/alerts/operations", operation);
    ui.toast(outcomeOf("acknowledge", 1));
    ui.refresh();
  }
  document.addEventListener("keydown", (e) => {
    const rows = [...document.querySelectorAll("#alerts tr[id^=alert-row-]")],
      typing = e.target.matches("input:not([type=checkbox]), textarea, select");
    if (!rows.length || typing || e.ctrlKey || e.metaKey || e.altKey || $("dialog[open]")) return;
    const at = rows.findIndex((row) => row.contains(document.activeElement)),
      focus = (i) => rows[Math.max(0, Math.min(i, rows.length - 1))].querySelector(".subject a").focus();
    if (e.key === "j") focus(at + 1);
    if (e.key === "k") focus(at - 1);
    if (e.key !== "a" || e.repeat || at < 0 || !$("#alert-form")) return;
    focus(at + 1 < rows.length ? at + 1 : at - 1); // its row may leave the list
    acknowledge(rows[at]).catch(async (error) => ui.toast(await errorText(error.message), "bad"));
  });

  // An alert's timeline follows its history at once.
  let known = $("[data-history]")?.dataset.history;
  $("#alert")?.addEventListener("renewed", () => {
    if (known !== (known = $("[data-history]").dataset.history)) ui.refresh("slow");
  });
  // So do a site's bars, when its state changes.
  let state = $("[data-state]")?.dataset.state;
  $("#health")?.addEventListener("renewed", () => {
    if ($("#bars") && state !== (state = $("[data-state]").dataset.state)) ui.refresh("slow");
  });

  const tabs = [...document.querySelectorAll("#node-tabs a")];
  function showTab() {
    const chosen = tabs.find((a) => a.hash === location.hash) ?? tabs[0];
    for (const a of tabs) [a.ariaCurrent, $(a.hash).hidden] = a === chosen ? [true, false] : [null, true];
  }
  for (const a of tabs) {
    a.onclick = (e) => {
      e.preventDefault();
      history.replaceState(null, "", a.hash);
      showTab();
      ui.refresh();
      $("#graphs")?.dispatchEvent(new Event("outdated"));
    };
  }
  addEventListener("popstate", showTab);
  showTab();

  async function testMonitor(name, node) {
    const { reply: monitor } = await ui.api("GET", objectPath("monitors", name));
    const { reply } = await ui.api("POST", "/api/v1/monitor-tests", { ...monitor, on: node });
    const items = reply.flatMap((s) => s.items),
      problems = items.filter((i) => i.priority !== "ok" && i.priority !== "not monitored");
    const describe = (i) =>
      [i.key, t(i.priority), i.message ?? (i.values?.[0] && ui.quantity(i.values[0].metric, i.values[0].value))]
        .filter(Boolean)
        .join(" · ");
    ui.toast(
      `${name}: ${(problems.length ? problems : items).slice(0, 4).map(describe).join("; ")}`,
      problems.length || !items.length ? "poor" : "good",
    );
  }
  // acceptDevice stores the device that a node's checks have found as its inventory.
  async function acceptDevice(id) {
    let inventory,
      after = "";
    do {
      const { reply: page } = await ui.api("GET", `/api/v1/monitor-status?${new URLSearchParams({ on: id, after })}`);
      inventory = page.statuses.find((s) => s.device)?.device;
      after = page.next;
    } while (!inventory && after);
    if (!inventory) throw new Error(t("No check of node {} has found a device to accept.", id));
    const previous = { model: null, serial: null, firmware: null, system_name: null, engine: null, host_key: null };
    await ui.api("PATCH", objectPath("nodes", id), { inventory: { ...previous, ...inventory } });
    ui.toast(t("Accepted the device as node {}.", id));
  }
  // useAddress replaces a node's first address, which its network checks use.
  async function useAddress(id, address) {
    const { reply: node } = await ui.api("GET", objectPath("nodes", id));
    await ui.api("PATCH", objectPath("nodes", id), { addresses: [address, ...node.addresses.slice(1)] });
    ui.toast(t("Node {} now has the address {}.", id, address));
  }
  // removeCalendar leaves one that something else uses, or that the role may not remove.
  const removeCalendar = (name) =>
    ui.api("DELETE", objectPath("calendars", name)).catch((e) => {
      if (e.status !== 409 && e.status !== 403) throw e;
    });
  document.addEventListener("click", async ({ target }) => {
    const button = target.closest("[data-test], [data-end-silence], [data-accept], [data-address]");
    if (!button) return;
    const { test, node, endSilence, calendar, accept, address } = button.dataset;
    button.disabled = true;
    try {
      if (test) await testMonitor(test, node);
      if (accept) await acceptDevice(accept);
      if (address) await useAddress(node, address);
      if (endSilence) {
        await ui.api("DELETE", objectPath("silences", endSilence));
        if (calendar) await removeCalendar(calendar);
        ui.toast(t("Ended the silence {}.", endSilence));
      }
    } catch (e) {
      ui.toast(e.message, "bad");
    }
    ui.refresh();
  });

  // moment reads a local time, the next occurrence of a time of day, or a duration after a start.
  function moment(input, start) {
    const text = input.value.normalize("NFKC").trim(),
      minutes = { s: 1 / 60, m: 1, h: 60, d: 1440, w: 10080 };
    if (/^(\d{1,5}(\.\d+)? ?(min|[smhdw]) ?)+$/.test(text))
      return new Date(
        [...text.matchAll(/([\d.]+) ?([smhdw])/g)].reduce((at, m) => at + m[1] * minutes[m[2]] * 60e3, +start),
      );
    const daily = /^\d\d?:\d\d$/.test(text),
      at = ui.parseTime(daily ? `${ui.formatTime(start).slice(0, 10)} ${text}` : text);
    if (!at)
      throw fieldError(
        input.name,
        t("Write a time such as {}, 23:00, or a duration such as 2h.", ui.formatTime(start)),
      );
    if (daily && at <= start) at.setDate(at.getDate() + 1);
    return at;
  }
  function period(f) {
    const now = new Date(ui.now()),
      from = f.from.value.trim() ? moment(f.from, now) : now,
      until = moment(f.until, from);
    if (until <= Math.max(from, now))
      throw fieldError("until", t("The end must be in the future, and after the beginning."));
    return [from, until];
  }
  // weeklyCalendar reads the form's days and hours. An end before the beginning is on the next day.
  function weeklyCalendar(f) {
    const ticked = [...f.day].filter((box) => box.checked),
      [opens, closes] = [f.opens.value, f.closes.value];
    if (!ticked.length || !opens || !closes) throw new Error(t("Choose at least one day, a beginning and an end."));
    const end = closes > opens ? closes : closes.replace(/^\d+/, (hour) => Number(hour) + 24),
      time_zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    const description = `${ticked.map((box) => box.parentNode.textContent.trim()).join(", ")} ${opens}–${closes} (${time_zone})`;
    return { description, time_zone, rules: [{ days: ticked.map((box) => box.value), hours: [`${opens}-${end}`] }] };
  }
  // silenceWeekly stores a calendar and a silence of one name, or neither.
  async function silenceWeekly(f, selector) {
    const name = `weekly-${crypto.randomUUID().slice(0, 8)}`,
      calendar = { name, ...weeklyCalendar(f) },
      isNew = { "If-None-Match": "*" };
    await ui.api("PUT", objectPath("calendars", name), calendar, isNew);
    const comment = [calendar.description, f.comment.value].filter(Boolean).join(": ");
    const all = !Object.values(selector).some((x) => x && Object.keys(x).length) || undefined;
    const { warning } = await ui
      .api("PUT", objectPath("silences", name), { name, ...selector, all, comment, calendar: name }, isNew)
      .catch(async (e) => {
        await removeCalendar(name);
        throw e;
      });
    return [t("Silenced every week: {}.", calendar.description), warning];
  }
  // selection has the nodes that were selected in their list, if they are too many for the form's field.
  const selection = new URLSearchParams(location.search).has("selection")
    ? JSON.parse(sessionStorage.getItem("selection"))
    : null;
  // divide returns as many silences as it takes to name all the nodes of one.
  const divide = (whole) =>
    Array.from({ length: Math.ceil(whole.on.length / maxNamed) }, (_, i) => ({
      ...whole,
      name: `${whole.name}-${i + 1}`,
      on: whole.on.slice(i * maxNamed, (i + 1) * maxNamed),
    }));
  async function silenceOnce(f, selector) {
    const [from, until] = period(f),
      name = `silence-${ui.formatTime(from).replace(/\D/g, "").slice(0, 8)}-${crypto.randomUUID().slice(0, 4)}`;
    const body = { name, ...selector, comment: f.comment.value, from: f.from.value.trim() ? from : undefined, until };
    const { warning } = await ui.temporarily(body, (s) =>
      selection
        ? ui.api("POST", "/api/v1/silences", divide(s))
        : ui.api("PUT", objectPath("silences", name), s, { "If-None-Match": "*" }),
    );
    return [t("Silenced from {} to {}.", ui.formatTime(from), ui.formatTime(until)), warning];
  }
  // edited is the stored silence that the form changes, with its revision and the fields as they were filled in.
  let edited;
  async function editSilence(name) {
    const f = silence.elements,
      { reply: stored, etag } = await ui.api("GET", objectPath("silences", name));
    const shown = {
      on: stored.on?.join(", ") ?? "",
      name: stored.alerts?.join(", ") ?? "",
      priority: stored.priorities?.length === 1 ? stored.priorities[0] : "",
      from: stored.from ? ui.formatTime(new Date(stored.from)) : "",
      until: ui.formatTime(new Date(stored.until)),
      comment: stored.comment ?? "",
    };
    for (const [field, value] of Object.entries(shown)) f[field].value = value;
    edited = { stored, etag, shown };
    silence.inert = false;
    previewSilence();
  }

  // saveSilence keeps what the form does not show, and what was not edited.
  async function saveSilence(f, selector) {
    const { stored, etag, shown } = edited,
      [from, until] = period(f),
      body = { ...stored, on: selector.on, alerts: selector.alerts, comment: f.comment.value };
    if (f.priority.value !== shown.priority) body.priorities = selector.priorities;
    if (f.from.value !== shown.from) body.from = f.from.value.trim() ? from : undefined;
    if (f.until.value !== shown.until) body.until = until;
    for (const list of ["on", "alerts", "priorities"]) if (!body[list]?.length) delete body[list];
    const { warning } = await ui.api("PUT", objectPath("silences", stored.name), body, { "If-Match": etag });
    return [t("Silenced from {} to {}.", ui.formatTime(from), ui.formatTime(until)), warning];
  }

  function previewSilence() {
    const f = silence.elements,
      fields = { on: f.on.value, name: f.name.value, priority: f.priority.value },
      query = `?${new URLSearchParams({ ...(edited && { edit: edited.stored.name }), ...fields })}`;
    const weekly = Boolean(f.repeat?.value);
    for (const e of silence.querySelectorAll(".once, .weekly")) e.hidden = e.matches(".weekly") !== weekly;
    try {
      f.period.value = weekly ? weeklyCalendar(f).description : period(f).map(ui.formatTime).join(" – ");
    } catch (e) {
      f.period.value = e.message;
    }
    if (selection || query === location.search) return;
    history.replaceState(null, "", query);
    ui.refresh();
  }
  const silence = $("#silence-form");
  if (silence && selection) {
    Object.assign(silence.elements.on, { disabled: true, value: t("Selected nodes: {}", selection.length) });
    silence.elements.repeat?.closest("label").remove(); // a scope suits what recurs
  }
  silence?.addEventListener("input", previewSilence, true);
  if (silence?.dataset.edit)
    editSilence(silence.dataset.edit).catch(async (e) => ui.toast(await errorText(e.message), "bad"));
  else if (silence) previewSilence();
  ui.submits(silence, async (f) => {
    if (!selection) await ui.resolveNodes(f.on); // its text may come from the page's address
    if (f.on.nodeProblem) throw fieldError("on", f.on.nodeProblem);
    const on = selection ?? f.on.value.split(/[\s,]+/).filter(Boolean),
      alerts = f.name.value.split(/[\s,]+/).filter(Boolean);
    const namedNone = edited && !edited.shown.on && !edited.shown.name; // it selects by other fields
    if (!on.length && !alerts.length && !namedNone)
      throw fieldError("on", t("Choose a node, a scope or an alert name."));
    const store = edited ? saveSilence : f.repeat?.value ? silenceWeekly : silenceOnce;
    const said = await store(f, {
      on,
      alerts,
      priorities: [f.priority.value].filter(Boolean),
    });
    ui.flash(said.filter(Boolean).join(" "));
    location.assign("/silences");
  });

  const { selected } = ui;
  const done = (text) => {
    ui.flash(text);
    location.reload();
  };
  // patchEach changes the same fields of several objects, all or none.
  const patchEach = (plural, names, patch) =>
    ui.api("PATCH", `/api/v1/${plural}`, Object.fromEntries(names.map((name) => [name, patch])));

  ui.submits($("#monitor-form"), async (_, verb) => {
    const names = await selected($("#monitor-form"));
    await patchEach("monitors", names, { disabled: verb === "disable" });
    done(verb === "disable" ? t("Monitors paused: {}", names.length) : t("Monitors resumed: {}", names.length));
  });

  // describeSilence names a silence with what it covers.
  function describeSilence({ name, on, alerts, units, subject, variables, labels, comment, calendar }) {
    const places = on ?? [subject?.node, !subject && !variables && !labels && t("Everywhere")].filter(Boolean),
      only = [...(alerts ?? []), ...(units ?? []), subject?.name].filter(Boolean);
    const covered = [ui.listed(places), ui.listed(only), comment, calendar && t("Its later periods are removed too.")];
    return `${name}: ${covered.filter(Boolean).join(" · ")}`;
  }
  ui.submits($("#end-form"), async () => {
    const names = await selected($("#end-form")),
      chosen = (await ui.api("GET", "/api/v1/silences")).reply.filter((s) => names.includes(s.name));
    const lines = chosen.slice(0, maxDescribed).map(describeSilence);
    if (chosen.length > maxDescribed) lines.push(t("{} more are not shown.", chosen.length - maxDescribed));
    if (!(await ui.confirm(t("End the selected silences ({})?", names.length), lines))) return;
    const most = 1000; // of one request
    for (let i = 0; i < names.length; i += most) {
      await ui.api("POST", "/api/v1/silences/removals", names.slice(i, i + most)).catch((e) => {
        throw i ? new Error(`${t("Silences ended: {}", i)} / ${names.length}. ${e.message}`) : e;
      });
    }
    for (const { name, calendar } of chosen) if (calendar === name) await removeCalendar(name);
    done(t("Silences ended: {}", names.length));
  });

  const nodes = $("#node-form");
  async function removeSelected() {
    const ids = await selected(nodes);
    if (await removeNodes(ids)) done(t("Nodes removed: {}", ids.length));
  }
  ui.submits($("#edit-nodes form"), async (f) => {
    const ids = await selected(nodes),
      variable = f.variable.value.trim(),
      credentials = f.credentials.value.split(/[\s,]+/).filter(Boolean);
    const patch = {};
    if (f.platform.value) patch.platform = f.platform.value;
    if (f.unmanaged.value) patch.unmanaged = f.unmanaged.value === "true";
    if (credentials.length) patch.credentials = credentials;
    if (variable) patch.variables = { [variable]: f.value.value || null };
    await patchEach("nodes", ids, patch);
    done(t("Nodes updated: {}", ids.length));
  });
  ui.submits(nodes, async (f, verb) => {
    if (verb === "remove") return removeSelected();
    const query = new URLSearchParams(location.search),
      wholeScope = f.all.checked && !f.except && !query.get("search") && !query.get("state");
    const ids = wholeScope ? [nodes.dataset.scope] : await selected(nodes);
    const many = ids.length > maxNamed;
    if (verb === "template" || (verb === "silence" && many)) {
      sessionStorage.setItem("selection", JSON.stringify(ids)); // an address has no room for thousands
      return location.assign(verb === "template" ? "/add/template?selection" : "/silences?on=&selection");
    }
    if (many) throw new Error(t("A graph compares up to {} selected nodes. Select fewer, or a whole scope.", maxNamed));
    location.assign(verb === "silence" ? `/silences?on=${ids}` : `/explore?on=${ids.join(", ")}&top=${maxNamed}`);
  });
  ui.submits($("#to-scope form"), async (f) => {
    const id = f.scope.value.trim(),
      ids = await selected(nodes);
    const { reply } = await ui.api("PATCH", `${objectPath("scopes", id)}?create=true`, { add_nodes: ids });
    const joined = reply.differences.find((d) => d.id === id)?.fields?.find((x) => x.field === "nodes")?.new;
    done(t("Nodes added to {}: {}", id, joined?.split(" ").length ?? 0));
  });

  ui.submits($("#from-scope form"), async (f) => {
    const id = f.scope.value.trim(),
      path = objectPath("scopes", id),
      ids = new Set(await selected(nodes));
    const members = ((await ui.api("GET", path)).reply.nodes ?? []).filter((node) => ids.has(node));
    if (!members.length)
      throw fieldError("scope", t("Scope {} lists none of these nodes. They may be in a scope below it.", id));
    const { warning } = await ui.api("PATCH", `${path}?dry_run=true`, { drop_nodes: members });
    const ends = warning ? await Promise.all(ui.warnings(warning).map((w) => errorText(w))) : [];
    if (ends.length && !(await ui.confirm(t("Remove the selected nodes ({}) from {}?", members.length, id), ends)))
      return;
    await ui.api("PATCH", path, { drop_nodes: members });
    done(t("Nodes removed from {}: {}", id, members.length));
  });

  // The manager detects the file's character set, so it is sent as it is.
  async function upload(file, dryRun) {
    const type = /\.(ya?ml|json)$/i.test(file.name) ? "application/yaml" : "text/csv";
    return (
      (await ui.api("PUT", `/api/v1/repository?dry_run=${dryRun}&create_scopes=true`, file, { "Content-Type": type }))
        .reply.differences ?? []
    );
  }
  $("#import [name=file]")?.addEventListener(
    "change",
    async ({
      target: {
        files: [file],
      },
    }) => {
      const line = (d) =>
        `${d.id}: ${t(d.effect)} ${(d.fields ?? []).map((x) => `${x.field}=${x.new ?? ""}`).join(" ")}`;
      const text =
        file &&
        (await upload(file, true).then(
          (list) => [t("Changes: {}", list.length), ...list.map(line)].join("\n"),
          (e) => e.message,
        ));
      Object.assign($("#import pre"), { hidden: !file, textContent: text });
    },
  );
  ui.submits($("#import form"), async (f) => done(t("Changes: {}", (await upload(f.file.files[0], false)).length)));
})();
