"use strict";
// reportingCommand returns a command in a form after which the shell always goes on to report its status.
function reportingCommand(command, inCrontab) {
  const isPlain = /^[\w ./=:,+@-]*$/.test(command) && !/^(exec|exit)\b/.test(command),
    enclosed = isPlain ? command : `"\${SHELL:-sh}" -c '${command.replaceAll("'", "'\\''")}'`;
  // cron ends a command at a percent sign without a backslash.
  return inCrontab ? enclosed.replace(/\\?%/g, "\\%") : enclosed;
}

// crontabLine returns the element with the line that reports a job's result, from the reply that has created its URL.
function crontabLine({ urls, path }, schedule, command) {
  const { h } = ui,
    request = (url) => `curl -fsS --retry 5 --cacert /etc/futago-ca.crt -o /dev/null ${url}/$s`;
  const requests = (urls?.length ? urls : [location.origin + path]).map(request).join(" || "),
    line = [schedule, `${reportingCommand(command || "COMMAND", Boolean(schedule))}; s=$?; ${requests}`]
      .filter(Boolean)
      .join(" "),
    copy = h("button", { type: "button", className: "quiet small" }, ui.icon("copy"), t("Copy"));
  copy.dataset.copy = "call-line";
  return h(
    "div",
    { id: "crontab" },
    h(
      "p",
      {},
      t(
        schedule
          ? "Put this line into the crontab. It is shown only once."
          : "Have the scheduler run this line. It is shown only once.",
      ),
    ),
    h("div", { className: "commands" }, h("pre", { id: "call-line", tabIndex: 0 }, line), copy),
    h(
      "p",
      { className: "sub" },
      t("The host also needs pki/ca.crt from a manager's data directory, as /etc/futago-ca.crt."),
    ),
  );
}

// Creates the URL of a call monitor. The managers keep only its hash, so it is shown once.
ui.submits(document.getElementById("call-form"), async (f) => {
  const path = `/api/v1/monitors/${encodeURIComponent(f.monitor.value)}/url`,
    node = f.node.value.trim() || undefined;
  const created = await ui.api("POST", path, { node }).catch(async (e) => {
    if (e.status !== 409) throw e;
    return (
      (await ui.confirm(t("Replace the existing URL?"), [t("A job that still requests it will count as missing.")])) &&
      ui.api("POST", path, { node, renew: true })
    );
  });
  if (!created) return;
  const { urls, path: own } = created.reply;
  Object.assign(document.getElementById("call-urls"), {
    hidden: false,
    textContent: (urls?.length ? urls : [location.origin + own]).join("\n"),
  });
  document.getElementById("crontab")?.remove();
  document.getElementById("call-urls").after(crontabLine(created.reply, f.cron.value));
});
