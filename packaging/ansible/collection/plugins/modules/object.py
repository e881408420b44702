#!/usr/bin/python
from __future__ import annotations

DOCUMENTATION = r"""
module: object
short_description: Set or remove one of Futago's configuration objects
description:
  - Replaces an object of any kind with its definition. For a scope, the settings or a user, only the given fields change.
options:
  kind:
    description: The kind as in the API's paths, such as C(monitors), C(channels), C(jobs) or C(settings/intake).
    type: str
    required: true
  name:
    description: The object's name or ID. The default is the one in the definition.
    type: str
  definition:
    description: The object, as C(futago explain) describes it. It is never logged, and diffs mask its secrets.
    type: dict
  force:
    description: Remove it even if it is in use.
    type: bool
    default: false
  state:
    description: Whether it exists.
    type: str
    choices: [present, absent]
    default: present
extends_documentation_fragment: [futago.futago.api]
"""

EXAMPLES = r"""
- name: Send all alerts to a chat
  futago.futago.object:
    kind: channels
    definition: {name: chat, webhook: {url: "{{ vault_chat_url }}"}}
"""

RETURN = r"""
effect:
  description: What the task did to the object, or would do.
  returned: success
  type: str
  choices: [created, changed, unchanged, removed]
"""

from typing import cast

from ..module_utils.api import ApiError, Object, path_of
from ..module_utils.module import STATE, Module, Spec, with_key_on
from ..module_utils.schema import with_types

OPTIONS: Spec = {
    "kind": {"type": "str", "required": True},
    "name": {"type": "str"},
    "definition": {"type": "dict", "no_log": True},
    "force": {"type": "bool", "default": False},
    **STATE,
}
KINDS_WITH_ID = ("nodes", "scopes", "jobs")


def ensure(m: Module) -> Object:
    kind = cast(str, m.params["kind"])
    definition = cast(Object, with_key_on(m.params["definition"] or {}))
    present = m.params["state"] == "present"
    if kind.startswith("settings/") and present:
        return {"effect": m.write("PATCH", kind, with_types(m.api, kind, definition))}
    key = "id" if kind in KINDS_WITH_ID else "name"
    name = str(m.params["name"] or definition.get(key) or "")
    if not name:
        raise ApiError(f"set name, or {key} in the definition")
    path = path_of(kind, name)
    if not present:
        m.api.get(kind + "?limit=1")  # an object of a misspelt kind is not absent
        return {"effect": m.remove(path, bool(m.params["force"]))}
    if m.params["definition"] is None:
        raise ApiError("set definition, or state=absent")
    definition.setdefault(key, name)
    definition = with_types(m.api, f"{kind}/{{{key}}}", definition)
    if kind == "scopes":  # its members may be set at the nodes
        return {"effect": m.write("PATCH", path + "?create=true", definition)}
    try:
        return {"effect": m.write("PUT", path, definition)}
    except ApiError as e:
        if kind != "users" or e.status != 404:
            raise
        return {"effect": m.write("POST", kind, definition)}


if __name__ == "__main__":
    Module(OPTIONS).run(ensure)
