"use strict";
// The form that adds one command with its schedule, as futago job add does.
(() => {
  const page = formPage;
  const fields = [
    { key: "name", type: "string", label: t("Name"), required: true, example: "backup" },
    { key: "on", type: "string", label: t("Node or scope"), required: true, pick: "nodes scopes" },
    { key: "command", type: "string", label: t("Command"), required: true, example: "backup.sh" },
    {
      key: "cron",
      type: "string",
      label: t("Schedule"),
      required: true,
      example: "02:00",
      help: t("A time of day for every day, or the five fields of a crontab."),
    },
    { key: "time_zone", type: "string", label: t("Time zone") },
    { key: "user", type: "string", label: t("Run as user") },
    { key: "timeout", type: "duration", label: t("Timeout"), example: "1h" },
    { key: "shell", type: "string", label: t("Shell"), example: "/bin/sh", advanced: true },
    { key: "directory", type: "string", label: t("Directory"), advanced: true },
    { key: "env", type: "map", item: { type: "string" }, label: t("Environment"), advanced: true },
  ];

  async function save() {
    const addition = page.form.read();
    page.checkName("name", addition.name);
    addition.cron = page.asCron(addition.cron);
    const { reply } = await page.call("POST", "job-additions", addition).catch((e) => {
      throw e.status === 409 ? page.fieldError("name", "{} exists already. Choose another name.", addition.name) : e;
    });
    page.warnings.push(...reply.doubts);
    const { channels } = reply; // null if the role may not read routes
    let notified = "";
    if (channels?.length) notified = t("A failure would be sent to {}.", channels.join(", "));
    else if (channels) notified = t("Nobody would be notified of a failure, because no route selects it.");
    await page.done(`${t("{} is added.", addition.name)} ${notified}`, `/jobs/${encodeURIComponent(addition.name)}`);
  }

  page.form = buildForm({ fields }, { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone });
  page.show([page.form.element], t("Save"), save);
})();
