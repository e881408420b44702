name: windows-cpu
windows_resource: {type: cpu}
timeout: 30s
confirm: 5
thresholds:
  used_percent: {warning: 90, recover: 80}
---
name: windows-memory
windows_resource: {type: memory}
timeout: 30s
confirm: 3
thresholds:
  used_percent: {warning: 90, critical: 97, recover: 85}
---
name: windows-disk
windows_resource: {type: disk}
timeout: 30s
thresholds:
  used_percent: {warning: 80, critical: 90, recover: 78}
---
name: windows-connection
description: Fails if the host does not answer over WinRM.
windows_resource: {type: memory}
every: 20s
timeout: 15s
confirm: 2
