"use strict";
const fs = require("node:fs");
const path = require("node:path");

// load runs one of the console's scripts with stand-ins for the globals that it needs, and returns the one that it defines.
module.exports = function load(file, name, globals = {}) {
  const source = fs.readFileSync(path.join(__dirname, "../static", file), "utf8");
  return new Function(...Object.keys(globals), `${source}\nreturn ${name};`)(...Object.values(globals));
};
