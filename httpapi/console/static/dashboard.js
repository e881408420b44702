"use strict";
// A saved dashboard. Its panels load one after another, so that it takes one query slot.
(() => {
  const { h } = ui,
    root = document.getElementById("panels"),
    { name, writes } = root.dataset,
    path = `/api/v1/dashboards/${encodeURIComponent(name)}`;
  const fail = async (e) => ui.toast(await errorText(e.message), "bad");
  let drawers = [],
    saved = []; // the range of each panel
  async function show() {
    range.mark(saved.map(range.current));
    for (const draw of drawers) await draw();
  }
  const range = metricPanel.timeRange(show);

  function arrange({ reply: dashboard, etag }) {
    const panels = dashboard.panels ?? [],
      save = (list) => ui.api("PUT", path, { ...dashboard, panels: list }, { "If-Match": etag }).then(arrange, fail);
    const button = (label, content, onclick) =>
      writes &&
      h("button", { className: "bare small no-print", title: t(label), ariaLabel: t(label), onclick }, content);
    document.getElementById("about-dashboard").textContent = dashboard.description ?? "";
    drawers = [];
    saved = panels.map(metricPanel.rangeOf);
    root.replaceChildren(
      ...panels.map((p, i) => {
        const body = h("div", { className: "metric-panel" }),
          draw = metricPanel.create(body, 190, range.zoom),
          title = metricPanel.titleOf(p);
        const { also, range: length, until, ...fields } = p,
          address = { ...fields, ...(p.on && { on: metricPanel.placesOf(p) }), ...saved[i] };
        drawers.push(() => draw(p, range.current(saved[i])));
        return h(
          "section",
          { className: "panel" },
          h(
            "header",
            {},
            h("h2", {}, h("a", { href: `/explore?${new URLSearchParams(address)}` }, title)),
            button("Edit", ui.icon("pencil"), () =>
              location.assign(
                `/explore?${new URLSearchParams({ ...address, dashboard: name, panel: i, revision: etag })}`,
              ),
            ),
            i > 0 && button("Move up", "↑", () => save(panels.toSpliced(i - 1, 2, p, panels[i - 1]))),
            button(
              "Remove",
              ui.icon("x"),
              async () => (await ui.confirm(t("Remove {}?", title))) && save(panels.toSpliced(i, 1)),
            ),
          ),
          body,
        );
      }),
    );
    if (!panels.length) root.append(h("p", { className: "empty" }, t("This dashboard has no panels.")));
    show();
  }
  if (writes)
    document.getElementById("remove-dashboard").onclick = async () =>
      (await ui.confirm(t("Remove {}?", name))) &&
      ui.api("DELETE", path).then(() => location.assign("/dashboards"), fail);
  ui.api("GET", path).then(arrange, async (e) =>
    root.replaceChildren(h("p", { className: "note bad" }, await errorText(e.message))),
  );
})();
