"use strict";
const assert = require("node:assert/strict");
const { test } = require("node:test");
const t = (text, ...values) => text.replaceAll("{}", () => values.shift());
const ui = { parseTime: () => null, formatTime: (date) => date.toISOString() };
const { parse, display } = require("./load.js")("form.js", "buildForm", { t, ui });

test("a threshold is converted to its metric's unit", () => {
  const limit = (text, entry) => parse({ type: "number" }, text, { entry });
  assert.equal(limit("1.5 GiB", "free_bytes"), 1.5 * 2 ** 30);
  assert.equal(limit("2s", "latency_ms"), 2000);
  assert.equal(limit("2m", "lag_seconds"), 120);
  assert.equal(limit("９０％", "used_percent"), 90);
  assert.throws(() => limit("5M", "latency_ms"), /optionally in ms/);
  assert.throws(() => limit("5 kg", "count"), /Enter a number\./);
});

test("an integer is whole, and a port is in range", () => {
  assert.equal(parse({ type: "integer", key: "port" }, " ４４３ "), 443);
  assert.throws(() => parse({ type: "integer", key: "port" }, "65536"), /Enter a port/);
  assert.throws(() => parse({ type: "integer", key: "count" }, "1.5"), /whole number/);
});

test("a duration needs its unit", () => {
  assert.equal(parse({ type: "duration" }, "1h 30m"), "1h30m");
  assert.equal(parse({ type: "duration" }, "0"), "0");
  assert.throws(() => parse({ type: "duration" }, "30"), /with its unit/);
  assert.equal(display({ type: "duration" }, "2h0m0s"), "2h");
});

test("a time may be a duration after the start", () => {
  const until = (text) => parse({ type: "time", key: "until" }, text, { values: { from: "2999-01-01T00:00:00Z" } });
  assert.equal(until("1w"), "2999-01-08T00:00:00.000Z");
  assert.throws(() => until("soon"), /Enter a time/);
});

test("a list takes each common separator, and skips empty items", () => {
  assert.deepEqual(parse({ type: "list", key: "ports", item: { type: "integer" } }, "22、80; 443,"), [22, 80, 443]);
});

test("free text stays as it was typed", () => {
  assert.equal(parse({ type: "string", key: "contains" }, " ｏｋ "), " ｏｋ ");
  assert.equal(parse({ type: "string", key: "url" }, " http://a/ "), "http://a/");
});
