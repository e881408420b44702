"use strict";
// t translates a text if ja.js is loaded, and replaces each {} with the next value.
const t = (text, ...values) => (window.translations?.[text] ?? text).replaceAll("{}", () => values.shift());
// errorText resolves to a manager's text in the reader's language. The manager translates the texts of one turn together.
const errorText = (() => {
  const waiting = [];
  async function ask(batch) {
    const body = JSON.stringify(batch.map(({ text, fact }) => ({ text, fact })));
    const texts = await fetch("/part/translate", { method: "POST", body, headers: { "Content-Type": "application/json" }, signal: AbortSignal.timeout(5000) })
      .then((r) => r.json()).catch(() => []); // they stay in English
    batch.forEach(({ text, resolve }, i) => resolve(texts[i] ?? text));
  }
  return (text, fact) => new Promise((resolve) => {
    if (!window.translations || !text) return resolve(text);
    if (waiting.push({ text, fact, resolve }) === 1) queueMicrotask(() => { while (waiting.length) ask(waiting.splice(0, 100)); });
  });
})();

// ui has what the scripts of all pages share.
const ui = (() => {
  const $ = (id) => document.getElementById(id);
  const pad = (n, w = 2) => String(n).padStart(w, "0");

  function h(tag, properties, ...children) {
    const e = Object.assign(document.createElement(tag), properties);
    e.append(...children.filter((c) => c || c === 0));
    return e;
  }
  function icon(name) {
    const svg = h("span", { innerHTML: '<svg class="icon" aria-hidden="true"><use/></svg>' }).firstChild;
    svg.firstChild.setAttribute("href", `${document.body.dataset.icons}#${name}`);
    return svg;
  }
  // A canvas cannot resolve light-dark(), but an element can.
  function colour(name) {
    const probe = document.body.appendChild(h("span"));
    probe.style.color = `var(--${name})`;
    const resolved = getComputedStyle(probe).color;
    probe.remove();
    return resolved;
  }

  // unanswered has the keys of the changes whose outcome is unknown, so that sending one again repeats it.
  const unanswered = new Map();
  // deliver sends a change until the managers have decided it, up to four times. Its key makes that harmless.
  async function deliver(change, request) {
    const key = unanswered.get(change) ?? crypto.randomUUID();
    unanswered.set(change, key);
    for (const pause of [0, 500, 1500, 3000]) {
      if (pause) await new Promise((resume) => setTimeout(resume, pause));
      const r = await request(key).catch(() => null);
      if (!r || r.status === 502 || r.status === 504 || (pause && r.status === 503)) continue;
      unanswered.delete(change);
      return r;
    }
    throw new Error(t("The outcome is unknown, because the manager did not respond. Send it again: it takes effect at most once."));
  }
  async function api(method, path, body, headers) {
    // Forms reword some errors, and errorText translates them afterwards.
    const english = path.startsWith("/api/") && { "Accept-Language": "en" };
    const sent = body == null || body instanceof Blob ? body : JSON.stringify(body);
    const request = (key) => fetch(path, { method, body: sent, headers: { "Content-Type": "application/json", ...english, ...(key && { "Idempotency-Key": key }), ...headers } });
    const onlyAsks = method === "GET" || !english || /dry_run=true|-tests$/.test(path) || body?.dry_run;
    const r = onlyAsks ? await request().catch(() => { throw new Error(t("The manager did not respond.")); }) : await deliver(`${method} ${path} ${sent}`, request);
    if (r.redirected && new URL(r.url).pathname === "/sign-in") throw Object.assign(new Error(t("Your session has ended. Sign in in another tab, then try again here.")), { status: 401 });
    const reply = r.headers.get("Content-Type")?.includes("json") && r.status !== 204 ? await r.json() : null;
    const isReport = r.headers.get("Content-Type") === "application/vnd.futago.report+json";
    if (r.ok) return { reply, isReport, etag: r.headers.get("ETag"), warning: r.headers.get("Futago-Warning"), effect: r.headers.get("Futago-Effect") };
    const message = [reply?.detail ?? `HTTP ${r.status}`, reply?.action].filter(Boolean).join("; ");
    throw Object.assign(new Error(message), { status: r.status, detail: reply?.detail, action: reply?.action, errors: reply?.errors, fields: reply?.fields, job: reply?.job, fact: reply?.fact });
  }

  // An error stays until it is closed.
  function toast(text, look = "good") {
    const note = h("p", { className: `note ${look}` }, h("span", {}, text), h("button", { className: "bare small", ariaLabel: t("Close"), onclick: () => note.remove() }, icon("x")));
    $("toasts").append(note);
    if (look === "good") setTimeout(() => note.remove(), 8000);
  }
  // flash shows a text on the next page. It follows a change that was saved.
  function flash(text) {
    sessionStorage.setItem("flash", text);
    ui.forgetEdits();
  }

  // ask shows a heading, a list and buttons. It resolves to the value of the pressed button, or "".
  const ask = (heading, details, ...buttons) => new Promise((resolve) => {
    const dialog = h("dialog", { id: "confirm", ariaLabel: heading, onclose: () => { dialog.remove(); resolve(dialog.returnValue); } },
      h("form", { method: "dialog", className: "stack" }, h("h2", {}, heading), details.length > 0 && h("ul", {}, ...details.map((text) => h("li", {}, text))),
        h("div", { className: "buttons" }, ...buttons)));
    document.body.appendChild(dialog).showModal();
  });
  // confirm asks a question, with a list of consequences. inform has nothing to agree to.
  const confirm = async (question, details = []) => await choose(question, details, { yes: t("Yes") }) === "yes";
  // choose offers a button for each answer, given as its value and label, and one to cancel.
  const choose = (question, details, answers) => ask(question, details,
    ...Object.entries(answers).map(([value, label]) => h("button", { value }, label)), h("button", { className: "quiet", autofocus: true }, t("Cancel")));
  const inform = (heading, details) => ask(heading, details, h("button", { className: "quiet", autofocus: true }, t("Close")));

  // submits is the one way in which a form is sent. It runs work once at a time, and shows its error
  // in the form's alert or a toast, unless fail does that. The page and its text stay.
  function submits(form, work, fail) {
    form?.addEventListener("submit", (e) => send(e, work, fail));
    return form;
  }
  // takesOver is submits for the buttons that match a selector, in forms that are renewed with their page.
  function takesOver(selector, work) {
    addEventListener("submit", (e) => e.submitter?.matches(selector) && send(e, (_, button) => work(e.target, button)), true);
  }
  async function send(e, work, fail) {
    const form = e.target, note = form.querySelector(".note[role=alert]");
    e.preventDefault();
    if (form.ariaBusy) return;
    if (note) note.hidden = true;
    for (const field of form.querySelectorAll("[aria-invalid]")) field.ariaInvalid = null;
    form.ariaBusy = true;
    try {
      if (ui.hasUnresolved(form)) await ui.resolveTyped(form);
      await work(form.elements, e.submitter?.value);
    } catch (error) {
      if (error.status === 401) $("signed-out").hidden = false;
      const text = error.status === 401 ? t("Your session has ended. Sign in in another tab, then try again here.") : fail ? "" : await errorText(error.message, error.fact);
      if (fail) await fail(error);
      else note ? Object.assign(note, { hidden: false, textContent: text }) : toast(text, "bad");
      if (!fail) pointAt(form, error, note);
    }
    form.ariaBusy = null;
  }
  // pointAt moves a form's alert to the field that an error names.
  function pointAt(form, error, note) {
    const names = [error.field, ...[...error.fields ?? [], ...error.errors ?? []].map((e) => e.field?.split(".").at(-1))];
    const field = names.map((name) => name && form.elements[name]).find((e) => e instanceof Element && e.closest("label"));
    if (note && field) (field.closest(".columns-of-fields") ?? field.closest("label")).after(note);
    if (field) Object.assign(field, { ariaInvalid: true }).focus();
  }
  // sendForm sends the fields of a form of the manager's own. It resolves to the address of the next page,
  // or to nothing if the manager asks a question and the reader declines.
  async function sendForm(action, body) {
    const r = await deliver(String(body), () => fetch(action, { method: "POST", body, headers: { "Futago-Form": "script" } }));
    const next = new URL(r.headers.get("Futago-Form") ?? r.url, location);
    if (next.pathname === "/sign-in") throw Object.assign(new Error(t("Your session has ended. Sign in in another tab, then try again here.")), { status: 401 });
    if (r.ok) return next;
    const reply = new DOMParser().parseFromString(await r.text(), "text/html");
    const refusal = reply.querySelector("main .note.bad:not([hidden])")?.textContent ?? `HTTP ${r.status}`;
    if (!r.headers.has("Futago-Confirm")) throw new Error(refusal);
    if (!await confirm(t("Do it anyway?"), [refusal])) return;
    body.set("confirmed", "yes");
    return sendForm(action, body);
  }
  // post sends such a form, and goes on to that page.
  async function post(form, submitter) {
    let left = false; // the reader has gone on to another page meanwhile
    addEventListener("beforeunload", () => { left = true; }, { once: true });
    const next = await sendForm(form.getAttribute("action"), new URLSearchParams(new FormData(form, submitter)));
    if (left || !next) return;
    ui.forgetEdits();
    if (next.pathname + next.search !== location.pathname + location.search) return location.assign(next);
    history.replaceState(null, "", next);
    location.reload();
  }
  document.addEventListener("submit", (e) => {
    const changes = e.target.getAttribute("method") === "post" && e.target.elements.key && !e.submitter?.hasAttribute("formaction");
    if (changes && !e.defaultPrevented) send(e, () => post(e.target, e.submitter));
    if (e.defaultPrevented) return;
    if (e.target.method !== "dialog") ui.forgetEdits(e.target); // the browser sends it
    if (!ui.hasUnresolved(e.target)) return;
    e.preventDefault(); // a filter is sent once its nodes have their IDs
    ui.resolveTyped(e.target).then(() => e.target.requestSubmit(e.submitter));
  });
  // Enter in a comment comments. The manager disables Enter for all else in such forms.
  document.addEventListener("keydown", ({ key, target, isComposing }) => {
    if (key === "Enter" && !isComposing && target.matches("input[name=comment]")) target.form?.querySelector("button[value=comment]")?.click();
  });

  // signedOut goes to the sign-in page, unless that would lose what the reader has typed.
  let typed = false;
  document.addEventListener("input", ({ target }) => { typed ||= !target.closest("[role=search], [type=search], .tick"); }, true);
  function signedOut() {
    if (typed) $("signed-out").hidden = false;
    else location.reload();
  }

  // The same as quantity in quantity.go.
  function quantity(metric, v) {
    if (v == null || Number.isNaN(v)) return "–";
    if (metric.endsWith("_per_second")) return `${quantity(metric.slice(0, -11), v)}/s`;
    const rounded = (n) => String(Math.abs(n) >= 100 && Math.abs(n) < 1e15 ? Math.round(n) : Number(n.toPrecision(3)));
    const scaled = (step, ...units) => {
      for (; Math.abs(v) >= step && units.length > 1; units.shift()) v /= step;
      return step === 60 ? t(`{} ${units[0]}`, rounded(v)) : `${rounded(v)} ${units[0]}`;
    };
    switch (metric.split("_").at(-1)) {
      case "percent": return `${rounded(v)}%`;
      case "bytes": return scaled(1024, "B", "KiB", "MiB", "GiB", "TiB", "PiB");
      case "bps": return scaled(1000, "bit/s", "kbit/s", "Mbit/s", "Gbit/s", "Tbit/s");
      case "ms": return scaled(1000, "ms", "s");
      case "seconds": return Math.abs(v) >= 86400 ? t("{} d", rounded(v / 86400)) : scaled(60, "s", "min", "h");
      case "days": return t("{} d", rounded(v));
      case "celsius": return `${rounded(v)} °C`;
      default: return Math.abs(v) >= 1e6 ? scaled(1000, "", "k", "M", "G", "T", "P", "E") : rounded(v);
    }
  }

  // exactQuantity returns a size or bit rate in the unit that it was probably typed in, or nothing if all would round it.
  function exactQuantity(metric, v) {
    const steps = (unit, step) => [..."KMGT"].map((prefix, i) => [prefix + unit, step ** (i + 1)]);
    const units = /(^|_)bytes$/.test(metric) ? [...steps("B", 1000), ...steps("iB", 1024)] : /_bps$/.test(metric) ? steps("bps", 1000).slice(1, 3) : [];
    const [unit, size] = units.sort((a, b) => b[1] - a[1]).find(([, n]) => v >= n && v / n < 1e4 && (v / n).toFixed(1) * n === v) ?? [];
    return unit && `${v / size} ${unit}`;
  }
  // byteSteps are the distances of an axis's ticks that are round in KiB, MiB and so on.
  const byteSteps = (metric) => metric.includes("_bytes") ? Array.from({ length: 60 }, (_, i) => 2 ** i) : undefined;

  const formatTime = (d) => `${d.getFullYear()}-${pad(d.getMonth() + 1)}-${pad(d.getDate())} ${pad(d.getHours())}:${pad(d.getMinutes())}`;
  const formatSecond = (d) => `${formatTime(d)}:${pad(d.getSeconds())}`;
  function parseTime(text) {
    const m = /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?:[T ]+(\d\d?):(\d\d)(:\d\d(?:\.\d+)?)? ?(Z|[+-]\d\d:\d\d)?)?$/i.exec(text.normalize("NFKC").trim());
    if (!m || new Date(m[1], m[2] - 1, m[3]).getDate() !== Number(m[3])) return null;
    const d = new Date(`${m[1]}-${pad(m[2])}-${pad(m[3])}T${pad(m[4] ?? 0)}:${m[5] ?? "00"}${m[6] ?? ""}${m[7] ?? ""}`);
    return isNaN(d) ? null : d;
  }
  function age(ms) {
    const s = Math.floor(ms / 1000);
    const [unit, length] = s < 60 ? ["{} s", 1] : s < 7200 ? ["{} min", 60] : s < 172800 ? ["{} h", 3600] : ["{} days", 86400];
    return t(unit, Math.floor(s / length));
  }
  // Ages follow the manager's clock, because the browser's may be wrong.
  const skew = new Date(document.body.dataset.now) - performance.timeOrigin - (performance.getEntriesByType("navigation")[0]?.responseStart ?? 0);
  const now = () => Date.now() + skew;
  // Times arrive in UTC and are shown in the reader's own zone.
  function localTimes(root, selector = "time[datetime]") {
    for (const e of root.querySelectorAll(selector)) {
      const d = new Date(e.dateTime), form = e.dataset.form, past = now() - d;
      if (isNaN(d)) continue;
      let text = e.title = formatSecond(d);
      if (form === "title") { e.title += `.${pad(d.getMilliseconds(), 3)}`; continue; }
      if (form === "age") text = age(Math.max(past, 0));
      else if (form === "ago") text = t(past > -1000 ? "{} ago" : "in {}", age(Math.abs(past)));
      else if (form === "minute") text = formatTime(d);
      else if (form === "short") text = formatTime(d).slice(d.toDateString() === new Date(now()).toDateString() ? 11 : 0);
      else if (form === "date") text = text.slice(0, 10);
      else if (form !== "second" && form !== "brief") text += `.${pad(d.getMilliseconds(), 3)}`;
      if ((form === "clock" || form === "brief") && past < 20 * 3600e3) text = text.slice(11);
      if (e.textContent !== text) e.textContent = text;
    }
  }

  function changed(input, value) {
    input.value = value;
    for (const type of ["input", "change"]) input.dispatchEvent(new Event(type, { bubbles: true }));
  }
  // timeInput adds a calendar to a text field, which also takes pasted times and durations.
  function timeInput(input) {
    const native = h("input", { type: "datetime-local", tabIndex: -1, ariaHidden: true, onchange: () => changed(input, native.value.replace("T", " ")) });
    const open = () => {
      native.value = formatTime(parseTime(input.value) ?? new Date()).replace(" ", "T");
      native.showPicker();
    };
    const wrapper = h("span", { className: "time-input" });
    input.replaceWith(wrapper);
    wrapper.append(input, native, h("button", { type: "button", className: "bare small", ariaLabel: t("Choose a date and time"), onclick: open }, icon("calendar")));
    return wrapper;
  }

  document.addEventListener("click", ({ target }) => {
    const { copy, open, close } = target.closest("[data-copy], [data-open], [data-close]")?.dataset ?? {};
    if (open) $(open).showModal();
    if (close !== undefined) target.closest("dialog").close();
    if (copy) navigator.clipboard.writeText($(copy).value ?? $(copy).textContent).then(() => toast(t("Copied.")), () => getSelection().selectAllChildren($(copy)));
  });
  document.addEventListener("change", ({ target }) => { if (target.matches("[data-submit]")) target.form.requestSubmit(); });
  // A form that comes back from the browser's memory was used already.
  addEventListener("pageshow", (e) => { if (e.persisted) location.reload(); });

  const setCookie = (name, value) => { document.cookie = `futago-${name}=${value}; path=/; max-age=31536000; samesite=lax; secure`; };
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (zone) {
    $("zone").textContent = t("times in {}", zone);
    setCookie("zone", zone); // for times that are typed
  }
  $("language").hidden = false;
  $("language").onclick = () => { setCookie("language", $("language").lang); location.reload(); };
  localTimes(document);
  setInterval(() => { if (!document.hidden && getSelection().isCollapsed) localTimes(document, "time[data-form^=ag]"); }, 5000);
  for (const input of document.querySelectorAll("input[data-time]")) timeInput(input);
  if (sessionStorage.getItem("flash")) toast(sessionStorage.getItem("flash"));
  sessionStorage.removeItem("flash");

  return { h, setCookie, icon, colour, api, sendForm, toast, flash, quantity, formatTime, parseTime, localTimes, timeInput, changed, now, submits, takesOver, signedOut, confirm, choose, inform, exactQuantity, formatSecond, byteSteps };
})();
