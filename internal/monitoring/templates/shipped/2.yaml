name: linux-host
description: CPU, memory, disks, network, failed units, RAID and crashes, from the agent.
down: agent-connection
discover: [agent, linux]
parameters:
- {name: cpu_warning, description: Percent., sets: [linux-cpu.thresholds.used_percent.warning]}
- {name: memory_warning, description: Percent., sets: [linux-memory.thresholds.used_percent.warning]}
- {name: memory_critical, description: Percent., sets: [linux-memory.thresholds.used_percent.critical]}
- {name: disk_warning, description: Percent., sets: [linux-disk.thresholds.used_percent.warning]}
- {name: disk_critical, description: Percent., sets: [linux-disk.thresholds.used_percent.critical]}
monitors:
- name: linux-cpu
  cpu: {}
  confirm: 5
  thresholds:
    used_percent: {warning: 90, recover: 80}
    load_per_cpu: {warning: 2, critical: 5}
- name: linux-memory
  memory: {}
  confirm: 3
  thresholds:
    used_percent: {warning: 90, critical: 97, recover: 85}
- name: linux-disk
  disk: {}
  thresholds:
    used_percent: {warning: 80, critical: 90, recover: 78}
    inodes_percent: {warning: 80, critical: 90, recover: 78}
- name: linux-network
  network: {}
  exclude: ^(lo$|veth|docker|br-|virbr|vnet|tap|cali)
  confirm: 3
  thresholds:
    errors_per_second: {warning: 2}
- name: linux-disk-io
  disk_io: {}
  exclude: ^(sr|fd|zram|nbd|zd|dm-)\d|^(sd|vd|xvd)[a-z]+\d+$|\dp\d+$
  allow_empty: true
- name: linux-system
  system: {}
- name: linux-units
  systemd_units: {}
  confirm: 2
- name: linux-raid
  raid: {}
- name: linux-bonds
  bonds: {}
  confirm: 2
- name: linux-mounts
  network_mounts: {}
  confirm: 2
