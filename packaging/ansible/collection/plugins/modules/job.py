#!/usr/bin/python
from __future__ import annotations

DOCUMENTATION = r"""
module: job
short_description: Run a job unit, and wait for it
description:
  - Starts one session, also across a failover. The task fails unless the session ends as normal, and then shows the output of the jobs that failed.
  - In check mode it only checks that the unit exists.
options:
  unit:
    description: The job unit.
    type: str
    required: true
  variables:
    description: Values of the unit's variables. They are never logged.
    type: dict
  wait:
    description: Wait until the session has ended.
    type: bool
    default: true
  timeout:
    description: Seconds after which the task fails. The session continues.
    type: int
    default: 3600
extends_documentation_fragment: [futago.futago.api]
"""

EXAMPLES = r"""
- name: Back up the database first
  futago.futago.job: {unit: backup, variables: {TARGET: /srv/dump}}
"""

RETURN = r"""
session:
  description: The session's ID.
  returned: once it has started
  type: str
status:
  description: How it has ended.
  returned: once it has ended
  type: str
  choices: [normal, warning, abnormal]
output:
  description: The last 64 KiB of the log of each of the first ten runs that failed, by C(JOB@NODE).
  returned: failure
  type: dict
"""

import json
import time
from typing import Iterator, List, TypedDict, cast

from ..module_utils.api import Object, path_of
from ..module_utils.module import Module, Spec

OPTIONS: Spec = {
    "unit": {"type": "str", "required": True},
    "variables": {"type": "dict", "no_log": True},
    "wait": {"type": "bool", "default": True},
    "timeout": {"type": "int", "default": 3600},
}
SHOWN_RUNS = 10
SHOWN_BYTES = 64 << 10


class Run(TypedDict, total=False):
    job: str
    node: str
    run: str
    status: str
    detail: str


class Job(TypedDict, total=False):
    state: str
    status: str
    runs: List[Run]
    jobs: List[Job]


def failed_runs(job: Job) -> Iterator[Run]:
    yield from (r for r in job.get("runs") or [] if r.get("status", "normal") != "normal")
    for inner in job.get("jobs") or []:
        yield from failed_runs(inner)


def output_of(m: Module, r: Run) -> str:
    log = m.api.request("GET", path_of("runs", r["run"]) + "/log?consistency=strong", accept="*/*").body if r.get("run") else b""
    return log[-SHOWN_BYTES:].decode(errors="replace") + r.get("detail", "")


def run(m: Module) -> Object:
    unit = cast(str, m.params["unit"])
    if m.check_mode:
        m.api.get(path_of("jobs", unit))
        m.changed = True
        return {}
    given = cast(Object, m.params["variables"] or {})
    variables: Object = {name: v if isinstance(v, str) else json.dumps(v) for name, v in given.items()}
    started = m.api.request("POST", "sessions", {"unit": unit, "variables": variables})
    m.changed = True
    for text in started.warnings:
        m.ansible.warn(text)
    session = cast(str, cast(Object, started.json())["id"])
    return await_end(m, session) if m.params["wait"] else {"session": session}


def await_end(m: Module, session: str) -> Object:
    began = time.monotonic()
    while True:
        whole = cast(Job, cast(Object, m.api.get(path_of("sessions", session) + "?consistency=strong"))["whole"])
        waited = time.monotonic() - began
        if whole["state"] == "ended":
            break
        if waited > cast(int, m.params["timeout"]):
            m.fail(f"session {session} has not ended, and continues; see futago session {session}", {"session": session})
        time.sleep(min(0.2 + waited / 10, 5))
    result: Object = {"session": session, "status": whole.get("status")}
    if result["status"] != "normal":
        runs = list(failed_runs(whole))[:SHOWN_RUNS]
        result["output"] = {f"{r['job']}@{r.get('node', '')}": output_of(m, r) for r in runs}
        m.fail(f"session {session} ended as {result['status']}; see futago session {session}", result)
    return result


if __name__ == "__main__":
    Module(OPTIONS).run(run)
