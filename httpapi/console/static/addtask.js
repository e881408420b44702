"use strict";
// The forms Ping or port and Cron job. Each creates its node with its check.
(() => {
  const page = formPage,
    { call } = page;
  const nodePage = (id) => `/nodes/${encodeURIComponent(id)}`;
  const nameField = (example) => ({
    key: "name",
    type: "string",
    label: t("Name"),
    required: true,
    example,
    help: t("Lists and alerts show it under this name."),
  });

  // addNode creates a node under a name that may be any text, and resolves to its ID.
  async function addNode(name, fallback, fields) {
    const named = ui.isName(name)
      ? { id: name }
      : { id: await ui.freeName(ui.latinSlug(name) || fallback, "nodes", "scopes"), name };
    await call("POST", "repository/additions", { node: { ...named, platform: "other", ...fields } }).catch((e) => {
      throw e.status === 412 ? page.fieldError("name", "{} exists already. Choose another name.", name) : e;
    });
    return named.id;
  }

  // addMonitor gives a new node its check, and resolves to the monitor's name. A refusal also removes the node.
  async function addMonitor(node, wanted, check) {
    try {
      const name = await ui.freeName(wanted, "monitors");
      await page.create("monitors", "name", { name, on: node, ...check });
      return name;
    } catch (e) {
      if (e.own || e.status < 500) await ui.api("DELETE", `/api/v1/${page.pathOf("nodes", node)}`);
      throw e;
    }
  }

  function ping() {
    page.form = buildForm({
      fields: [
        nameField("printer"),
        {
          key: "address",
          type: "string",
          label: t("Address"),
          required: true,
          help: t("An IP address or a DNS name."),
        },
        { key: "port", type: "integer", label: t("Port"), example: "9100", help: t("Without a port, it is pinged.") },
      ],
    });
    page.show([page.form.element], t("Save"), async () => {
      const { name, address, port } = page.form.read(),
        isName = /[a-z]/i.test(address) && !address.includes(":");
      if (port === 0) throw page.fieldError("port", "Enter a port from 1 to 65535.");
      const id = await addNode(name, ui.slug(address) || "host", {
        [isName ? "host_names" : "addresses"]: [address],
        templates: port ? undefined : { ping: {} },
      }).catch((e) => {
        const places = [...(e.errors ?? []), ...(e.fields ?? [])];
        for (const place of places) if (/addresses|host_names/.test(place.field)) place.field = "address";
        throw e;
      });
      if (port) await addMonitor(id, `${id.slice(0, 50)}-port-${port}`, { tcp: { port }, confirm: 2 });
      await page.done(t("{} is now monitored.", name), nodePage(id));
    });
  }

  // expectation reads a crontab's schedule, or the time from one run to the next.
  function expectation(text) {
    if (/^(\S+\s+){4}\S+$|^@/.test(text)) return { cron: text, time_zone: page.form.read().time_zone };
    try {
      return { period: buildForm.parse({ type: "duration" }, text, {}) };
    } catch {
      throw page.fieldError("cron", "Enter a schedule such as 30 2 * * *, or a period such as 1d.");
    }
  }

  function cron() {
    const fields = [
      nameField("backup"),
      {
        key: "cron",
        type: "string",
        label: t("Schedule"),
        required: true,
        example: "30 2 * * *",
        help: t("As in its crontab, a time of day, or a period such as 1d."),
      },
      {
        key: "command",
        type: "string",
        label: t("Command"),
        example: "backup.sh",
        help: t("It only goes into the line to copy."),
      },
      { key: "time_zone", type: "string", label: t("Time zone") },
      { key: "grace", type: "duration", label: t("May be late by"), example: "1h", advanced: true },
    ];
    page.form = buildForm({ fields }, { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone });
    page.show([page.form.element], t("Save"), async () => {
      const { name, cron: schedule, command, grace } = page.form.read(),
        expected = { ...expectation(page.asCron(schedule)), grace };
      const id = await addNode(name, "cron-job"),
        monitor = await addMonitor(id, id, { call: expected }),
        path = page.pathOf("monitors", monitor);
      const line = await call("POST", `${path}/url`, {}).then(
        ({ reply }) => crontabLine(reply, expected.cron, command),
        async (e) => page.note("poor", await errorText(e.message)), // the monitor's page can create the URL
      );
      page.report(page.note("good", t("{} is now monitored.", name)));
      page.root.replaceChildren(page.outcome, line, page.link(`/${path}`, t("Continue"), "button"));
    });
  }

  ({ ping, cron })[page.data.flow]();
})();
