"use strict";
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
});
