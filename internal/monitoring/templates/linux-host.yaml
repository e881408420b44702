name: linux-cpu
cpu: {}
confirm: 5
thresholds:
  used_percent: {warning: 90, recover: 80}
  load_per_cpu: {warning: 2, critical: 5}
---
name: linux-memory
memory: {}
confirm: 3
thresholds:
  used_percent: {warning: 90, critical: 97, recover: 85}
---
name: linux-disk
disk: {}
thresholds:
  used_percent: {warning: 80, critical: 90, recover: 78}
  inodes_percent: {warning: 80, critical: 90, recover: 78}
---
name: linux-network
network: {}
exclude: ^(lo$|veth|docker|br-|virbr|vnet|tap|cali)
confirm: 3
thresholds:
  errors_per_second: {warning: 2}
