// Filters a table as the reader types, and tracks which rows are selected.
(() => {
  const boxes = (form) => [...form.elements].filter((e) => e.matches("td.tick input"));
  const forms = () => document.querySelectorAll("form.selection");
  // The rows that were unticked after all were selected.
  const exceptions = (form) => [...form.querySelectorAll("[name=except]")];
  function except(box) {
    exceptions(box.form)
      .find((e) => e.value === box.value)
      ?.remove();
    if (!box.checked) box.form.append(ui.h("input", { type: "hidden", name: "except", value: box.value }));
  }

  function count(form) {
    const all = form.elements.all,
      ticked = boxes(form).filter((b) => b.checked).length,
      label = form.querySelector(".selected");
    if (all) all.indeterminate = all.checked ? exceptions(form).length > 0 : ticked > 0;
    if (label)
      label.textContent = t(
        "{} selected",
        all?.checked ? (form.total ?? all.dataset.total) - exceptions(form).length : ticked,
      );
  }

  // selected returns the ticked IDs or, with the box in the heading, those on all pages of the table.
  ui.selected = async (form) => {
    if (!form.elements.all.checked) return new FormData(form).getAll("id");
    const url = new URL(location);
    url.searchParams.set("format", "ids");
    const unticked = new FormData(form).getAll("except");
    return (await ui.api("GET", url.href, null, { "Futago-Part": "ids" })).reply.filter((id) => !unticked.includes(id));
  };

  let anchor;
  document.addEventListener("click", ({ target, shiftKey }) => {
    if (!target.matches(".tick input") || !target.form) return;
    const { form, checked } = target,
      { all, newest } = form.elements,
      list = boxes(form);
    if (target === all) {
      for (const b of list) b.checked = checked;
      for (const e of exceptions(form)) e.remove();
      // Rows that arrive later are not part of the selection.
      form.total = all.dataset.total;
      if (newest) newest.value = all.closest("table").dataset.newest;
    } else {
      const ends = [list.indexOf(anchor), list.indexOf(target)].sort((a, b) => a - b);
      if (all && form.total <= list.length) all.checked = false; // there is no other page
      for (const b of shiftKey && ends[0] >= 0 ? list.slice(ends[0], ends[1] + 1) : [target]) {
        b.checked = checked;
        if (all?.checked) except(b);
      }
      anchor = target;
    }
    count(form);
  });
  document.addEventListener("renewed", () => forms().forEach(count));

  // The manager sorts a list in the order that was last chosen in it; see orderOf in table.go.
  document.addEventListener("click", ({ target }) => {
    const link = target.closest(".sortable a");
    if (!link) return;
    const { pathname, searchParams } = new URL(link.href),
      orders = new URLSearchParams(/(?:^|; )futago-sort=([^;]*)/.exec(document.cookie)?.[1]);
    orders.set(
      pathname.replace(/^(\/monitors\/).*/, "$1") + (searchParams.get("kind") ?? ""),
      searchParams.get("sort"),
    );
    ui.setCookie("sort", orders);
  });

  function filter(input) {
    const url = new URL(location);
    url.searchParams.delete("page");
    input.value ? url.searchParams.set("search", input.value) : url.searchParams.delete("search");
    history.replaceState(null, "", url);
    for (const b of document.querySelectorAll(".tick input")) b.checked = false;
    for (const {
      elements: { next },
    } of forms())
      if (next) next.value = url.pathname + url.search;
    url.searchParams.set("format", "csv");
    for (const a of document.querySelectorAll("a.csv")) a.href = url;
    ui.refresh();
  }
  for (const type of ["input", "compositionend"]) {
    document.addEventListener(type, (e) => {
      if (e.target.matches(".filter [name=search]") && !e.isComposing) filter(e.target);
    });
  }
})();
