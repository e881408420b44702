"use strict";
// Builds a form from a JSON schema. A field that was not edited keeps its value exactly.
function h(tag, properties, ...children) {
  const e = Object.assign(document.createElement(tag), properties);
  e.append(...children.filter((c) => c));
  return e;
}

// caption is a field's name in the reader's language, followed by the key that errors and files use.
function caption(key) {
  const name = window.fieldNames?.[key] ?? key;
  return name.toLowerCase() === key ? [name] : [name, " ", h("code", {}, key)];
}

// schemaForm returns the form's element, a reader of its value, and its fields by path as of the last read.
function schemaForm(schemas, root, initial) {
  const fields = new Map(), first = ["name", "id", "on"];
  const multiline = /^(notes|ca|private_key|certificate|body|script|query|text)$/;
  let ids = 0;
  const resolve = (s) => s.$ref ? { ...schemas[s.$ref.split("/").pop()], description: s.description } : s;
  const typeOf = (s) => [s.type].flat()[0];
  const button = (text, onclick, ariaLabel = null) => h("button", { type: "button", className: "quiet", onclick, ariaLabel }, text);
  const focus = (e) => (e.querySelector("input, select, textarea") ?? e.querySelector("button"))?.focus();

  function scalar(s, name, value, required) {
    const type = typeOf(s), id = `field-${++ids}`, numeric = type === "integer" || type === "number";
    let input, edited = false;
    if (type === "boolean") input = h("input", { type: "checkbox", checked: value === true });
    else if (s.enum) input = h("select", {}, ...[...new Set(["", ...s.enum, value ?? ""])].map((v) => h("option", { selected: v === value }, `${v}`)));
    else if (type === "string" && (multiline.test(name) || value?.includes("\n"))) input = h("textarea", { rows: 3, value: value ?? "" });
    else input = h("input", { type: s.format === "password" ? "password" : "text", value: typeof value === "object" && value ? JSON.stringify(value) : value ?? "" });
    Object.assign(input, { id, name, spellcheck: false, autocomplete: s.format === "password" ? "new-password" : "off", ariaRequired: required, oninput: () => { edited = true; } });
    if (s.examples && !s.enum) input.placeholder = t("such as {}", s.examples[0]);
    input.setAttribute("aria-describedby", `${id}-help`);
    const element = h("div", { className: "field" }, h("label", { htmlFor: id }, ...caption(name), required && " *"), input, h("small", { id: `${id}-help` }, s.description));
    function read() {
      if (!edited) return value;
      if (type === "boolean") return input.checked;
      const text = numeric ? input.value.normalize("NFKC").trim() : input.value;
      if (text === "") return undefined;
      if (numeric) return Number.isFinite(Number(text)) ? Number(text) : text; // the server names the error
      if (type !== "string") try { return JSON.parse(text); } catch { /* it is a string */ }
      return text;
    }
    return { element, read };
  }

  // collection edits an array, or a map with keys that the user chooses.
  function collection(s, name, value, required) {
    const map = typeOf(s) === "object", rows = new Set(), list = h("div");
    function add(key, item) {
      const row = { key: map && scalar({ type: "string" }, "key", key, true), item: field(map ? s.additionalProperties : s.items, map ? "value" : name, item, false) };
      row.item.element.querySelector(":scope > small")?.replaceChildren();
      const element = h("div", { className: map ? "row" : "row bare" }, row.key && row.key.element, row.item.element,
        button(t("Remove"), () => { rows.delete(row); element.remove(); more.focus(); }, t("Remove this entry of {}", name)));
      rows.add(row);
      list.append(element);
      return element;
    }
    const more = button(t("Add"), () => focus(add()), t("Add to {}", name));
    for (const [key, item] of Object.entries(value ?? {})) add(key, item);
    if (required && !rows.size) add();
    function read(path) {
      const entries = [];
      for (const row of rows) {
        const key = map ? row.key.read() ?? "" : entries.length, item = row.item.read(map ? `${path}.${key}` : `${path}[${key}]`);
        if (item !== undefined || map && key) entries.push([key, item ?? ""]);
      }
      if (!entries.length && !required && !(value && !Object.keys(value).length)) return undefined;
      return map ? Object.fromEntries(entries) : entries.map((e) => e[1]);
    }
    return { read, element: h("div", { className: "field", role: "group", ariaLabel: name }, h("span", {}, ...caption(name), required && " *"), h("div", {}, list, more), h("small", {}, s.description)) };
  }

  // object shows its optional sections, such as a monitor's check, only when they are added.
  function object(s, name, value = {}) {
    const properties = s.properties ?? {}, required = s.required ?? [], shown = new Map();
    const sections = h("div"), element = h("fieldset", {}, name && h("legend", {}, ...caption(name)), s.description && h("p", { className: "sub" }, s.description));
    const choice = h("select", { ariaLabel: t("Section to add to {}", name || t("the form")) });
    const rank = (key) => first.includes(key) && required.includes(key) ? first.indexOf(key) : required.includes(key) ? 5 : 9;
    const keys = Object.keys(properties).filter((key) => key !== "revision").sort((a, b) => rank(a) - rank(b));
    const optionalSection = (key) => !required.includes(key) && typeOf(resolve(properties[key])) === "object" && typeof resolve(properties[key]).additionalProperties !== "object";
    const offer = () => choice.replaceChildren(...keys.filter((key) => optionalSection(key) && !shown.has(key)).map((key) => h("option", { value: key }, ...caption(key))));
    function show(key) {
      // A new schedule starts in the zone in which the console shows times.
      const proposed = key === "schedule" && resolve(properties[key]).properties?.time_zone ? { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone } : undefined;
      const f = field(properties[key], key, value[key] ?? proposed, required.includes(key));
      shown.set(key, f);
      if (optionalSection(key)) f.element.append(button(t("Remove {}", key), () => { shown.delete(key); f.element.remove(); offer(); choice.focus(); }));
      return f.element;
    }
    element.append(...keys.filter((key) => required.includes(key)).map(show), sections);
    sections.append(...keys.filter((key) => optionalSection(key) && value[key]).map(show));
    if (keys.some(optionalSection)) {
      element.append(h("div", { className: "field" }, h("span", {}, t("section")), h("div", { className: "buttons" }, choice, button(t("Add section"), () => {
        if (choice.value) focus(sections.appendChild(show(choice.value)));
        offer();
      }))));
    }
    element.append(...keys.filter((key) => !required.includes(key) && !optionalSection(key)).map(show));
    offer();
    return { element, read: (path) => Object.fromEntries([...shown].map(([key, f]) => [key, f.read(path ? `${path}.${key}` : key)])) };
  }

  function field(schema, name, value, required) {
    const s = resolve(schema), type = typeOf(s);
    const build = type === "array" || typeof s.additionalProperties === "object" && s.additionalProperties ? collection : type === "object" ? object : scalar;
    const { element, read } = build(s, name, value, required);
    return { element, read(path) { fields.set(path, element); return read(path); } };
  }

  const form = field(root, "", initial, true);
  return { element: form.element, fields, read() { fields.clear(); return form.read(""); } };
}
