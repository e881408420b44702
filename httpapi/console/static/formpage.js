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
    const result = await ui.api(method, `/api/v1/${path}`, body, headers);
    if (result.warning) warnings.push(...ui.warnings(result.warning));
    if (result.effect && !path.includes("dry_run=true")) effects.push(result.effect);
    return result;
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

  // The API words some errors for programmers, or for the command line.
  const rewordings = [
    [
      /; (see futago|correct the request|pass --|repeat the request|name others with --)[^;]*|, or use --force \([^)]*\)/g,
      "",
    ],
    [/expected string to be either RFC.*|ParseAddr\(.*/, "is not a valid IP address; write it like 192.0.2.11"],
    [/netip\.ParsePrefix\(.*/, "is not a valid address; write it like 192.0.2.20/24"],
    [/failed to parse mail address ("[^"]*").*/, "$1 is not a valid mail address"],
    [/expected length >= (\d+)/, "needs at least $1 characters"],
    [/expected string to be letters, /, "use letters, "],
    [/expected (number|length) <= /, "the maximum is "],
    [/expected number >= /, "must be at least "],
    [/dial (tcp|udp)( \S+)?: (connect: )?|tls: failed to verify certificate: x509: /g, ""],
    [/json: cannot unmarshal number (\S+) into.*/, "$1 is out of range"],
    [/“Skip certificate check” \(insecure\) disables verification/, "to accept it, tick “Skip certificate check”"],
    [
      /the stored secret is kept only for the same target.*/,
      "enter it again, because the stored secret is never sent to a changed address",
    ],
    [/name a node with --on/, "test it on one node"],
  ];
  // message resolves to a manager's text in the reader's language, and messages to several.
  page.messages = (texts) => Promise.all(texts.map((text) => page.message(text)));
  page.message = (text, fact) => {
    for (const [pattern, wording] of rewordings) text = text.replace(pattern, wording);
    return errorText(text, fact);
  };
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

  // locate returns the message of the first place that the form has, with its field, or else the whole text.
  async function locate(places, whole, own) {
    const place = places.find(({ field }) => field && fieldAt(field));
    const text = place?.message ?? whole;
    return { ...(place && fieldAt(place.field)), text: own ? text : await page.message(text) };
  }

  // mistakesOf resolves to what a failed request or the form itself has found.
  function mistakesOf(e) {
    if (!e.errors) {
      const advised = ({ field, message }) => ({ field, message: e.action ? `${message}; ${e.action}` : message });
      return Promise.all([locate((e.fields ?? []).map(advised), e.message, e.own)]);
    }
    return Promise.all(
      e.errors.map((error) => {
        const unnamed = e.own || !error.field || error.field === "body";
        return locate(
          [...(e.fields ?? []), error],
          unnamed ? error.message : `${error.field}: ${error.message}`,
          e.own,
        );
      }),
    );
  }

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
