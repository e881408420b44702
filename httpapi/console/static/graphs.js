"use strict";
// Draws the graphs of a node's page with uPlot. The range and the monitor are in the URL.
(() => {
  const root = document.getElementById("graphs"), note = document.getElementById("graphs-note");
  if (!root) return;
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const lightLines = ["#0b5cad", "#176b3a", "#7a3fb0", "#00798c", "#a3357a", "#6b5a00"];
  const darkLines = ["#7cb8ff", "#56d48b", "#c9a0ff", "#4fd3e0", "#ff9bd2", "#e6cf4e"];
  const height = 190;
  let plots = [], shown, request = 0;

  // A canvas cannot resolve light-dark(), but an element can.
  function colour(name) {
    root.style.color = `var(--${name})`;
    const resolved = getComputedStyle(root).color;
    root.style.color = "";
    return resolved;
  }
  function element(tag, text) {
    const e = document.createElement(tag);
    e.textContent = text ?? "";
    return e;
  }
  function format(metric, v) {
    if (v == null) return "–";
    const bytes = metric.endsWith("_bytes"), base = bytes ? 1024 : 1000;
    let power = 0;
    for (; power < 5 && Math.abs(v) >= (power || bytes ? base : 1e4); power++) v /= base;
    return `${Number(v.toPrecision(4))}${power ? " " + "kMGTP"[power - 1] + (bytes ? "i" : "") : ""}`.replace("ki", "Ki");
  }
  const pad = (n) => String(n).padStart(2, "0");
  const day = (d) => `${pad(d.getMonth() + 1)}-${pad(d.getDate())}`;
  const clock = (d, seconds) => `${pad(d.getHours())}:${pad(d.getMinutes())}${seconds ? ":" + pad(d.getSeconds()) : ""}`;
  function tick(t, step) {
    const d = new Date(t * 1000);
    return step >= 86400 || clock(d, true) === "00:00:00" ? day(d) : clock(d, step < 60);
  }

  // A null interrupts a line where checks are missing.
  function table(points, column, gap) {
    const x = [], y = [];
    for (const p of points) {
      if (x.length && p[0] - x.at(-1) > gap) { x.push(x.at(-1) + 0.5); y.push(null); }
      x.push(p[0]);
      y.push(p[column]);
    }
    return [x, y];
  }

  function drawAlerts(u, alerts, colours) {
    const { ctx, bbox } = u, right = bbox.left + bbox.width;
    ctx.save();
    for (const a of alerts) {
      const x = Math.max(u.valToPos(a.from, "x", true), bbox.left), width = Math.max(Math.min(u.valToPos(a.to, "x", true), right) - x, 2);
      ctx.fillStyle = colours[a.priority];
      ctx.globalAlpha = 0.13;
      ctx.fillRect(x, bbox.top, width, bbox.height);
      ctx.globalAlpha = 1;
      ctx.fillRect(x, bbox.top, width, 3 * devicePixelRatio);
    }
    ctx.restore();
  }

  function drawLimits(u, limits, metric, colours) {
    const { ctx, bbox } = u;
    ctx.save();
    ctx.setLineDash([6 * devicePixelRatio, 4 * devicePixelRatio]);
    ctx.lineWidth = devicePixelRatio;
    ctx.font = `${11 * devicePixelRatio}px system-ui, sans-serif`;
    ctx.textBaseline = "bottom";
    for (const [name, value] of limits) {
      const y = u.valToPos(value, "y", true), left = name === "warning";
      if (y < bbox.top || y > bbox.top + bbox.height) continue;
      ctx.strokeStyle = ctx.fillStyle = colours[name];
      ctx.beginPath();
      ctx.moveTo(bbox.left, y);
      ctx.lineTo(bbox.left + bbox.width, y);
      ctx.stroke();
      ctx.textAlign = left ? "left" : "right";
      ctx.fillText(`${t(name)} ${format(metric, value)}`, left ? bbox.left + 4 : bbox.left + bbox.width - 4, y - 2);
    }
    ctx.restore();
  }

  function plot(g, c, figure, colours) {
    const palette = dark.matches ? darkLines : lightLines, gap = c.every ? 2.5 * Math.max(c.every, g.period) : Infinity;
    const value = (_, v) => format(c.metric, v), single = c.lines.length === 1;
    const tables = c.lines.map((l) => table(l.points, 1, gap));
    const series = c.lines.map((l, i) => ({
      label: l.key || t("value"), stroke: palette[i % palette.length], dash: i < palette.length ? undefined : [5, 3], width: 1.5, value,
      // A point between two gaps has no line.
      points: { show: l.points.length < 30, size: 4, filter: (u, s, all) => all ? null : u.data[s].flatMap((v, j, y) => v != null && !(j && y[j - 1] !== null) && !(j + 1 < y.length && y[j + 1] !== null) ? [j] : []) },
    }));
    const banded = single && c.lines[0].points.some((p) => p[2] !== p[3]);
    if (banded) {
      for (const [label, column] of [[t("min"), 2], [t("max"), 3]]) {
        tables.push(table(c.lines[0].points, column, gap));
        series.push({ label, stroke: palette[0] + "40", width: 0.5, value, points: { show: false } });
      }
    }
    const limits = [c.threshold, c.threshold.low ?? {}].flatMap((side) => ["warning", "critical"].filter((name) => name in side).map((name) => [name, side[name]]));
    const alerts = g.alerts.filter((a) => a.monitor === c.monitor);
    const axis = { stroke: colours.text, grid: { stroke: colours.line, width: 1 }, ticks: { show: false } };
    const u = new uPlot({
      width: figure.clientWidth - 16, height, padding: [16, 16, 0, 0],
      series: [{ label: t("time"), value: (_, t) => t == null ? "–" : `${day(new Date(t * 1000))} ${clock(new Date(t * 1000), true)}` }, ...series],
      bands: banded ? [{ series: [3, 2], fill: palette[0] + "30" }] : [],
      axes: [
        { ...axis, size: 28, space: 70, values: (_u, ticks, _i, _space, step) => ticks.map((t) => tick(t, step)) },
        { ...axis, size: 60, values: (_, ticks) => ticks.map((v) => format(c.metric, v)) },
      ],
      scales: {
        x: { range: [g.from, g.to] },
        y: { range(_, min, max) { // with the thresholds that would not flatten the line
          const near = limits.map((l) => l[1]).filter((v) => c.metric.endsWith("_percent") || Math.abs(v) <= 10 * Math.abs(max));
          const low = Math.min(0, min, ...near), high = Math.max(0, max, ...near);
          return [low, high > low ? high + (high - low) * 0.05 : 1];
        } },
      },
      cursor: { y: false, sync: { key: "node" }, drag: { setScale: false }, bind: { dblclick: () => null } },
      hooks: {
        drawAxes: [(u) => drawAlerts(u, alerts, colours)],
        draw: [(u) => drawLimits(u, limits, c.metric, colours)],
        setSelect: [(u) => {
          if (u.select.width > 4 && u.cursor.event) zoom(u.posToVal(u.select.left, "x"), u.posToVal(u.select.left + u.select.width, "x"));
        }],
      },
    }, uPlot.join(tables), figure);
    u.ctx.canvas.setAttribute("role", "img");
    u.ctx.canvas.setAttribute("aria-label", c.lines.map((l) => `${l.key || c.metric}: latest ${format(c.metric, l.points.at(-1)?.[1])}`).join(", "));
    return u;
  }

  function draw(g) {
    shown = g;
    for (const u of plots) u.destroy();
    const colours = { text: colour("dim"), line: colour("line"), critical: colour("bad"), warning: colour("poor"), unknown: colour("fair") };
    const figures = g.charts.map((c) => {
      const figure = element("figure"), caption = element("figcaption");
      caption.append(element("b", c.monitor), ` ${c.metric}`);
      for (const a of g.alerts.filter((a) => a.monitor === c.monitor).slice(0, 3)) {
        caption.append(Object.assign(element("a", t("alert {}", a.id)), { href: `/alerts/${a.id}` }));
      }
      figure.append(caption);
      return figure;
    });
    root.style.minHeight = `${root.offsetHeight}px`; // keeps the scroll position
    root.replaceChildren(...figures);
    plots = g.charts.map((c, i) => plot(g, c, figures[i], colours));
    root.style.minHeight = "";
    note.textContent = !g.charts.length ? t("No samples in this range. Monitors and numeric custom traps produce them.")
      : t("Drag across a graph to zoom.") + (g.omitted ? " " + t("{} more series are not shown; choose a monitor above.", g.omitted) : "");
  }

  async function load() {
    const mine = ++request, query = new URLSearchParams(location.search), range = query.has("from") ? "" : query.get("range") || "1h";
    for (const b of document.querySelectorAll("[data-range]")) b.setAttribute("aria-pressed", b.dataset.range === range);
    try {
      const r = await fetch(root.dataset.from + location.search, { headers: { "Futago-Part": "graphs" } });
      if (!r.ok) throw new Error(r.status === 422 ? t("the time range is not valid") : `status ${r.status}`);
      const g = await r.json();
      if (mine === request) draw(g);
    } catch (e) {
      if (mine === request) note.textContent = t("The graphs could not be loaded: {}.", e.message);
    }
  }
  function show(span) {
    const query = new URLSearchParams(location.search);
    for (const name of ["from", "to", "range"]) name in span ? query.set(name, span[name]) : query.delete(name);
    history.pushState(null, "", `?${query}`);
    load();
  }
  const zoom = (from, to) => show({ from: Math.max(Math.floor(from), 0), to: Math.ceil(to) });

  document.getElementById("graph-range").addEventListener("click", ({ target: { dataset } }) => {
    if (dataset.range) show({ range: dataset.range });
    if (dataset.move && shown) {
      const [a, b] = dataset.move.split(" ").map((share) => share * (shown.to - shown.from));
      zoom(shown.from + a, shown.to + b);
    }
  });
  addEventListener("popstate", load);
  dark.addEventListener("change", () => shown && draw(shown));
  addEventListener("resize", () => { for (const u of plots) u.setSize({ width: u.root.parentNode.clientWidth - 16, height }); });
  setInterval(() => { if (!document.hidden && !location.search.includes("from=") && !root.matches(":hover, :focus-within")) load(); }, 15000);
  load();
})();
