name: switch-ping
ping: {count: 5}
every: 30s
timeout: 3s
confirm: 2
thresholds:
  loss_percent: {warning: 20}
---
name: switch-ports
snmp: {table: interfaces}
timeout: 30s
confirm: 2
failure: warning
thresholds:
  used_percent: {warning: 90, recover: 80}
  errors_per_second: {warning: 2}
