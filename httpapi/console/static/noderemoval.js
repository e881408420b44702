"use strict";
// removeNodes says what removing some sites or hosts ends, or what prevents it, and removes them if the reader agrees.
const removeNodes = (() => {
  const { h, listed } = ui;
  // read resolves to an empty list if the role may not see a kind.
  const read = (plural) =>
    ui.api("GET", `/api/v1/${plural}`).then(
      (r) => r.reply,
      (e) => {
        if (![403, 404].includes(e.status)) throw e;
        return [];
      },
    );
  const withLink = (text, page) =>
    h(
      "span",
      {},
      text,
      " ",
      h(
        "a",
        { href: `/config?${new URLSearchParams({ kind: "displays", name: page.name })}` },
        page.title || page.name,
      ),
    );
  const ofAgents = (agents) =>
    h(
      "span",
      {},
      agents.length === 1
        ? t(
            "Its agent stays installed, and can still connect. Revoke it on a manager with this command, and then run futago agent uninstall on the host:",
          )
        : t(
            "Their agents stay installed, and can still connect. Revoke each on a manager with futago agents remove, and then run futago agent uninstall on its host:",
          ),
      " ",
      agents.length === 1 ? h("code", {}, `futago agents remove ${agents[0]}`) : listed(agents),
    );

  // isSetting reports whether a change goes beyond the nodes, their scopes, their own values and status pages.
  function isSetting({ kind, effect, fields = [] }) {
    const ofOwnValues = kind === "monitors" && effect === "changed" && fields.every((f) => /^uses\b/.test(f.path));
    return !ofOwnValues && !["nodes", "scopes", "displays"].includes(kind);
  }

  // isInOwnScope reports whether a node is in a scope that no template has made.
  async function isInOwnScope(node) {
    const applied = await read(`template-uses?${new URLSearchParams({ node: node.id })}`);
    return Boolean(node.scopes?.some((scope) => !applied.some((use) => use.on === scope)));
  }

  // describe resolves to the sentences of the question, from the report of a dry run. node is set if there is only one.
  async function describe(ids, node, report) {
    const { changes, ends: endings = [] } = report,
      [agents, displays] = await Promise.all([read("agents"), read("displays")]);
    const { ends, notes } = await ui.consequences(report);
    const removed = new Set(ids),
      one = ids.length === 1;
    const idle = agents.filter((a) => a.may_serve?.length && a.may_serve.every((id) => removed.has(id)));
    const pages = displays.filter((page) => changes.some((c) => c.kind === "displays" && c.name === page.name));
    const settings = [...new Set(changes.filter(isSetting).map((c) => c.name))];
    const needsDetails = !node || settings.length > 0 || (await isInOwnScope(node));
    return [
      !one && listed(ids),
      one ? t("Its checks stop, and their alerts close.") : t("Their checks stop, and their alerts close."),
      ...ends.filter((_, i) => endings[i].kind !== "agent" || !idle.length), // the advice below has the agents' names
      ...pages.map((page) =>
        withLink(one ? t("It is taken off this status page:") : t("They are taken off this status page:"), page),
      ),
      idle.length > 0 && ofAgents(idle.map((agent) => agent.name)),
      settings.length > 0 &&
        (one
          ? t("Settings that name it are changed, or removed if they serve nothing else: {}", listed(settings))
          : t("Settings that name them are changed, or removed if they serve nothing else: {}", listed(settings))),
      needsDetails &&
        notes.length > 0 &&
        h("details", {}, h("summary", {}, t("Each change")), ...notes.map((text) => h("p", {}, text))),
    ].filter(Boolean);
  }

  // usersOf resolves to the job units, triggers, pairs and roles that name the first of some nodes.
  async function usersOf(ids) {
    const most = 20,
      links = await Promise.all(ids.slice(0, most).map((id) => read(`references?to=nodes/${encodeURIComponent(id)}`)));
    const users = links.flat().filter(({ kind }) => kind in forms);
    return [...new Map(users.map((user) => [`${user.kind}/${user.object}`, user])).values()];
  }
  const forms = {
    "job unit": "/editor?unit=",
    trigger: "/config?kind=triggers&name=",
    pair: "/config?kind=pairs&name=",
    role: "/config?kind=roles&name=",
  };
  const formOf = (kind, name) => forms[kind] + encodeURIComponent(name);

  // obstacles resolves to the reasons of a refusal. The API's own advice is for the command line.
  async function obstacles(ids, refusal) {
    const showsOnlyThem = (page) => (page.services ?? [page]).every(({ on }) => ids.includes(on));
    const reasons = (await read("displays"))
      .filter(showsOnlyThem)
      .map((page) =>
        withLink(t("This page shows nothing else. Remove the page first, or have it show something else:"), page),
      );
    if (reasons.length) return reasons;
    const links = (await usersOf(ids)).flatMap(({ kind, object }) => [
      " ",
      h("a", { href: formOf(kind, object) }, object),
    ]);
    return [await errorText(refusal.detail), h("span", {}, t("Change or remove those settings first."), ...links)];
  }

  // It resolves to whether they were removed.
  return async (ids) => {
    const path = `/api/v1/nodes/${encodeURIComponent(ids[0])}`,
      node = ids.length === 1 ? (await ui.api("GET", path)).reply : undefined,
      name = node && (node.name || node.id);
    const request = name ? ["DELETE", path] : ["POST", "/api/v1/repository/removals", ids];
    try {
      const report = await ui.dryRun(...request);
      const question = name ? t("Remove {}?", name) : t("Remove the selected nodes ({})?", ids.length);
      if (!(await ui.confirm(question, await describe(ids, node, report)))) return false;
      await ui.api(...request);
    } catch (e) {
      if (e.status !== 409) throw e;
      const heading = name ? t("{} cannot be removed yet", name) : t("The selected nodes cannot be removed yet");
      return ui.inform(heading, await obstacles(ids, e));
    }
    if (name) ui.flash(t("Removed {}.", name));
    return true;
  };
})();

// The heading of a node's page is renewed, so its button has no listener of its own.
document.addEventListener("click", async ({ target }) => {
  const button = target.closest("#remove-node");
  if (!button || removeNodes.busy) return;
  removeNodes.busy = true;
  try {
    if (await removeNodes([button.dataset.node])) location.assign("/nodes");
  } catch (e) {
    ui.toast(await errorText(e.message), "bad");
  }
  removeNodes.busy = false;
});
