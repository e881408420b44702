// Updates the parts of a page when the manager reports a change. All HTML comes from the manager, escaped there.
(() => {
  const $ = (id) => document.getElementById(id),
    streaming = document.body.dataset.refresh === "yes";

  // Each part names the messages that renew it, and where it comes from.
  const parts = [...document.querySelectorAll("[data-renew]")],
    title = document.title;
  const wall = document.querySelector(".wall"); // it is unattended, so nothing may hold up its updates
  let paused = false,
    newest = 0,
    busy = {},
    again = {};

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
      $("live-mark").textContent = t(paused || table?.querySelector(":checked") ? "paused" : "live");
    }
    const state = document.querySelector(".state[data-word]"),
      unhandled = Number($("unhandled")?.firstElementChild?.dataset.count);
    document.title =
      (unhandled ? `(${unhandled}) ` : "") + (state ? title.replace(/^\S*/, state.dataset.word || "?") : title);
    for (const e of document.querySelectorAll("[data-load]")) visibility.observe(e);
    const peer = document.querySelector("[data-peer]")?.dataset.peer;
    if (peer)
      Object.assign($("gone-peer"), { hidden: false, href: peer + location.pathname.slice(1) + location.search });
  }

  // What the reader has opened, closed, ticked or typed outlives an update.
  function remember(root) {
    for (const d of root.querySelectorAll("details")) {
      d.was ??= d.open;
      if (d.dataset.keep) d.id ||= `keep-${d.dataset.keep}`;
    }
  }
  const callbacks = {
    beforeNodeMorphed(old, fresh) {
      if (!old.dataset) return true;
      if (old.id && ("static" in old.dataset || (old.dataset.load && old.dataset.load === fresh.dataset.load)))
        return false;
      const followedAll = "shortened" in (fresh.dataset ?? {}) && old.querySelector(":scope > [data-run]");
      if (followedAll) return false; // the stored output has only its end
      if (old.matches("details")) old.open === old.was ? (old.was = fresh.open) : (fresh.open = old.open);
      return !old.matches("dialog[open], select:focus, :popover-open");
    },
    beforeAttributeUpdated(name, e) {
      if (name === "value" && e.matches("input, textarea"))
        return e !== document.activeElement && e.value === e.defaultValue;
      if (name === "checked") return e.checked === e.defaultChecked;
      if (name === "selected")
        return [...(e.closest("select")?.options ?? [])].every((o) => o.selected === o.defaultSelected);
      return !(e.dataset.pick && /^(role|aria-)/.test(name));
    },
  };
  function replace(part, html) {
    const fresh = part.cloneNode();
    fresh.innerHTML = html;
    remember(fresh);
    ui.localTimes(fresh);
    Idiomorph.morph(part, [...fresh.childNodes], { morphStyle: "innerHTML", callbacks });
    remember(part);
    marks();
    part.dispatchEvent(new Event("renewed", { bubbles: true }));
  }

  // An element with data-load is filled when it first becomes visible, one request at a time.
  // Those with data-item share one request: it has each item in its query, and the reply has one element for each.
  let loading = Promise.resolve();
  async function load(targets) {
    const url = new URL(targets[0].dataset.load, location.href),
      items = targets.flatMap((e) => e.dataset.item ?? []);
    for (const item of items) url.searchParams.append(...item.split("="));
    const r = await fetch(url, { headers: { "Futago-Part": "load" }, signal: AbortSignal.timeout(30000) });
    if (!r.ok) throw new Error(r.statusText);
    const reply = document.createElement("div");
    reply.innerHTML = await r.text();
    ui.localTimes(reply);
    if (items.length) for (const e of targets) e.replaceChildren(reply.firstElementChild);
    else targets[0].replaceChildren(...reply.childNodes);
  }
  function loadedWith(target) {
    if (!target.dataset.item) return [target];
    const all = [...document.querySelectorAll("[data-item]")];
    return all.filter((e) => e.dataset.load === target.dataset.load && !e.requested);
  }
  const visibility = new IntersectionObserver((entries) => {
    for (const { target, isIntersecting } of entries) {
      if (!isIntersecting || target.requested || !target.isConnected) continue;
      const targets = loadedWith(target);
      for (const e of targets) e.requested = true;
      loading = loading
        .then(() => load(targets))
        .catch(() => {
          for (const e of targets) e.textContent = t("not available");
        });
    }
  });

  // A part is not replaced while text in it is selected: somebody is copying.
  const selecting = (part) => {
    const s = getSelection();
    return !wall && s && !s.isCollapsed && part.contains(s.anchorNode);
  };

  // Nor while the pointer is down: a button would be gone before it is clicked.
  let pressed = false;
  addEventListener("pointerdown", () => {
    pressed = !wall;
  });
  for (const up of ["pointerup", "pointercancel"])
    addEventListener(up, () =>
      setTimeout(() => {
        pressed = false;
      }),
    );

  // Nor while an input method composes text in it, which would be lost.
  let composing;
  addEventListener("compositionstart", (e) => {
    composing = e.target;
  });
  addEventListener("compositionend", () => {
    composing = null;
  });

  // What was left out then is made up for when nothing is selected any more.
  const missed = new Set();
  document.addEventListener("selectionchange", () => {
    for (const part of missed)
      if (!selecting(part)) {
        missed.delete(part);
        renew(part);
      }
  });

  // A part that cannot be renewed says so, and is tried again.
  function failed(part) {
    if (!gone && !part.dataset.old) part.dataset.old = ui.formatSecond(new Date());
    clearTimeout(part.retry);
    part.retry = setTimeout(renew, 5000, part);
  }

  // ended says that the session is over. Nothing is requested until the reader returns, perhaps from signing in elsewhere.
  let ended = false;
  function pauseUntilReturn() {
    ended = true;
    source?.close();
    ui.signedOut();
  }
  function resume() {
    if (!ended || document.hidden) return;
    ended = false;
    if (streaming) connect();
    renewAll();
  }
  addEventListener("focus", resume);
  document.addEventListener("visibilitychange", resume);

  async function renew(part) {
    const name = part.id;
    if ((document.hidden && name !== "unhandled") || part.closest("[id^=tab-][hidden]")) return; // a background tab's title still counts alerts
    if (selecting(part)) {
      missed.add(part);
      return;
    }
    if (name === "events" && (paused || !$("live-mark"))) return;
    if (name === "events" && part.querySelector(":checked")) return; // the selected rows would leave the page
    if (ended) return;
    if (busy[name]) {
      again[name] = true;
      return;
    }
    busy[name] = true;
    const began = performance.now(),
      from = part.dataset.from || location.pathname,
      search = location.search;
    try {
      const r = await fetch(from.includes("?") ? from : from + search, {
        headers: { "Futago-Part": name },
        signal: AbortSignal.timeout(10000),
      });
      if (r.status === 401) return pauseUntilReturn();
      if (!r.ok) {
        failed(part);
        return;
      }
      $("signed-out").hidden = true;
      const html = await r.text();
      delete part.dataset.old;
      if (search !== location.search || pressed || (composing && part.contains(composing))) again[name] = true;
      else if (selecting(part)) missed.add(part);
      else replace(part, html);
    } catch {
      failed(part);
    } finally {
      busy[name] = false;
      // Large parts are renewed less often, so that the browser stays quick.
      if (again[name]) {
        again[name] = false;
        setTimeout(renew, Math.max(200, 3 * (performance.now() - began)), part);
      }
    }
  }
  const renewAll = (what) => {
    for (const p of parts) if (!what || p.dataset.renew === what) renew(p);
  };

  let source,
    heard,
    gone = 0;
  function alive() {
    heard = Date.now();
    if (!gone) return;
    gone = 0;
    $("gone").hidden = true;
    renewAll();
  }
  function lost() {
    if (gone || !$("signed-out").hidden) return;
    gone = Date.now();
    $("gone-since").textContent = ui.formatSecond(new Date(heard));
    $("gone").hidden = false;
  }
  function connect() {
    if (ended) return;
    if (source) source.close();
    heard = heard || Date.now();
    source = new EventSource("/live");
    source.addEventListener("hello", () => {
      alive();
      renewAll();
    });
    for (const what of ["events", "jobs", "status"])
      source.addEventListener(what, () => {
        alive();
        renewAll(what);
      });
    source.addEventListener("sign-in", pauseUntilReturn);
    source.addEventListener("bye", () => lost());
    // The stream does not say why it failed. A part's reply shows whether the sign-in has ended.
    source.onerror = () => {
      lost();
      if ($("alarm")) renew($("alarm"));
      source.close();
      setTimeout(connect, 2000);
    };
  }
  addEventListener("pagehide", () => source?.close());
  // The stream says something every two seconds; a cut cable says nothing.
  setInterval(() => {
    if (Date.now() - heard > 8000) {
      lost();
      if (Date.now() - Math.max(heard, gone) > 5000) {
        gone = Date.now();
        connect();
      }
    }
  }, 1000);

  document.addEventListener("click", (e) => {
    if (e.target.id === "pause") paused = !paused;
    else if (!e.target.matches("#events input")) return;
    marks();
    renewAll("events");
  });
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden) renewAll();
  });
  remember(document);
  marks();
  ui.isSignedOut = () => ended;
  ui.refresh = (what) => renewAll(what);
  setInterval(renewAll, 15000, "slow");
  if (streaming) return connect();
  // An editor holds no stream. Only its top bar updates.
  renewAll();
  setInterval(renewAll, 10000);
})();
