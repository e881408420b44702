"use strict";
// The actions of the pages of alerts, silences, nodes and monitors. Changes use the REST API.
(() => {
  const $ = (selector) => document.querySelector(selector);
  const { pathOf } = ui;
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

  // showUpdated reports how many alerts the manager has changed, which the address of its reply says.
  function showUpdated({ hash }, verb, subject) {
    const count = hash.replace("#updated-", "");
    if (count === "0") ui.toast(t("Nothing changed."), "poor");
    else ui.toast(outcomeOf(verb, count) + (subject ? ` (${subject})` : ""));
  }
  if (/^#updated-\d+$/.test(location.hash)) {
    showUpdated(location, sessionStorage.getItem("verb"));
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
  // An alert's own page asks before a colleague's acknowledgement is replaced, as the list does.
  $("#alert-form")?.addEventListener("click", async (e) => {
    const owner = $("[data-history]")?.dataset.owner,
      button = e.target;
    if (!owner || button.name !== "verb" || button.value !== "acknowledge") return;
    e.preventDefault();
    if (await ui.confirm(t("Take this alert over from {}?", owner))) button.form.requestSubmit(button);
  });
  // In the list of alerts, j and k move between the rows, and a acknowledges the current one.
  async function acknowledge(row) {
    const { owner } = row.dataset,
      handling = row.querySelector(".handling").textContent.trim();
    if (owner && !(await ui.confirm(t("Take this alert over from {}?", owner), [handling]))) return;
    const fields = new URLSearchParams({
      key: crypto.randomUUID(),
      verb: "acknowledge",
      alert: row.id.replace("alert-row-", ""),
      for: $("#alert-form").elements.for.value,
    });
    const subject = [...row.querySelectorAll(".node a:first-child, .subject a")].map((a) => a.textContent).join(" · ");
    showUpdated(await ui.sendForm("/alerts", fields), "acknowledge", subject);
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
    const { reply: monitor } = await ui.api("GET", pathOf("monitors", name));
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
    const result = await ui.api("PATCH", pathOf("nodes", id), { inventory: { ...previous, ...inventory } });
    ui.toast(ui.outcome(result, t("Accepted the device as node {}.", id)));
  }
  // useAddress replaces a node's first address, which its network checks use.
  async function useAddress(id, address) {
    const { reply: node } = await ui.api("GET", pathOf("nodes", id));
    const result = await ui.api("PATCH", pathOf("nodes", id), { addresses: [address, ...node.addresses.slice(1)] });
    ui.toast(ui.outcome(result, t("Node {} now has the address {}.", id, address)));
  }
  document.addEventListener("click", async ({ target }) => {
    const button = target.closest("[data-test], [data-accept], [data-address]");
    if (!button) return;
    const { test, node, accept, address } = button.dataset;
    button.disabled = true;
    try {
      if (test) await testMonitor(test, node);
      if (accept) await acceptDevice(accept);
      if (address) await useAddress(node, address);
    } catch (e) {
      ui.toast(await errorText(e.message), "bad");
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
    return { description, time_zone, days: ticked.map((box) => box.value).join(), hours: `${opens}-${end}` };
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
  const isNew = { "If-None-Match": "*" },
    suffix = crypto.randomUUID().slice(0, 8); // the same when the form is sent again
  const silencedFor = (from, until) => t("Silenced from {} to {}.", ui.formatTime(from), ui.formatTime(until));

  // Each of these returns a draft: the request that stores the form's silence, and what is said afterwards.
  function draftOnce(f, selector) {
    const [from, until] = period(f),
      name = `silence-${ui.formatTime(from).replace(/\D/g, "").slice(0, 8)}-${suffix.slice(0, 4)}`;
    const begins = f.from.value.trim() ? from : undefined,
      body = { name, ...selector, comment: f.comment.value, from: begins, until, temporary: true };
    const send = (how) =>
      selection ? how("POST", "/api/v1/silences", divide(body)) : how("PUT", pathOf("silences", name), body, isNew);
    return { send, said: silencedFor(from, until) };
  }
  // A weekly silence has a calendar of its name, which the same request stores.
  function draftWeekly(f, selector) {
    const name = `weekly-${suffix}`,
      { description, ...times } = weeklyCalendar(f),
      comment = [description, f.comment.value].filter(Boolean).join(": ");
    const body = { name, ...selector, comment, calendar: name },
      path = `${pathOf("silences", name)}?${new URLSearchParams(times)}`;
    return { send: (how) => how("PUT", path, body, isNew), said: t("Silenced every week: {}.", description) };
  }
  // edited is the stored silence that the form changes, with its revision and the fields as they were filled in.
  let edited;
  async function editSilence(name) {
    const f = silence.elements,
      { reply: stored, etag } = await ui.api("GET", pathOf("silences", name));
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

  // draftEdit has only the fields that were edited.
  function draftEdit(f, selector) {
    const { stored, etag, shown } = edited,
      [from, until] = period(f),
      listOrNull = (list) => (list.length ? list : null);
    const fields = {
      on: { on: listOrNull(selector.on) },
      name: { alerts: listOrNull(selector.alerts) },
      priority: { priorities: listOrNull(selector.priorities) },
      from: { from: f.from.value.trim() ? from : null },
      until: { until },
      comment: { comment: f.comment.value || null },
    };
    const changes = Object.entries(fields).filter(([field]) => f[field].value !== shown[field]),
      patch = Object.assign({}, ...changes.map(([, change]) => change));
    const send = (how) => how("PATCH", pathOf("silences", stored.name), patch, { "If-Match": etag });
    return { send, said: silencedFor(from, until) };
  }

  // draftOf resolves to the draft of the form as it is now.
  async function draftOf(f) {
    const query = new URLSearchParams({ kinds: f.on.dataset.pick, q: f.on.value, many: "" });
    const picked = selection
      ? { ids: selection }
      : f.on.value.trim() && (await ui.api("GET", `/part/picked?${query}`, null, { "Futago-Part": "picked" })).reply;
    if (picked.problem) throw fieldError("on", picked.problem);
    const on = picked.ids ?? [],
      alerts = f.name.value.split(/[\s,]+/).filter(Boolean);
    const namedNone = edited && !edited.shown.on && !edited.shown.name; // it selects by other fields
    if (!on.length && !alerts.length && !namedNone)
      throw fieldError("on", t("Choose a node, a scope or an alert name."));
    const draft = edited ? draftEdit : f.repeat?.value ? draftWeekly : draftOnce;
    return draft(f, { on, alerts, priorities: [f.priority.value].filter(Boolean) });
  }

  // showCovered lists the open alerts that the result of the form's dry run would withhold.
  let previews = 0;
  async function showCovered(f) {
    const turn = ++previews,
      shown = ui.h("div");
    await new Promise((resume) => setTimeout(resume, 200)); // the reader may still be typing
    if (turn !== previews) return;
    try {
      if (edited || f.on.value.trim() || f.name.value.trim()) {
        const { result } = await (await draftOf(f)).send(ui.dryRun),
          query = new URLSearchParams({ draft: JSON.stringify(result) });
        const r = await fetch(`/silences?${query}`, { headers: { "Futago-Part": "preview" } });
        if (!r.ok) throw new Error(t("not available"));
        shown.innerHTML = await r.text();
        ui.localTimes(shown);
      }
    } catch (e) {
      shown.append(ui.h("p", { className: "note poor" }, await errorText(e.message)));
    }
    if (turn === previews) $("#preview").replaceChildren(shown);
  }
  function previewSilence() {
    const f = silence.elements,
      fields = { on: f.on.value, name: f.name.value, priority: f.priority.value };
    const weekly = Boolean(f.repeat?.value);
    for (const e of silence.querySelectorAll(".once, .weekly")) e.hidden = e.matches(".weekly") !== weekly;
    try {
      f.period.value = weekly ? weeklyCalendar(f).description : period(f).map(ui.formatTime).join(" – ");
    } catch (e) {
      f.period.value = e.message;
    }
    if (selection) return;
    history.replaceState(
      null,
      "",
      `?${new URLSearchParams({ ...(edited && { edit: edited.stored.name }), ...fields })}`,
    );
    showCovered(f);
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
    const { send, said } = await draftOf(f),
      report = await send(ui.report);
    ui.flash([ui.outcome(report, said), ...(await ui.allConsequences(report))].join(" "));
    location.assign("/silences");
  });

  const { selected } = ui;
  const done = (text) => {
    ui.flash(text);
    location.reload();
  };
  // patchEach returns the request that changes the same fields of several objects, all or none.
  const patchEach = (plural, names, patch) => [
    "PATCH",
    `/api/v1/${plural}`,
    Object.fromEntries(names.map((name) => [name, patch])),
  ];
  // changeEach sends that request, and reports how many it has changed. It asks first if its dry run ends something.
  async function changeEach(plural, request, question, said) {
    const planned = await ui.dryRun(...request),
      { ends } = await ui.consequences(planned);
    if (ends.length && !(await ui.confirm(question(ui.countChanged(plural, planned, planned)), ends))) return;
    const report = await ui.report(...request);
    done(ui.outcome(report, said(ui.countChanged(plural, report, planned))));
  }

  ui.submits($("#monitor-form"), async (_, verb) => {
    const disabled = verb === "disable";
    await changeEach(
      "monitors",
      patchEach("monitors", await selected($("#monitor-form")), { disabled }),
      (count) => t("Change the selected monitors ({})?", count),
      (count) => (disabled ? t("Monitors paused: {}", count) : t("Monitors resumed: {}", count)),
    );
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
    const most = 1000, // of one request
      path = `/api/v1/silences/removals${ui.withOwnCalendars(chosen)}`;
    let ended = 0;
    for (let i = 0; i < names.length; i += most) {
      const part = names.slice(i, i + most),
        planned = await ui.dryRun("POST", path, part);
      const report = await ui.report("POST", path, part).catch((e) => {
        throw i ? new Error(`${t("Silences ended: {}", ended)} / ${names.length}. ${e.message}`) : e;
      });
      ended += ui.countChanged("silences", report, planned);
    }
    done(ended ? t("Silences ended: {}", ended) : t("Nothing changed."));
  });

  const nodes = $("#node-form");
  async function removeSelected() {
    const ids = await selected(nodes);
    if (await removeNodes(ids)) done(t("Nodes removed: {}", ids.length));
  }
  async function bulkEditOf(f) {
    const variable = f.variable.value.trim(),
      credentials = f.credentials.value.split(/[\s,]+/).filter(Boolean);
    if (f.value.value && !variable) throw fieldError("variable", t("Name the variable that gets this value."));
    const patch = {};
    if (f.platform.value) patch.platform = f.platform.value;
    if (f.unmanaged.value) patch.unmanaged = f.unmanaged.value === "true";
    if (credentials.length) patch.credentials = credentials;
    if (variable) patch.variables = { [variable]: f.value.value || null };
    return patchEach("nodes", await selected(nodes), patch);
  }
  const bulkEdit = ui.submits($("#edit-nodes form"), async (f) =>
    changeEach(
      "nodes",
      await bulkEditOf(f),
      (count) => t("Change the selected nodes ({})?", count),
      (count) => t("Nodes updated: {}", count),
    ),
  );
  bulkEdit?.addEventListener("change", async () => {
    const turn = ++previews,
      f = bulkEdit.elements;
    const planned = await bulkEditOf(f)
      .then((request) => ui.dryRun(...request))
      .catch(() => null); // saving reports the error at its field
    if (turn !== previews) return;
    f.preview.value = planned ? t("Nodes that this changes: {}", ui.countChanged("nodes", planned, planned)) : "";
  });
  ui.submits(nodes, async (f, verb) => {
    if (verb === "remove") return removeSelected();
    const query = new URLSearchParams(location.search),
      wholeScope = f.all.checked && !f.except && !query.get("search") && !query.get("state");
    // A template or silence of the scope would also cover the nodes that join it later.
    const ids = wholeScope && verb === "compare" ? [nodes.dataset.scope] : await selected(nodes);
    const many = ids.length > maxNamed;
    if (verb === "template" || (verb === "silence" && many)) {
      sessionStorage.setItem("selection", JSON.stringify(ids)); // an address has no room for thousands
      return location.assign(verb === "template" ? "/add/template?selection" : "/silences?on=&selection");
    }
    if (many) throw new Error(t("A graph compares up to {} selected nodes. Select fewer, or a whole scope.", maxNamed));
    location.assign(verb === "silence" ? `/silences?on=${ids}` : `/explore?on=${ids.join(", ")}&top=${maxNamed}`);
  });
  ui.submits($("#to-scope form"), async (f) => {
    const typed = f.scope.value.trim(),
      { id, name } = await ui.scopeNamed(typed),
      ids = await selected(nodes);
    const result = await ui.api("PATCH", `${pathOf("scopes", id)}?create=true`, { name, add_nodes: ids });
    const joined = result.reply.differences?.find((d) => d.id === id)?.fields?.find((x) => x.field === "nodes")?.new;
    done(
      ui.outcome(result, joined ? t("Nodes added to {}: {}", typed, joined.split(" ").length) : t("Saved {}.", typed)),
    );
  });

  ui.submits($("#from-scope form"), async (f) => {
    const id = f.scope.value.trim(),
      path = pathOf("scopes", id),
      ids = new Set(await selected(nodes));
    const members = ((await ui.api("GET", path)).reply.nodes ?? []).filter((node) => ids.has(node));
    if (!members.length)
      throw fieldError("scope", t("Scope {} lists none of these nodes. They may be in a scope below it.", id));
    const ends = await ui.allConsequences(await ui.dryRun("PATCH", path, { drop_nodes: members }));
    if (ends.length && !(await ui.confirm(t("Remove the selected nodes ({}) from {}?", members.length, id), ends)))
      return;
    const result = await ui.api("PATCH", path, { drop_nodes: members });
    done(ui.outcome(result, t("Nodes removed from {}: {}", id, members.length)));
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
