"use strict";
// Retries or waives all unfinished work of a unit, as futago job retry --all and futago job waive --all do.
(() => {
  const operate = async (id, body) =>
    (await ui.api("POST", `/api/v1/work/${encodeURIComponent(id)}/operate`, body)).reply;
  const stay = (e) => e.preventDefault();

  // run retries one piece and waits for its session, also across a failover.
  async function run(id, unknown) {
    const { session } = await operate(id, { verb: "retry", unknown });
    for (;;) {
      const read = await ui
        .api("GET", `/api/v1/sessions/${encodeURIComponent(session)}?consistency=strong`, null, {
          "Futago-Forward": "true",
        })
        .catch((e) => {
          if (e.status < 500 && e.status !== 421) throw e;
        });
      if (read?.reply.whole.state === "ended") {
        if (read.reply.whole.status !== "normal") throw new Error(t("Session {} did not succeed.", session));
        return;
      }
      await new Promise((resume) => setTimeout(resume, 1000));
    }
  }

  // runAll retries one piece after another, because the next must not overtake one that fails.
  async function runAll(ids, unknown, progress) {
    for (const [i, id] of ids.entries()) {
      progress.value = `${i + 1} / ${ids.length}`;
      await run(id, unknown).catch(async (e) => {
        throw new Error(`${id}: ${await errorText(e.message)}`);
      });
      document.getElementById(`work-${id}`)?.remove();
    }
  }

  async function waiveAll(ids, comment, progress) {
    const most = 1000; // of one request
    for (let i = 0; i < ids.length; i += most) {
      const [first, ...also] = ids.slice(i, i + most);
      await operate(first, { verb: "waive", comment, also });
      progress.value = `${i + also.length + 1} / ${ids.length}`;
    }
  }

  for (const form of document.querySelectorAll("form.unit-work")) {
    ui.submits(form, async (f, verb) => {
      const ids = form.dataset[verb].split(" ").filter(Boolean),
        { unit } = form.dataset,
        waives = verb === "waive";
      const question = waives
        ? t("Waive all unfinished work of {} ({})?", unit, ids.length)
        : t("Run all unfinished work of {} ({})?", unit, ids.length);
      const details = [
        ui.listed(ids),
        !waives && t("Keep this page open: it handles one piece at a time."),
        verb === "unknown" && t("Jobs whose outcome is unknown may run twice. Check first that they did not run."),
      ];
      if (!(await ui.confirm(question, details.filter(Boolean)))) return;
      addEventListener("beforeunload", stay);
      try {
        await (waives ? waiveAll(ids, f.reason.value, f.progress) : runAll(ids, verb === "unknown", f.progress));
      } finally {
        removeEventListener("beforeunload", stay);
      }
      ui.flash(waives ? t("Waived: {}", ids.length) : t("Retried: {}", ids.length));
      location.reload();
    });
  }
})();
