"use strict";
const assert = require("node:assert/strict");
const { execFileSync } = require("node:child_process");
const { test } = require("node:test");
const globals = { ui: { submits() {} }, document: { getElementById() {} } };
const reportingCommand = require("./load.js")("callurl.js", "reportingCommand", globals);

test("the shell reports the status of any command", () => {
  for (const [command, status] of [
    ["true", 0],
    ["false # nightly", 1],
    ["test 'a b' = \"a b\";", 0],
    ["exit 3", 3],
    ["exec false", 1],
    ["true &", 0],
  ]) {
    const line = `${reportingCommand(command, false)}; s=$?; echo $s`;
    assert.equal(
      execFileSync("sh", ["-c", line], { encoding: "utf8", env: { PATH: "/usr/bin:/bin" } }),
      `${status}\n`,
      line,
    );
  }
});

test("a percent sign is escaped once, and only for cron", () => {
  assert.match(reportingCommand("date +%F +\\%T", true), /'date \+\\%F \+\\%T'$/);
  assert.match(reportingCommand("date +%F", false), /'date \+%F'$/);
});
