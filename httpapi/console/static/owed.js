"use strict";
// Retries or waives all unfinished work of a unit.
(() => {
  const most = 1000; // pieces of one request
  const operate = async (id, body) =>
    (await ui.api("POST", `/api/v1/work/${encodeURIComponent(id)}/operate`, body)).reply;

  // retryAll asks after a dry run, and resolves to its result. The managers then run the pieces in order.
  async function retryAll({ unit, days }, ids, { unknown, comment }) {
    const taken = ids.slice(0, most),
      [first, ...also] = taken,
      operation = { verb: "retry", unknown, comment, also };
    await operate(first, { ...operation, dry_run: true });
    const details = [
      t("Business days: {}", ui.listed([...new Set(days.trim().split(" ").slice(0, most))])),
      ids.length > most && t("The other {} remain for a further retry.", ids.length - most),
      t("They run one after another, until one fails. You can close this page."),
      unknown && t("Jobs whose outcome is unknown may run twice. Check first that they did not run."),
    ];
    const question = t("Run all unfinished work of {} ({})?", unit, taken.length);
    if (!(await ui.confirm(question, details.filter(Boolean)))) return;
    await operate(first, operation);
    return t("Retrying: {}", taken.length);
  }

  async function waiveAll(unit, ids, comment, progress) {
    if (!(await ui.confirm(t("Waive all unfinished work of {} ({})?", unit, ids.length), [ui.listed(ids)]))) return;
    for (let i = 0; i < ids.length; i += most) {
      const [first, ...also] = ids.slice(i, i + most);
      await operate(first, { verb: "waive", comment, also });
      progress.value = `${i + also.length + 1} / ${ids.length}`;
    }
    return t("Waived: {}", ids.length);
  }

  ui.takesOver("form.unit-work button", async ({ dataset, elements }, verb) => {
    const ids = dataset[verb].split(" ").filter(Boolean),
      comment = elements.reason.value;
    const result = await (verb === "waive"
      ? waiveAll(dataset.unit, ids, comment, elements.progress)
      : retryAll(dataset, ids, { unknown: verb === "unknown", comment }));
    if (!result) return;
    ui.flash(result);
    location.reload();
  });
})();
