"use strict";
// jobFields returns the form of a job, or of the unit itself. Inputs write into the job, and leave what they do not show.
// changed(true) asks for a new form.
function jobFields(unit, job, isNew, changed) {
  const { h } = ui;
  const get = (object, path) => path.split(".").reduce((o, key) => o?.[key], object);
  function set(object, path, value) {
    const [key, inner] = path.split(".");
    if (!inner) return void (object[key] = value);
    (object[key] ??= {})[inner] = value;
    if (!kinds[key] && JSON.stringify(object[key]) === "{}") delete object[key];
  }
  function select(name, options, value, choose) {
    if (!options.some(([v]) => v === value)) options = [...options, [value, value]];
    return h(
      "select",
      { name, oninput: (e) => choose(e.target.value) },
      ...options.map(([v, text]) => new Option(text, v, false, v === value)),
    );
  }
  const translated = (options) => Object.entries(options).map(([value, text]) => [value, t(text)]);
  const labelled = (label, input) => h("label", {}, t(label), input);

  const codecs = {
    text: [(v) => v ?? "", (s) => s],
    word: [(v) => v ?? "", (s) => s.trim()],
    list: [
      (v) => (v ?? []).join(","),
      (s) =>
        s
          .split(/[,、]/)
          .map((x) => x.trim())
          .filter(Boolean),
    ],
    pairs: [
      (v) =>
        Object.entries(v ?? {})
          .map((pair) => pair.join("="))
          .join("\n"),
      (s) =>
        Object.fromEntries(
          s
            .split("\n")
            .filter((line) => line.trim())
            .map((line) => {
              if (line.indexOf("=") < 1) throw new Error(t("Write NAME=value on each line."));
              return [line.slice(0, line.indexOf("=")).trim(), line.slice(line.indexOf("=") + 1)];
            }),
        ),
    ],
  };
  function field(path, label, { of = job, as = "word", hint = "", pick, rows, options, code } = {}) {
    const [format, parse] = codecs[as],
      value = format(get(of, path));
    const write = (text) => {
      set(of, path, text ? parse(text) : undefined);
    };
    if (options)
      return labelled(
        label,
        select(path, translated(options), value, (v) => {
          write(v);
          changed();
        }),
      );
    const input =
      rows || String(value).includes("\n") ? h("textarea", { rows: rows ?? 3 }) : h("input", { autocomplete: "off" });
    input.readOnly = as === "pairs" && Object.values(get(of, path) ?? {}).some((v) => v.includes("\n")); // only YAML can hold those
    Object.assign(input, {
      name: path,
      value,
      placeholder: t(hint),
      spellcheck: false,
      className: code ? "code" : "",
      oninput() {
        try {
          write(input.value);
          input.setCustomValidity("");
        } catch (e) {
          input.setCustomValidity(e.message);
        }
        changed();
      },
    });
    if (pick) input.dataset.pick = pick;
    return labelled(label, input);
  }
  const flag = (path, label, of = job) =>
    h(
      "label",
      { className: "pick" },
      h("input", {
        type: "checkbox",
        name: path,
        checked: get(of, path),
        oninput(e) {
          set(of, path, e.target.checked || undefined);
          changed();
        },
      }),
      " ",
      t(label),
    );
  const pair = (...fields) => h("div", { className: "pair" }, ...fields);
  const pairs = (path, label) => field(path, label, { as: "pairs", rows: 2, code: true, hint: "NAME=value" });
  const remover = (remove) =>
    h(
      "button",
      {
        type: "button",
        className: "bare small",
        ariaLabel: t("Remove"),
        title: t("Remove"),
        onclick() {
          remove();
          changed(true);
        },
      },
      ui.icon("x"),
    );
  function section(title, ...children) {
    const e = h("details", {}, h("summary", {}, t(title)), h("div", { className: "stack" }, ...children));
    e.open = [...e.querySelectorAll("input, select, textarea")].some((input) =>
      input.type === "checkbox" ? input.checked : input.value,
    );
    return e;
  }
  const list = (key, label, fresh, fieldsOf) => [
    ...(job[key] ?? []).map((item, i) =>
      h(
        "div",
        { className: "item" },
        h("div", { className: "stack" }, ...fieldsOf(item)),
        remover(() => job[key].splice(i, 1)),
      ),
    ),
    h(
      "button",
      {
        type: "button",
        className: "quiet",
        onclick() {
          (job[key] ??= []).push({ ...fresh });
          changed(true);
        },
      },
      ui.icon("plus"),
      t(label),
    ),
  ];

  const on = () =>
    pair(
      field("on", "Node or scope", { pick: "nodes scopes" }),
      field("nodes", "In a scope", {
        options: { "": "On all nodes", any: "On any one node", failover: "One by one, until it succeeds" },
      }),
    );
  const kinds = {
    run: [
      "Run a command",
      () => [
        on(),
        field("run.command", "Command", { as: "text", rows: 2, code: true }),
        pair(field("timeout", "Timeout", { hint: "none, or like 30m" }), field("at_once", "Nodes at once")),
        section(
          "Script, user and environment",
          field("run.script", "Script", { as: "text", rows: 5, code: true }),
          pair(field("run.user", "Run as user"), field("run.directory", "Directory")),
          field("run.shell", "Shell", { hint: "/bin/sh" }),
          pairs("run.env", "Environment"),
          field("run.output_file", "File for the full output"),
        ),
      ],
    ],
    file: [
      "Wait for a file",
      () => [
        on(),
        field("file.path", "Path", { hint: "/data/in/*.csv" }),
        pair(
          field("file.event", "Until the file", {
            options: { "": "exists", created: "is created", changed: "is changed", deleted: "is deleted" },
          }),
          field("file.timeout", "Timeout", { hint: "none, or like 30m" }),
        ),
      ],
    ],
    transfer: [
      "Copy files",
      () => [
        pair(
          field("transfer.from", "From node", { pick: "nodes scopes" }),
          field("transfer.path", "Path", { hint: "/data/out/*.csv" }),
        ),
        pair(field("on", "To node or scope", { pick: "nodes scopes" }), field("transfer.directory", "Directory")),
      ],
    ],
    http: [
      "Send an HTTP request",
      () => [
        on(),
        field("http.url", "URL"),
        pair(field("http.method", "Method", { hint: "GET" }), field("http.timeout", "Timeout", { hint: "30s" })),
        section(
          "Headers and body",
          pairs("http.headers", "Headers"),
          field("http.body", "Body", { as: "text", rows: 3, code: true }),
        ),
      ],
    ],
    monitor: ["Check a monitor", () => [on(), field("monitor.name", "Monitor", { pick: "monitors" })]],
    lb: [
      "Drain or enable a real server",
      () => [on(), pair(field("lb.drain", "Drain in group"), field("lb.enable", "Enable in group"))],
    ],
    approval: [
      "Ask for approval",
      () => [
        field("approval.question", "Question", { as: "text" }),
        field("approval.users", "Who may answer", { as: "list", hint: "any operator" }),
      ],
    ],
    start: [
      "Start another unit",
      () => [field("start.unit", "Job unit", { pick: "jobs" }), pairs("start.variables", "Variables")],
    ],
    jobs: ["A net of further jobs", () => []],
  };
  const kind = Object.keys(kinds).find((k) => job[k]) ?? "run";
  // keptLimits shows the limits that a job of another kind than a command has, as after a change of its kind.
  const keptLimits = () =>
    kind !== "run" && (job.timeout || job.at_once)
      ? [pair(field("timeout", "Timeout of the whole job"), field("at_once", "Nodes at once"))]
      : [];
  function changeKind(next) {
    delete job[kind];
    job[next] = next === "jobs" ? [] : {};
    if (next === "jobs") jobModel.add(unit, job).on = job.on;
    if (next === "transfer") job.nodes = undefined;
    if (["jobs", "approval", "start"].includes(next))
      job.on = job.nodes = job.start_within = job.timeout = job.at_once = undefined;
    changed(true);
  }

  function idField(label) {
    const input = h("input", {
      name: "id",
      value: job.id ?? "",
      readOnly: job === unit && !isNew,
      autocomplete: "off",
      spellcheck: false,
      oninput() {
        const id = input.value.trim();
        input.setCustomValidity(
          !/^[A-Za-z0-9][\w.-]{0,63}$/.test(id)
            ? t("Use 1 to 64 letters, digits and . _ -, a letter or digit first.")
            : jobModel.all(unit).some((j) => j !== job && j.id === id)
              ? t("This ID is already in use.")
              : "",
        );
        if (input.validity.valid) jobModel.rename(unit, job, id);
        changed();
      },
    });
    return pair(labelled(label, input), field("name", "Display name", { as: "text" }));
  }

  function waitsFor() {
    const net = jobModel.netOf(unit, job),
      conditions = jobModel.conditions(job),
      later = jobModel.successors(net, job);
    const ends = {
      "": "succeeded",
      "normal,warning": "succeeded or warned",
      abnormal: "failed",
      any: "ended in any way",
    };
    const outcome = (c) => field("ended", "Result", { of: c, as: "list", options: ends });
    function row(c) {
      if ("time" in c) return field("time", "Time of day", { of: c, hint: "22:00" });
      if ("elapsed" in c) return field("elapsed", "Time since the session started", { of: c, hint: "10m" });
      if ("unit" in c && !c.job && !c.values)
        return pair(
          field("unit", "Job unit", { of: c, pick: "jobs" }),
          outcome(c),
          field("within", "Also this long before the start", { of: c, hint: "12h" }),
        );
      if (!c.job || c.unit || c.values)
        return h("code", { title: t("Edit this condition in the YAML.") }, JSON.stringify(c));
      return h("label", { className: "after" }, h("b", {}, c.job), outcome(c).lastChild);
    }
    const others = { ":time": { time: "22:00" }, ":elapsed": { elapsed: "10m" }, ":unit": { unit: "" } };
    const candidates = net.jobs
      .filter((j) => !later.has(j) && !conditions.some((c) => c.job === j.id && !c.unit))
      .map((j) => [j.id, j.id]);
    const adder = select(
      "when",
      [
        ["", t("Add a condition…")],
        ...candidates,
        ...translated({ ":time": "A time of day", ":elapsed": "A delay", ":unit": "Another job unit" }),
      ],
      "",
      (v) => {
        jobModel.setConditions(job, [...conditions, v.startsWith(":") ? others[v] : { job: v }]);
        changed(true);
      },
    );
    const mode = select(
      "mode",
      translated({ all: "All of these", any: "Any of these" }),
      job.when?.any ? "any" : "all",
      (v) => {
        jobModel.setConditions(job, conditions, v);
        changed();
      },
    );
    adder.ariaLabel = t("Add a condition…");
    mode.ariaLabel = t("Waits for");
    return h(
      "fieldset",
      {},
      h("legend", {}, t("Waits for")),
      conditions.length > 1 && mode,
      !conditions.length && h("span", { className: "sub" }, t("Nothing: it starts with its net.")),
      ...conditions.map((c) =>
        h(
          "div",
          { className: "item" },
          row(c),
          remover(() =>
            jobModel.setConditions(
              job,
              conditions.filter((other) => other !== c),
            ),
          ),
        ),
      ),
      adder,
    );
  }

  const deadlines = () =>
    section(
      "Deadlines",
      ...list("deadlines", "Add a deadline", { must: "end", running: "1h" }, (of) => [
        pair(
          field("must", "It must", { of, options: { end: "have ended", start: "have started" } }),
          field("else", "Otherwise", {
            of,
            options: { "": "Only alert", stop: "Stop it", skip: "Skip it", hold: "Hold it", start: "Start it" },
          }),
        ),
        pair(field("running", "After running for", { of }), field("time", "Or by this time of day", { of })),
      ]),
    );
  function repeat() {
    const options = { "": "Run once", normal: "Retry until it succeeds", always: "Repeat whatever the result" };
    const choose = (v) => {
      job.repeat = v
        ? { times: 3, interval: "1m", ...job.repeat, until: v === "always" ? undefined : v.split(",") }
        : undefined;
      changed(true);
    };
    return [
      labelled(
        "Retries",
        select("repeat", translated(options), job.repeat ? String(job.repeat.until ?? "always") : "", choose),
      ),
      job.repeat && pair(field("repeat.times", "Attempts in all"), field("repeat.interval", "Interval")),
    ];
  }
  const limits = () => pair(field("calendar", "Only on calendar", { pick: "calendars" }), field("queue", "Queue"));

  if (job === unit) {
    return [
      idField("Unit ID"),
      field("description", "Description", { as: "text", rows: 2 }),
      field("time_zone", "Time zone", { hint: "UTC" }),
      flag("alone", "Only one session at a time"),
      section(
        "Variables",
        ...list("variables", "Add a variable", { name: `VAR${(unit.variables?.length ?? 0) + 1}` }, (of) => [
          pair(field("name", "Name", { of }), field("value", "Value", { of, as: "text" })),
          pair(
            field("ask", "Question at the start", { of, as: "text" }),
            field("type", "Type", { of, options: { "": "Text", number: "Number", date: "Date", secret: "Secret" } }),
          ),
        ]),
        h("small", {}, t("Write {{NAME}} in a command to use a variable.")),
      ),
      deadlines(),
      section("Calendar and queue", limits()),
    ];
  }
  return [
    idField("Job ID"),
    labelled(
      "Action",
      select(
        "kind",
        Object.entries(kinds).map(([k, [title]]) => [k, t(title)]),
        kind,
        changeKind,
      ),
    ),
    ...kinds[kind][1](),
    ...keptLimits(),
    waitsFor(),
    section(
      "Exit codes and retries",
      pair(
        field("ends.normal", "Success", { hint: kind === "http" ? "200..299" : "0" }),
        field("ends.warning", "Warning", { hint: "none, or like 1..4" }),
      ),
      ...repeat(),
    ),
    deadlines(),
    section(
      "Calendar, queue and hold",
      limits(),
      flag("hold", "Wait for an operator's release"),
      flag("skip", "Skip this job"),
    ),
  ];
}
