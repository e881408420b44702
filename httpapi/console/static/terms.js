// An explanation with data-term can be dismissed, which this browser remembers.
for (const explanation of document.querySelectorAll("[data-term]")) {
  const key = `term-${explanation.dataset.term}`;
  const dismiss = () => {
    localStorage.setItem(key, "dismissed");
    explanation.hidden = true;
  };
  const label = t("Dismiss this explanation");
  explanation.hidden = localStorage.getItem(key) !== null;
  explanation.append(
    ui.h(
      "button",
      { type: "button", className: "bare small", ariaLabel: label, title: label, onclick: dismiss },
      ui.icon("x"),
    ),
  );
}
