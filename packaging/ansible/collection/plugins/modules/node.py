#!/usr/bin/python
from __future__ import annotations

DOCUMENTATION = r"""
module: node
short_description: Set or remove a node, with its scopes and templates
description:
  - Changes only the options that are given, so several tasks and the agent can each set their part of a node.
options:
  id:
    description: The node's ID.
    type: str
    required: true
  platform:
    description: The default for a new node is C(other).
    type: str
    choices: [linux, windows, network, other]
  addresses:
    description: Replaces its IP addresses.
    type: list
    elements: str
  host_names:
    description: Replaces its host names.
    type: list
    elements: str
  description:
    description: A line about it.
    type: str
  variables:
    description: Variables to set. A null value removes one. They are not secret, so diffs and the inventory show them.
    type: dict
  scopes:
    description: Replaces its scopes. Missing ones are created.
    type: list
    elements: str
  templates:
    description:
      - Templates to apply, each with the node's own values or C({}). The value C(false) drops a template.
      - A null value drops the node's own value. Its other values stay, and a warning names them.
    type: dict
  fields:
    description: Further fields, such as C(snmp) or C(ssh). They are never logged.
    type: dict
  force:
    description: Remove it even if it is in use, together with the monitors, rules and routes that exist only for it.
    type: bool
    default: false
  state:
    description: Whether it exists. Its agent stays enrolled; remove that with M(futago.futago.object) and C(kind=agents).
    type: str
    choices: [present, absent]
    default: present
extends_documentation_fragment: [futago.futago.api]
"""

EXAMPLES = r"""
- name: Monitor the shop
  futago.futago.node:
    id: shop
    scopes: [WEB]
    templates:
      web-site: {url: "https://shop.example.com/", contains: Checkout}
"""

RETURN = r"""
effect:
  description: What the task did to the object, or would do.
  returned: success
  type: str
  choices: [created, changed, unchanged, removed]
"""

from typing import Dict, cast

from ..module_utils.api import ApiError, Object, path_of
from ..module_utils.module import FORCE, STATE, Module, Spec

FIELDS: Spec = {
    "platform": {"type": "str", "choices": ["linux", "windows", "network", "other"]},
    "addresses": {"type": "list", "elements": "str"},
    "host_names": {"type": "list", "elements": "str"},
    "description": {"type": "str"},
    "variables": {"type": "dict"},
    "scopes": {"type": "list", "elements": "str"},
    "templates": {"type": "dict"},
}
OPTIONS: Spec = {"id": {"type": "str", "required": True}, "fields": {"type": "dict", "no_log": True}, **FIELDS, **FORCE, **STATE}


def patch_of(params: Object) -> Object:
    patch = {name: params[name] for name in FIELDS if params[name] is not None}
    templates = cast(Object, patch.get("templates", {}))
    for name, values in templates.items():
        templates[name] = None if values is False else values or {}
    return {**cast(Object, params["fields"] or {}), **patch}


def warn_of_kept_values(m: Module, path: str, given: Object) -> None:
    """Names the node's own values that the task does not mention, in the templates that it names."""
    try:
        node = cast(Object, m.api.get(path + "?consistency=strong"))
    except ApiError as e:
        if e.status != 404:
            raise
        return
    for template, stored in cast(Dict[str, Object], node.get("templates") or {}).items():
        values = given.get(template)
        kept = sorted(set(stored) - set(values) - {"paused"}) if isinstance(values, dict) else []
        if kept:
            m.ansible.warn(f"node {node['id']} keeps its own {', '.join(kept)} in template {template}; to drop one, set it to null")


def ensure(m: Module) -> Object:
    path = path_of("nodes", cast(str, m.params["id"]))
    if m.params["state"] == "absent":
        return {"effect": m.remove(path)}
    patch = patch_of(m.params)
    if patch.get("templates"):
        warn_of_kept_values(m, path, cast(Object, patch["templates"]))
    return {"effect": m.write("PATCH", path, patch, create=True, create_scopes=True)["effect"]}


if __name__ == "__main__":
    Module(OPTIONS).run(ensure)
