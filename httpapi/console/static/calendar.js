"use strict";
// Takes one date off: it closes the date, or adds it to a list of holidays, which operates on its holidays.
ui.submits(document.getElementById("close-date"), async ({ date, note }) => {
  const path = ui.pathOf("calendars", date.form.dataset.calendar),
    month = date.value.slice(0, 7);

  async function close() {
    const query = new URLSearchParams({ close: date.value, close_note: note.value.trim() });
    return ui.outcome(await ui.api("PATCH", `${path}?${query}`, {}), t("Closed {}.", date.value));
  }

  async function addHoliday() {
    const { reply: calendar, etag } = await ui.api("GET", path),
      { reply: days } = await ui.api("GET", `${path}/days?month=${month}`),
      { hours = [] } = days.find((day) => day.date === date.value);
    if (String(hours) === "00:00-24:00") return t("Nothing changed.");
    if (date.value < calendar.from || date.value > calendar.until)
      throw new Error(t("{} is outside the period of this calendar. Extend that with Edit first.", date.value));
    const isOfThatDate = (rule) => String(rule.days) === date.value;
    const rule = {
      days: [date.value],
      note: note.value.trim() || calendar.rules.find((r) => isOfThatDate(r) && !r.closed)?.note,
    };
    const rules = [rule, ...calendar.rules.filter((r) => !isOfThatDate(r))]; // the first matching rule applies
    const saved = await ui.api("PATCH", path, { rules }, { "If-Match": etag });
    return ui.outcome(saved, t("Added the holiday {}.", date.value));
  }

  ui.flash(await ("holidays" in date.form.dataset ? addHoliday() : close()));
  location.assign(`?month=${month}`);
});
