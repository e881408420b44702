"use strict";
// The Print link loads all rows first.
if (new URLSearchParams(location.search).has("print")) addEventListener("load", () => print());
document.getElementById("report-zone")?.append(Intl.DateTimeFormat().resolvedOptions().timeZone);
