name: yamaha
description: Yamaha RTX, NVR and FWX routers
objects: [1.3.6.1.4.1.1182]
system:
- columns: {text: 1.3.6.1.2.1.1.1.0}
  values: {model: 'match(text, `^(\S+) `)', firmware: 'match(text, `Rev\.([\d.]+)`)'}
cpu:
- columns: {busy: 1.3.6.1.4.1.1182.2.1.6.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.1182.2.1.4.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.1182.2.1.15.0}
  values: {celsius: value}
---
name: nec-ix
description: NEC UNIVERGE IX routers
objects: [1.3.6.1.4.1.119]
system:
- columns: {text: 1.3.6.1.2.1.1.1.0}
  values: {model: 'match(text, `\bIX\d+`)', firmware: 'match(text, `Version ([\d.]+)`)'}
cpu:
- columns: {busy: 1.3.6.1.4.1.119.2.3.84.2.5.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.119.2.3.84.2.6.2.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.119.2.3.84.2.1.1.0}
  values: {celsius: value}
- key: Voltage
  columns: {value: 1.3.6.1.4.1.119.2.3.84.2.2.0}
  values: {volts: value / 1000}
---
name: allied-telesis
description: Allied Telesis AlliedWare Plus
cpu:
- columns: {busy: 1.3.6.1.4.1.207.8.4.4.3.3.8.1.4}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.207.8.4.4.3.3.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {free: 1.3.6.1.4.1.207.8.4.4.3.7.1.0}
  values: {used_percent: 100 - free}
sensors:
- key: "{name} {index}"
  under: 1.3.6.1.4.1.207.8.4.4.3.12.1.1
  columns: {name: 4, speed: 5, state: 7}
  values: {rpm: speed}
  state:
    ok: {2: good}
    critical: {1: failed}
- key: "{name} {index}"
  under: 1.3.6.1.4.1.207.8.4.4.3.12.2.1
  columns: {name: 4, value: 5, state: 8}
  values: {volts: value / 1000}
  state:
    ok: {2: in range}
    critical: {1: out of range}
- key: "{name} {index}"
  under: 1.3.6.1.4.1.207.8.4.4.3.12.3.1
  columns: {name: 4, value: 5, state: 7}
  values: {celsius: value}
  state:
    ok: {2: in range}
    critical: {1: out of range}
- key: "{name} {index}"
  under: 1.3.6.1.4.1.207.8.4.4.3.12.4.2.1
  columns: {name: 5, state: 6}
  state:
    ok: {2: good}
    critical: {1: failed}
    absent: {3: not powered}
