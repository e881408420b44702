"use strict";
const assert = require("node:assert/strict");
const { test } = require("node:test");
const model = require("./load.js")("editor-model.js", "jobModel");

const ids = (jobs) => [...jobs].map((job) => job.id);
const chain = () => ({
  id: "u",
  jobs: [
    { id: "a", on: "n1" },
    { id: "b", when: { job: "a" } },
    { id: "c", when: { job: "b" } },
  ],
});

test("a new job has a free ID, and follows its predecessor on the same node", () => {
  const unit = chain();
  unit.jobs.push({ id: "net", jobs: [{ id: "job1" }] });
  assert.deepEqual(model.add(unit, unit, unit.jobs[0]), { id: "job2", when: { job: "a" }, on: "n1", run: {} });
  assert.deepEqual(ids(unit.jobs), ["a", "b", "job2", "c", "net"]);
});

test("successors include those that wait indirectly, but not for another unit's job", () => {
  const unit = chain();
  unit.jobs.push({ id: "d", when: { unit: "other", job: "a" } });
  assert.deepEqual(ids(model.successors(unit, unit.jobs[0])), ["a", "b", "c"]);
});

test("renaming a job updates each reference within its unit", () => {
  const unit = chain();
  Object.assign(unit, { decided_by: ["a", "c"], variables: [{ name: "V", job: "a" }] });
  Object.assign(unit.jobs[2], {
    undoes: "a",
    when: {
      any: [
        { unit: "u", job: "a" },
        { unit: "other", job: "a" },
      ],
    },
  });
  model.rename(unit, unit.jobs[0], "z");
  assert.deepEqual(unit.decided_by, ["z", "c"]);
  assert.equal(unit.variables[0].job, "z");
  assert.deepEqual(unit.jobs[1].when, { job: "z" });
  assert.equal(unit.jobs[2].undoes, "z");
  assert.deepEqual(unit.jobs[2].when.any, [
    { unit: "u", job: "z" },
    { unit: "other", job: "a" },
  ]);
});

test("a job that waited for a removed one inherits its conditions once", () => {
  const unit = chain();
  unit.jobs[2].when = { all: [{ job: "a" }, { job: "b" }] };
  model.remove(unit, unit.jobs[1]);
  assert.deepEqual(unit.jobs[1], { id: "c", when: { job: "a" } });
});

test("a job that waited for a removed one to fail keeps that condition", () => {
  const unit = chain();
  unit.jobs[2].when = { job: "b", ended: ["abnormal"] };
  model.remove(unit, unit.jobs[1]);
  assert.deepEqual(unit.jobs[1].when, { job: "b", ended: ["abnormal"] });
});
