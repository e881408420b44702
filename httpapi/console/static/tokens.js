"use strict";
// Creates, lists and revokes API tokens.
(() => {
  const { h } = ui,
    page = formPage,
    panel = document.getElementById("tokens");

  async function revoke(token) {
    if (!(await ui.confirm(t("Revoke the token {}?", token.name), [t("Whatever uses it loses its access at once.")])))
      return;
    await page.call("DELETE", page.pathOf("tokens", token.id));
    await list();
  }

  async function list() {
    const end = (token) =>
      token.expires_at
        ? t("expires {}", new Date(token.expires_at).toLocaleString(document.documentElement.lang))
        : t("never expires");
    const row = (token) =>
      ui.submits(
        h(
          "form",
          { className: "body use", ariaLabel: token.name },
          h("b", {}, token.name),
          h("span", { className: "sub" }, `${token.role} · ${t("created by {}", token.created_by)} · ${end(token)}`),
          h("span", { className: "buttons push" }, h("button", { className: "quiet small danger" }, t("Revoke"))),
        ),
        () => revoke(token),
      );
    const tokens = await page.get("tokens");
    panel.replaceChildren(...tokens.map(row));
    panel.hidden = !tokens.length;
  }

  async function show() {
    const roles = ["viewer", "operator", "admin", ...(await page.get("roles")).map((role) => role.name)];
    page.form = buildForm(
      {
        fields: [
          {
            key: "name",
            type: "string",
            label: t("Name"),
            required: true,
            help: t("What it is for, such as ansible."),
          },
          { key: "role", type: "string", label: t("Role"), required: true, choices: roles },
          {
            key: "expires_in",
            type: "duration",
            label: t("Valid for"),
            example: "720h",
            help: t("Without one, it never expires."),
          },
        ],
      },
      { role: "viewer" },
    );
    page.show([page.form.element], t("Create token"), async () => {
      const { reply } = await page.call("POST", "tokens", page.form.read());
      const copy = h("button", { type: "button", className: "quiet small" }, ui.icon("copy"), t("Copy"));
      copy.dataset.copy = "new-token";
      const warnings = (await page.messages(page.warnings)).map((text) => page.note("poor", text));
      page.report(
        page.note("", t("Copy the token now. It cannot be shown again.")),
        h("div", { className: "commands" }, h("pre", { id: "new-token" }, reply.token), copy),
        ...warnings,
      );
      await list();
    });
    await list();
  }
  show().catch(page.fail);
})();
