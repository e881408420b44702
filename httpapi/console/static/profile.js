"use strict";
// Changes the user's own password.
(() => {
  const page = formPage,
    secret = (key, label, more) => ({ key, label, type: "secret", required: true, ...more });
  page.form = buildForm({
    fields: [
      secret("current", t("Current password"), { autocomplete: "current-password" }),
      secret("password", t("New password"), { help: t("At least 12 characters.") }),
      secret("again", t("New password again")),
    ],
  });
  page.show([page.form.element], t("Change password"), async () => {
    const { again, ...change } = page.form.read();
    if ([...change.password].length < 12) throw page.fieldError("password", "At least 12 characters.");
    if (again !== change.password) throw page.fieldError("again", "The passwords differ.");
    await page.call("PUT", "password", change);
    await page.done(t("Your password is changed. Your other sessions have ended."), "/profile");
  });
})();
