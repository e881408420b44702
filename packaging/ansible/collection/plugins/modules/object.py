#!/usr/bin/python
from __future__ import annotations

DOCUMENTATION = r"""
module: object
short_description: Set or remove one of Futago's configuration objects
description:
  - Replaces an object of any kind with its definition. For a scope, the settings or a user, only the given fields change.
  - The monitors of a template follow its changes, and go with it.
  - A token is created unless a valid one has its name. Its task needs C(no_log), because the result has the secret.
  - With C(kind=agents) and C(state=absent), it revokes the agents with a name or ID.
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

- name: Create a token for dashboards
  futago.futago.object:
    kind: tokens
    definition: {name: dashboards, role: viewer}
  register: dashboards
  no_log: true
"""

RETURN = r"""
effect:
  description: What the task did to the object, or would do.
  returned: success
  type: str
  choices: [created, changed, unchanged, removed]
token:
  description: The secret of a new token. No later run can return it.
  returned: when a token was created
  type: str
"""

from difflib import get_close_matches
from typing import List, cast

from ..module_utils.api import ApiError, Object, path_of
from ..module_utils.module import FORCE, STATE, Module, Spec, with_key_on

OPTIONS: Spec = {
    "kind": {"type": "str", "required": True},
    "name": {"type": "str"},
    "definition": {"type": "dict", "no_log": True},
    **FORCE,
    **STATE,
}
KINDS_WITH_ID = ("nodes", "scopes", "jobs")
# They serve only for suggestions; the manager knows all kinds.
COMMON_KINDS = """agents calendars channels credentials dashboards dependencies destinations discoveries displays groups jobs monitors
nodes roles routes rules scopes silences templates tokens triggers users""".split()


def create_token(m: Module, definition: Object) -> Object:
    if not m.ansible.no_log:
        raise ApiError("set no_log: true on this task, because its result has the token's secret")
    report = m.write("POST", "tokens", definition, keep_existing=True)
    secret = cast(Object, report["result"])["token"]
    return {"effect": report["effect"], "token": secret} if secret else {"effect": report["effect"]}


def remove_tokens(m: Module, name: str) -> Object:
    """Removes the tokens with a name or ID."""
    for token in cast(List[Object], m.api.get_all("tokens?consistency=strong")):
        if name in (token["name"], token["id"]):
            m.remove(path_of("tokens", str(token["id"])))
    return {"effect": "removed" if m.changed else "unchanged"}


def remove_agents(m: Module, name: str) -> Object:
    """Revokes the agents with a name or ID."""
    for agent in cast(List[Object], m.api.get_all("agents?consistency=strong")):
        if name in (agent["name"], agent["id"]):
            m.changed = True
            if not m.check_mode:
                m.api.request("DELETE", path_of("agents", str(agent["id"])))
    return {"effect": "removed" if m.changed else "unchanged"}


def check_kind(m: Module, kind: str) -> None:
    """Refuses a kind that does not exist, and suggests the nearest."""
    try:
        m.api.get(kind + "?limit=1")
    except ApiError as e:
        meant = get_close_matches(kind.lower(), COMMON_KINDS, n=1)
        if e.status == 404:
            advice = f"did you mean {meant[0]}?" if meant else "use a plural such as monitors"
            raise ApiError(f"there is no kind {kind}; {advice}", e.status) from e
        raise


def ensure(m: Module) -> Object:
    kind = cast(str, m.params["kind"])
    definition = cast(Object, with_key_on(m.params["definition"] or {}))
    present = m.params["state"] == "present"
    if kind.startswith("settings/") and present:
        return {"effect": m.write("PATCH", kind, definition)["effect"]}
    key = "id" if kind in KINDS_WITH_ID else "name"
    name = str(m.params["name"] or definition.get(key) or "")
    if not name:
        raise ApiError(f"set name, or {key} in the definition")
    path = path_of(kind, name)
    if not present and kind == "tokens":
        return remove_tokens(m, name)
    if not present and kind == "agents":
        return remove_agents(m, name)
    if not present:
        check_kind(m, kind)  # an object of a misspelt kind is not absent
        return {"effect": m.remove(path)}
    if m.params["definition"] is None:
        raise ApiError("set definition, or state=absent")
    definition.setdefault(key, name)
    if kind == "tokens":
        return create_token(m, definition)
    if kind == "scopes":  # its members may be set at the nodes
        return {"effect": m.write("PATCH", path, definition, create=True)["effect"]}
    try:
        return {"effect": m.write("PUT", path, definition)["effect"]}
    except ApiError as e:
        if e.status == 404:
            check_kind(m, kind)
        if kind != "users" or e.status != 404:
            raise
        return {"effect": m.write("POST", kind, definition)["effect"]}


if __name__ == "__main__":
    Module(OPTIONS).run(ensure)
