#!/usr/bin/python
from __future__ import annotations

DOCUMENTATION = r"""
module: info
short_description: Read from Futago's API
description:
  - Returns what a C(GET) returns, with masked secrets. A list of configuration objects has all its pages.
options:
  path:
    description: The path below C(/api/v1), such as C(status), C(alerts) or C(nodes/web1).
    type: str
    default: status
  query:
    description: Parameters of the request.
    type: dict
extends_documentation_fragment: [futago.futago.api]
"""

EXAMPLES = r"""
- name: Continue only while the cluster is redundant
  futago.futago.info:
  register: cluster
  failed_when: cluster.data.redundancy != "FULL"
"""

RETURN = r"""
data:
  description: The reply.
  returned: success
  type: raw
"""

import json
from typing import cast
from urllib.parse import quote, urlencode

from ..module_utils.api import Object
from ..module_utils.module import Module, Spec, with_key_on

OPTIONS: Spec = {"path": {"type": "str", "default": "status"}, "query": {"type": "dict"}}


def read(m: Module) -> Object:
    query = cast(Object, with_key_on(m.params["query"] or {}))
    pairs = {name: json.dumps(v) if isinstance(v, bool) else v for name, v in query.items()}
    path = quote(cast(str, m.params["path"]).strip("/"))
    try:
        return {"data": m.api.get_all(f"{path}?{urlencode(pairs, doseq=True)}")}
    except ValueError:
        m.fail(f"{path} does not return JSON", {})


if __name__ == "__main__":
    Module(OPTIONS).run(read)
