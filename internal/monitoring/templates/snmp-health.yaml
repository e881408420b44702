name: device-system
snmp: {table: system}
timeout: 30s
confirm: 2
---
name: device-cpu
snmp: {table: cpu}
timeout: 30s
confirm: 5
failure: warning
allow_empty: true
thresholds:
  used_percent: {warning: 90, recover: 80}
---
name: device-memory
snmp: {table: memory}
timeout: 30s
confirm: 5
failure: warning
allow_empty: true
thresholds:
  used_percent: {warning: 95, recover: 90}
---
name: device-sensors
snmp: {table: sensors}
timeout: 45s
confirm: 2
allow_empty: true
