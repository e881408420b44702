"use strict";
// Changes to a job unit that keep its references intact.
const jobModel = (() => {
  const all = (job) => [job, ...(job.jobs ?? []).flatMap(all)];
  const netOf = (unit, job) => all(unit).find((net) => net.jobs?.includes(job));
  const leaves = (c) => (!c ? [] : ((c.all ?? c.any)?.flatMap(leaves) ?? [c]));
  const names = (c, job) => c.job === job.id && !c.unit;
  const conditions = ({ when }) => when?.all ?? when?.any ?? (when ? [when] : []);
  function setConditions(job, list, mode = job.when?.any ? "any" : "all") {
    job.when = list.length > 1 ? { [mode]: list } : list[0];
  }

  // successors returns a job and all that wait for it, directly or not.
  function successors(net, job) {
    const found = new Set([job]);
    for (const before of found)
      for (const j of net.jobs) if (leaves(j.when).some((c) => names(c, before))) found.add(j);
    return found;
  }

  function add(unit, net, after) {
    const taken = new Set(all(unit).map((j) => j.id));
    let n = 1;
    while (taken.has(`job${n}`)) n++;
    net.jobs ??= [];
    const job = { id: `job${n}`, when: after && { job: after.id }, on: (after ?? net.jobs.at(-1))?.on, run: {} };
    net.jobs.splice(
      after
        ? net.jobs.findLastIndex((j) => j === after || leaves(j.when).some((c) => names(c, after))) + 1
        : net.jobs.length,
      0,
      job,
    );
    return job;
  }

  function rename(unit, job, id) {
    for (const j of all(unit)) {
      for (const c of leaves(j.when)) if (c.job === job.id && (!c.unit || c.unit === unit.id)) c.job = id;
      if (j.undoes === job.id) j.undoes = id;
      j.decided_by &&= j.decided_by.map((other) => (other === job.id ? id : other));
    }
    for (const v of unit.variables ?? []) if (v.job === job.id) v.job = id;
    job.id = id;
  }

  // Jobs that waited for its success inherit its conditions. Any other reference stays, and
  // is reported, because dropping it would change when a job runs.
  function remove(unit, job) {
    const net = netOf(unit, job),
      inherited = job.when?.any ? [job.when] : conditions(job);
    net.jobs = net.jobs.filter((j) => j !== job);
    for (const j of net.jobs.filter((j) => !j.when?.any && conditions(j).some((c) => names(c, job)))) {
      const list = conditions(j).flatMap((c) =>
        names(c, job) && !c.values && String(c.ended ?? "normal") === "normal" ? inherited : [c],
      );
      setConditions(
        j,
        [...new Set(list.map((c) => JSON.stringify(c)))].map((text) => JSON.parse(text)),
      );
    }
    return net;
  }

  return { all, netOf, conditions, setConditions, successors, add, rename, remove };
})();
