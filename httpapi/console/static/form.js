"use strict";
// buildForm turns a field of package forms into controls. What was not edited keeps its value exactly.
// It returns the element, a reader of the value, the fields by path as of the last read, and the keys that it keeps unshown.
// buildForm.parse and buildForm.display convert between a value and its text.
const buildForm = (() => {
  const { h } = ui;
  let ids = 0;
  const fold = (text) => text.normalize("NFKC").trim();
  const refuse = (...text) => {
    throw new Error(t(...text));
  };
  const choiceText = (v) =>
    ({ en: "English", ja: "日本語" })[v] ?? (/^(critical|warning|unknown|info|read|operate|write)$/.test(v) ? t(v) : v);
  const select = (choices, value, empty = "") =>
    h(
      "select",
      {},
      ...[...new Set(["", ...choices, value ?? ""])].map((v) =>
        h("option", { value: v, selected: v === value }, v ? choiceText(v) : empty),
      ),
    );

  // The units of thresholds, as in internal/resource/yamljson/units.go. The first is the metric's own.
  const sizes = { B: 1, KB: 1e3, MB: 1e6, GB: 1e9, TB: 1e12, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30, TiB: 2 ** 40 };
  const times = { ms: 1, s: 1e3, m: 6e4, h: 36e5, d: 864e5 };
  const unitsBySuffix = {
    percent: { "%": 1 },
    bytes: sizes,
    bytes_per_second: Object.fromEntries(Object.entries(sizes).map(([u, n]) => [`${u}/s`, n])),
    bps: { bps: 1, kbps: 1e3, Mbps: 1e6, Gbps: 1e9 },
    ms: times,
    seconds: { s: times.s, ...times },
    days: { d: times.d, ...times },
  };
  const unitsOf = (metric) =>
    Object.entries(Object.entries(unitsBySuffix).find(([suffix]) => `_${metric}`.endsWith(`_${suffix}`))?.[1] ?? {});

  function number(text, metric) {
    const [, digits, unit] = /^([-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)\s*(.*)$/i.exec(text) ?? [],
      units = unitsOf(metric);
    const size = unit !== "M" && units.find(([name]) => name.toLowerCase() === unit?.toLowerCase())?.[1],
      value = unit ? size && (digits * size) / units[0][1] : Number(digits);
    if (Number.isFinite(value)) return value;
    return units.length
      ? refuse("Enter a number, optionally in {}.", units.map(([name]) => name).join(", "))
      : refuse("Enter a number.");
  }
  function milliseconds(text) {
    const parts = [...text.matchAll(/(\d+(?:\.\d*)?)(ms|[smhdw])/g)];
    return parts.map((p) => p[0]).join("") === text
      ? parts.reduce((sum, [, n, unit]) => sum + n * (times[unit] ?? 7 * times.d), 0)
      : NaN;
  }

  // parse converts typed text. around has the values of earlier fields, and the key of the enclosing map entry.
  function parse(f, raw, around) {
    const text = fold(raw),
      compact = text.replaceAll(" ", "");
    switch (f.type) {
      case "list":
        return text
          .split(/[,;、]/)
          .filter((item) => item.trim())
          .map((item) => parse({ ...f.item, key: f.key }, item.trim(), around));
      case "integer":
        if (/(^|_)ports?$/.test(f.key) && !(text >= 0 && text <= 65535)) refuse("Enter a port from 1 to 65535.");
        return /^-?\d{1,15}$/.test(text) ? Number(text) : refuse("Enter a whole number.");
      case "number":
        return number(text, around.entry);
      case "duration":
        return text === "0" || milliseconds(compact) >= 0
          ? compact
          : refuse("Enter a duration with its unit, such as 30s, 5m or 2h.");
      case "time": {
        const at =
          ui.parseTime(text) ??
          new Date(Math.max(Date.now(), new Date(around.values.from ?? 0)) + milliseconds(compact));
        if (f.key === "until" && at < Date.now()) refuse("This time has passed.");
        return isNaN(at)
          ? refuse("Enter a time such as {}, or a duration such as 2h.", ui.formatTime(new Date()))
          : at.toISOString();
      }
      default:
        return f.pick || f.key === "id" ? text : /^(name|url|host|address|from)$/.test(f.key) ? raw.trim() : raw;
    }
  }
  function display(f, value, metric) {
    if (value == null) return "";
    if (f.type === "number") return ui.exactQuantity(metric ?? "", value) ?? value;
    if (f.type === "duration") return value.replace(/(?<=m)0s$/, "").replace(/(?<=h)0m$/, "");
    return f.type === "time" ? ui.formatTime(new Date(value)) : f.type === "list" ? value.join(", ") : value;
  }

  // row lays out a label, a control and the help. Without an input, the control is a group.
  function row(f, control, input) {
    const id = `field-${++ids}`,
      mark = f.required && h("span", { className: "needed", ariaHidden: true }, " *");
    if (input)
      Object.assign(input, { id, name: f.key, ariaRequired: !!f.required }).setAttribute(
        "aria-describedby",
        `${id}-help`,
      );
    const element = h(
      "div",
      { className: "field", ...(!input && { role: "group", ariaLabel: f.label }) },
      h(input ? "label" : "span", { htmlFor: id, title: f.key }, f.label, mark),
      control,
      h("small", { id: `${id}-help` }, f.help),
    );
    if (input?.type === "checkbox") control.append(element.lastChild);
    Object.assign(element.dataset, { key: f.key, type: f.type });
    return element;
  }

  function scalar(f, value, context) {
    let input,
      edited = false;
    if (f.type === "boolean") input = h("input", { type: "checkbox", checked: (value ?? f.is_on) === true });
    else if (f.choices) input = select(f.choices, value, f.required ? t("Choose…") : "–");
    else if (f.multiline || String(value).includes("\n")) input = h("textarea", { rows: 3, value: value ?? "" });
    else
      input = h("input", {
        type: { secret: "password", date: "date" }[f.type] ?? "text",
        value: display(f, value, context.metric),
        readOnly: !!f.fixed,
      });
    Object.assign(input, {
      spellcheck: false,
      autocapitalize: "off",
      autocomplete: f.autocomplete ?? (f.type === "secret" ? "new-password" : "off"),
      oninput: () => {
        edited = true;
      },
    });
    if (f.type === "secret" && value) input.onfocus = () => edited || input.select(); // typing replaces the mask
    if (f.example) input.placeholder = t("such as {}", f.example);
    if (f.pick)
      Object.assign(input.dataset, { pick: f.pick }, (f.type === "list" || f.pick === "roles") && { many: "" });
    const control = h(
      "div",
      { className: "control" },
      f.type === "time" ? ui.timeInput(input) : input,
      h("span", { className: "unit" }, f.unit),
    );
    const shown = input.value,
      crlf = /\r\n/.test(value) && !/(?<!\r)\n/.test(value); // a textarea has only LF
    function read(_, around) {
      if (input.validity.badInput) refuse("Complete the date.");
      if (!edited) return value;
      if (f.type === "boolean") return input.checked;
      if (input.value === shown) return value;
      if (input.nodeProblem) throw new Error(input.nodeProblem);
      return input.value.trim()
        ? parse(f, crlf ? input.value.replaceAll("\n", "\r\n") : input.value, around)
        : undefined;
    }
    return { element: row(f, control, input), input, read };
  }

  function checkboxes(f, value) {
    const boxes = [...new Set([...f.choices, ...(value ?? [])])].map((v) =>
      h("input", { type: "checkbox", name: f.key, value: v, checked: !!value?.includes(v) }),
    );
    const onchange = () => {
      value = boxes.filter((b) => b.checked).map((b) => b.value);
    };
    const control = h(
      "div",
      { className: `choices ${f.details ? "tall" : ""}`, onchange },
      ...boxes.map((b) => h("label", {}, b, choiceText(b.value), f.details && h("small", {}, f.details[b.value]))),
    );
    return { element: row(f, control), read: () => (value?.length ? value : undefined) };
  }

  // metricKey offers the metrics of the chosen check, and shows the unit of the one that is typed.
  function metricKey(input, entry, context) {
    const list = entry.appendChild(h("datalist", { id: `metrics-${++ids}` }));
    const showUnit = () => {
      for (const e of entry.querySelectorAll("[data-type=number] .unit"))
        e.textContent = /[a-z%]$/i.test(e.previousSibling.value) ? "" : (unitsOf(input.value)[0]?.[0] ?? "");
    };
    input.setAttribute("list", list.id);
    input.onfocus = () => list.replaceChildren(...context.metrics().map((m) => h("option", {}, m)));
    entry.addEventListener("input", showUnit);
    showUnit();
  }

  // collection edits a list, or a map whose keys the user chooses.
  function collection(f, value, context) {
    const map = f.type === "map",
      limits = f.key === "thresholds",
      nested = f.item.type === "object",
      entries = new Set(),
      list = h("div");
    function add(name, stored) {
      const key =
        map &&
        field({ type: "string", key: "key", label: t(limits ? "Metric" : "Name"), required: true }, name, context);
      const entry = {
        key,
        item: field(
          { ...f.item, key: f.key, label: map ? t("Value") : f.label, bare: true },
          stored,
          limits ? { ...context, metric: name } : context,
        ),
      };
      const onclick = () => {
        entries.delete(entry);
        element.remove();
        more.focus();
      };
      const element = h(
        "div",
        { className: `entry ${limits ? "limits" : nested ? "nested" : map ? "pair" : "single"}` },
        h("div", {}, key?.element, entry.item.element),
        h(
          "button",
          { type: "button", className: "bare small", ariaLabel: t("Remove this entry of {}", f.label), onclick },
          ui.icon("x"),
        ),
      );
      if (limits) metricKey(key.input, element, context);
      entries.add(entry);
      return list.appendChild(element);
    }
    const unused = () =>
      limits ? context.metrics().find((m) => ![...entries].some((e) => e.key.input.value === m)) : undefined;
    const more = h(
      "button",
      {
        type: "button",
        className: "quiet small add",
        ariaLabel: t("Add to {}", f.label),
        onclick: () => add(unused()).querySelector("input, select, textarea").focus(),
      },
      ui.icon("plus"),
      t("Add"),
    );
    for (const [name, item] of Object.entries(value ?? {})) add(name, item);
    if (f.required && value === undefined) add();
    function read(path, around) {
      const values = new Map();
      for (const { key, item } of entries) {
        const name = map ? key.read(`${path}#${values.size}`, around)?.trim() : values.size;
        if (name && values.has(name)) refuse("{} is listed twice.", name);
        const v = item.read(map ? `${path}.${name}` : `${path}[${name}]`, { ...around, entry: name });
        if (v !== undefined || map) values.set(name, v ?? "");
      }
      if (!values.size && !f.required && !(value && !Object.keys(value).length)) return undefined;
      return map ? Object.fromEntries(values) : [...values.values()];
    }
    return { element: row(f, h("div", {}, list, more)), read };
  }

  // members builds an object's fields, apart from the place where the main and the advanced ones go.
  function members(f, value, context) {
    value ??= {};
    const all = (f.fields ?? []).filter((x) => !x.hidden),
      variants = all.filter((x) => x.variant),
      main = h("div"),
      more = h("div");
    for (const x of (f.fields ?? []).filter((x) => x.hidden && x.key !== "revision"))
      if (value[x.key] !== undefined) context.unshown.add(x.key);
    const kind = variants.length ? variant(variants, value, context) : null;
    if (variants.some((x) => x.metrics)) context = { ...context, metrics: () => kind.chosen()?.metrics ?? [] };
    if (kind) {
      main.append(kind.chooser, kind.main);
      more.append(kind.more);
    }
    const shown = all
      .filter((x) => !x.variant)
      .map((x) => {
        const built = field(x, value[x.key], context);
        if (kind && x.key === "name") kind.chooser.after(built.element);
        else (x.advanced && value[x.key] === undefined ? more : main).append(built.element); // what is set stays in sight
        return [x.key, built];
      });
    function read(path, around) {
      const at = (key) => (path ? `${path}.${key}` : key),
        values = { ...value, ...kind?.read(at, around) };
      for (const [key, built] of shown) values[key] = built.read(at(key), { ...around, values });
      return values;
    }
    return { main, more, read };
  }

  // variant chooses one of several types. What was typed for another type is kept until the form is left.
  // Types that share a key each have a choice, a test of whether a value matches, and the values that choosing it sets.
  function variant(list, value, context) {
    const built = new Map(),
      slot = h("div"),
      more = h("div"),
      about = h("p", { className: "sub" });
    const isStored = (x) => !!value[x.key] && (x.matches?.(value[x.key]) ?? true);
    const input = h(
      "select",
      { oninput: show },
      ...list.map((x) => h("option", { value: x.choice ?? x.key, selected: isStored(x) }, x.label)),
    );
    const chosen = () => list[input.selectedIndex];
    function show() {
      const x = chosen(),
        alerting = { alert: {} };
      const proposed = {
        schedule: { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone },
        log: alerting,
        event_log: alerting,
      }[x.key];
      if (!built.has(x))
        built.set(x, members(x, isStored(x) ? value[x.key] : { ...proposed, ...value[x.key], ...x.sets }, context));
      about.textContent = x.help ?? "";
      slot.replaceChildren(built.get(x).main);
      more.replaceChildren(built.get(x).more);
    }
    show();
    const read = (at, around) => ({
      ...Object.fromEntries(list.map((x) => [x.key, undefined])),
      [chosen().key]: built.get(chosen()).read(at(chosen().key), around),
    });
    return {
      chooser: row({ key: "variant", label: t("Type") }, h("div", { className: "control" }, input, about), input),
      main: slot,
      more,
      chosen,
      read,
    };
  }

  function object(f, value, context) {
    const { main, more, read } = members(f, value, context);
    return {
      read,
      element: h(
        "div",
        { className: "members" },
        main,
        h("details", { className: "advanced" }, h("summary", {}, t("Advanced")), more),
      ),
    };
  }

  // section is an object within a form. An optional one has a checkbox, and is built when that is first ticked.
  function section(f, value, context) {
    const slot = h("div", { className: "section" }),
      box = h("input", { type: "checkbox", checked: !!(value || f.required), onchange: show });
    let built;
    function show() {
      slot.hidden = !box.checked;
      if (box.checked && !built) slot.append((built = object(f, value, context)).element);
    }
    show();
    const element = f.required
      ? row({ ...f, required: false }, h("span"))
      : row(f, h("div", { className: "control" }, box), box);
    element.append(slot);
    return { element, read: (...where) => (box.checked ? built.read(...where) : undefined) };
  }

  function builderOf(f, value) {
    if (f.type === "object") return f.bare ? object : section;
    if (f.type === "list" && f.choices) return checkboxes;
    const oneLine =
      f.type === "list" && (f.commas || f.pick || f.item.type === "integer") && !value?.some((v) => /[,;、]/.test(v));
    return f.item && !oneLine ? collection : scalar;
  }

  function field(f, value, context) {
    const built = builderOf(f, value)(f, value, context);
    function read(path, around) {
      context.fields.set(path, { element: built.element, label: f.label });
      try {
        const v = built.read(path, around);
        return f.required && v === undefined ? refuse("Fill in this field.") : v;
      } catch (e) {
        context.errors.push({ field: path, message: e.message, missing: !built.input?.value && !!built.input });
      }
    }
    return { ...built, read };
  }

  function build(spec, initial) {
    const context = { fields: new Map(), errors: [], unshown: new Set(), metrics: () => [] },
      root = field({ type: "object", ...spec, bare: true }, initial, context);
    // A draft may lack required fields.
    function read(draft) {
      context.fields.clear();
      context.errors.length = 0;
      const value = root.read("", {}),
        errors = context.errors.filter((e) => !(draft && e.missing));
      if (errors.length) throw Object.assign(new Error(), { errors, own: true });
      return value;
    }
    return { element: root.element, fields: context.fields, unshown: [...context.unshown], read };
  }
  return Object.assign(build, { parse, display });
})();
