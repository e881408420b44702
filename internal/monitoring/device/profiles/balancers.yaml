name: f5-big-ip
description: F5 BIG-IP
system:
- under: 1.3.6.1.4.1.3375.2.1
  columns: {model: 3.5.2.0, serial: 3.3.3.0, firmware: 4.2.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.3375.2.1.1.2.20.29.0}
  values: {used_percent: busy}
memory:
- key: TMM
  under: 1.3.6.1.4.1.3375.2.1.1.2.1
  columns: {total: 44.0, used: 45.0}
  values: {used_percent: 100 * used / total}
sensors:
- key: "Fan {index}"
  under: 1.3.6.1.4.1.3375.2.1.3.2.1.2.1
  columns: {state: 2, speed: 3}
  values: {rpm: speed}
  state:
    ok: {1: good}
    critical: {0: bad}
    absent: {2: not present}
- key: "Power {index}"
  under: 1.3.6.1.4.1.3375.2.1.3.2.2.2.1
  columns: {state: 2}
  state:
    ok: {1: good}
    critical: {0: bad}
    absent: {2: not present}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.3375.2.1.3.2.3.2.1.2}
  values: {celsius: value}
---
name: f5os
description: F5OS platforms
cpu:
- columns: {busy: 1.3.6.1.4.1.12276.1.2.1.1.2.1.4}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.12276.1.2.1.4.1.1
  columns: {total: 5, free: 6}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.12276.1.2.1.3.1.1.2}
  values: {celsius: value}
---
name: a10
description: A10 Thunder
system:
- under: 1.3.6.1.4.1.22610.2.4.1
  columns: {serial: 6.2.0, firmware: 1.1.0}
  values: {serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.22610.2.4.1.3.2.1.3}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.22610.2.4.1.2
  columns: {total: 1.0, used: 2.0}
  values: {used_percent: 100 * used / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.22610.2.4.1.5.1.0}
  when: value > 0
  values: {celsius: value}
---
name: netscaler
description: Citrix NetScaler
system:
- under: 1.3.6.1.4.1.5951.4.1.1
  columns: {model: 11.0, serial: 14.0, firmware: 1.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.5951.4.1.1.41.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.5951.4.1.1.41.2.0}
  values: {used_percent: used}
---
name: radware
description: Radware Alteon and DefensePro
cpu:
- columns: {busy: 1.3.6.1.4.1.1872.2.5.1.2.2.1.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.89.35.1.54.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.1872.2.5.1.2.8
  columns: {total: 1.0, free: 3.0}
  values: {used_percent: 100 - 100 * free / total}
