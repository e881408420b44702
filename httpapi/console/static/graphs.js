"use strict";
// Draws the graphs of a node with uPlot. The range and the monitor are in the URL; data-query has the page's defaults.
(() => {
  const root = document.getElementById("graphs"),
    note = document.getElementById("graphs-note"),
    more = document.getElementById("graphs-more");
  if (!root) return;
  const dark = matchMedia("(prefers-color-scheme: dark)");
  const lightLines = ["#2f6fde", "#12998f", "#8a55d1", "#c2478f", "#5f7187", "#7d8f1c"];
  const darkLines = ["#6ea4ff", "#3fc9bd", "#b990f5", "#f08bc4", "#a3b1c4", "#bccf55"];
  let height,
    plots = [],
    shown,
    request = 0,
    unfolded = false;

  const { h, colour, quantity: format } = ui,
    spans = ["from", "to", "range"];
  const pad = (n) => String(n).padStart(2, "0");
  const day = (d) => `${pad(d.getMonth() + 1)}-${pad(d.getDate())}`;
  const clock = (d, seconds) =>
    `${pad(d.getHours())}:${pad(d.getMinutes())}${seconds ? ":" + pad(d.getSeconds()) : ""}`;
  function tick(t, step) {
    const d = new Date(t * 1000);
    return step >= 86400 || clock(d, true) === "00:00:00" ? day(d) : clock(d, step < 60);
  }

  // A null interrupts a line where checks are missing.
  function table(points, column, gap) {
    const x = [],
      y = [];
    for (const p of points) {
      if (x.length && p[0] - x.at(-1) > gap) {
        x.push(x.at(-1) + 0.5);
        y.push(null);
      }
      x.push(p[0]);
      y.push(p[column]);
    }
    return [x, y];
  }

  function drawAlerts(u, alerts, colours) {
    const { ctx, bbox } = u,
      right = bbox.left + bbox.width;
    ctx.save();
    for (const a of alerts) {
      const x = Math.max(u.valToPos(a.from, "x", true), bbox.left),
        width = Math.max(Math.min(u.valToPos(a.to, "x", true), right) - x, 2);
      ctx.fillStyle = colours[a.priority];
      ctx.globalAlpha = 0.13;
      ctx.fillRect(x, bbox.top, width, bbox.height);
      ctx.globalAlpha = 1;
      ctx.fillRect(x, bbox.top, width, 3 * devicePixelRatio);
    }
    ctx.restore();
  }

  // The timeline's entries are triangles above the axis. The pointer's tooltip names those near it.
  function drawMarks(u, marks) {
    const { ctx, bbox } = u,
      size = 4 * devicePixelRatio,
      y = bbox.top + bbox.height;
    ctx.save();
    ctx.fillStyle = colour("link");
    for (const mark of marks) {
      const x = u.valToPos(mark.at, "x", true);
      if (x >= bbox.left && x <= bbox.left + bbox.width)
        ctx.fill(new Path2D(`M${x - size} ${y}h${2 * size}L${x} ${y - 2 * size}z`));
    }
    ctx.restore();
  }
  function nameMarks(u, marks) {
    u.over.title = marks
      .filter((m) => Math.abs(u.valToPos(m.at, "x") - u.cursor.left) < 6)
      .slice(0, 8)
      .map((m) => m.text)
      .join("\n");
  }
  async function marksOf(g) {
    const [from, to] = [g.from, g.to + 1].map((s) => new Date(s * 1000).toISOString());
    const { reply } = await ui.api(
      "GET",
      `/api/v1/timeline?${new URLSearchParams({ on: root.dataset.node, from, to, kinds: "change,silence,job,failover" })}`,
    );
    return reply.entries.map((e) => ({
      at: Date.parse(e.at) / 1000,
      text: [ui.formatSecond(new Date(e.at)), e.who, e.subject, e.text].filter(Boolean).join(" · "),
    }));
  }

  function drawLimits(u, limits, metric, colours) {
    const { ctx, bbox } = u;
    ctx.save();
    ctx.setLineDash([6 * devicePixelRatio, 4 * devicePixelRatio]);
    ctx.lineWidth = devicePixelRatio;
    ctx.font = `${11 * devicePixelRatio}px ${getComputedStyle(root).fontFamily}`;
    ctx.textAlign = "left";
    ctx.textBaseline = "bottom";
    const labels = [],
      line = 14 * devicePixelRatio;
    for (const [name, value, key] of limits.toSorted((a, b) => b[1] - a[1])) {
      const y = u.valToPos(value, "y", true);
      if (y < bbox.top || y > bbox.top + bbox.height) continue;
      ctx.strokeStyle = ctx.fillStyle = colours[name];
      ctx.beginPath();
      ctx.moveTo(bbox.left, y);
      ctx.lineTo(bbox.left + bbox.width, y);
      ctx.stroke();
      // The labels of close limits stand side by side, above the highest of them.
      const text = `${t(name)} ${ui.exactQuantity(metric, value) ?? format(metric, value)}${key}`,
        near = labels.findLast((l) => y - l.y < line);
      const x = near?.end ?? bbox.left + 4,
        top = near?.y ?? y;
      ctx.fillText(text, x, top - 2);
      labels.push({ y: top, end: x + ctx.measureText(text).width + line });
    }
    ctx.restore();
  }

  const alertsOf = (g, c) =>
    g.alerts.filter((a) => a.monitor === c.monitor && (!a.key || c.lines.some((l) => l.key === a.key)));

  // A monitor's row shows the highest line of its first graph.
  function drawSparklines(g) {
    for (const c of g.charts.toReversed()) {
      const latest = (l) => l.points.at(-1)?.[1] ?? -Infinity,
        { points } = c.lines.reduce((a, b) => (latest(b) > latest(a) ? b : a));
      const values = points.map((p) => p[1]),
        low = Math.min(0, ...values),
        range = Math.max(c.metric === "used_percent" ? 100 : 0, ...values) - low || 1;
      const step = (p, i) =>
        `${i && p[0] - points[i - 1][0] <= 2.5 * Math.max(c.every, g.period) ? "L" : "M"}${(100 * (p[0] - points[0][0])) / (g.to - points[0][0] || 1)} ${15 - (14 * (p[1] - low)) / range}`;
      document.getElementById(`spark-${c.monitor}`)?.firstChild.setAttribute("d", points.map(step).join(""));
    }
  }

  function plot(g, c, figure, colours) {
    const palette = dark.matches ? darkLines : lightLines,
      gap = c.every ? 2.5 * Math.max(c.every, g.period) : Infinity;
    // Away from the pointer, the legend has the latest values.
    const value = (u, v, s, i) => format(c.metric, i == null ? u.data?.[s]?.findLast((y) => y != null) : v),
      single = c.lines.length === 1;
    const tables = c.lines.map((l) => table(l.points, 1, gap));
    const series = c.lines.map((l, i) => ({
      label: l.key || c.label,
      stroke: palette[i % palette.length],
      dash: i < palette.length ? undefined : [5, 3],
      width: 1.5,
      value,
      fill: single ? `${palette[0]}18` : undefined,
      // A point between two gaps has no line.
      points: {
        show: l.points.length < 30,
        size: 4,
        filter: (u, s, all) =>
          all
            ? null
            : u.data[s].flatMap((v, j, y) =>
                v != null && !(j && y[j - 1] !== null) && !(j + 1 < y.length && y[j + 1] !== null) ? [j] : [],
              ),
      },
    }));
    const banded = single && c.lines[0].points.some((p) => p[2] !== p[3]);
    if (banded) {
      for (const [label, column] of [
        [t("min"), 2],
        [t("max"), 3],
      ]) {
        tables.push(table(c.lines[0].points, column, gap));
        series.push({ label, stroke: palette[0] + "40", width: 0.5, value, points: { show: false }, class: "extreme" });
      }
    }
    const limitsOf = (x = {}, key) =>
      [x, x.low ?? {}].flatMap((side) =>
        ["warning", "critical"].filter((name) => name in side).map((name) => [name, side[name], key]),
      );
    const common = limitsOf(c.threshold, "");
    const limits = [
      ...common,
      ...c.lines
        .flatMap((l) => limitsOf(l.threshold, ` ${l.key}`))
        .filter((own) => !common.some((l) => l[0] === own[0] && l[1] === own[1])),
    ];
    const alerts = alertsOf(g, c);
    const axis = {
      font: `11px ${getComputedStyle(root).fontFamily}`,
      stroke: colours.text,
      grid: { stroke: colours.line, width: 1 },
      ticks: { show: false },
    };
    const u = new uPlot(
      {
        width: figure.clientWidth - 16,
        height,
        padding: [16, 16, 0, 0],
        series: [
          {
            label: t("time"),
            class: "moment",
            value: (_, s) =>
              s == null ? t("Latest") : `${day(new Date(s * 1000))} ${clock(new Date(s * 1000), true)}`,
          },
          ...series,
        ],
        bands: banded ? [{ series: [3, 2], fill: palette[0] + "30" }] : [],
        axes: [
          { ...axis, size: 28, space: 70, values: (_u, ticks, _i, _space, step) => ticks.map((t) => tick(t, step)) },
          {
            ...axis,
            size: /_(bytes|bps)/.test(c.metric) ? 68 : 52,
            space: 24,
            incrs: ui.byteSteps(c.metric),
            values: (_, ticks) => ticks.map((v) => format(c.metric, v)),
          },
        ],
        scales: {
          x: { range: [g.from, g.to] },
          y: {
            range(_, min, max) {
              // with the thresholds that would not flatten the line
              const near = limits
                .map((l) => l[1])
                .filter((v) => c.metric.endsWith("_percent") || Math.abs(v) <= 10 * Math.abs(max));
              const low = Math.min(0, min, ...near),
                high = Math.max(0, max, ...near);
              return [low, high > low ? high + (high - low) * 0.05 : 1];
            },
          },
        },
        cursor: { y: false, sync: { key: "node" }, drag: { setScale: false }, bind: { dblclick: () => null } },
        hooks: {
          drawAxes: [(u) => drawAlerts(u, alerts, colours)],
          draw: [(u) => drawLimits(u, limits, c.metric, colours), (u) => drawMarks(u, g.marks)],
          setCursor: [(u) => nameMarks(u, g.marks)],
          setSelect: [
            (u) => {
              if (u.select.width > 4 && u.cursor.event)
                zoom(u.posToVal(u.select.left, "x"), u.posToVal(u.select.left + u.select.width, "x"));
            },
          ],
        },
      },
      uPlot.join(tables),
      figure,
    );
    u.ctx.canvas.setAttribute("role", "img");
    u.ctx.canvas.setAttribute(
      "aria-label",
      c.lines.map((l) => `${l.key || c.metric}: ${format(c.metric, l.points.at(-1)?.[1])}`).join(", "),
    );
    return u;
  }

  function draw(g) {
    shown = g;
    if (!root.clientWidth) return; // its tab is hidden
    const charts = g.charts.filter((c) => unfolded || !c.minor);
    more.hidden = !g.charts.some((c) => c.minor);
    more.textContent = t(unfolded ? "Show fewer graphs" : "Show all graphs");
    height = charts.length > 2 ? 160 : 250;
    drawSparklines(g);
    for (const u of plots) u.destroy();
    const colours = {
      text: colour("dim"),
      line: colour("line"),
      critical: colour("bad"),
      warning: colour("poor"),
      unknown: colour("fair"),
    };
    const edit = (c) => () => root.dispatchEvent(new CustomEvent("threshold", { detail: c }));
    const figures = charts.map((c) =>
      h(
        "figure",
        {},
        h(
          "figcaption",
          {},
          h("b", {}, c.monitor),
          h("span", { className: "sub", title: c.metric }, c.label),
          ...alertsOf(g, c)
            .slice(0, root.dataset.query ? 0 : 1)
            .map((a) => h("a", { className: "tag", href: `/alerts/${a.id}` }, t("alert {}", a.id))),
          c.editable &&
            document.getElementById("threshold") &&
            h(
              "button",
              { className: "bare small push", value: `${c.monitor} ${c.metric}`, onclick: edit(c) },
              ui.icon("pencil"),
              t("Threshold"),
            ),
        ),
      ),
    );
    root.style.minHeight = `${root.offsetHeight}px`; // keeps the scroll position
    root.replaceChildren(...figures);
    plots = charts.map((c, i) => plot(g, c, figures[i], colours));
    root.style.minHeight = "";
    note.textContent = !g.charts.length
      ? t("Nothing was measured in this period.")
      : t("Drag across a graph to zoom.") +
        (g.omitted ? " " + t("{} more series are not shown; choose a monitor above.", g.omitted) : "");
  }

  async function load() {
    const mine = ++request,
      query = new URLSearchParams(location.search),
      chosen = spans.some((name) => query.has(name));
    for (const [name, value] of new URLSearchParams(root.dataset.query))
      if (!chosen || !spans.includes(name)) query.append(name, value);
    const range = query.has("from") ? "" : query.get("range") || "1h";
    for (const b of document.querySelectorAll("[data-range]"))
      b.setAttribute("aria-pressed", b.dataset.range === range);
    try {
      const r = await fetch(`/nodes/${encodeURIComponent(root.dataset.node)}/graphs?${query}`, {
        headers: { "Futago-Part": "graphs" },
      });
      if (!r.ok) throw new Error(r.status === 422 ? t("the time range is not valid") : `status ${r.status}`);
      const g = await r.json();
      g.marks = await marksOf(g).catch(() => []); // the timeline reports its own errors
      if (mine === request) draw(g);
    } catch (e) {
      if (mine === request) note.textContent = t("The graphs could not be loaded: {}.", e.message);
    }
  }
  function show(span) {
    const query = new URLSearchParams(location.search);
    for (const name of spans) name in span ? query.set(name, span[name]) : query.delete(name);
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
  more.addEventListener("click", () => {
    unfolded = !unfolded;
    draw(shown);
  });
  addEventListener("popstate", load);
  root.addEventListener("outdated", load);
  dark.addEventListener("change", () => shown && draw(shown));
  addEventListener("resize", () => {
    for (const u of plots) u.setSize({ width: u.root.parentNode.clientWidth - 16, height });
  });
  setInterval(() => {
    if (ui.isSignedOut()) return;
    if (!document.hidden && !location.search.includes("from=") && !root.matches(":hover, :has(:focus-visible)")) load();
  }, 15000);
  load();
})();
