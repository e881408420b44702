// Pauses a monitor or a trigger, and ends a silence, a pause or a maintenance wherever a situation shows it.
(() => {
  const maxListed = 20;
  // listed joins the first names of a list, for a question.
  ui.listed = (names) =>
    names.slice(0, maxListed).join(", ") + (names.length > maxListed ? `, … (${names.length})` : "");

  const { pathOf } = ui;

  async function endSilence(name, { also, recurs }) {
    const others = [
      also && t("It also ends for: {}", ui.listed(also.split(", "))),
      recurs !== undefined && t("Its later periods are removed too."),
    ].filter(Boolean);
    if (others.length && !(await ui.confirm(t("End the silence {}?", name), others))) return;
    return ui.endSilence(name);
  }

  // end resolves to what it has done, or to nothing if the reader declines.
  async function end(data) {
    const [plural, name] = data.end.split("/");
    if (plural === "silences") return endSilence(name, data);
    if (plural === "maintenance") {
      await ui.api("DELETE", pathOf(plural, name));
      return t("Ended the maintenance of {}.", name);
    }
    if (data.also && !(await ui.confirm(t("Resume {}?", name), [t("It resumes for all of {}.", data.also)]))) return;
    const request =
      plural === "template-uses"
        ? ["POST", "/api/v1/template-uses", { names: [name], action: "resume" }]
        : ["PATCH", pathOf(plural, name), plural === "nodes" ? { unmanaged: false } : { disabled: false }];
    return ui.outcome(await ui.api(...request), t("Resumed {}.", name));
  }

  // pause asks first if that closes alerts.
  async function pause(object) {
    const [plural, name] = object.split("/"),
      path = pathOf(plural, name),
      ends = await ui.allConsequences(await ui.dryRun("PATCH", path, { disabled: true }));
    if (ends.length && !(await ui.confirm(t("Pause {}?", name), ends))) return;
    return ui.outcome(await ui.api("PATCH", path, { disabled: true }), t("Paused {}.", name));
  }

  document.addEventListener("click", async ({ target }) => {
    const button = target.closest("[data-end], [data-pause]");
    if (!button) return;
    try {
      const done = await (button.dataset.pause ? pause(button.dataset.pause) : end({ ...button.dataset }));
      if (!done) return;
      ui.flash(done);
      location.reload(); // other parts of the page, and its forms, follow from it too
    } catch (e) {
      ui.toast(await errorText(e.message), "bad");
    }
  });
})();
