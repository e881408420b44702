"use strict";
// formPage has what pages with forms share: requests, buttons, and errors at their fields.
const formPage = (() => {
  const { h } = ui,
    root = document.getElementById("form"),
    outcome = h("div", { id: "outcome", role: "status" }),
    warnings = [],
    effects = []; // of the current action's changes
  const page = {
    root,
    outcome,
    warnings,
    query: new URLSearchParams(location.search),
    data: JSON.parse(root.dataset.form),
    form: null,
  };

  page.call = async (method, path, body, headers) => {
    // A report lists its warnings, whereas fetch joins those of the headers.
    const accepted = method !== "GET" && { Accept: "application/vnd.futago.report+json, application/json" },
      result = await ui.api(method, `/api/v1/${path}`, body, { ...accepted, ...headers }),
      report = result.isReport && result.reply;
    warnings.push(...(report ? (report.warnings ?? []) : [result.warning].filter(Boolean)));
    if (result.effect && !path.includes("dry_run=true")) effects.push(result.effect);
    return report ? { ...result, reply: report.result ?? null } : result;
  };
  page.get = async (path) => (await page.call("GET", path)).reply;
  page.pathOf = (plural, name) => `${plural}/${encodeURIComponent(name)}`;
  page.find = (plural, name) =>
    page.get(page.pathOf(plural, name)).catch((e) => {
      if (e.status !== 404) throw e;
    });
  page.fieldError = (field, ...text) =>
    Object.assign(new Error(), { errors: [{ field, message: t(...text) }], own: true });
  page.checkName = (key, name) => {
    if (!ui.isName(name)) throw page.fieldError(key, "Use up to 64 ASCII letters, digits and . _ @ -, without spaces.");
  };
  // asCron turns a time of day into the schedule that is due then every day, and leaves any other text.
  page.asCron = (text) => {
    const folded = text.normalize("NFKC").trim(),
      [daily, hour, minute] = /^(\d\d?):(\d\d)$/.exec(folded) ?? [];
    return daily ? `${Number(minute)} ${Number(hour)} * * *` : folded;
  };
  page.create = (plural, key, value, query = "") =>
    page.call("PUT", page.pathOf(plural, value[key]) + query, value, { "If-None-Match": "*" }).catch((e) => {
      throw e.status === 412 ? page.fieldError(key, "{} exists already. Choose another name.", value[key]) : e;
    });

  // The API words some errors for programmers, or for the command line. These are the forms' words, by the fact's code.
  const asName = () => t("Use up to 64 ASCII letters, digits and . _ @ -, without spaces.");
  const violations = {
    "expected-address": () => t("Enter an IP address such as 192.0.2.11."),
    "expected-prefix": ({ want }) => t("{} is not a valid address. Write it like 192.0.2.20/24.", want),
    "expected-min-length": ({ want }) => t("Enter at least {} characters.", want),
    "expected-max-length": ({ want }) => t("Enter at most {} characters.", want),
    "expected-minimum-number": ({ want }) => t("The minimum is {}.", want),
    "expected-maximum-number": ({ want }) => t("The maximum is {}.", want),
    "expected-name": asName,
    "expected-facility-id": asName,
    "expected-job-id": () => t("Use up to 64 ASCII letters, digits and . _ -, without spaces."),
  };
  const advice = {
    "in-use-through-parent": "move its nodes to another scope first",
    "secret-retargeted": "enter it again",
    "variable-missing": "",
  };
  // message resolves to a manager's text in the reader's language, and messages to several.
  page.messages = (texts) => Promise.all(texts.map((text) => errorText(text)));
  page.message = errorText;
  page.note = (look, ...content) => h("p", { className: `note ${look}` }, ...content);
  page.report = (...parts) => outcome.replaceChildren(...parts.filter(Boolean));
  page.link = (href, text, className = "") => h("a", { href, className }, text);

  // results shows the verdicts of checks.
  page.results = async (statuses) => {
    const looks = { ok: "good", warning: "poor", critical: "bad" },
      most = 100;
    const values = (item) =>
      (item.values ?? []).map(
        (v) =>
          `${t(v.metric.replace(/_(percent|bytes|ms|bps|seconds|days)$/, "").replaceAll("_", " "))} ${ui.quantity(v.metric, v.value)}`,
      );
    const rows = await Promise.all(
      statuses.flatMap((s) =>
        (s.items?.length ? s.items : [{ priority: "unknown", message: t("The check found no items.") }]).map(
          async (item) => [
            [s.title ?? s.node, item.key].filter(Boolean).join(" "),
            h("span", { className: `is ${looks[item.priority] ?? "dim"}` }, t(item.priority)),
            [await page.message(item.message ?? "", item.fact), ...values(item)].filter(Boolean).join(" · "),
          ],
        ),
      ),
    );
    rows.sort((a, b) => a[1].matches(".good") - b[1].matches(".good"));
    const lines = rows
      .slice(0, most)
      .map(([check, state, result]) => h("li", {}, state, " ", h("b", {}, check), " ", result));
    return h(
      "div",
      {},
      h("ul", { className: "results" }, ...lines),
      rows.length > most && h("p", { className: "sub" }, t("{} more are not shown.", rows.length - most)),
    );
  };

  // fieldAt returns the form's field for a path, which may lack its first steps or name one item of a list.
  function fieldAt(named) {
    const fields = page.form?.fields ?? new Map();
    let path = named.replace(/^body\./, "");
    // The form of a web site has a node's own HTTP settings at its top.
    if (!fields.has("http")) path = path.replace(/^(?:uses\[\d+\]\.)?http\.(?=user|password|status|headers)/, "");
    if (!fields.has(path)) path = path.replace(/\[\d+\]$/, "");
    const similar = [...fields.keys()].filter((p) => p.endsWith(`.${path}`));
    return fields.get(path) ?? (similar.length === 1 ? fields.get(similar[0]) : undefined);
  }

  // placeOf returns the first of some places that the form has a field for.
  const placeOf = (places) => places.find(({ field }) => field && fieldAt(field));

  // refusalOf resolves to the one mistake of a refusal, with its field if the form has that.
  async function refusalOf(e) {
    const { code, args } = e.fact ?? {},
      variable = code === "variable-missing" && { field: `values.${args.variable}`, message: e.detail },
      place = placeOf([variable || {}, ...(e.fields ?? [])]);
    const text = [place?.message ?? e.detail ?? e.message, advice[code] ?? e.action].filter(Boolean).join("; ");
    const isWhole = !place && !(code in advice); // only then does its fact say the same
    return { ...(place && fieldAt(place.field)), text: await errorText(text, isWhole ? e.fact : undefined) };
  }

  // violationOf resolves to the mistake in one wrong field of a request, or of the form itself.
  async function violationOf(e, error, i) {
    const listed = e.fact?.cause ?? e.fact, // the fact of too many mistakes has the list as its cause
      fact = listed?.parts?.fields?.[i]?.cause,
      place = placeOf([...(e.fields ?? []), error]);
    const worded = e.own ? error.message : violations[fact?.code]?.(fact.args),
      text = worded ?? (await errorText(place?.message ?? error.message, fact?.code === "output" ? undefined : fact));
    const isNamed = !place && !e.own && error.field && error.field !== "body";
    return { ...(place && fieldAt(place.field)), text: isNamed ? `${error.field}: ${text}` : text };
  }

  // mistakesOf resolves to what a failed request or the form itself has found.
  const mistakesOf = (e) => Promise.all(e.errors?.map((error, i) => violationOf(e, error, i)) ?? [refusalOf(e)]);

  page.fail = async (e) => {
    if (e.status === 401)
      return page.report(
        page.note(
          "bad",
          t("Your session has ended. Sign in in another tab, then try again here."),
          " ",
          h("a", { href: "/sign-in", target: "_blank" }, t("Sign in")),
        ),
      );
    if (e.status === 412)
      return page.report(
        page.note(
          "bad",
          t("It was changed since you opened it, so nothing was saved. Reload the page to see that change."),
        ),
      );
    const found = await mistakesOf(e);
    for (const { element, text } of found.filter((f) => f.element)) {
      for (let d = element; (d = d.parentElement?.closest("details"));) d.open = true;
      element.append(h("p", { className: "warn" }, text));
      element.querySelector("input, select, textarea")?.setAttribute("aria-invalid", true);
    }
    page.report(
      page.note("bad", ...found.slice(0, 3).map((f) => h("span", {}, f.label ? `${f.label}: ${f.text}` : f.text))),
    );
    root.querySelector("[aria-invalid]")?.focus();
  };

  // action returns an event handler that does one piece of work at a time.
  page.action = (work) => async (event) => {
    event?.preventDefault();
    if (root.ariaBusy) return;
    for (const e of root.querySelectorAll("p.warn")) e.remove();
    for (const e of root.querySelectorAll("[aria-invalid]")) e.ariaInvalid = null;
    root.ariaBusy = true;
    warnings.length = effects.length = 0;
    page.report(h("span", { className: "is busy" }, t("Working…")));
    try {
      await ui.resolveTyped(root);
      await work();
    } catch (e) {
      await page.fail(e);
    } finally {
      root.ariaBusy = null;
    }
  };
  page.button = (id, text, work, className = "quiet") =>
    h("button", { type: "button", id, className, onclick: page.action(work) }, text);

  page.show = (content, label, submit, ...buttons) => {
    root.replaceChildren(
      ui.submits(
        h(
          "form",
          { className: "form", noValidate: true },
          ...content,
          h(
            "div",
            { className: "end" },
            outcome,
            h("div", { className: "buttons" }, label && h("button", { id: "save" }, label), ...buttons),
          ),
        ),
        () => page.action(submit)(),
      ),
    );
    root.querySelector("input:not([readonly], [type=checkbox])")?.focus({ preventScroll: true });
  };

  // done leaves the page, unless there are warnings to read first.
  page.done = async (message, next) => {
    if (effects.length && effects.every((effect) => effect === "unchanged")) message = t("Nothing changed.");
    if (warnings.length) {
      page.report(
        page.note("good", message),
        ...(await page.messages([...new Set(warnings)])).map((w) => page.note("poor", w)),
      );
      return root.replaceChildren(outcome, page.link(next, t("Continue"), "button"));
    }
    ui.flash(message);
    location.assign(next);
  };

  // poll repeats work until it returns true. It outlasts a failover, and slows down if replies do.
  page.poll = async (work) => {
    for (;;) {
      const began = performance.now();
      try {
        const finished = await work();
        page.report();
        if (finished) return;
      } catch (e) {
        await page.fail(e);
        if ([403, 404, 422].includes(e.status)) return;
        if (e.status === 401) await new Promise((resume) => addEventListener("focus", resume, { once: true }));
      }
      await new Promise((resume) =>
        setTimeout(resume, Math.min(15000, Math.max(1000, 5 * (performance.now() - began)))),
      );
    }
  };

  // A test that passed says nothing about changed settings.
  root.addEventListener("input", () => {
    if (outcome.querySelector(".good")) page.report();
  });
  root.append(outcome);
  return page;
})();
