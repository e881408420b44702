// A button with data-menu opens the popover that follows it, beside the button.
(() => {
  const gap = 4;
  function link({ target }) {
    const button = target.closest?.("[data-menu]");
    if (button) button.popoverTargetElement = button.nextElementSibling;
  }
  for (const type of ["pointerdown", "click"]) document.addEventListener(type, link, true);

  function place(menu) {
    const button = menu.previousElementSibling.getBoundingClientRect(),
      { offsetWidth: width, offsetHeight: height } = menu;
    const left = button.left + width > innerWidth - gap ? button.right - width : button.left,
      top = button.bottom + gap + height > innerHeight ? button.top - gap - height : button.bottom + gap;
    Object.assign(menu.style, { left: `${Math.max(gap, left)}px`, top: `${Math.max(gap, top)}px` });
  }
  const placeOpen = () => document.querySelectorAll(".menu-items:popover-open").forEach(place);
  document.addEventListener("beforetoggle", () => requestAnimationFrame(placeOpen), true);
  for (const type of ["toggle", "scroll", "resize"]) addEventListener(type, placeOpen, true);

  // menu returns a row's button and its popover, as the template of that name does, or nothing without items.
  ui.menu = (...items) => {
    if (!items.some(Boolean)) return [];
    const label = t("More actions"),
      button = ui.h(
        "button",
        { type: "button", className: "quiet small", ariaLabel: label, title: label },
        ui.icon("ellipsis"),
      );
    button.dataset.menu = "";
    return [button, ui.h("span", { className: "menu-items", popover: "auto" }, ...items)];
  };

  document.addEventListener("click", ({ target }) =>
    target.closest(":is(a, button):not([data-menu])")?.closest(".menu-items:popover-open")?.hidePopover(),
  );
})();
