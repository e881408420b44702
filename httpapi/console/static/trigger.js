"use strict";
// The form of a trigger that has a schedule. It sends only what was changed.
(async () => {
  const { h } = ui,
    form = document.getElementById("trigger"),
    f = form.elements,
    query = new URLSearchParams(location.search),
    name = query.get("name");
  const path = (of) => `/api/v1/triggers/${encodeURIComponent(of)}`,
    starts = document.getElementById("starts");
  const ownZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const fail = async (e) =>
    Object.assign(document.getElementById("refusal"), {
      hidden: false,
      textContent: e.status === 412 && !name ? t("A trigger of this name already exists.") : await errorText(e.message),
    });
  let stored = { start: { unit: query.get("unit") ?? "" }, schedule: { cron: "0 22 * * *", time_zone: ownZone } },
    etag,
    previews = 0,
    named = Boolean(name);

  function showSchedule({ cron = "", every, from, calendar, time_zone }) {
    const [simple, minute, hour, day, week] = /^(\d+) (\d+) (\*|\d+) \* (\*|1-5|[0-6](?:,[0-6])*)$/.exec(cron) ?? [];
    f.preset.value = every
      ? "interval"
      : !simple || (day !== "*" && week !== "*")
        ? "cron"
        : day !== "*"
          ? "monthly"
          : ({ "*": "daily", "1-5": "weekdays" }[week] ?? "weekly");
    if (simple) f.time.value = `${hour.padStart(2, 0)}:${minute.padStart(2, 0)}`;
    if (f.preset.value === "monthly") f.day.value = day;
    if (f.preset.value === "weekly") for (const box of f.weekday) box.checked = week.includes(box.value);
    if (every) f.every.value = every.replace(/m0s$/, "m").replace(/h0m$/, "h");
    for (const [field, value] of Object.entries({ cron, from, calendar, time_zone })) f[field].value = value ?? "";
  }
  function readSchedule() {
    const [hour, minute] = f.time.value.split(":").map(Number),
      text = (field) => f[field].value.normalize("NFKC").trim() || undefined;
    const weekdays = [...f.weekday].filter((box) => box.checked).map((box) => box.value);
    const days = { daily: "* * *", weekdays: "* * 1-5", weekly: `* * ${weekdays}`, monthly: `${f.day.value} * *` }[
      f.preset.value
    ];
    if (days && (!f.time.value || days.trim() !== days)) throw new Error(t("Choose a day and a time."));
    if (days) f.cron.value = `${minute} ${hour} ${days}`;
    return {
      ...(f.preset.value === "interval" ? { every: text("every"), from: text("from") } : { cron: text("cron") }),
      calendar: text("calendar"),
      time_zone: text("time_zone"),
    };
  }
  async function preview() {
    for (const e of form.querySelectorAll("[data-for]")) e.hidden = !e.dataset.for.split(" ").includes(f.preset.value);
    document.getElementById("short-months").hidden = f.preset.value !== "monthly" || f.day.value < 29;
    const turn = ++previews;
    let shown;
    try {
      const { reply } = await ui.api(
        "GET",
        `/schedule/preview?schedule=${encodeURIComponent(JSON.stringify(readSchedule()))}`,
        null,
        { "Futago-Part": "preview" },
      );
      if (reply.problem || !reply.starts) throw new Error(reply.problem?.text ?? t("It is not due within ten years."));
      shown = h(
        "ol",
        {},
        ...reply.starts.map((iso) => {
          const at = new Date(iso),
            there = iso.slice(0, 16).replace("T", " ");
          return h(
            "li",
            {},
            h("b", {}, ui.formatTime(at)),
            ` ${at.toLocaleDateString(document.documentElement.lang, { weekday: "short" })}`,
            there !== ui.formatTime(at) && h("div", { className: "sub" }, t("{} in the schedule's zone", there)),
          );
        }),
      );
    } catch (e) {
      shown = h("p", { className: "note bad" }, await errorText(e.message));
    }
    if (turn === previews) starts.replaceChildren(shown);
  }

  // busyRuleOf says what a start does under a trigger that has no rule of its own.
  function busyRuleOf(unit) {
    if (!unit) return t("As the unit says");
    if (unit.alone)
      return unit.if_busy === "wait" ? t("As the unit says: wait for it") : t("As the unit says: skip, with an alert");
    return unit.parallel
      ? t("As the unit says: start anyway")
      : t("As the unit says: wait if every run counts, and otherwise skip");
  }
  const busyRules = {
    "": {},
    wait: { alone: true, if_busy: "wait" },
    alone: { alone: true },
    skip: { if_busy: "skip" },
  };

  // A scheduled run has no one to answer the unit's questions, so the trigger does.
  async function showUnit() {
    const id = f.unit.value.trim();
    if (!named) f.name.value = id;
    const unit = id && (await ui.api("GET", `/api/v1/jobs/${encodeURIComponent(id)}`).catch(() => ({}))).reply;
    if (id !== f.unit.value.trim()) return;
    f.busy.options[0].text = busyRuleOf(unit);
    document.getElementById("questions").replaceChildren(
      ...(unit?.variables ?? [])
        .filter((v) => v.ask)
        .map((v) =>
          h(
            "label",
            {},
            v.ask,
            h("input", {
              name: `variable.${v.name}`,
              type: v.type === "secret" ? "password" : "text",
              autocomplete: "off",
              required: v.value === undefined,
              placeholder: v.value ?? v.choices?.join(", ") ?? "",
              defaultValue: (id === stored.start.unit && stored.start.variables?.[v.name]) || "",
            }),
          ),
        ),
    );
  }

  const leave = (text, unit) => {
    ui.flash(text);
    location.assign(`/jobs/${encodeURIComponent(unit)}`);
  };
  function readTrigger() {
    const unit = f.unit.value.trim(),
      start = unit === stored.start.unit ? structuredClone(stored.start) : { unit };
    for (const input of form.querySelectorAll("#questions input"))
      if (input.value !== input.defaultValue)
        (start.variables ??= {})[input.name.slice("variable.".length)] = input.value || undefined;
    const disabled = f.paused.checked || undefined;
    return { name: f.name.value.trim(), start, schedule: readSchedule(), disabled, ...busyRules[f.busy.value] };
  }
  let opened; // the trigger as the form first read it
  async function save() {
    const trigger = readTrigger(),
      patch = name && ui.patchOf(opened, trigger);
    if (patch && "if_busy" in patch) patch.alone = trigger.alone ?? null; // one choice stands for both
    const report = name
      ? await ui.report("PATCH", path(name), patch, { "If-Match": etag })
      : await ui.report("PUT", path(trigger.name), trigger, { "If-None-Match": "*" });
    const said = [ui.outcome(report, t("Saved {}.", trigger.name)), ...(await ui.allConsequences(report))];
    leave(said.join(" "), trigger.start.unit);
  }
  async function remove() {
    const request = ["DELETE", path(name), null, { "If-Match": etag }];
    if (!(await ui.confirm(t("Remove {}?", name), await ui.allConsequences(await ui.dryRun(...request))))) return;
    await ui.api(...request);
    leave(t("Removed {}.", name), stored.start.unit);
  }
  // showUnshown names the stored fields that the form lacks.
  function showUnshown() {
    const { name: _name, start, schedule, disabled, paused, alone, if_busy, revision, ...others } = stored,
      { cron, every, from, calendar, time_zone, ...timing } = schedule,
      asked = (variable) => f[`variable.${variable}`];
    const keys = Object.keys({ ...others, ...timing, ...(start.job && { "start.job": true }) });
    if (!Object.keys(start.variables ?? {}).every(asked)) keys.push("start.variables");
    const textContent = t("More is under All fields: {}", keys.join(", "));
    Object.assign(document.getElementById("unshown"), { hidden: !keys.length, textContent });
  }

  try {
    if (name) ({ reply: stored, etag } = await ui.api("GET", path(name)));
  } catch (e) {
    return fail(e);
  }
  if (!stored.schedule) return location.replace(`/config?kind=triggers&name=${encodeURIComponent(name)}`);
  document
    .getElementById("zones")
    .append(...["UTC", ...Intl.supportedValuesOf("timeZone")].map((zone) => new Option(zone)));
  showSchedule(stored.schedule);
  f.unit.value = stored.start.unit;
  f.paused.checked = stored.disabled;
  f.busy.value = stored.if_busy ?? (stored.alone ? "alone" : "");
  f.unit.onchange = showUnit;
  f.name.oninput = () => {
    named = true;
  };
  document.getElementById("timing").addEventListener("input", preview, true);
  ui.submits(form, () => save(), fail);
  if (name) f.discard.onclick = () => remove().catch(fail);
  await showUnit();
  if (name) {
    showUnshown();
    opened = readTrigger();
  }
  f.save.disabled = false;
  preview();
})();
