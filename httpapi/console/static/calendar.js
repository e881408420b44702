"use strict";
// Closes one date of a calendar. Its rule comes first, because the first matching rule applies.
ui.submits(document.getElementById("close-date"), async ({ date, note }) => {
  const path = `/api/v1/calendars/${encodeURIComponent(date.form.dataset.calendar)}`,
    { reply, etag } = await ui.api("GET", path);
  const closing = { days: [date.value], closed: true, note: note.value.trim() || undefined },
    isOfThatDate = (rule) => String(rule.days) === date.value;
  const rules = [closing, ...reply.rules.filter((rule) => !isOfThatDate(rule))];
  ui.flash(ui.outcome(await ui.api("PATCH", path, { rules }, { "If-Match": etag }), t("Closed {}.", date.value)));
  location.assign(`?month=${date.value.slice(0, 7)}`);
});
