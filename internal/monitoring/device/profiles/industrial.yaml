name: moxa
description: Moxa switches and access points
objects: [1.3.6.1.4.1.8691]
system:
- under: "{product}"
  columns: {model: 1.2.0, firmware: 1.4.0, serial: 1.78.0}
  values: {model: model, firmware: firmware, serial: serial}
cpu:
- under: "{product}"
  columns: {busy: 1.54.0}
  values: {used_percent: busy}
- under: "{product}"
  columns: {busy: 1.11.25.1.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.8691.602.1.3.2.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: "{product}"
  columns: {total: 1.56.0, used: 1.58.0}
  values: {used_percent: 100 * used / total}
- key: Memory
  under: "{product}"
  columns: {total: 1.11.25.2.0, used: 1.11.25.3.0}
  values: {used_percent: 100 * used / total}
- key: Memory
  columns: {used: 1.3.6.1.4.1.8691.602.1.3.2.3.0}
  values: {used_percent: used}
sensors:
- key: Power input 1
  under: "{product}"
  columns: {state: 1.10.1.0}
  state:
    ok: {1: present}
    warning: {0: no power}
- key: Power input 2
  under: "{product}"
  columns: {state: 1.10.2.0}
  state:
    ok: {1: present}
    warning: {0: no power}
- key: "Transceiver {index}"
  under: "{product}"
  columns: {value: 1.10.11.1.5}
  values: {celsius: value}
- key: "Transceiver {index}"
  under: "{product}"
  columns: {value: 1.10.7.1.3}
  values: {celsius: value}
- key: "Transceiver {index}"
  columns: {value: 1.3.6.1.4.1.8691.603.5.3.2.1.1.1.5}
  values: {celsius: value}
---
name: scalance
description: Siemens SCALANCE
cpu:
- columns: {busy: 1.3.6.1.4.1.4329.20.1.1.1.1.79.3.1.13.0}
  values: {used_percent: busy}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.4329.20.1.1.1.1.79.7.1.16.0}
  values: {celsius: value}
---
name: hirschmann
description: Hirschmann
cpu:
- columns: {busy: 1.3.6.1.4.1.248.14.2.15.2.1.0}
  values: {used_percent: busy}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.248.14.2.5.1.0}
  values: {celsius: value}
- key: "Power {index}"
  under: 1.3.6.1.4.1.248.14.1.2.1
  columns: {state: 3}
  when: state != 4
  state:
    ok: {1: ok}
    critical: {2: failed}
    absent: {3: not installed}
---
name: advantech
description: Advantech switches and routers
cpu:
- columns: {busy: 1.3.6.1.4.1.30140.3.6.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.30140.3
  columns: {used: 8.0, total: 10.0}
  values: {used_percent: 100 * used / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.30140.3.3.0}
  values: {celsius: value}
- key: "Transceiver {index}"
  columns: {value: 1.3.6.1.4.1.10297.202.7000.2.5.2.1.2}
  values: {celsius: value}
- key: "PoE {index}"
  columns: {value: 1.3.6.1.4.1.10297.202.7000.7.3.3.1.5}
  values: {celsius: value}
---
name: teltonika
description: Teltonika routers
system:
- under: 1.3.6.1.4.1.48690.1
  columns: {serial: 1.0, model: 3.0, firmware: 6.0}
  values: {serial: serial, model: model, firmware: firmware}
sensors:
- key: Modem
  columns: {value: 1.3.6.1.4.1.48690.2.9.0}
  values: {celsius: value / 10}
- key: "Modem {index}"
  columns: {value: 1.3.6.1.4.1.48690.2.2.1.17}
  values: {celsius: value / 10}
---
name: sixnet
description: Red Lion and Sixnet switches
sensors:
- key: Power input 1
  columns: {state: 1.3.6.1.4.1.20540.2.1.1.1.0}
  state:
    ok: {1: present}
    warning: {0: no power}
- key: Power input 2
  columns: {state: 1.3.6.1.4.1.20540.2.1.1.2.0}
  state:
    ok: {1: present}
    warning: {0: no power}
