#!/usr/bin/python
from __future__ import annotations

DOCUMENTATION = r"""
module: silence
short_description: Begin or end maintenance
description:
  - Withholds the messages of some alerts for a time. It always ends by itself, also if the play fails.
  - A name stands for one silence. Give each host its own, or use C(run_once) with all hosts; a warning names the nodes that a task leaves unsilenced.
  - Each run sets the end again, and so reports a change. C(futago apply --prune) spares the silence.
options:
  name:
    description: The silence's name.
    type: str
    required: true
  nodes:
    description: Nodes and scopes whose alerts it selects.
    type: list
    elements: str
  alerts:
    description: Names of the alerts that it selects.
    type: list
    elements: str
  minutes:
    description: How long it lasts, by the clock of the host that runs the task.
    type: int
    default: 60
  comment:
    description: The reason.
    type: str
  state:
    description: Whether it exists.
    type: str
    choices: [present, absent]
    default: present
extends_documentation_fragment: [futago.futago.api]
"""

EXAMPLES = r"""
- name: Reboot without paging anyone
  block:
    - futago.futago.silence: {name: "reboot-{{ inventory_hostname }}", nodes: ["{{ inventory_hostname }}"], minutes: 30}
      delegate_to: localhost
    - ansible.builtin.reboot:
  always:
    - futago.futago.silence: {name: "reboot-{{ inventory_hostname }}", state: absent}
      delegate_to: localhost
"""

RETURN = r"""
effect:
  description: What the task did to the object, or would do.
  returned: success
  type: str
  choices: [created, changed, unchanged, removed]
"""

from datetime import datetime, timedelta, timezone
from typing import List, Set, cast

from ..module_utils.api import ApiError, Object, Report, path_of
from ..module_utils.module import STATE, Module, Spec

OPTIONS: Spec = {
    "name": {"type": "str", "required": True},
    "nodes": {"type": "list", "elements": "str"},
    "alerts": {"type": "list", "elements": "str"},
    "minutes": {"type": "int", "default": 60},
    "comment": {"type": "str"},
    **STATE,
}
MAX_MINUTES = 366 * 24 * 60


def former_nodes(report: Report) -> Set[str]:
    """Returns the entries of the field on that a write has replaced."""
    nodes: Set[str] = set()
    for change in report.get("changes") or []:
        for field in change.get("fields", []):
            old = field.get("old")
            if field["path"].partition("[")[0] == "on" and old:
                nodes.update(map(str, old if isinstance(old, list) else [old]))
    return nodes


def ensure(m: Module) -> Object:
    name, minutes = cast(str, m.params["name"]), cast(int, m.params["minutes"])
    path = path_of("silences", name)
    if m.params["state"] == "absent":
        return {"effect": m.remove(path)}
    if not m.params["nodes"] and not m.params["alerts"]:
        raise ApiError("set nodes or alerts; the scope ALL has every node")
    if not 1 <= minutes <= MAX_MINUTES:
        raise ApiError(f"minutes must be 1 to {MAX_MINUTES}")
    until = datetime.now(timezone.utc) + timedelta(minutes=minutes)
    silence: Object = {
        "name": name, "on": m.params["nodes"], "alerts": m.params["alerts"], "comment": m.params["comment"],
        "until": until.isoformat(timespec="seconds"), "temporary": True,
    }
    report = m.write("PUT", path, {k: v for k, v in silence.items() if v})
    ended = sorted(former_nodes(report) - set(cast(List[str], m.params["nodes"] or [])))
    if ended and m.params["nodes"]:
        m.ansible.warn(f"this ends the silence {name} for {', '.join(ended)}; give each host's silence a name of its own")
    return {"effect": report["effect"]}


if __name__ == "__main__":
    Module(OPTIONS).run(ensure)
