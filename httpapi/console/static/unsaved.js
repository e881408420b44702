// Asks before an edit of any form is lost. The job editor compares its whole unit instead.
(() => {
  const guarded = "#form form, #trigger, #silence-form, main form[method=post]:not(.selection), dialog form",
    edited = new Set();
  const unsaved = () => [...edited].some((form) => form.isConnected && form.checkVisibility() && !form.ariaBusy);
  ui.forgetEdits = (form) => (form ? edited.delete(form) : edited.clear());

  document.addEventListener(
    "input",
    ({ target }) => {
      if (target.form?.matches(guarded) && !target.closest(".tick")) edited.add(target.form);
    },
    true,
  );
  document.addEventListener("close", ({ target }) => edited.delete(target.querySelector("form")), true);
  addEventListener("beforeunload", (e) => unsaved() && e.preventDefault());

  addEventListener("click", async (e) => {
    const link = e.target.closest?.("a[href]:not([target], [download], [href^='#'])");
    if (!link || e.defaultPrevented || e.ctrlKey || e.metaKey || e.shiftKey || !unsaved()) return;
    if (link.closest("form .buttons")) return ui.forgetEdits(); // Cancel has said so already
    e.preventDefault();
    if (!(await ui.confirm(t("Leave without saving?"), [t("What you have entered on this page is lost.")]))) return;
    ui.forgetEdits();
    location.assign(link.getAttribute("href"));
  });
})();
