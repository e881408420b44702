// What the scripts share to ask about a change, to send only what it changes, and to report its effect.
(() => {
  const withOption = (path, option) => `${path}${path.includes("?") ? "&" : "?"}${option}`;

  // report sends a change of configuration, and resolves to what it has done. dryRun resolves to what it would do.
  ui.report = async (method, path, body, headers) =>
    (await ui.api(method, path, body, { ...headers, Accept: "application/vnd.futago.report+json" })).reply;
  ui.dryRun = (method, path, ...rest) => ui.report(method, withOption(path, "dry_run=true"), ...rest);

  // consequences resolves to the warnings of a report in the reader's language: what it ends, and its other notes.
  ui.consequences = async ({ ends = [], warnings = [] }) => {
    const others = warnings.filter((text) => !ends.some((end) => end.text === text));
    return {
      ends: await Promise.all(ends.map(async (end) => capitalised(await errorText(end.text, end.fact)))),
      notes: await Promise.all(others.map((text) => errorText(text))),
    };
  };
  // A Japanese sentence may begin with a name, which must stay as it is.
  const capitalised = (text) => (document.documentElement.lang === "en" ? text[0].toUpperCase() + text.slice(1) : text);
  ui.allConsequences = async (report) => Object.values(await ui.consequences(report)).flat();

  // countChanged counts the objects of a kind in a report. That of a repeated request lists none, so its dry run counts.
  ui.countChanged = (plural, report, planned) => {
    const changes = report.effect === "unchanged" || report.changes.length ? report.changes : planned.changes;
    return changes.filter((change) => change.kind === plural).length;
  };
  // outcome is a text about a change, unless that has had no effect.
  ui.outcome = ({ effect }, text) => (effect === "unchanged" ? t("Nothing changed.") : text);

  const isObject = (value) => value?.constructor === Object;
  // patchOf returns the JSON merge patch that turns one object into another.
  ui.patchOf = (before, after) => {
    const patch = {};
    for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
      const [old, next] = [before[key], after[key]];
      if (isObject(old) && isObject(next)) {
        const inner = ui.patchOf(old, next);
        if (Object.keys(inner).length) patch[key] = inner;
      } else if (JSON.stringify(old ?? null) !== JSON.stringify(next ?? null)) patch[key] = next ?? null;
    }
    return patch;
  };

  ui.isName = (name) => /^[A-Za-z0-9][\w.@-]{0,63}$/.test(name ?? "");
  ui.slug = (text) =>
    text
      .replace(/(%..|[^A-Za-z0-9.])+/g, "-")
      .slice(0, 64)
      .replace(/^\W+|\W+$/g, "");
  // latinSlug returns a valid name for a text in Latin letters, and "" for any other.
  ui.latinSlug = (text) => {
    const latin = text.normalize("NFKD").replace(/\p{M}/gu, "");
    return /^[ -~]+$/.test(latin) ? ui.slug(latin).toLowerCase() : "";
  };
  ui.pathOf = (plural, name) => `/api/v1/${plural}/${encodeURIComponent(name)}`;
  const exists = (plural, name) =>
    ui.api("GET", ui.pathOf(plural, name)).catch((e) => {
      if (e.status !== 404) throw e;
    });
  // freeName returns a name that no object of these kinds has, with a number at its end if necessary.
  ui.freeName = async (wanted, ...plurals) => {
    for (let n = 1, name = wanted; n <= 100; name = `${wanted.slice(0, 60)}-${++n}`) {
      const owners = await Promise.all(plurals.map((plural) => exists(plural, name)));
      if (!owners.some(Boolean)) return name;
    }
    return `${wanted.slice(0, 54)}-${Date.now().toString(36)}`;
  };
  // scopeNamed resolves to the ID of the scope with an ID or name. A new one gets the name too, if that is no valid ID.
  // planned has the IDs of the other scopes that the same request creates.
  ui.scopeNamed = async (text, planned = []) => {
    if (ui.isName(text)) return { id: text };
    const known = (await ui.api("GET", "/api/v1/scopes")).reply.find((scope) => scope.name === text);
    if (known) return { id: known.id };
    const stem = ui.latinSlug(text) || "scope";
    let id = await ui.freeName(stem, "nodes", "scopes");
    for (let n = 2; planned.includes(id); n++) id = await ui.freeName(`${stem.slice(0, 56)}-${n}`, "nodes", "scopes");
    return { id, name: text };
  };

  // withOwnCalendars returns the query that removes weekly silences with their calendars, if there are any.
  ui.withOwnCalendars = (silences) => (silences.some((s) => s.calendar === s.name) ? "?with_calendar=true" : "");
  ui.endSilence = async (name) => {
    const path = ui.pathOf("silences", name),
      { reply: silence } = await ui.api("GET", path);
    await ui.api("DELETE", path + ui.withOwnCalendars([silence]));
    return t("Ended the silence {}.", name);
  };
})();
