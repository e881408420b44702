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

  // nodeNamed resolves to a new node's ID and name, for a name that may be any text.
  const nodeNamed = async (name, fallback) =>
    ui.isName(name) ? { id: name } : { id: await ui.freeName(ui.latinSlug(name) || fallback, "nodes", "scopes"), name };

  // monitorOn resolves to a new monitor of a node, under a free name.
  const monitorOn = async (on, wanted, check) => ({ name: await ui.freeName(wanted, "monitors"), on, ...check });

  // formField returns the form's field for one of the request.
  function formField(path) {
    if (/addresses|host_names/.test(path)) return "address";
    const ofCheck = /\b(?:call|tcp)\.(\w+)$/.exec(path)?.[1];
    return ofCheck === "period" ? "cron" : (ofCheck ?? path);
  }

  // add creates a node and its monitor, if it has one: both or neither.
  const add = (node, monitor, call_url) =>
    call("POST", "repository/additions", { node: { platform: "other", ...node }, monitor, call_url }).catch((e) => {
      if (e.status === 412) throw page.fieldError("name", "{} exists already. Choose another name.", node.id);
      for (const place of [...(e.errors ?? []), ...(e.fields ?? [])]) place.field = formField(place.field);
      throw e;
    });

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
      const named = await nodeNamed(name, ui.slug(address) || "host"),
        { id } = named,
        node = { ...named, [isName ? "host_names" : "addresses"]: [address] };
      if (port) await add(node, await monitorOn(id, `${id.slice(0, 50)}-port-${port}`, { tcp: { port }, confirm: 2 }));
      else await add({ ...node, templates: { ping: {} } });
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
      const node = await nodeNamed(name, "cron-job"),
        monitor = await monitorOn(node.id, node.id, { call: expected }),
        path = page.pathOf("monitors", monitor.name);
      const { reply } = await add(node, monitor, true);
      const line = reply.call_url
        ? crontabLine(reply.call_url, expected.cron, command)
        : page.note("poor", ...(await page.messages(page.warnings))); // the monitor's page can create the URL
      page.report(page.note("good", t("{} is now monitored.", name)));
      page.root.replaceChildren(page.outcome, line, page.link(`/${path}`, t("Continue"), "button"));
    });
  }

  ({ ping, cron })[page.data.flow]();
})();
