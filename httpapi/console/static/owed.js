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

  for (const form of document.querySelectorAll("form.unit-work")) {
    ui.submits(form, async (f, verb) => {
      const ids = form.dataset[verb].split(" ").filter(Boolean),
        { unit } = form.dataset;
      let problem;
      const question =
        verb === "waive"
          ? t("Waive all unfinished work of {} ({})?", unit, ids.length)
          : t("Run all unfinished work of {} ({})?", unit, ids.length);
      const details = [
        ids.slice(0, 20).join(", ") + (ids.length > 20 ? ", …" : ""),
        t("Keep this page open: it handles one piece at a time."),
        verb === "unknown" && t("Jobs whose outcome is unknown may run twice. Check first that they did not run."),
      ];
      if (!(await ui.confirm(question, details.filter(Boolean)))) return;
      addEventListener("beforeunload", stay);
      for (const [i, id] of ids.entries()) {
        f.progress.value = `${i + 1} / ${ids.length}`;
        try {
          await (verb === "waive" ? operate(id, { verb, comment: f.reason.value }) : run(id, verb === "unknown"));
          document.getElementById(`work-${id}`)?.remove();
        } catch (e) {
          problem = `${id}: ${await errorText(e.message)}`;
          break; // the next piece must not overtake it
        }
      }
      removeEventListener("beforeunload", stay);
      if (problem) throw new Error(problem);
      location.reload();
    });
  }
})();
