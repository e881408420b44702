from __future__ import annotations

DOCUMENTATION = r"""
name: nodes
short_description: Futago's nodes, in a group for each scope
description:
  - Reads a file whose name ends in C(futago.yml) or C(futago.yaml). Unmanaged nodes are left out.
  - A group's name is the scope's ID, with C(_) for what Ansible does not allow. A scope's parent is the group's parent.
  - Each host has C(ansible_host), C(futago_platform) and C(futago_variables). C(compose), C(groups) and C(keyed_groups) can use them.
extends_documentation_fragment: [constructed]
options:
  plugin:
    description: Marks the file as this plugin's.
    required: true
    choices: [futago.futago.nodes]
  api:
    description: Both managers, as C(HOST:PORT).
    type: list
    elements: str
    required: true
    env: [{name: FUTAGO_API}]
  ca:
    description: File with the cluster's CA certificate.
    type: path
    env: [{name: FUTAGO_CA}]
  token:
    description: An API token. A viewer's is enough.
    type: str
    required: true
    env: [{name: FUTAGO_TOKEN}]
"""

EXAMPLES = r"""
plugin: futago.futago.nodes
api: [hostA:7700, hostB:7700]
"""

import re
from typing import Dict, List, TypedDict, cast

from ansible.errors import AnsibleError
from ansible.inventory.data import InventoryData
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.inventory import BaseInventoryPlugin, Constructable
from ansible.utils.unsafe_proxy import wrap_var

from ..module_utils.api import ApiError, Client


class Scope(TypedDict, total=False):
    id: str
    parent: str
    built_in: bool


class Node(TypedDict, total=False):
    id: str
    platform: str
    unmanaged: bool
    addresses: List[str]
    host_names: List[str]
    scopes: List[str]
    variables: Dict[str, str]


def group_names(scopes: List[Scope]) -> Dict[str, str]:
    """Returns the group of each scope that is not built in."""
    scope_of = {"all": "Ansible's own", "ungrouped": "Ansible's own"}
    names = {}
    for scope in (s["id"] for s in scopes if not s.get("built_in")):
        name = re.sub(r"^(?=\d)|\W", "_", scope)
        if name in scope_of:  # a play for one would reach the other's hosts
            raise AnsibleError(f"the group {name} of scope {scope} is also that of {scope_of[name]}; rename one")
        scope_of[name], names[scope] = scope, name
    return names


class InventoryModule(BaseInventoryPlugin, Constructable):  # type: ignore[misc]
    NAME = "futago.futago.nodes"

    def verify_file(self, path: str) -> bool:
        return bool(super().verify_file(path)) and path.endswith(("futago.yml", "futago.yaml"))

    def parse(self, inventory: InventoryData, loader: DataLoader, path: str, cache: bool = True) -> None:
        super().parse(inventory, loader, path, cache)
        self._read_config_data(path)
        api = Client(self.get_option("api"), self.get_option("ca"), self.get_option("token"))
        try:
            scopes = cast(List[Scope], api.get_all("scopes?consistency=strong"))
            nodes = cast(List[Node], api.get_all("nodes?consistency=strong"))
        except ApiError as e:
            raise AnsibleError(str(e)) from e
        groups = group_names(scopes)
        for name in groups.values():
            inventory.add_group(name)
        for scope in scopes:
            if scope.get("parent") in groups:
                inventory.add_child(groups[scope["parent"]], groups[scope["id"]])
        for node in nodes:
            if not node.get("unmanaged"):
                add_node(inventory, node, groups)
                self.construct(node["id"])

    def construct(self, host: str) -> None:
        """Adds the variables and groups that the file derives from a host's."""
        strict = self.get_option("strict")
        self._set_composite_vars(self.get_option("compose"), self.inventory.get_host(host).get_vars(), host, strict)
        variables = self.inventory.get_host(host).get_vars()
        self._add_host_to_composed_groups(self.get_option("groups"), variables, host, strict)
        self._add_host_to_keyed_groups(self.get_option("keyed_groups"), variables, host, strict)


def add_node(inventory: InventoryData, node: Node, groups: Dict[str, str]) -> None:
    host = inventory.add_host(node["id"])
    for scope in node.get("scopes") or []:
        if scope in groups:
            inventory.add_child(groups[scope], host)
    targets = (node.get("addresses") or []) + (node.get("host_names") or []) + [node["id"]]
    facts = {"ansible_host": targets[0], "futago_platform": node["platform"], "futago_variables": node.get("variables", {})}
    for name, value in facts.items():
        inventory.set_variable(host, name, wrap_var(value))  # users' text is no template
