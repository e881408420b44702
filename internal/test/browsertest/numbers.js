// compareNumbers compares the open page with the REST API, and returns the differences.
// pages.js claims the numbers of each page. A number that nothing claims is a difference too.
async function compareNumbers(pages) {
  const problems = [], claimed = new Set(), quoted = new Set(), replies = new Map();
  // Live updates must not change the page between two claims.
  ui.localTimes(document);
  const now = Date.now(), page = document.body.cloneNode(true), all = (selector, root = page) => [...root.querySelectorAll(selector)];
  const plots = [...document.querySelectorAll(".uplot")].map((e) => e.plot);

  const read = async (url) => JSON.parse(await (await fetch(url)).text(), (_, v) => (typeof v === "string" && /[a-z]/i.test(v) && quoted.add(v), v));
  const get = (path) => replies.get(path) ?? replies.set(path, read(path.startsWith("/") ? path : `/api/v1/${path}`)).get(path);

  const units = { ns: 1e-9, µs: 1e-6, ms: 1e-3, s: 1, m: 60, min: 60, h: 3600, d: 86400, days: 86400, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40, kbit: 1e3, Mbit: 1e6, Gbit: 1e9 };
  const seconds = (text = "") => (text[0] === "-" ? -1 : 1) * [...text.matchAll(/([\d.]+)([a-zµ]+)/g)].reduce((sum, [, n, unit]) => sum + n * units[unit], 0);
  const names = /\d+(\.\d+){3}(:\d+)?|\[::\]:\d+|[a-z][\w~:-]*\d[\w~:-]*/gi;
  const figure = new RegExp(`(< )?(-?\\d+(?:\\.(\\d+))?)(?: ?(%|(?:${Object.keys(units).join("|")})\\b))?(?:(?<=min|h|d) (\\d+) (s|min|h)\\b)?`, "g");
  // figures returns, for each number of a text, the range of values in base units that it can stand for.
  const figures = (text) => [...text.replace(/\b(\d+)m(\d+)s/, "$1 min $2 s").replaceAll("\u202f", "").replaceAll("−", "-").replace(names, "").matchAll(figure)].map(([, below, n, decimals = "", unit, rest = 0, restUnit]) => {
    const value = n * (units[unit] ?? 1) + rest * (units[restUnit] ?? 0), step = (units[restUnit ?? unit] ?? 1) / 10 ** decimals.length;
    return below ? [0, value] : [value - 0.501 * step, value + (restUnit || unit === "ms" ? 1 - 1e-9 : 0.501) * step];
  });
  function textsOf(root) {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), list = [];
    while (walker.nextNode()) list.push(walker.currentNode);
    return list;
  }
  const flat = (list) => list.flat(Infinity).filter((v) => v != null && v !== false);
  function claim(selector, except) {
    const nodes = all(selector).flatMap(textsOf).filter((n) => !except || !n.parentElement.closest(except));
    for (const n of nodes) claimed.add(n);
    return nodes.map((n) => n.data.trim()).filter(Boolean);
  }
  const report = (what, got, want) => problems.push(`${what}: got ${String(got).slice(0, 300)}, want ${String(want).slice(0, 300)}`);
  const same = (what, got, want) => String(got) === String(want) || report(what, got, want);

  // numbers, texts and times claim all of their kind in some elements. Absent values are left out.
  function numbers(selector, ...values) {
    const text = claim(selector, "time, code").join(" | "), got = figures(text), want = flat(values);
    if (got.length !== want.length || !want.every((v, i) => v >= got[i][0] && v <= got[i][1])) report(selector, text, want);
  }
  const texts = (selector, ...values) => same(selector, claim(selector), flat(values));
  const local = (at) => new Date(at).toLocaleString("sv");
  function shows(e, at) {
    const text = e.textContent, form = e.dataset.form, full = `${local(at)}.${String(at % 1000).padStart(3, "0")}`;
    if (form === "title") return e.title === full;
    if (!form.startsWith("ag")) return text.length >= 8 && (full.startsWith(text) || full.slice(11).startsWith(text));
    // The page's clock lags by up to the time that its request took.
    const [, future, n, unit] = /^(in )?(\d+) (\w+)/.exec(text), age = (future ? at - now : now - at) / 1000;
    const slack = 1 + performance.getEntriesByType("navigation")[0].responseStart / 1000;
    return age >= n * units[unit] - slack && age <= (Number(n) + 1) * units[unit] + slack;
  }
  function times(selector, ...values) {
    const text = claim(`:is(${selector}) time`), got = all(`:is(${selector}) time`), want = flat(values).map((v) => +new Date(v));
    if (got.length !== want.length || !want.every((at, i) => Date.parse(got[i].dateTime) === at && shows(got[i], at))) report(`times of ${selector}`, text, want.map(local));
  }

  // A node's name is compared here, and then taken out, so that each page finds the node by its ID.
  for (const id of all(".node-id")) {
    const name = id.previousElementSibling;
    same(`name of ${id.textContent}`, name.textContent, (await get("nodes")).find((n) => n.id === id.textContent)?.name);
    name.nextSibling.remove(); // the space between them
    name.remove();
  }

  // So is each situation, which is the same on every page.
  for (const e of all(".situation")) {
    if (e.dataset.of) {
      const { conditions } = (await get(`${e.dataset.of}?situation=true`)).situation;
      const word = (c) => `${c.partly ? "partly " : ""}${c.is}`.replace("maintenance", "in maintenance");
      same(`conditions of ${e.dataset.of}`, all(".condition .is", e).map((is) => is.dataset.is), conditions.map(word));
      same(`ends of ${e.dataset.of}`, all(".ends time", e).map((at) => Date.parse(at.dateTime)), flat(conditions.map((c) => c.until)).map(Date.parse));
    }
    e.remove();
  }

  const routes = pages({ all, get, numbers, texts, times, same, seconds, local, plots, now, fixed: claim });
  for (const [route, check] of Object.entries(routes)) {
    const match = new RegExp(`^(?:${route.replaceAll("ID", "([^/]+)")})$`).exec(decodeURIComponent(location.pathname));
    if (match) await check(...match.slice(1)).catch((e) => problems.push(e.stack));
  }
  for (const n of textsOf(page)) {
    const text = n.data.trim(), e = n.parentElement;
    if (claimed.has(n) || !figures(text).length) continue;
    // A name or message is compared as a whole. Lists cut long ones.
    if (quoted.has(text) || e.matches("bdi") && /[a-z]{4}/.test(text) && [...quoted].some((q) => q.includes(text.replace(/…$/, "")))) continue;
    problems.push(`no comparison claims "${text.slice(0, 80)}" in #${e.closest("[id]")?.id} ${e.parentElement.localName}.${e.parentElement.classList} ${e.localName}.${e.classList}`);
  }
  return problems.slice(0, 12);
}
