"use strict";
// The job editor. The manager converts between the form's unit and YAML, checks it and draws it.
(async () => {
  const { h } = ui,
    $ = (id) => document.getElementById(id),
    query = new URLSearchParams(location.search);
  const fields = $("fields"),
    yaml = $("yaml"),
    editing = query.get("unit"),
    source = editing || query.get("copy");
  const path = (id) => `/api/v1/jobs/${encodeURIComponent(id)}`;
  const convert = async (draft) => (await ui.api("POST", "/editor/preview", draft, { "Futago-Part": "preview" })).reply;
  let unit = { id: "", time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone, jobs: [] },
    job;
  let before = "",
    untouched,
    precondition = { "If-None-Match": "*" };
  let typedYAML = false; // the YAML is newer than the form
  let turn = 0,
    timer,
    problem;
  const history = [],
    maxHistory = 100,
    find = (id) => jobModel.all(unit).find((j) => j.id === id);

  function showChoice() {
    const options = (j, depth) => [
      new Option(
        j === unit ? t("Unit settings") : "\u2003".repeat(depth) + j.id,
        j === unit ? "" : j.id,
        false,
        j === job,
      ),
      ...(j.jobs ?? []).flatMap((inner) => options(inner, depth + 1)),
    ];
    $("choose").replaceChildren(...options(unit, 0));
    $("add-after").hidden = $("remove-job").hidden = job === unit;
    for (const box of $("graph").querySelectorAll("[data-job]")) {
      box.ariaCurrent = box.dataset.job === job.id ? "true" : null;
      box.classList.toggle("bad", box.dataset.job === problem?.job);
    }
  }
  function showForm(next, focus) {
    job = next;
    fields.replaceChildren(...jobFields(unit, job, !editing, changed));
    showChoice();
    showProblem();
    const input = focus && fields.querySelector(`[name="${focus}"]`);
    input?.focus?.();
    input?.select?.();
  }

  const lineOf = (id) =>
    yaml.value.split("\n").findIndex((line) => /^[\s-]*\{?id: "?([^",\s]*)/.exec(line)?.[1] === id) + 1;
  function showLine(number, select) {
    const lines = yaml.value.split("\n"),
      start = lines.slice(0, number - 1).join("\n").length + (number > 1);
    if (select) {
      yaml.focus();
      yaml.setSelectionRange(start, start + (lines[number - 1] ?? "").length);
    }
    yaml.scrollTop = (number - 3) * parseFloat(getComputedStyle(yaml).lineHeight);
  }
  // culprit returns the input of the problem's field, or of a key in its line of the YAML.
  function culprit() {
    if (!problem || (typedYAML && problem.line) || (find(problem.job) ?? unit) !== job) return null;
    const inputs = [...fields.querySelectorAll("[name]")];
    if (!problem.line) return inputs.find((input) => input.name === problem.field);
    const words = yaml.value.split("\n")[problem.line - 1]?.match(/\w+/g) ?? [];
    return words.map((key) => inputs.find((input) => input.name.split(".").at(-1) === key)).find(Boolean);
  }
  function showProblem() {
    fields.querySelector(".warn")?.remove();
    for (const input of fields.querySelectorAll("[aria-invalid]")) input.ariaInvalid = null;
    const invalid = fields.querySelector("[name]:invalid"),
      input = invalid ?? culprit(),
      text = invalid?.validationMessage ?? problem?.text;
    if (input) {
      input.ariaInvalid = true;
      input.after(h("span", { className: "warn" }, text));
      input.closest("details")?.setAttribute("open", "");
    }
    const line = typedYAML && problem?.line,
      where = !invalid && (line ? t("Line {}", line) : problem?.job);
    const go = () => (line ? showLine(line, true) : showForm(find(problem.job) ?? unit));
    $("verdict").className = `note ${text ? "poor" : ""}`;
    $("verdict").replaceChildren(
      where ? h("button", { className: "quiet small", onclick: go }, where) : "",
      " ",
      text ?? t("Choose a box to edit its job. Nodes, calendars and permissions are checked when you review."),
    );
  }

  // check returns the preview, or nothing if the draft has changed meanwhile or the manager did not answer.
  async function check(compare) {
    clearTimeout(timer);
    const mine = ++turn;
    const reply = await convert({ ...(typedYAML ? { yaml: yaml.value } : { unit }), before: compare }).catch((e) => ({
      problem: {
        text:
          e.status === 401
            ? t("Your session has ended. Sign in again in another tab, and then continue here.")
            : e.message,
      },
    }));
    const text = await errorText(reply.problem?.text);
    if (mine !== turn) return null;
    problem = reply.problem && { ...reply.problem, text };
    if (!typedYAML && reply.yaml) yaml.value = reply.yaml;
    if (!typedYAML && problem?.line) problem.job = jobModel.all(unit).findLast((j) => lineOf(j.id) <= problem.line)?.id;
    if (reply.unit) {
      $("graph").innerHTML = reply.graph;
      if (!reply.graph) $("graph").append(h("p", { className: "empty" }, t("Add the first job.")));
      for (const net of $("graph").querySelectorAll("details")) net.open = true;
      if (typedYAML) {
        unit = reply.unit;
        showForm(find(job.id) ?? unit);
      }
      if (editing && unit.id !== editing)
        problem = { field: "id", text: t("A unit's ID cannot change. Use Copy to create another unit.") };
      else if (!unit.id && (job === unit || !problem))
        problem = { field: compare === undefined ? "" : "id", text: t("Give the unit an ID, such as nightly-backup.") };
      else if (!unit.jobs?.length) problem = { text: t("Add the first job.") };
    }
    $("form").inert = $("add-job").disabled = typedYAML && !reply.unit;
    yaml.readOnly = !typedYAML && !reply.yaml;
    remember();
    showChoice();
    showProblem();
    $("editor").ariaBusy = null;
    return reply;
  }
  function remember() {
    const state = JSON.stringify(unit);
    if (state !== history.at(-1) && history.push(state) > maxHistory) history.shift();
    $("undo").disabled = history.length < 2 && !$("form").inert;
  }
  // Until the other side has caught up, it cannot be edited.
  function schedule(fromYAML) {
    typedYAML = $("form").inert = $("add-job").disabled = fromYAML;
    yaml.readOnly = !fromYAML;
    $("editor").ariaBusy = true;
    turn++;
    clearTimeout(timer);
    timer = setTimeout(check, 200);
  }
  function changed(rebuild) {
    schedule(false);
    if (rebuild) showForm(job, document.activeElement.name);
  }
  // An input that was refused is not in the unit, so leaving its form would lose it.
  function act(change, focus) {
    if (!fields.reportValidity()) return showChoice();
    remember();
    problem = null;
    showForm(change(), focus);
    changed();
  }
  function choose(id) {
    if (!fields.reportValidity()) return showChoice();
    showForm(find(id) ?? unit);
    showLine(lineOf(job.id));
    $("form").scrollIntoView({ block: "nearest" });
  }

  const explain = async (e) =>
    e.status !== 412
      ? errorText(e.message)
      : t(
          editing
            ? "The unit was changed since you opened it. Copy your YAML, and reload the page."
            : "A unit with this ID already exists.",
        );
  const leave = (text, to) => {
    window.onbeforeunload = null;
    ui.flash(text);
    location.assign(to);
  };
  // tryOut resolves to the warnings about a draft, and the path that saves it.
  // A draft that gives up work is forced, because its warnings name that work.
  async function tryOut(draft) {
    const plain = path(unit.id);
    try {
      const { reply } = await ui.api("PUT", `${plain}?dry_run=true`, draft.unit, precondition);
      return { target: plain, warnings: await Promise.all(reply.doubts.map((doubt) => errorText(doubt))) };
    } catch (e) {
      if (!["needs-force", "owed-work-needs-force"].includes(e.fact?.code)) throw e;
    }
    const target = `${plain}?force=true`;
    return { target, warnings: await ui.allConsequences(await ui.dryRun("PUT", target, draft.unit, precondition)) };
  }
  async function review() {
    const draft = fields.reportValidity() && (await check(before));
    if (!draft) return;
    try {
      if (!problem) {
        return showReview(draft, await tryOut(draft));
      }
    } catch (e) {
      problem = { text: await explain(e), job: e.job };
    }
    showForm(find(problem.job) ?? unit);
    $("verdict").className = "note bad";
    fields.querySelector("[aria-invalid]")?.focus();
  }
  function showReview(draft, { target, warnings }) {
    const note = (look, text) => h("p", { className: `note ${look}` }, text);
    $("warnings").replaceChildren(...warnings.map((text) => note("poor", text)));
    $("diff").replaceChildren(
      ...(draft.diff || t("Nothing has changed."))
        .trimEnd()
        .split("\n")
        .map((line, i) =>
          line.startsWith("@@") ? (i ? h("hr") : "") : h({ "+": "ins", "-": "del" }[line[0]] ?? "span", {}, line),
        ),
    );
    $("save").disabled = !draft.diff;
    $("save").onclick = () => {
      $("save").disabled = true;
      ui.api("PUT", target, draft.unit, precondition).then(
        (saved) => leave(ui.outcome(saved, t("Saved {}.", unit.id)), `/jobs/${unit.id}`),
        async (e) => {
          $("warnings").replaceChildren(note("bad", await explain(e)));
          $("save").disabled = false;
        },
      );
    };
    $("changes").showModal();
  }

  try {
    if (source) {
      const { reply, etag } = await ui.api("GET", path(source)),
        stored = await convert({ unit: reply });
      if (!stored.unit) throw new Error(stored.problem.text);
      unit = stored.unit;
      if (editing) [before, precondition] = [stored.yaml, { "If-Match": etag }];
      else unit.id = "";
    }
  } catch (e) {
    return Object.assign($("verdict"), { className: "note bad", textContent: e.message });
  }
  untouched = JSON.stringify(unit);
  remember();
  window.onbeforeunload = (event) => {
    if ($("form").inert || JSON.stringify(unit) !== untouched) event.preventDefault();
  };
  yaml.oninput = () => schedule(true);
  ui.submits(fields, () => {});
  $("choose").oninput = () => choose($("choose").value);
  $("graph").onclick = (event) => {
    const box = event.target.closest("[data-job]");
    if (box) {
      event.preventDefault();
      choose(box.dataset.job);
    }
  };
  $("add-job").onclick = () =>
    act(() => jobModel.add(unit, job.jobs || job === unit ? job : jobModel.netOf(unit, job)), "id");
  $("add-after").onclick = () => act(() => jobModel.add(unit, jobModel.netOf(unit, job), job), "id");
  $("remove-job").onclick = () => {
    fields.replaceChildren();
    act(() => jobModel.remove(unit, job));
  };
  $("undo").onclick = () => {
    remember();
    if (history.length > 1 && !$("form").inert) history.pop();
    unit = JSON.parse(history.at(-1));
    showForm(find(job.id) ?? unit);
    changed();
  };
  $("review").onclick = review;
  // The question names all that goes with the unit, so the removal is forced.
  async function remove() {
    const request = ["DELETE", `${path(editing)}?force=true`, null, precondition];
    if (!(await ui.confirm(t("Remove {}?", editing), await ui.allConsequences(await ui.dryRun(...request))))) return;
    await ui.api(...request);
    leave(t("Removed {}.", editing), "/jobs");
  }
  if (editing) $("remove-unit").onclick = () => remove().catch(async (e) => ui.toast(await explain(e), "bad"));
  $("editor").hidden = $("review").disabled = false;
  showForm(find(query.get("job")) ?? unit, !editing && "id");
  await check();
  showLine(lineOf(job.id));
})();
