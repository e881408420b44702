// Suggests names below an input with data-pick. With data-follow, choosing one opens its page.
(() => {
  const list = ui.h("div", {
    id: "suggestions",
    role: "listbox",
    popover: "manual",
    tabIndex: -1,
    ariaLabel: t("Suggestions"),
  });
  const nouns = {
    nodes: "node",
    scopes: "scope",
    monitors: "monitor",
  };
  let input,
    found = [],
    active = -1,
    request = 0,
    choosing = false,
    pending;

  const follows = () => "follow" in input.dataset;
  const earlier = () => ("many" in input.dataset ? input.value.match(/^(.*,\s*)?/)[0] : "");

  function close() {
    request++;
    found = [];
    list.remove();
    if (input) input.ariaExpanded = false;
    for (const name of ["aria-controls", "aria-activedescendant"]) input?.removeAttribute(name);
  }
  function place() {
    if (!list.isConnected) return;
    const box = input.getBoundingClientRect(),
      width = Math.min(Math.max(box.width, 320), innerWidth - 16);
    list.style.width = `${width}px`;
    list.style.left = `${Math.max(8, Math.min(box.left, innerWidth - width - 8))}px`;
    const above = box.bottom + list.offsetHeight > innerHeight && box.top > list.offsetHeight;
    list.style.top = `${above ? box.top - list.offsetHeight - 4 : box.bottom + 4}px`;
  }
  function highlight(i) {
    active = i;
    [...list.children].forEach((option, j) => {
      option.ariaSelected = i === j;
    });
    if (!found[i]) return;
    input.setAttribute("aria-activedescendant", list.children[i].id);
    list.children[i].scrollIntoView({ block: "nearest" });
  }
  function choose(s) {
    close();
    if (follows()) return location.assign(s.url);
    choosing = true;
    ui.changed(input, earlier() + s.name);
    choosing = false;
  }

  async function suggest() {
    const mine = ++request,
      kinds = input.dataset.pick.split(" "),
      q = input.value.slice(earlier().length);
    const query = new URLSearchParams({ kinds: follows() && !q ? "pages" : kinds, q });
    const { reply } = await ui.api("GET", `/part/names?${query}`, null, { "Futago-Part": "names" }).catch(() => ({}));
    if (mine !== request) return;
    found = reply ?? [];
    if (!follows() && found.length === 1 && found[0].name === q) return close();
    list.replaceChildren(
      ...found.map((s, i) =>
        ui.h(
          "div",
          { id: `suggestion-${i}`, role: "option", onclick: () => choose(s) },
          ui.h("b", {}, s.name),
          s.mark && ui.h("i", { className: "is held" }, s.mark),
          ui.h("span", {}, s.detail),
          (s.noun || kinds.length > 1) && ui.h("small", {}, s.noun ?? t(nouns[s.kind] ?? s.kind)),
        ),
      ),
    );
    if (!found.length)
      list.append(
        ui.h(
          "div",
          { role: "option", ariaDisabled: true },
          ui.h("span", {}, t(reply ? "Nothing matches." : "The manager did not respond.")),
        ),
      );
    (input.closest("dialog") ?? document.body).append(list); // all else is inert while a dialog is open
    list.showPopover();
    input.ariaExpanded = true;
    input.setAttribute("aria-controls", list.id);
    place();
    highlight(follows() && found.length ? 0 : -1);
  }

  // A field that picks nodes also takes display names. They are replaced with IDs when it is left or its form is sent.
  const unresolved = new WeakSet(),
    picksNodes = "[data-pick~=nodes]:not([data-follow])";
  const unresolvedIn = (root) =>
    [...root.querySelectorAll(picksNodes)].filter((field) => unresolved.has(field) && field.value.trim());
  // resolveNodes sets the field's nodeProblem if its text is ambiguous, or cannot be a node.
  ui.resolveNodes = async (field) => {
    const q = field.value,
      query = new URLSearchParams({ kinds: field.dataset.pick, q, ...("many" in field.dataset && { many: "" }) });
    const { reply } = await ui.api("GET", `/part/picked?${query}`, null, { "Futago-Part": "picked" }).catch(() => ({}));
    const problem = await errorText(reply?.problem);
    if (field.value !== q) return;
    if (reply?.ids && reply.ids.join(", ") !== q) {
      choosing = true;
      ui.changed(field, reply.ids.join(", "));
      choosing = false;
    }
    unresolved.delete(field);
    field.nodeProblem = problem;
  };
  ui.hasUnresolved = (root) => unresolvedIn(root).length > 0;
  ui.resolveTyped = (root) => Promise.all(unresolvedIn(root).map(ui.resolveNodes));
  document.addEventListener(
    "input",
    ({ target }) => {
      if (!target.matches(picksNodes)) return;
      target.nodeProblem = undefined;
      if (!choosing || "many" in target.dataset) unresolved.add(target);
    },
    true,
  );
  document.addEventListener("focusout", ({ target }) => {
    if (unresolved.has(target) && target.value.trim()) ui.resolveNodes(target);
  });

  for (const type of ["click", "input"]) {
    document.addEventListener(type, ({ target }) => {
      if (!target.dataset?.pick || choosing || target !== document.activeElement || target.readOnly) return;
      input = target;
      pending = suggest();
    });
  }
  document.addEventListener("focusin", ({ target }) => {
    if (target.dataset?.pick)
      input = Object.assign(target, {
        role: "combobox",
        ariaAutoComplete: "list",
        ariaExpanded: false,
        autocomplete: "off",
      });
  });
  document.addEventListener("focusout", close);
  list.addEventListener("mousedown", (e) => e.preventDefault()); // the input keeps the focus
  for (const type of ["scroll", "resize"]) addEventListener(type, place, true);

  document.addEventListener("keydown", async (e) => {
    const search = document.getElementById("find"),
      step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    if (
      search &&
      ((e.key === "/" && !e.target.matches("input:not([type=checkbox]), textarea, select")) ||
        (e.key === "k" && (e.ctrlKey || e.metaKey)))
    ) {
      e.preventDefault();
      search.focus();
      search.click();
    } else if (e.target !== input || e.isComposing) {
      return;
    } else if (step) {
      e.preventDefault();
      found.length ? highlight(active + step < 0 ? found.length - 1 : (active + step) % found.length) : suggest();
    } else if (e.key === "Enter" && (follows() || found[active])) {
      e.preventDefault();
      await pending; // the reader may type faster than the manager replies
      if (found[active]) choose(found[active]);
    } else if (e.key === "Escape" && list.isConnected) {
      e.preventDefault();
      close();
    }
  });
})();
