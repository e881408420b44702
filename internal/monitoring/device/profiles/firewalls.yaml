name: fortigate
description: Fortinet FortiGate
system:
- under: 1.3.6.1.4.1.12356
  columns: {serial: 100.1.1.1.0, firmware: 101.4.1.1.0}
  values: {serial: serial, firmware: "match(firmware, `v([0-9.]+)`)"}
cpu:
- columns: {busy: 1.3.6.1.4.1.12356.101.4.1.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.101.4.1.4.0}
  values: {used_percent: used}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.12356.101.4.3.2.1
  columns: {name: 2, value: 3, state: 4}
  values: {celsius: "only(value, match(name, `(?i)temp|DTS|TMP`) && value > 0)", rpm: "only(value, match(name, `(?i)fan`) && value > 100)"}
  state:
    ok: {0: normal}
    critical: {1: the sensor is in alarm}
---
name: fortinet
description: Other Fortinet products
cpu:
- columns: {busy: 1.3.6.1.4.1.12356.103.2.1.1.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.105.1.6.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.106.4.1.2.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.107.2.1.5.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.112.1.4.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.113.1.4.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.118.3.1.2.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.12356.120.3.41.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.12356.103.2.1
  columns: {used: 2.0, total: 3.0}
  values: {used_percent: 100 * used / total}
- key: Memory
  under: 1.3.6.1.4.1.12356.106.4.1
  columns: {used: 3.0, total: 4.0}
  values: {used_percent: 100 * used / total}
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.105.1.7.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.107.2.1.7.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.112.1.5.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.113.1.5.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.118.3.1.3.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.12356.120.3.42.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.12356.120.3.44.0}
  values: {celsius: value}
---
name: check-point
description: Check Point Gaia
system:
- under: 1.3.6.1.4.1.2620.1.6
  columns: {model: 16.7.0, serial: 16.3.0, firmware: 4.1.0}
  values: {model: model, serial: serial, firmware: firmware}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.2620.1.6.7.8.1.1
  columns: {name: 2, value: 3, state: 6}
  when: state != 2
  values: {celsius: value}
  state:
    ok: {0: normal}
    critical: {1: out of range}
- key: "{name}"
  under: 1.3.6.1.4.1.2620.1.6.7.8.2.1
  columns: {name: 2, value: 3, state: 6}
  when: state != 2
  values: {rpm: value}
  state:
    ok: {0: normal}
    critical: {1: out of range}
- key: "Power {index}"
  under: 1.3.6.1.4.1.2620.1.6.7.9.1.1
  columns: {state: 2}
  state:
    ok: {up: up, present: present, ok: ok}
    critical: {down: down}
---
name: palo-alto
description: Palo Alto Networks
system:
- under: 1.3.6.1.4.1.25461.2.1.2
  columns: {model: 2.1.0, serial: 1.3.0, firmware: 1.1.0}
  values: {model: model, serial: serial, firmware: firmware}
---
name: sonicwall
description: SonicWall firewalls and SMA
system:
- under: 1.3.6.1.4.1.8741.2.1.1
  columns: {model: 1.0, serial: 2.0, firmware: 3.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.8741.1.3.1.3.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.8741.6.2.1.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.8741.1.3.1.4.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.8741.6.2.1.5.0}
  values: {used_percent: used}
---
name: screenos
description: Juniper ScreenOS
cpu:
- columns: {busy: 1.3.6.1.4.1.3224.16.1.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.3224.16.2
  columns: {used: 1.0, free: 2.0}
  values: {used_percent: 100 * used / (used + free)}
---
name: sophos
description: Sophos and Cyberoam firewalls
system:
- under: 1.3.6.1.4.1.2604.5.1.1
  columns: {model: 2.0, serial: 4.0, firmware: 3.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.21067.2.1.2.2.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.2604.5.1.2.5.2.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.21067.2.1.2.4.2.0}
  values: {used_percent: used}
---
name: forcepoint
description: Forcepoint NGFW
cpu:
- columns: {busy: 1.3.6.1.4.1.1369.5.2.1.11.1.1.3}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.47565.1.1.1.11.1.1.3}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.1369.5.2.1.11.2
  columns: {total: 4.0, used: 5.0}
  values: {used_percent: 100 * used / total}
- key: Memory
  under: 1.3.6.1.4.1.47565.1.1.1.11.2
  columns: {total: 4.0, used: 5.0}
  values: {used_percent: 100 * used / total}
---
name: hillstone
description: Hillstone StoneOS
system:
- under: 1.3.6.1.4.1.28557.2.2.1
  columns: {serial: 1.0, firmware: 2.0}
  values: {serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.28557.2.2.1.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.28557.2.2.1
  columns: {total: 4.0, used: 5.0}
  values: {used_percent: 100 * used / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.28557.2.28.1.2.1.3}
  values: {celsius: value}
---
name: firebrick
description: FireBrick
cpu:
- under: 1.3.6.1.4.1.24693.100.2.1.1
  columns: {busy: 2}
  when: 'match(index, `^5\.`)'
  values: {used_percent: busy / 100}
memory:
- key: Memory
  under: 1.3.6.1.4.1.24693.100.4.1
  columns: {total: 1, free: 2}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "{name} {index}"
  under: 1.3.6.1.4.1.24693.100.1.1.1
  columns: {kind: 2, name: 3, value: 4}
  when: "match(kind, `^Temperature`)"
  values: {celsius: value / 1000}
---
name: pulse-secure
description: Ivanti Connect Secure
cpu:
- columns: {busy: 1.3.6.1.4.1.12532.10.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.12532.11.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.12532.42.0}
  when: value > 0
  values: {celsius: value}
---
name: trellix
description: Trellix network security sensors
cpu:
- columns: {busy: 1.3.6.1.4.1.8962.2.1.3.1.1.5.1.1}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.8962.2.1.3.1.4.1.1.4}
  values: {used_percent: used}
---
name: arbor
description: Netscout Arbor
cpu:
- columns: {busy: 1.3.6.1.4.1.9694.1.5.2.4.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.9694.1.5.2.7.0}
  values: {used_percent: used}
