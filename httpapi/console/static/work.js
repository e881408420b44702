"use strict";
// Starts a unit, and retries, accepts or waives a piece of work. Each question is the dry run of the request that follows.
(() => {
  const { h } = ui,
    maxSteps = 12;
  const post = async (path, body) => (await ui.api("POST", `/api/v1/${path}`, body)).reply;
  function leave(path) {
    ui.forgetEdits();
    location.assign(path);
  }
  const sessionPage = (id) => `/sessions/${encodeURIComponent(id)}`;

  // startOf reads the form of a unit. Only a text can be answered with nothing; see question.Field in units.go.
  function startOf(form) {
    const { part, day, on } = form.elements,
      variables = {};
    for (const [field, value] of new FormData(form)) {
      const [, sort, name] = /^(var|opt|secret)\.(.*)$/.exec(field) ?? [];
      if (sort === "var" || (sort && value)) variables[name] = value;
    }
    return {
      unit: form.elements.start.dataset.unit,
      job: part.value || undefined,
      day: day.value || undefined,
      on: on?.value.trim() ? on.value.split(/[\s,]+/).filter(Boolean) : undefined,
      variables,
    };
  }
  function describeDay({ day, repeats, continues, unfinished, steps }) {
    const runs = (steps ?? [])
      .filter((step) => !step.reason && (step.nodes || step.text))
      .map(({ job, nodes, text = "" }) => (nodes ? t("{} on {}: {}", job, ui.listed(nodes), text) : `${job}: ${text}`));
    return [
      repeats && h("b", {}, t("Business day {} has finished jobs, which run again.", day)),
      continues && t("It runs only what is left of the unfinished work of {}.", day),
      unfinished && t("The unit has unfinished work, which Retry would continue."),
      ...runs.slice(0, maxSteps),
      runs.length > maxSteps && t("{} more are not shown.", runs.length - maxSteps),
      !steps && t("Its plan cannot be worked out in advance."),
    ].filter(Boolean);
  }
  async function start(form) {
    const problem = form.elements.on?.nodeProblem;
    if (problem) throw Object.assign(new Error(problem), { field: "on" });
    const request = startOf(form),
      [planned] = (await post("business-days", { ...request, dry_run: true })).days;
    const question = request.day
      ? t("Start {} for business day {}?", request.unit, planned.day)
      : t("Start {} now?", request.unit);
    if (!(await ui.choose(question, describeDay(planned), { yes: planned.repeats ? t("Run again") : t("Yes") })))
      return;
    leave(sessionPage((await post("business-days", { ...request, again: planned.repeats })).id));
  }

  // operationOf returns what a button of the table of unfinished work asks for.
  function operationOf({ job, from, comment }, button) {
    const options = {
      retry: {},
      unknown: { unknown: true },
      "as-is": { as_is: true },
      from: { from: from?.value },
      accept: { verb: "accept", jobs: [job?.value] },
      waive: { verb: "waive" },
    }[button];
    return { verb: "retry", comment: comment.value || undefined, ...options };
  }
  // Each of these asks for what a refusal lacks, and resolves to the completed operation, or to nothing.
  const completions = {
    async "work-needs-value"(operation, { job, variable, source }) {
      const input = h("input", { name: "value", autocomplete: "off" });
      const agreed = await ui.choose(
        t("Enter the value of {}", variable),
        [t("Job {} needs it, and job {} has not found it.", job, source), h("label", {}, variable, " ", input)],
        { yes: t("Continue") },
      );
      return agreed && { ...operation, variables: { ...operation.variables, [variable]: input.value } };
    },
    async "work-needs-from"(operation, { jobs, failed, earlier }) {
      const from = await ui.choose(
        t("Where should it begin?"),
        [t("{} ran after the failure of {}, and may have undone what that needs.", jobs, failed)],
        Object.fromEntries([earlier, failed].map((job) => [job, t("From {}", job)])),
      );
      return from && { ...operation, from };
    },
    async "work-renamed"(operation, { gone }, form) {
      const boxes = [...form.querySelectorAll("[data-added]")].map(({ value }, _, all) =>
        h("input", { type: "checkbox", value, checked: all.length === 1 || operation.jobs?.includes(value) }),
      );
      // Running new jobs also runs those whose outcome is unknown, which have a button and a warning of their own.
      const mayRun = operation.verb === "retry" && !form.querySelector("[value=unknown]");
      const answer = await ui.choose(
        t("Was a job renamed?"),
        [
          t("{} has already run, and is no longer in the unit.", gone),
          ...boxes.map((box) =>
            h("label", { className: "pick" }, box, " ", t("{} is its new name, and counts as done", box.value)),
          ),
        ],
        { same: t("Accept the selected jobs"), ...(mayRun && { other: t("No, run the new jobs") }) },
      );
      if (answer !== "same") return answer && { ...operation, unknown: true };
      const renamed = boxes.filter((box) => box.checked).map((box) => box.value);
      if (!renamed.length) throw new Error(t("Select the new name of the job."));
      const { comment, variables, jobs = [] } = operation;
      return { verb: "accept", comment, variables, jobs: [...new Set([...jobs, ...renamed])] };
    },
  };
  async function agreesToRepeat({ unit, repeated, note, note_fact }) {
    const details = [
      h("b", {}, t("Finished jobs that run again: {}", ui.listed(repeated))),
      await errorText(note, note_fact),
    ];
    return ui.confirm(t("Run finished jobs of {} again?", unit), details);
  }
  async function operate(form, operation) {
    const path = `work/${encodeURIComponent(form.dataset.work)}/operate`;
    let planned;
    try {
      planned = await post(path, { ...operation, dry_run: true });
    } catch (e) {
      const complete = completions[e.fact?.code];
      if (!complete) throw e;
      const completed = await complete(operation, e.fact.args, form);
      return completed && operate(form, completed);
    }
    if (planned.repeated && !(await agreesToRepeat(planned))) return;
    const { session } = await post(path, operation);
    leave(session ? sessionPage(session) : "/work");
  }

  ui.takesOver("#start", start);
  ui.takesOver("[data-work] button", (form, button) => operate(form, operationOf(form.elements, button)));
})();
