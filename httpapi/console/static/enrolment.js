"use strict";
// enrolment shows the commands that install a node's agent, and waits for it and its first values.
const enrolment = (() => {
  const { h } = ui,
    page = formPage,
    { call, get, link } = page;
  const silenceOf = (id) => `install-${id.slice(-56)}`,
    now = () => +new Date(document.body.dataset.now) + performance.now();

  // withSilence calls add with a silence that withholds the alert about a missing agent for as long as its token is valid.
  // The leader removes it when the agent connects.
  const withSilence = (id, add) =>
    add({
      name: silenceOf(id),
      on: [id],
      alerts: ["agent-connection"],
      until: new Date(now() + 36e5),
      comment: t("Its agent is being installed."),
      temporary: true,
    }).catch((e) => {
      if (e.status !== 403) throw e;
      page.warnings.push(t("The missing agent will be notified until it is installed."), e.message);
      return add();
    });

  // A reload shows the same token.
  async function token(id) {
    let issued = JSON.parse(sessionStorage.getItem(`token ${id}`));
    if (!issued?.install_sh || new Date(issued.expires_at) - now() < 6e5)
      issued = (await call("POST", "agent-tokens", { facilities: [id] })).reply;
    sessionStorage.setItem(`token ${id}`, JSON.stringify(issued));
    return issued;
  }

  function commands(id, text) {
    const copy = h("button", { type: "button", className: "quiet small" }, ui.icon("copy"), t("Copy"));
    copy.dataset.copy = id;
    return h("div", { className: "commands" }, h("pre", { id }, text), copy);
  }

  // An agent serves the node that has its host's name and address. Its token was for this node, so the node gets them.
  async function adopt(id, agent) {
    const path = page.pathOf("nodes", id),
      { reply: node, etag } = await call("GET", path),
      own = agent.addresses ?? [];
    node.host_names = [
      ...new Set([
        ...(agent.host_names ?? []),
        ...(node.host_names ?? [id].filter((name) => /^[a-z][a-z0-9.-]*$/i.test(name))),
      ]),
    ];
    if (!node.addresses?.some((a) => own.includes(a)))
      node.addresses = [
        ...(node.addresses ?? []),
        ...(own.includes(agent.address) ? [agent.address] : own.slice(0, 1)),
      ];
    await call("PUT", path, node, { "If-Match": etag });
  }

  function chooseNode() {
    page.form = buildForm({
      fields: [{ key: "node", type: "string", label: t("Node"), required: true, pick: "nodes" }],
    });
    page.show(
      [page.form.element],
      t("Continue"),
      () => location.assign(`/add/agent?${new URLSearchParams(page.form.read())}`),
      link("/add/host", t("New node")),
    );
  }

  async function show(id) {
    if (!id) return chooseNode();
    const node = await get(page.pathOf("nodes", id)),
      issued = await token(id),
      windows = node.platform === "windows";
    const state = h("p", { id: "connection", role: "status" }),
      values = h("div", { id: "values" });
    const step = (title, ...content) => h("li", {}, h("h2", {}, title), ...content),
      hint = (...text) => h("p", { className: "sub" }, t(...text));
    page.show(
      [
        windows &&
          page.note(
            "",
            t("Monitoring over WinRM needs no agent. Install one to run jobs and read log files on this host."),
          ),
        h(
          "ol",
          { className: "steps" },
          step(
            t(windows ? "Run this on {}, in PowerShell as an administrator" : "Run this on {}", node.name || id),
            commands("enrol", windows ? issued.install_powershell : issued.install_sh),
            hint(
              "The token enrols one host, until {}. The host needs no open port.",
              ui.formatTime(new Date(issued.expires_at)),
            ),
          ),
          step(t("Keep this page open until it connects"), state, values),
        ),
      ],
      null,
      () => {},
      Object.assign(link(`/nodes/${encodeURIComponent(id)}`, t("Open the node"), "button"), { id: "open" }),
    );

    let adopted = false;
    const say = (look, text) => {
      if (state.textContent !== text) state.replaceChildren(h("span", { className: `is ${look}` }, text));
    };
    await page.poll(async () => {
      const agents = ((await get("agents")) ?? []).filter((a) => a.connected),
        serving = agents.find((a) => a.serves?.includes(id));
      const enrolled = serving ?? agents.find((a) => a.facilities?.join() === id);
      if (serving) say("good", t("Connected: {} at {}", serving.name, serving.address));
      else if (enrolled && adopted)
        say(
          "poor",
          t(
            "{} has connected, but does not serve this node yet: {}",
            enrolled.name,
            await page.message(enrolled.problem ?? ""),
          ),
        );
      else
        say(
          "busy",
          t(
            now() > new Date(issued.expires_at)
              ? "The token has expired. Reload the page for a new one."
              : "Waiting for the agent…",
          ),
        );
      if (
        enrolled?.facilities?.join() === id &&
        !adopted &&
        (!serving || !node.addresses?.some((a) => enrolled.addresses?.includes(a)))
      )
        await adopt(id, enrolled);
      if (enrolled) {
        adopted = true;
        sessionStorage.removeItem(`token ${id}`);
      }
      if (!serving && !windows) return false;
      const statuses = (await get(`monitor-status?on=${encodeURIComponent(id)}`)).statuses ?? [],
        checked = statuses.filter((s) => s.at);
      values.replaceChildren(
        statuses.length
          ? checked.length
            ? await page.results(checked.map((s) => ({ ...s, title: s.monitor })))
            : ""
          : link(`/add/template?on=${encodeURIComponent(id)}`, t("Nothing monitors this node yet. Apply a template.")),
      );
      if (checked.length < statuses.length)
        values.append(hint("Monitors that have not reported yet: {}", statuses.length - checked.length));
      return serving && statuses.every((s) => s.at && s.items?.every((item) => item.priority !== "unknown"));
    });
  }

  return { withSilence, show };
})();
