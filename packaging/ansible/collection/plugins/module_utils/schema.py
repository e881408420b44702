"""Restores the numbers and booleans that Ansible's templating has turned into strings, from the manager's OpenAPI document."""

import re
from typing import Dict, cast

from .api import OPENAPI, Client, Json, Object

NUMBER = re.compile(r"-?\d+(\.\d+)?")
BOOLEANS = {"True": True, "False": False, "true": True, "false": False}


def looks_converted(value: Json) -> bool:
    """Reports whether a value contains a string that may have been a number or a boolean."""
    if isinstance(value, dict):
        return any(looks_converted(v) for v in value.values())
    if isinstance(value, list):
        return any(looks_converted(v) for v in value)
    return isinstance(value, str) and (value in BOOLEANS or bool(NUMBER.fullmatch(value)))


def child(parent: Json, *keys: str) -> Object:
    """Returns the object at a path of keys, or an empty one."""
    for key in keys:
        parent = parent.get(key) if isinstance(parent, dict) else None
    return parent if isinstance(parent, dict) else {}


def convert(value: Json, schema: Object, schemas: Object) -> Json:
    if "$ref" in schema:
        schema = child(schemas, str(schema["$ref"]).rpartition("/")[2])
    if isinstance(value, dict):
        others = child(schema, "additionalProperties")
        return {k: convert(v, child(schema, "properties", k) or others, schemas) for k, v in value.items()}
    if isinstance(value, list):
        return [convert(v, child(schema, "items"), schemas) for v in value]
    declared = schema.get("type")
    wanted = declared[0] if isinstance(declared, list) else declared
    if isinstance(value, str) and wanted == "boolean":
        return BOOLEANS.get(value, value)
    if isinstance(value, str) and wanted in ("integer", "number") and NUMBER.fullmatch(value):
        return float(value) if "." in value else int(value)
    return value


def with_types(api: Client, route: str, definition: Object) -> Object:
    """Returns a definition with the types that a PUT to the route expects, such as monitors/{name}."""
    if not looks_converted(definition):
        return definition
    document = api.get(OPENAPI)
    schema = child(document, "paths", "/api/v1/" + route, "put", "requestBody", "content", "application/json", "schema")
    return cast(Dict[str, Json], convert(definition, schema, child(document, "components", "schemas")))
