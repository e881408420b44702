"""The options that all modules have."""


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  api:
    description:
      - Both managers, as C(HOST:PORT). The default is C(FUTAGO_API).
      - Without any, the module must run as root on a manager's host, and needs no credentials.
    type: list
    elements: str
  ca:
    description: File with the cluster's CA certificate. The default is C(FUTAGO_CA), or the system's CAs.
    type: path
  token:
    description: An API token. The default is C(FUTAGO_TOKEN).
    type: str
"""
