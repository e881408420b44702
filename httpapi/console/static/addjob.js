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
    const addition = page.form.read(true);
    page.checkName("name", addition.name);
    const [daily, hour, minute] = /^(\d\d?):(\d\d)$/.exec(addition.cron?.normalize("NFKC").trim()) ?? [];
    if (daily) addition.cron = `${Number(minute)} ${Number(hour)} * * *`;
    const { reply } = await page.call("POST", "job-additions", addition).catch((e) => {
      throw e.status === 409 ? page.fieldError("name", "{} exists already. Choose another name.", addition.name) : e;
    });
    page.warnings.push(...reply.doubts);
    const notified = reply.channels.length
      ? t("A failure would be sent to {}.", reply.channels.join(", "))
      : t("Nobody would be notified of a failure, because no route selects it.");
    await page.done(`${t("{} is added.", addition.name)} ${notified}`, `/jobs/${encodeURIComponent(addition.name)}`);
  }

  page.form = buildForm({ fields }, { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone });
  page.show([page.form.element], t("Save"), save);
})();
