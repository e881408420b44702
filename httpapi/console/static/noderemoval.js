"use strict";
// removeNode says what removing a site or host does, or what prevents it, and removes it if the reader agrees.
const removeNode = (() => {
  const { h } = ui,
    pathOf = (plural, name) => `/api/v1/${plural}/${encodeURIComponent(name)}`;
  // read resolves to nothing if the role may not see a thing.
  const read = (path) =>
    ui.api("GET", path).then(
      (r) => r.reply,
      (e) => {
        if (![403, 404].includes(e.status)) throw e;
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
  const ofAgent = (agent) =>
    h(
      "span",
      {},
      t(
        "Its agent stays installed, and can still connect. Revoke it on a manager with this command, and then run futago agent uninstall on the host:",
      ),
      " ",
      h("code", {}, `futago agents remove ${agent.name}`),
    );

  // isOnlyFor reports whether an agent has no other node to serve.
  const isOnlyFor = (agent, node) => agent.may_serve?.join() === node.id;

  // describe resolves to the sentences of the question. links are the references to the node, if they are known.
  async function describe(node, links, pages, { warning, reply }) {
    const [agents, applied] = await Promise.all([
      read("/api/v1/agents"),
      read(`/api/v1/template-uses?${new URLSearchParams({ node: node.id })}`),
    ]);
    const others = new Set(
      links?.filter((l) => l.kind !== "display" && !(l.kind === "monitor" && l.field === "uses")).map((l) => l.object),
    );
    const inOwnScope = node.scopes?.some((scope) => !applied?.some((use) => use.on === scope));
    // The sentences below cover the history.
    const endsMore = reply?.losses?.some((loss) => loss.kind !== "history");
    const needsDetails = warning && (endsMore || !links || others.size > 0 || inOwnScope);
    return [
      t("Its checks stop, and their alerts close."),
      t(
        "Its history stays. A new site or host with the ID {} continues it, with its outages and availability.",
        node.id,
      ),
      ...pages.map((page) => withLink(t("It is taken off this status page:"), page)),
      ...(agents ?? []).filter((agent) => isOnlyFor(agent, node)).map(ofAgent),
      others.size > 0 &&
        t("Settings that name it are changed, or removed if they serve nothing else: {}", [...others].join(", ")),
      needsDetails &&
        h(
          "details",
          { open: endsMore || !links },
          h("summary", {}, t("Each change")),
          ...(await Promise.all(ui.warnings(warning).map(async (w) => h("p", {}, await errorText(w))))),
        ),
    ].filter(Boolean);
  }

  return async (id) => {
    const path = pathOf("nodes", id),
      { reply: node } = await ui.api("GET", path),
      name = node.name || id;
    const links = await read(`/api/v1/references?${new URLSearchParams({ to: `nodes/${id}` })}`);
    const names = new Set(links?.filter((l) => l.kind === "display").map((l) => l.object));
    const pages = (await Promise.all([...names].map((page) => read(pathOf("displays", page))))).filter(Boolean);
    const dry = await ui
      .api("DELETE", `${path}?dry_run=true`, undefined, { Accept: "application/vnd.futago.report+json" })
      .catch((e) => {
        if (e.status === 409) return { refusal: e };
        throw e;
      });
    if (dry.refusal) {
      const emptied = pages.filter((page) => (page.services ?? []).every((service) => service.on === id));
      const reasons = emptied.map((page) =>
        withLink(t("This page shows nothing else. Remove the page first, or have it show something else:"), page),
      );
      return ui.inform(
        t("{} cannot be removed yet", name),
        reasons.length ? reasons : [await errorText(dry.refusal.detail), t("Change or remove those settings first.")],
      );
    }
    if (!(await ui.confirm(t("Remove {}?", name), await describe(node, links, pages, dry)))) return;
    await ui.api("DELETE", path);
    ui.flash(t("Removed {}.", name));
    location.assign("/nodes");
  };
})();

// The heading of a node's page is renewed, so its button has no listener of its own.
document.addEventListener("click", async ({ target }) => {
  const button = target.closest("#remove-node");
  if (!button || removeNode.busy) return;
  removeNode.busy = true;
  await removeNode(button.dataset.node).catch(async (e) => ui.toast(await errorText(e.message), "bad"));
  removeNode.busy = false;
});
