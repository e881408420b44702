"use strict";
// Renews a page that was opened by a display's link. A wall takes its content from whichever manager answers.
(() => {
  const root = document.getElementById("display"),
    wall = "managers" in root.dataset;
  const origins = [...new Set([location.origin, ...(root.dataset.managers ?? "").split(" ").filter(Boolean)])];
  // A status page asks for its own address, because a proxy may publish only that.
  const address = location.pathname + location.search + (wall ? "&renew" : "");
  const format = new Intl.DateTimeFormat(document.documentElement.lang, {
    month: "short",
    day: "numeric",
    hour: "numeric",
    minute: "2-digit",
    timeZoneName: "short",
  });

  function localTimes() {
    for (const time of root.querySelectorAll("time")) time.textContent = format.format(new Date(time.dateTime));
  }
  const contentOf = (html) =>
    wall ? html : new DOMParser().parseFromString(html, "text/html").getElementById("display")?.innerHTML;

  async function renew() {
    let revoked = true;
    for (const origin of origins) {
      const reply = await fetch(origin + address, { signal: AbortSignal.timeout(wall ? 4000 : 25000) }).catch(
        () => null,
      );
      const html = reply?.ok && contentOf(await reply.text().catch(() => ""));
      revoked &&= reply?.status === 404;
      if (!html) continue;
      root.innerHTML = html;
      if (wall) ui.localTimes(root);
      else localTimes();
      return origins.unshift(...origins.splice(origins.indexOf(origin), 1)); // it is asked first from now on
    }
    if (revoked) root.replaceChildren(document.getElementById("stale"));
    document.getElementById("stale").hidden = false;
    root.querySelector(".note.headline")?.remove();
  }
  if (!wall) localTimes();
  (function later() {
    setTimeout(() => renew().finally(later), wall ? 3000 : 30000);
  })();
})();
