"use strict";
// accountPart is the part of a form that takes a template's database account, and shows the statements that create it.
// known has the credential and the user that the node has already, if any. isLocal says whether its own agent signs in.
function accountPart(template, known = {}, isLocal = () => true) {
  if (!template?.account) return { fields: [], initial: {}, read: () => undefined, sign: (monitors) => monitors };
  const { h } = ui,
    page = formPage,
    driver = template.account,
    required = driver !== "redis" && !known.credential && !known.optional;
  const random = () =>
    [...crypto.getRandomValues(new Uint8Array(16))].map((b) => b.toString(16).padStart(2, "0")).join("");
  const kept = known.credential
    ? t("Leave it empty to use the credential {}.", known.credential)
    : t("Leave it empty to use the node's credential, if it has one.");
  const fields = [
    {
      key: "account",
      type: "object",
      bare: true,
      fields: [
        {
          key: "user",
          type: "string",
          label: t("User"),
          required,
          help: required ? t("The database account of the checks.") : kept,
        },
        {
          key: "password",
          type: "secret",
          label: t("Password"),
          required,
          help: t(
            required
              ? "A random one is filled in. It is stored encrypted."
              : "It is stored encrypted, and never shown again.",
          ),
        },
      ],
    },
  ];
  const typed = (name) => page.root.querySelector(`[data-key=${name}] input`)?.value ?? "";
  const text = (value) => `'${(driver === "mysql" ? value.replaceAll("\\", "\\\\") : value).replaceAll("'", "''")}'`;
  const name = (value) =>
    driver !== "postgres" ? text(value) : /^[a-z_][a-z0-9_]*$/.test(value) ? value : `"${value.replaceAll('"', '""')}"`;

  // Without a password, the account exists already, and needs only its privileges.
  function statements() {
    const user = typed("user") || known.user,
      password = typed("password");
    const values = { user: name(user ?? ""), password: text(password), host: text(isLocal() ? "localhost" : "%") };
    const lines = ((user && template.grant) || "")
      .trim()
      .split("\n")
      .filter((line) => password || !/^CREATE USER|\{\{password\}\}/.test(line));
    return lines.join("\n").replace(/\{\{(user|password|host)\}\}/g, (_, key) => values[key]);
  }
  const copy = h("button", { type: "button", className: "quiet small" }, ui.icon("copy"), t("Copy")),
    grant = h("pre", { id: "grant" });
  copy.dataset.copy = "grant";
  const element = h(
    "div",
    {},
    h("p", {}, t("Paste this into the database's client on the host, then choose Test:")),
    h("div", { className: "commands" }, grant, copy),
  );
  function refresh() {
    grant.textContent = statements();
    element.hidden = !grant.textContent;
  }

  function read({ account = {} }) {
    if (driver !== "redis" && account.password && !account.user)
      throw page.fieldError("account.user", "Fill in this field.");
    return account.user || account.password ? account : undefined;
  }
  // sign gives the account to the monitors of a test that would take a credential.
  function sign(monitors, account) {
    const key = driver === "redis" ? "redis" : "sql";
    return monitors.map((m) =>
      account && m[key] && !m[key].user && !m[key].host ? { ...m, [key]: { ...m[key], ...account } } : m,
    );
  }
  // watch is called once the form is shown.
  function watch() {
    page.root.firstChild.addEventListener("input", refresh);
    refresh();
  }
  return {
    fields,
    initial: required ? { account: { user: "futago", password: random() } } : {},
    element,
    read,
    sign,
    watch,
  };
}
