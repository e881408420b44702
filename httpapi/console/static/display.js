"use strict";
// Renews a page that was opened by a display's link. A wall takes its content from whichever manager answers.
(() => {
  const root = document.getElementById("display"), wall = "managers" in root.dataset;
  const origins = [...new Set([location.origin, ...(root.dataset.managers ?? "").split(" ").filter(Boolean)])];
  const address = `${location.pathname}${location.search}&renew`;

  async function renew() {
    let revoked = true;
    for (const origin of origins) {
      const reply = await fetch(origin + address, { signal: AbortSignal.timeout(wall ? 4000 : 25000) }).catch(() => null);
      const html = reply?.ok && await reply.text().catch(() => "");
      revoked &&= reply?.status === 404;
      if (!html) continue;
      root.innerHTML = html;
      if (wall) ui.localTimes(root);
      return origins.unshift(...origins.splice(origins.indexOf(origin), 1)); // it is asked first from now on
    }
    if (revoked) root.replaceChildren(document.getElementById("stale"));
    document.getElementById("stale").hidden = false;
  }
  (function later() { setTimeout(() => renew().finally(later), wall ? 3000 : 30000); })();
})();
