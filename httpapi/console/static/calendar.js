"use strict";
// Takes one date off: it closes the date, or adds it to a list of holidays, which operates on its holidays.
ui.submits(document.getElementById("close-date"), async ({ date, note }) => {
  const path = ui.pathOf("calendars", date.form.dataset.calendar),
    isHoliday = "holidays" in date.form.dataset,
    month = date.value.slice(0, 7);

  // nightHours returns the hours of a calendar that names hours in every open rule, if some end after midnight.
  // Closing those closes one night, and not the halves of two.
  function nightHours({ rules }) {
    const open = rules.filter((rule) => !rule.closed),
      hours = [...new Set(open.flatMap((rule) => rule.hours ?? []))];
    const isOvernight = hours.some((range) => range.slice(-5) > "24:00");
    return isOvernight && open.every((rule) => rule.hours) ? hours : undefined;
  }

  async function takeOff() {
    const { reply: calendar, etag } = await ui.api("GET", path),
      { reply: days } = await ui.api("GET", `${path}/days?month=${month}`),
      { hours = [] } = days.find((day) => day.date === date.value);
    if (String(hours) === (isHoliday ? "00:00-24:00" : "")) return t("Nothing changed.");
    if (date.value < calendar.from || date.value > calendar.until)
      throw new Error(t("{} is outside the period of this calendar. Extend that with Edit first.", date.value));
    const isOfThatDate = (rule) => String(rule.days) === date.value;
    const rule = {
      days: [date.value],
      hours: isHoliday ? undefined : nightHours(calendar),
      closed: !isHoliday || undefined,
      note: note.value.trim() || calendar.rules.find((r) => isOfThatDate(r) && !r.closed === isHoliday)?.note,
    };
    const rules = [rule, ...calendar.rules.filter((r) => !isOfThatDate(r))]; // the first matching rule applies
    const said = isHoliday ? t("Added the holiday {}.", date.value) : t("Closed {}.", date.value);
    return ui.outcome(await ui.api("PATCH", path, { rules }, { "If-Match": etag }), said);
  }

  ui.flash(await takeOff());
  location.assign(`?month=${month}`);
});
