"use strict";
// metricPanel draws the top series of a metric or the result of a query, as a graph over a table.
const metricPanel = (() => {
  const { h } = ui,
    colours = [
      "#3b7ddd",
      "#e08a1e",
      "#1fa39a",
      "#9a66d8",
      "#d8609b",
      "#7a9a2e",
      "#4fb3e0",
      "#a5714f",
      "#6f74e0",
      "#8a94a3",
    ];
  const placesOf = (p) => [p.on, ...(p.also ?? [])].filter(Boolean).join(", ");
  const titleOf = (p) => p.title || p.query || [p.metric, placesOf(p)].filter(Boolean).join(" · ");

  // rangeOf returns the range that a panel was saved with, if any. stored returns the fields that save one.
  function rangeOf({ range, until }) {
    if (!range) return undefined;
    const parts = [...range.matchAll(/([\d.]+)([hms])/g)],
      seconds = parts.reduce((sum, [, n, unit]) => sum + n * { h: 3600, m: 60, s: 1 }[unit], 0),
      to = Math.round(Date.parse(until) / 1000);
    return until ? { from: to - seconds, to } : { seconds };
  }
  const stored = ({ seconds, from, to }) =>
    seconds ? { range: `${seconds}s` } : { range: `${to - from}s`, until: new Date(to * 1000) };

  async function read(path, parameters) {
    const r = await fetch(`${path}?${new URLSearchParams(parameters)}`, { headers: { "Futago-Part": "data" } }).catch(
      () => {
        throw new Error(t("The manager did not respond."));
      },
    );
    if (!r.headers.get("Content-Type")?.includes("json"))
      throw new Error(
        new DOMParser().parseFromString(await r.text(), "text/html").querySelector("main .note")?.textContent ??
          `HTTP ${r.status}`,
      );
    const reply = await r.json();
    if (!r.ok) throw new Error(reply.error ?? reply.detail);
    return reply;
  }
  async function ofMetric(p, range) {
    const data = await read("/explore/top", {
      metric: p.metric,
      on: placesOf(p),
      top: p.top ?? 10,
      lowest: Boolean(p.lowest),
      ...(range.from ? range : { range: `${range.seconds}s` }),
    });
    const several = new Set(data.series.map((s) => s.monitor)).size > 1;
    for (const s of data.series)
      Object.assign(s, { unit: p.metric, detail: [several && s.monitor, s.key].filter(Boolean).join(" ") });
    return data;
  }
  // These aggregations drop the name of a metric, but keep its unit.
  const unitOf = (query) =>
    /^(?:avg|sum|min|max)\s*(?:by\s*\([\w, ]*\)\s*)?\((\w+)(?:\{[^}]*\})?\)$/.exec(query)?.[1] ?? "";
  async function ofQuery(p, range) {
    const to = range.to ?? Math.ceil((Date.parse(document.body.dataset.now) + performance.now()) / 1000),
      length = range.seconds ?? to - range.from;
    const step = Math.ceil(length / 360),
      from = to - Math.floor(length / step) * step;
    const { data } = await read("/prometheus/api/v1/query_range", { query: p.query, start: from, end: to, step });
    const series = data.result
      .map(({ metric: { __name__: name = "", node, ...labels }, values = [] }) => {
        const points = values.map(([at, v]) => [at, Number(v)]).filter(([, v]) => Number.isFinite(v)),
          numbers = points.map(([, v]) => v),
          [at, latest] = points.at(-1) ?? [];
        const detail =
          [name, ...Object.entries(labels).map((pair) => pair.join("="))].join(" ").trim() || (node ? "" : p.query);
        return {
          node,
          detail,
          unit: name || unitOf(p.query),
          points,
          at,
          latest,
          ...(at && {
            min: Math.min(...numbers),
            max: Math.max(...numbers),
            mean: numbers.reduce((a, b) => a + b) / numbers.length,
          }),
        };
      })
      .sort((a, b) => (b.at === to) - (a.at === to) || (p.lowest ? -1 : 1) * (b.latest - a.latest));
    return { from, to, total: series.length, series: series.slice(0, p.top ?? 10) };
  }

  // A line breaks where it lacks more samples than its usual distance explains.
  function withGaps(points) {
    const distances = points.slice(1).map(([at], i) => at - points[i][0]),
      usual = distances.toSorted((a, b) => a - b)[distances.length >> 1];
    const regular = (i) => [i - 1, i + 1].some((j) => Math.abs(distances[j] / distances[i] - 1) < 0.05); // the interval was longer then
    const all = points.flatMap((point, i) =>
      distances[i] > 2.5 * usual && !regular(i) ? [point, [point[0] + usual, null]] : [point],
    );
    return [all.map(([at]) => at), all.map(([, v]) => v)];
  }
  function plot(element, { from, to, series }, height, onCursor, onZoom) {
    const axis = {
      stroke: ui.colour("dim"),
      grid: { stroke: ui.colour("line"), width: 1 },
      ticks: { show: false },
      font: `11px ${getComputedStyle(element).fontFamily}`,
    };
    const unit = series.every((s) => s.unit === series[0].unit) ? series[0].unit : "";
    const tick = (at, step) => {
      const text = ui.formatTime(new Date(at * 1000));
      return at % 60 ? "" : step >= 86400 || text.endsWith("00:00") ? text.slice(5, 10) : text.slice(11);
    };
    return new uPlot(
      {
        width: element.clientWidth,
        height,
        legend: { show: false },
        focus: { alpha: 0.25 },
        cursor: { y: false, drag: { setScale: false } },
        scales: {
          x: { range: [from, to] },
          y: { range: (_, min, max) => uPlot.rangeNum(Math.min(0, min), max || 1, 0.1, true) },
        },
        axes: [
          {
            ...axis,
            size: 28,
            space: 70,
            values: (_, ticks, _axis, _space, step) => ticks.map((at) => tick(at, step)),
          },
          {
            ...axis,
            size: 68,
            incrs: ui.byteSteps(unit),
            values: (_, ticks) => ticks.map((v) => ui.quantity(unit, v)),
          },
        ],
        series: [
          {},
          ...series.map((s, i) => ({
            stroke: colours[i % colours.length],
            width: 1.5,
            points: { show: s.points.length < 20, size: 4 },
          })),
        ],
        hooks: {
          setCursor: [(u) => onCursor(u.cursor.left >= 0 && u.posToVal(u.cursor.left, "x"))],
          setSelect: [
            (u) =>
              u.select.width > 4 &&
              onZoom(
                Math.floor(u.posToVal(u.select.left, "x")),
                Math.ceil(u.posToVal(u.select.left + u.select.width, "x")),
              ),
          ],
        },
      },
      uPlot.join(series.map((s) => withGaps(s.points))),
      element,
    );
  }

  function create(body, height, onZoom) {
    let chart,
      turn = 0;
    new ResizeObserver(() => chart?.setSize({ width: body.clientWidth, height })).observe(body);
    function draw(p, data) {
      const cell = (s, key, more = "") =>
        h("td", { className: `n ${more}`, title: s[key] ?? "" }, ui.quantity(s.unit, s[key]));
      const rows = data.series.map((s, i) => {
        const swatch = h("span", { className: "swatch", hidden: p.view === "table" });
        swatch.style.background = colours[i % colours.length];
        return h(
          "tr",
          {
            onmouseenter: () => chart?.setSeries(i + 1, { focus: true }),
            onmouseleave: () => chart?.setSeries(null, { focus: true }),
          },
          h(
            "td",
            {},
            swatch,
            s.node && h("a", { href: `/nodes/${encodeURIComponent(s.node)}` }, s.node),
            " ",
            h("span", { className: s.node ? "sub" : "" }, s.detail),
            " ",
            data.to - s.at > 600 &&
              h("span", { className: "tag" }, t("as of {}", ui.formatTime(new Date(s.at * 1000)))),
          ),
          cell(s, "latest", "current"),
          ...["min", "mean", "max"].map((key) => cell(s, key, "wide-only")),
        );
      });
      const latest = h("th", { className: "n" }, t("Latest")),
        canvas = h("div"),
        scrolled = body.querySelector(".series")?.scrollTop;
      const table = h(
        "div",
        { className: "series", tabIndex: 0 },
        h(
          "table",
          {},
          h(
            "thead",
            {},
            h(
              "tr",
              {},
              h("th", {}, t("{} of {} series", rows.length, data.total)),
              latest,
              ...["Minimum", "Mean", "Maximum"].map((text) => h("th", { className: "n wide-only" }, t(text))),
            ),
          ),
          h("tbody", {}, ...rows),
        ),
      );
      function onCursor(at) {
        latest.textContent = at ? ui.formatTime(new Date(at * 1000)).slice(5) : t("Latest");
        data.series.forEach((s, i) => {
          const near = s.points.findLast(
            ([time]) => time <= at && at - time < Math.max(300, (data.to - data.from) / 100),
          );
          rows[i].cells[1].textContent = ui.quantity(s.unit, at ? near?.[1] : s.latest);
        });
      }
      body.replaceChildren(canvas, table);
      table.scrollTop = scrolled;
      if (p.view !== "table") chart = plot(canvas, data, height, onCursor, onZoom);
    }
    return async (p, range) => {
      const mine = ++turn,
        data = await (p.query ? ofQuery(p, range) : p.metric ? ofMetric(p, range) : Promise.resolve()).catch((e) => e);
      if (mine !== turn) return;
      chart?.destroy();
      chart = null;
      if (data instanceof Error) body.replaceChildren(h("p", { className: "note bad", role: "alert" }, data.message));
      else if (data?.series.length) draw(p, data);
      else
        body.replaceChildren(
          h(
            "p",
            { className: "empty" },
            t(data ? "There are no values in this period." : "Choose a metric, or write a query."),
          ),
        );
    };
  }

  // timeRange keeps the range in the URL, and calls show when it changes and twice a minute.
  function timeRange(show) {
    const buttons = document.getElementById("ranges"),
      query = () => new URLSearchParams(location.search);
    // chosen is the reader's own choice, if there is one.
    function chosen() {
      const q = query();
      if (q.has("from")) return { from: Number(q.get("from")), to: Number(q.get("to")) };
      return Number(q.get("seconds")) ? { seconds: Number(q.get("seconds")) } : undefined;
    }
    const current = (saved) => chosen() ?? saved ?? { seconds: 6 * 3600 };
    // mark presses the button of the range that all panels show.
    function mark(ranges) {
      for (const button of buttons.children)
        button.ariaPressed = ranges.length > 0 && ranges.every((range) => Number(button.value) === range.seconds);
    }
    function update(values) {
      const q = query();
      for (const [key, value] of Object.entries(values)) value ? q.set(key, value) : q.delete(key);
      history.replaceState(null, "", `?${q}`);
      show();
    }
    buttons.onclick = ({ target }) => target.value && update({ seconds: target.value, from: 0, to: 0 });
    setInterval(() => {
      const isRead = !document.hidden && !ui.isSignedOut();
      if (isRead && !query().has("from") && !document.querySelector(".series :focus-visible")) show();
    }, 30000);
    matchMedia("(prefers-color-scheme: dark)").onchange = show;
    return { current, mark, update, zoom: (from, to) => update({ from, to, seconds: 0 }) };
  }

  return { create, timeRange, titleOf, placesOf, rangeOf, stored };
})();
