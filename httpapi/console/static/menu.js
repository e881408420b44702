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

  document.addEventListener("click", ({ target }) =>
    target.closest(":is(a, button):not([data-menu])")?.closest(".menu-items:popover-open")?.hidePopover(),
  );
})();
