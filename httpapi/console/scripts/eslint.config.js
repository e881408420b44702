"use strict";
const js = require("@eslint/js");
const globals = require("globals");

// The scripts are no modules, so they share these globals. Each is listed with the script that defines it.
const shared = {
  t: "console.js",
  ui: "console.js",
  errorText: "console.js",
  accountPart: "account.js",
  crontabLine: "callurl.js",
  jobFields: "editor-fields.js",
  jobModel: "editor-model.js",
  enrolment: "enrolment.js",
  buildForm: "form.js",
  formPage: "formpage.js",
  removeNodes: "noderemoval.js",
  metricPanel: "panel.js",
  uses: "uses.js",
  Idiomorph: "idiomorph.js",
  uPlot: "uplot.js",
};
const names = Object.keys(shared);

module.exports = [
  js.configs.recommended,
  {
    files: ["static/*.js"],
    languageOptions: {
      sourceType: "script",
      globals: { ...globals.browser, ...Object.fromEntries(names.map((name) => [name, "readonly"])) },
    },
    rules: {
      eqeqeq: ["error", "always", { null: "ignore" }],
      "no-var": "error",
      "no-redeclare": ["error", { builtinGlobals: false }],
      "no-unused-vars": ["error", { varsIgnorePattern: `^(${names.join("|")})$`, ignoreRestSiblings: true }],
    },
  },
  { files: ["scripts/*.js"], languageOptions: { sourceType: "commonjs", globals: globals.node } },
];
