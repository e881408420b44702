"""What all modules share: their connection, their secrets and their reports."""

from __future__ import annotations

import json
import os
from typing import Callable, Dict, List, NoReturn, cast

from ansible.module_utils.basic import AnsibleModule, env_fallback

from .api import REPORT, SOCKET, ApiError, Change, Client, Json, Object, Report

Spec = Dict[str, Dict[str, object]]

CONNECTION: Spec = {
    "api": {"type": "list", "elements": "str", "fallback": (env_fallback, ["FUTAGO_API"])},
    "ca": {"type": "path", "fallback": (env_fallback, ["FUTAGO_CA"])},
    "token": {"type": "str", "no_log": True, "fallback": (env_fallback, ["FUTAGO_TOKEN"])},
}
STATE: Spec = {"state": {"type": "str", "choices": ["present", "absent"], "default": "present"}}
FORCE: Spec = {"force": {"type": "bool", "default": False}}


def with_key_on(value: Json) -> Json:
    """Restores the key on, which Ansible's YAML reads as true."""
    if isinstance(value, list):
        return [with_key_on(item) for item in value]
    if isinstance(value, dict):
        return {"on" if str(key).lower() == "true" else key: with_key_on(item) for key, item in value.items()}
    return value


def diff_of(change: Change) -> Dict[str, str]:
    """Returns a change as Ansible shows it. The manager has masked its secrets."""
    def line(field: Object, which: str) -> str:
        only_secret_differs = which == "new" and field.get("old") == field["new"]
        return f"{field['path']}: {json.dumps(field[which], ensure_ascii=False)}{' (changed)' if only_secret_differs else ''}\n"

    def side(which: str) -> str:
        return "".join(line(cast(Object, f), which) for f in change.get("fields", []) if which in f)

    title = f"{change['kind']}/{change['name']}"
    return {"before_header": title, "after_header": title, "before": side("old"), "after": side("new")}


class Module:
    """A module that talks to Futago. Options with no_log are left out of its log and its result."""

    def __init__(self, spec: Spec) -> None:
        self.ansible = AnsibleModule(argument_spec={**CONNECTION, **spec}, supports_check_mode=True)
        self.params: Object = self.ansible.params
        self.check_mode: bool = self.ansible.check_mode
        token = cast(str, self.params["token"])
        self.api = Client(cast(List[str], self.params["api"]), cast(str, self.params["ca"]), token)
        self.changed = False
        self.changes: List[Change] = []
        # Ansible would mask each value of such an option wherever it occurs, even "1" or a node's name.
        self.ansible.no_log_values = {token} if token else set()
        hidden = [name for name, option in self.ansible.argument_spec.items() if option.get("no_log")]
        self.invocation = {"module_args": {k: v for k, v in self.params.items() if k not in hidden}}

    def run(self, work: Callable[[Module], Object]) -> NoReturn:
        """Exits with the result of work, which may raise ApiError."""
        try:
            if not self.api.managers and not os.access(SOCKET, os.W_OK):
                raise ApiError("set api and token, or run the task as root on a manager's host")
            result = work(self)
        except ApiError as e:
            self.fail(str(e), {"status": e.status})
        if self.ansible._diff:
            result["diff"] = [cast(Json, diff_of(c)) for c in self.changes]
        self.ansible.exit_json(changed=self.changed, invocation=self.invocation, **result)
        raise SystemExit  # exit_json does not return

    def fail(self, message: str, result: Object) -> NoReturn:
        self.ansible.fail_json(msg=message, changed=self.changed, invocation=self.invocation, **result)
        raise SystemExit  # fail_json does not return

    def write(self, method: str, path: str, body: Json = None, **options: bool) -> Report:
        """Changes configuration, or in check mode only plans that."""
        # With lenient, the manager accepts the spellings of files, and the strings of Ansible's templating.
        options.update(declarative=True, lenient=body is not None, force=bool(self.params.get("force")), dry_run=self.check_mode)
        query = "&".join(f"{name}=true" for name, wanted in options.items() if wanted)
        if self.check_mode and method != "DELETE":
            query += "&assume=*:*"  # what earlier tasks would create is missing, and gives a warning
        reply = self.api.request(method, f"{path}?{query}", body, accept=REPORT)
        for text in reply.warnings:
            self.ansible.warn(text)
        report = cast(Report, reply.json())
        if not report or "effect" not in report:
            raise ApiError("the reply has no effect; this collection needs Futago 0.6.0 or later")
        self.changes += report.get("changes") or []
        self.changed = self.changed or report["effect"] != "unchanged"
        return report

    def remove(self, path: str) -> str:
        """Removes an object unless it is missing, and returns the effect."""
        try:
            return self.write("DELETE", path)["effect"]
        except ApiError as e:
            if e.status != 404:
                raise
            return "unchanged"
