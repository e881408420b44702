"use strict";
// Lists what a node's agent finds on its host, each with the button that monitors it.
(() => {
  const { h } = ui,
    panel = document.getElementById("offers");
  if (!panel) return;
  const { node, writes } = panel.dataset;
  const api = async (method, path, body) => (await ui.api(method, `/api/v1/${path}`, body)).reply;
  const formOf = (offer, query) => `/add/offer?${uses.query(node, offer, query)}`;
  const needsAccount = (offer) => offer.account && offer.account !== "redis" && !offer.credential;
  const places = (s) =>
    (s.ports ?? []).map((port) => (s.local_only?.includes(port) ? `localhost:${port}` : port)).join(", ");
  const title = (s) => [h("b", {}, s.program || t("Unknown program")), h("code", {}, places(s))];
  const button = (value, text, className) => h("button", { className: `${className} small`, value }, text);

  // accept applies an offer at once if its checks work. Otherwise its form shows why they do not.
  async function accept(offer) {
    if (needsAccount(offer)) return location.assign(formOf(offer));
    const tests = await uses.tests(offer.template, [node], { values: offer.values, use: offer.use });
    const statuses = (await Promise.all(tests.map((m) => api("POST", "monitor-tests", m)))).flat();
    const fails = (item) => !item.key && !["ok", "not monitored"].includes(item.priority);
    if (statuses.some((s) => s.items.some(fails))) return location.assign(formOf(offer, { test: "yes" }));
    const report = await ui.report("POST", "/api/v1/template-uses", {
      template: offer.template,
      use: offer.use,
      names: [node],
      values: offer.values,
    });
    const warnings = await ui.allConsequences(report);
    ui.flash([t("{} is monitored as {}.", node, uses.title(offer)), ...warnings].join(" "));
    location.reload();
  }

  async function act(offer, action) {
    if (action === "accept") return accept(offer);
    await api("POST", "offer-dismissals", { node, template: offer.template, use: offer.use, undo: action === "undo" });
    await show();
  }

  function offerRow(service, offer) {
    const buttons = {
      offered: [button("accept", t("Monitor it"), ""), button("dismiss", t("Dismiss"), "quiet")],
      dismissed: [button("undo", t("Offer it again"), "quiet")],
    }[offer.state];
    const id = ["offer", offer.template, offer.use].filter(Boolean).join("-");
    const row = h(
      "form",
      { className: "body use", id, ariaLabel: uses.title(offer) },
      ...title(service),
      h(
        "span",
        { className: "about" },
        t("Template {}", uses.title(offer)),
        " ",
        h("span", { className: "sub" }, t(offer.description ?? "")),
      ),
      offer.state === "monitored"
        ? h("span", { className: "is good push" }, t("Already monitored"))
        : writes && h("span", { className: "buttons push" }, ...buttons),
    );
    return ui.submits(row, (_, action) => act(offer, action));
  }

  // portRow is for a service without a template. Its button opens a port check.
  function portRow(service) {
    const name = `${node}-port-${service.ports?.[0]}`.slice(-64),
      monitor = { name, on: node, via: "_agent", unit: service.unit, confirm: 2, tcp: { port: service.ports?.[0] } };
    const form = `/config?${new URLSearchParams({ kind: "monitors", new: JSON.stringify(monitor), next: location.pathname })}`;
    return h(
      "div",
      { className: "body use" },
      ...title(service),
      service.monitors
        ? h("span", { className: "is good push" }, t("Already monitored"))
        : writes &&
            service.ports &&
            h("a", { className: "button quiet small push", href: form }, t("Monitor the port")),
    );
  }

  async function show() {
    const found = await api("GET", `offers?${new URLSearchParams({ node })}`),
      open = [],
      others = [];
    for (const service of found.services) {
      for (const offer of service.offers ?? [])
        (offer.state === "offered" ? open : others).push(offerRow(service, offer));
      if (!service.offers) others.push(portRow(service));
    }
    panel.replaceChildren(
      ...[
        h("header", {}, h("h2", {}, t("Found on this host"))),
        ...open,
        found.denies_relay &&
          h(
            "p",
            { className: "body sub" },
            t("This host's agent.toml forbids network checks, so they are not offered."),
          ),
        others.length > 0 &&
          h(
            "details",
            { open: !!panel.querySelector("details[open]") },
            h("summary", { className: "body sub" }, t("Monitored, dismissed and other programs")),
            ...others,
          ),
      ].filter(Boolean),
    );
    panel.hidden = !found.services.length;
  }

  show().catch(async (e) => {
    if (e.status === 409) return; // the agent is lost or too old, which the page says elsewhere
    panel.replaceChildren(h("p", { className: "body sub" }, await errorText(e.message, e.fact)));
    panel.hidden = false;
  });
})();
