"use strict";
// t translates a text if ja.js is loaded, and replaces each {} with the next value.
const t = (text, ...values) => (window.translations?.[text] ?? text).replaceAll("{}", () => values.shift());

// Renews the parts of a page when the manager says that something has changed.
// All HTML comes from the manager, escaped there.
(() => {
  const $ = (id) => document.getElementById(id);
  const pad = (n, w = 2) => String(n).padStart(w, "0");

  // Times arrive in UTC and are shown in the reader's own zone.
  function localTimes(root) {
    for (const t of root.querySelectorAll("time[datetime]")) {
      const d = new Date(t.dateTime);
      if (isNaN(d)) continue;
      let clock = `${pad(d.getHours())}:${pad(d.getMinutes())}:${pad(d.getSeconds())}`;
      const form = t.dataset.form, short = form === "clock" || form === "brief";
      if (form !== "second" && form !== "brief") clock += `.${pad(d.getMilliseconds(), 3)}`;
      const day = `${d.getFullYear()}-${pad(d.getMonth() + 1)}-${pad(d.getDate())}`;
      t.textContent = short && Date.now() - d < 20 * 3600e3 ? clock : `${day} ${clock}`;
    }
  }
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (zone) $("zone").textContent = t("times in {}", zone);
  if (zone) document.cookie = `futago-zone=${zone}; path=/; max-age=31536000; samesite=lax; secure`; // for times that are typed
  $("language").hidden = false;
  $("language").onclick = () => {
    document.cookie = `futago-language=${$("language").lang}; path=/; max-age=31536000; samesite=lax; secure`;
    location.reload();
  };
  localTimes(document);
  // A form that comes back from the browser's memory was used already.
  addEventListener("pageshow", (e) => { if (e.persisted) location.reload(); });
  if (document.body.dataset.refresh !== "yes") return;

  // Each part names the messages that renew it, and where it comes from.
  const parts = [...document.querySelectorAll("[data-renew]")];
  let paused = false, newest = 0, busy = {}, again = {};

  function marks() {
    const table = document.querySelector("table.events");
    if (table) {
      for (const row of table.querySelectorAll("tr[data-id]"))
        if (newest && Number(row.dataset.id) > newest) row.classList.add("new");
      newest = Math.max(newest, Number(table.dataset.newest));
    }
    const button = $("pause");
    if (button) {
      button.hidden = false;
      button.textContent = t(paused ? "Resume" : "Pause");
      button.setAttribute("aria-pressed", paused);
      $("live-mark").textContent = t(paused ? "paused" : "live");
    }
    const state = document.querySelector(".state");
    if (state) document.title = document.title.replace(/^\S*/, state.dataset.word || "?");
    const peer = document.querySelector("[data-peer]")?.dataset.peer;
    if (peer) Object.assign($("gone-peer"), { hidden: false, href: peer + location.pathname.slice(1) + location.search });
  }

  // What the reader has opened, closed or typed outlives a renewal.
  function remember(root) {
    for (const d of root.querySelectorAll("details")) d.was = d.open;
  }
  function replace(part, html) {
    const toggled = new Map(), typed = new Map();
    for (const d of part.querySelectorAll("details")) if (d.open !== d.was) toggled.set(d.dataset.keep, d.open);
    for (const f of part.querySelectorAll("input[id]")) if (f.value !== f.defaultValue) typed.set(f.id, f.value);
    const at = document.activeElement;
    const focused = part.contains(at) ? at.id || at.closest("details")?.dataset.keep : "";
    const caret = at?.selectionStart;
    const ticked = [...part.querySelectorAll("input[id]:checked")].map((f) => f.id);
    const scrollers = () => [...part.querySelectorAll("details, pre, .timeline")].map((e, i) => [e.dataset.keep ?? i, e]);
    const scrolled = new Map(scrollers().filter(([, e]) => e.scrollLeft || e.scrollTop).map(([key, e]) => [key, [e.scrollLeft, e.scrollTop]]));
    part.innerHTML = html;
    for (const id of ticked) if ($(id)) $(id).checked = true;
    remember(part);
    for (const d of part.querySelectorAll("details")) if (toggled.has(d.dataset.keep)) d.open = toggled.get(d.dataset.keep);
    for (const [key, e] of scrollers()) if (scrolled.has(key)) e.scrollTo(...scrolled.get(key));
    for (const [id, value] of typed) if ($(id)) $(id).value = value;
    if (focused) {
      const to = $(focused) || part.querySelector(`details[data-keep="${CSS.escape(focused)}"] > summary`);
      if (to) to.focus({ preventScroll: true });
      if (to && to === $(at.id) && typeof caret === "number") try { to.setSelectionRange(caret, caret); } catch { /* it has no caret */ }
    }
    localTimes(part);
    marks();
  }

  // A part is not replaced while text in it is selected: somebody is copying.
  const selecting = (part) => {
    const s = getSelection();
    return s && !s.isCollapsed && part.contains(s.anchorNode);
  };

  // Nor while the pointer is down: a button would be gone before it is clicked.
  let pressed = false;
  addEventListener("pointerdown", () => { pressed = true; });
  for (const up of ["pointerup", "pointercancel"]) addEventListener(up, () => setTimeout(() => { pressed = false; }));

  // Nor while an input method composes text in it, which would be lost.
  let composing;
  addEventListener("compositionstart", (e) => { composing = e.target; });
  addEventListener("compositionend", () => { composing = null; });

  // What was left out then is made up for when nothing is selected any more.
  const missed = new Set();
  document.addEventListener("selectionchange", () => {
    for (const part of missed) if (!selecting(part)) { missed.delete(part); renew(part); }
  });

  // A part that cannot be renewed says so, and is tried again.
  function failed(part) {
    if (!gone && !part.dataset.old) part.dataset.old = new Date().toLocaleTimeString();
    clearTimeout(part.retry);
    part.retry = setTimeout(renew, 5000, part);
  }

  async function renew(part) {
    const name = part.id;
    if (document.hidden) return;
    if (selecting(part)) { missed.add(part); return; }
    if (name === "events" && (paused || !$("live-mark"))) return;
    if (busy[name]) { again[name] = true; return; }
    busy[name] = true;
    const began = performance.now();
    try {
      const r = await fetch((part.dataset.from || location.pathname) + location.search, { headers: { "Futago-Part": name }, signal: AbortSignal.timeout(10000) });
      if (r.status === 401) { location.reload(); return; }
      if (!r.ok) { failed(part); return; }
      const html = await r.text();
      delete part.dataset.old;
      if (pressed || composing && part.contains(composing)) again[name] = true;
      else if (selecting(part)) missed.add(part);
      else replace(part, html);
    } catch { failed(part); } finally {
      busy[name] = false;
      // Large parts are renewed less often, so that the browser stays quick.
      if (again[name]) { again[name] = false; setTimeout(renew, Math.max(200, 3 * (performance.now() - began)), part); }
    }
  }
  const renewAll = (what) => { for (const p of parts) if (!what || p.dataset.renew === what) renew(p); };

  let source, heard, gone = 0;
  function alive() {
    heard = Date.now();
    if (!gone) return;
    gone = 0;
    $("gone").hidden = true;
    renewAll();
  }
  function lost() {
    if (gone) return;
    gone = Date.now();
    $("gone-since").textContent = new Date(heard).toLocaleTimeString();
    $("gone").hidden = false;
  }
  function connect() {
    if (source) source.close();
    heard = heard || Date.now();
    source = new EventSource("/live");
    source.addEventListener("hello", () => { alive(); renewAll(); });
    for (const what of ["events", "jobs", "status"]) source.addEventListener(what, () => { alive(); renewAll(what); });
    source.addEventListener("sign-in", () => location.reload());
    source.addEventListener("bye", () => lost());
    source.onerror = () => { lost(); source.close(); setTimeout(connect, 2000); };
  }
  // The stream says something every two seconds; a cut cable says nothing.
  setInterval(() => {
    if (Date.now() - heard > 8000) {
      lost();
      if (Date.now() - Math.max(heard, gone) > 5000) { gone = Date.now(); connect(); }
    }
  }, 1000);

  document.addEventListener("click", (e) => {
    if (e.target.id !== "pause") return;
    paused = !paused;
    marks();
    renewAll("events");
  });
  document.addEventListener("visibilitychange", () => { if (!document.hidden) renewAll(); });
  remember(document);
  marks();
  connect();
})();
