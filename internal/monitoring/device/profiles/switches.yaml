name: juniper
description: Juniper Junos
system:
- under: 1.3.6.1.4.1.2636.3.1
  columns: {model: 2.0, serial: 3.0}
  values: {model: model, serial: serial}
- columns: {text: 1.3.6.1.2.1.1.1.0}
  values: {firmware: "match(text, `JUNOS ([^ ,]+)`)"}
cpu:
- under: 1.3.6.1.4.1.2636.3.1.13.1
  columns: {busy: 8, memory: 15}
  when: memory > 0
  values: {used_percent: busy}
memory:
- key: "{name}"
  under: 1.3.6.1.4.1.2636.3.1.13.1
  columns: {name: 5, used: 11, memory: 15}
  when: memory > 0
  values: {used_percent: used}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.2636.3.1.13.1
  columns: {name: 5, state: 6, value: 7}
  when: state != 1 || value > 0
  values: {celsius: "only(value, value > 0)"}
  state:
    ok: {1: measured, 2: running, 3: ready, 7: standby}
    warning: {4: resetting, 5: running at full speed}
    critical: {6: down}
- key: Yellow alarm
  columns: {state: 1.3.6.1.4.1.2636.3.4.2.2.1.0}
  when: state != 1
  state:
    ok: {2: off}
    warning: {3: on}
- key: Red alarm
  columns: {state: 1.3.6.1.4.1.2636.3.4.2.3.1.0}
  when: state != 1
  state:
    ok: {2: off}
    critical: {3: on}
---
name: juniper-wireless
description: Juniper and Trapeze wireless controllers
cpu:
- columns: {busy: 1.3.6.1.4.1.14525.4.8.1.1.11.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.14525.4.8.1.1
  columns: {total: 6.0, used: 12.1.0}
  values: {used_percent: 100 * used / total}
---
name: huawei
description: Huawei VRP and SmartAX
cpu:
- under: 1.3.6.1.4.1.2011.5.25.31.1.1.1.1
  columns: {busy: 5, used: 7}
  when: used > 0
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.2011.2.6.7.1.1.2.1.5}
  values: {used_percent: busy}
memory:
- key: "{name}"
  under: 1.3.6.1.4.1.2011.5.25.31.1.1.1.1
  columns: {used: 7, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: used > 0
  values: {used_percent: used}
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.2011.2.6.7.1.1.2.1.6}
  values: {used_percent: used}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.2011.5.25.31.1.1.1.1
  columns: {value: 11, limit: 12, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: value > 0
  values: {celsius: value}
  limits: {warning: limit}
- key: "Transceiver {name}"
  under: 1.3.6.1.4.1.2011.5.25.31.1.1.3.1
  columns: {value: 5, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: value > 0
  values: {celsius: value}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.2011.5.25.31.1.1.10.1
  columns: {present: 6, state: 7}
  when: present != 2
  state:
    ok: {1: normal}
    critical: {2: abnormal}
- key: "Power {index}"
  under: 1.3.6.1.4.1.2011.5.25.31.1.1.18.1
  columns: {state: 6}
  when: state != 4
  state:
    ok: {1: supplying, 3: sleeping}
    absent: {2: not supplying}
- key: "Board {index}"
  columns: {value: 1.3.6.1.4.1.2011.2.6.7.1.1.2.1.10}
  values: {celsius: value}
---
name: comware
description: HPE Comware and H3C
cpu:
- under: 1.3.6.1.4.1.25506.2.6.1.1.1.1
  columns: {busy: 6, used: 8}
  when: used > 0
  values: {used_percent: busy}
memory:
- key: "{name} {index}"
  under: 1.3.6.1.4.1.25506.2.6.1.1.1.1
  columns: {used: 8, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: used > 0
  values: {used_percent: used}
sensors:
- key: "{name} {index}"
  under: 1.3.6.1.4.1.25506.2.6.1.1.1.1
  columns: {value: 12, limit: 13, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: value > 0
  values: {celsius: value}
  limits: {warning: limit}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.25506.8.35.9.1.1.1
  columns: {state: 2}
  when: state != 4
  state:
    ok: {1: active}
    critical: {2: inactive}
    absent: {3: not installed}
- key: "Power {index}"
  under: 1.3.6.1.4.1.25506.8.35.9.1.2.1
  columns: {state: 2}
  when: state != 4
  state:
    ok: {1: active}
    critical: {2: inactive}
    absent: {3: not installed}
---
name: procurve
description: HPE ProCurve and ArubaOS-Switch
system:
- under: 1.3.6.1.4.1.11.2
  columns: {serial: 36.1.1.2.9.0, firmware: 14.11.5.1.1.3.0}
  values: {serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.11.2.14.11.5.1.9.6.1.0}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.11.2.14.11.5.1.1.2.2.1.1
  columns: {total: 5, used: 7}
  values: {used_percent: 100 * used / total}
sensors:
- key: "{name} {index}"
  under: 1.3.6.1.4.1.11.2.14.11.1.2.6.1
  columns: {state: 4, name: 7}
  when: state != 1
  state:
    ok: {4: good}
    warning: {3: warning}
    critical: {2: bad}
    absent: {5: not present}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.11.2.14.11.1.2.8.1.1.3}
  values: {celsius: value}
---
name: aruba-cx
description: HPE Aruba AOS-CX
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.47196.4.1.1.3.22.1.0.1.1.4}
  values: {used_percent: used}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.47196.4.1.1.3.11.3.1.1
  columns: {name: 5, state: 6, value: 7}
  values: {celsius: value / 1000}
  state:
    ok: {normal: normal}
    warning: {min: too cold, max: too hot, low_critical: far too cold}
    critical: {critical: critical, emergency: emergency, fault: fault}
    absent: {uninitialized: not initialised}
- key: "Power {name}"
  under: 1.3.6.1.4.1.47196.4.1.1.3.11.2.1.1
  columns: {name: 3, state: 11}
  state:
    ok: {1: ok}
    critical: {4: output fault, 5: power-on fault}
    absent: {2: absent, 3: no input power}
- key: "Fan {name}"
  under: 1.3.6.1.4.1.47196.4.1.1.3.11.5.1.1
  columns: {name: 4, state: 5, speed: 8}
  values: {rpm: speed}
  state:
    ok: {ok: ok}
    critical: {fault: fault}
    absent: {empty: empty, uninitialized: not initialised}
---
name: aruba-wireless
description: HPE Aruba controllers, and HP MSM
system:
- under: 1.3.6.1.4.1.14823.2.2.1.1.1
  columns: {model: 2.0, serial: 12.0}
  values: {model: model, serial: serial}
cpu:
- columns: {busy: 1.3.6.1.4.1.14823.2.2.1.2.1.13.1.3}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.8744.5.21.1.1.5.0}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.14823.2.2.1.1.1.11.1
  columns: {total: 2, used: 3}
  values: {used_percent: 100 * used / total}
- key: Memory
  under: 1.3.6.1.4.1.8744.5.21.1.1
  columns: {total: 9.0, free: 10.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.14823.2.2.1.2.1.10.0}
  values: {celsius: value}
---
name: dell-n
description: Dell N-series and PowerConnect
system:
- under: 1.3.6.1.4.1.674.10895.5000.2.6132.1.1.1.1.1
  columns: {model: 3.0, serial: 4.0, firmware: 13.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- under: 1.3.6.1.4.1.674.10895.5000.2.6132.1.1.1.1.4
  columns: {text: 9.0, old: 4.0}
  values: {used_percent: 'match(first(text, old), `5 Secs \( *([0-9.]+)`)'}
memory:
- key: Memory
  under: 1.3.6.1.4.1.674.10895.5000.2.6132.1.1.1.1.4
  columns: {free: 1.0, total: 2.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.674.10895.5000.2.6132.1.1.43.1.8.1.5}
  when: value > 0
  values: {celsius: value}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.674.10895.5000.2.6132.1.1.43.1.6.1
  columns: {state: 3}
  state:
    ok: {2: operational}
    warning: {4: starting}
    critical: {3: failed, 7: incompatible}
    absent: {1: not present, 5: no power, 6: not powering}
- key: "Power {index}"
  under: 1.3.6.1.4.1.674.10895.5000.2.6132.1.1.43.1.7.1
  columns: {state: 3}
  state:
    ok: {2: operational}
    warning: {4: starting}
    critical: {3: failed, 7: incompatible}
    absent: {1: not present, 5: no power, 6: not powering}
---
name: fastpath
description: Broadcom FASTPATH, as in Quanta and Ubiquiti EdgeSwitch
system:
- under: 1.3.6.1.4.1.4413.1.1.1.1.1
  columns: {model: 3.0, serial: 4.0, firmware: 13.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- under: 1.3.6.1.4.1.4413.1.1.1.1.4
  columns: {text: 9.0, old: 4.0}
  values: {used_percent: 'match(first(text, old), `5 Secs \( *([0-9.]+)`)'}
memory:
- key: Memory
  under: 1.3.6.1.4.1.4413.1.1.1.1.4
  columns: {free: 1.0, total: 2.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.4413.1.1.43.1.8.1.5}
  when: value > 0
  values: {celsius: value}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.4413.1.1.43.1.6.1
  columns: {state: 3}
  state:
    ok: {2: operational}
    warning: {4: starting}
    critical: {3: failed, 7: incompatible}
    absent: {1: not present, 5: no power, 6: not powering}
- key: "Power {index}"
  under: 1.3.6.1.4.1.4413.1.1.43.1.7.1
  columns: {state: 3}
  state:
    ok: {2: operational}
    warning: {4: starting}
    critical: {3: failed, 7: incompatible}
    absent: {1: not present, 5: no power, 6: not powering}
---
name: netgear
description: Netgear managed switches
system:
- under: 1.3.6.1.4.1.4526.10.1.1.1
  columns: {model: 3.0, serial: 4.0, firmware: 13.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- under: 1.3.6.1.4.1.4526.10.1.1.4
  columns: {text: 9.0, old: 4.0}
  values: {used_percent: 'match(first(text, old), `5 Secs \( *([0-9.]+)`)'}
memory:
- key: Memory
  under: 1.3.6.1.4.1.4526.10.1.1.4
  columns: {free: 1.0, total: 2.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.4526.10.43.1.8.1.5}
  when: value > 0
  values: {celsius: value}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.4526.10.43.1.6.1
  columns: {state: 3}
  state:
    ok: {2: operational}
    warning: {4: starting}
    critical: {3: failed, 7: incompatible}
    absent: {1: not present, 5: no power, 6: not powering}
- key: "Power {index}"
  under: 1.3.6.1.4.1.4526.10.43.1.7.1
  columns: {state: 3}
  state:
    ok: {2: operational}
    warning: {4: starting}
    critical: {3: failed, 7: incompatible}
    absent: {1: not present, 5: no power, 6: not powering}
---
name: marvell
description: "Switches with Marvell software: older Dell PowerConnect, Eltex and others"
cpu:
- under: 1.3.6.1.4.1.89
  columns: {minute: 1.8.0, second: 1.7.0, five: 1.9.0}
  values: {used_percent: "first(minute, five, second)"}
sensors:
- key: "Fan {name}"
  under: 1.3.6.1.4.1.89.83.1.1.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 4: shut down, 6: not functioning}
    absent: {5: not present}
- key: "Power {name}"
  under: 1.3.6.1.4.1.89.83.1.2.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 4: shut down, 6: not functioning}
    absent: {5: not present}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.89.53.15.1.9}
  when: value > 0
  values: {celsius: value}
- key: "Transceiver {index}"
  under: 1.3.6.1.4.1.89.90.1.2.1
  columns: {value: 3}
  when: 'match(index, `\.5$`)'
  values: {celsius: value}
---
name: dell-os9
description: Dell OS9 and Force10
cpu:
- columns: {busy: 1.3.6.1.4.1.6027.3.26.1.4.4.1.4}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.6027.3.8.1.3.7.1.3}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.6027.3.10.1.2.9.1.3}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.6027.3.25.1.2.3.1.1}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.6027.3.26.1.4.4.1.6}
  values: {used_percent: used}
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.6027.3.8.1.3.7.1.6}
  values: {used_percent: used}
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.6027.3.10.1.2.9.1.5}
  values: {used_percent: used}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.6027.3.26.1.3.4.1.13}
  when: value > 0
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.6027.3.10.1.2.2.1.14}
  when: value > 0
  values: {celsius: value}
- key: "Power {index}"
  under: 1.3.6.1.4.1.6027.3.26.1.4.6.1
  columns: {state: 4}
  state:
    ok: {1: up}
    critical: {2: down}
    absent: {3: absent}
- key: "Fan tray {index}"
  under: 1.3.6.1.4.1.6027.3.26.1.4.7.1
  columns: {state: 4}
  state:
    ok: {1: up}
    critical: {2: down}
    absent: {3: absent}
---
name: dell-os10
description: Dell OS10
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.674.11000.5000.100.4.1.1.3.1.11}
  values: {celsius: value}
- key: "Power {index}"
  under: 1.3.6.1.4.1.674.11000.5000.100.4.1.2.1.1
  columns: {state: 4}
  state:
    ok: {1: up}
    warning: {3: testing}
    critical: {2: down, 7: down below, 8: failed}
    absent: {6: not present}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.674.11000.5000.100.4.1.2.3.1
  columns: {state: 7}
  state:
    ok: {1: up}
    warning: {3: testing}
    critical: {2: down, 7: down below, 8: failed}
    absent: {6: not present}
---
name: d-link
description: D-Link switches and access points
objects: [1.3.6.1.4.1.171]
system:
- under: 1.3.6.1.4.1.171.12.1.1
  columns: {serial: 12.0}
  values: {serial: serial}
cpu:
- columns: {busy: 1.3.6.1.4.1.171.12.1.1.6.1.0}
  values: {used_percent: busy}
- under: "{product}"
  columns: {busy: 5.1.3.0}
  values: {used_percent: busy / 100}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.171.12.1.1.9.1.4}
  values: {used_percent: used}
sensors:
- key: "Temperature {index}"
  under: 1.3.6.1.4.1.171.12.11.1.8.1
  columns: {value: 2, high: 3}
  values: {celsius: value}
  limits: {warning: high}
- key: "Power {index}"
  under: 1.3.6.1.4.1.171.12.11.1.6.1
  columns: {state: 3}
  when: state != 0
  state:
    ok: {3: working, 5: connected}
    warning: {1: low voltage, 2: overcurrent}
    critical: {4: failed}
    absent: {6: disconnected}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.171.12.11.1.7.1
  columns: {state: 3}
  when: state != 0
  state:
    ok: {1: working, 3: stopped while cool, 4: slow, 5: medium, 6: fast}
    critical: {2: failed}
---
name: zyxel
description: Zyxel switches, firewalls and access points
system:
- under: 1.3.6.1.4.1.890.1.15.3.1
  columns: {model: 11.0, serial: 12.0, firmware: 6.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.890.1.15.3.2.7.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.890.1.15.3.2.4.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.890.1.6.22.1.1.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.890.1.5.13.5.11.3.4.1.2}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.890.1.15.3.2.5.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.890.1.6.22.1.2.0}
  values: {used_percent: used}
sensors:
- key: "Temperature {name}"
  under: 1.3.6.1.4.1.890.1.15.3.26.1.2.1
  columns: {name: 2, value: 3, high: 6}
  values: {celsius: value}
  limits: {warning: high}
- key: "Fan {name}"
  under: 1.3.6.1.4.1.890.1.15.3.26.1.1.1
  columns: {name: 2, value: 3, low: 6}
  values: {rpm: value}
  limits: {low_critical: low}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.890.1.5.13.5.11.3.3.1.2}
  values: {celsius: value}
---
name: tp-link
description: TP-Link JetStream and Omada
system:
- under: 1.3.6.1.4.1.11863.6.1.1
  columns: {model: 5.0, serial: 8.0, firmware: 6.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.11863.6.4.1.1.1.1.2}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.11863.6.4.1.2.1.1.2}
  values: {used_percent: used}
---
name: edgecore
description: Edgecore, SMC and FS S3900
objects: [1.3.6.1.4.1.259, 1.3.6.1.4.1.202, 1.3.6.1.4.1.52642.2]
cpu:
- under: "{family}"
  columns: {busy: 1.39.2.1.0}
  values: {used_percent: busy}
- under: "{product}"
  columns: {busy: 1.39.2.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: "{family}"
  columns: {total: 1.39.3.1.0, free: 1.39.3.3.0}
  values: {used_percent: 100 - 100 * free / total}
- key: Memory
  under: "{product}"
  columns: {total: 1.39.3.1.0, free: 1.39.3.3.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "Temperature {index}"
  under: "{family}"
  columns: {value: 1.1.11.1.3}
  values: {celsius: value}
- key: "Temperature {index}"
  under: "{product}"
  columns: {value: 1.1.11.1.3}
  values: {celsius: value}
---
name: ruijie
description: Ruijie
cpu:
- columns: {busy: 1.3.6.1.4.1.4881.1.1.10.2.36.1.2.1.5}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.4881.1.1.10.2.35.1.2.1
  columns: {total: 6, used: 7}
  values: {used_percent: 100 * used / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.4881.1.1.10.2.1.1.44.1.5}
  when: value > 0
  values: {celsius: value}
- key: "Power {index}"
  columns: {state: 1.3.6.1.4.1.4881.1.1.10.2.1.1.41.1.3}
  when: state != 6
  state:
    ok: {4: normal}
    warning: {3: starting}
    critical: {5: abnormal}
    absent: {1: absent, 2: no power}
- key: "Fan {index}"
  columns: {state: 1.3.6.1.4.1.4881.1.1.10.2.1.1.43.1.4}
  when: state != 6
  state:
    ok: {4: normal}
    warning: {3: starting}
    critical: {5: abnormal}
    absent: {1: absent, 2: no power}
---
name: fs
description: FS data centre switches
cpu:
- columns: {busy: 1.3.6.1.4.1.52642.1.1.10.2.36.1.2.1.5}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.52642.1.1.9.2.0}
  values: {used_percent: busy}
- columns: {idle: 1.3.6.1.4.1.13464.1.2.1.1.2.11.0}
  values: {used_percent: 100 - idle}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.52642.1.1.10.2.35.1.2.1
  columns: {total: 6, used: 7}
  values: {used_percent: 100 * used / total}
- key: Memory
  under: 1.3.6.1.4.1.52642.1.1.1
  columns: {total: 5.0, used: 12.0}
  values: {used_percent: 100 * used / total}
- key: Memory
  under: 1.3.6.1.4.1.13464.1.2.1.1.2
  columns: {total: 12.0, free: 13.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.52642.1.1.10.2.1.1.44.1.5}
  when: value > 0
  values: {celsius: value}
- key: "Power {index}"
  columns: {state: 1.3.6.1.4.1.52642.1.1.10.2.1.1.41.1.3}
  when: state != 6
  state:
    ok: {4: normal}
    warning: {3: starting}
    critical: {5: abnormal}
    absent: {1: absent, 2: no power}
- key: "Fan {index}"
  columns: {state: 1.3.6.1.4.1.52642.1.1.10.2.1.1.43.1.4}
  when: state != 6
  state:
    ok: {4: normal}
    warning: {3: starting}
    critical: {5: abnormal}
    absent: {1: absent, 2: no power}
- key: "System {index}"
  columns: {value: 1.3.6.1.4.1.52642.1.37.1.3.1.4}
  values: {celsius: value}
---
name: extreme-exos
description: Extreme EXOS
cpu:
- columns: {busy: 1.3.6.1.4.1.1916.1.32.1.2.0}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.1916.1.32.2.2.1
  columns: {total: 2, free: 3}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.1916.1.1.1.8.0}
  values: {celsius: value}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.1916.1.1.1.9.1
  columns: {state: 2, speed: 4}
  values: {rpm: speed}
  state:
    ok: {1: running}
    critical: {2: failed}
- key: "Power {index}"
  under: 1.3.6.1.4.1.1916.1.1.1.27.1
  columns: {state: 2}
  state:
    ok: {2: ok}
    critical: {3: failed}
    absent: {1: not present, 4: no input power}
---
name: extreme-voss
description: Extreme VOSS
cpu:
- columns: {busy: 1.3.6.1.4.1.2272.1.85.10.1.1.3}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.2272.1.85.10.1.1
  columns: {used: 6, free: 7}
  values: {used_percent: 100 * used / (used + free)}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.2272.1.212.1.0}
  when: value > 0
  values: {celsius: value}
- key: "Power {index}"
  under: 1.3.6.1.4.1.2272.1.4.8.1.1
  columns: {state: 2}
  when: state != 1
  state:
    ok: {3: up}
    critical: {4: down}
    absent: {2: empty}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.2272.1.101.1.1.4.1
  columns: {state: 4}
  when: state != 1
  state:
    ok: {2: up}
    critical: {3: down}
    absent: {4: not present}
---
name: extreme-ers
description: Extreme, Avaya and Nortel ERS
cpu:
- columns: {busy: 1.3.6.1.4.1.45.1.6.3.8.1.1.6}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.45.1.6.3.8.1.1
  columns: {total: 12, free: 13}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.45.1.6.3.7.1.1.5}
  values: {celsius: value / 2}
---
name: enterasys
description: Enterasys
cpu:
- columns: {busy: 1.3.6.1.4.1.5624.1.2.49.1.1.1.1.4}
  values: {used_percent: busy / 10}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.5624.1.2.49.1.3.1.1
  columns: {total: 4, free: 5}
  when: 'match(index, `^\d+\.2\.`)'
  values: {used_percent: 100 - 100 * free / total}
---
name: brocade
description: Brocade Fabric OS and Network OS
system:
- under: 1.3.6.1.4.1.1588.2.1.1.1.1
  columns: {serial: 10.0, firmware: 6.0}
  values: {serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.1588.2.1.1.1.26.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.1588.2.1.1.1.26.6.0}
  values: {used_percent: used}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.1588.2.1.1.1.1.22.1
  columns: {kind: 2, state: 3, value: 4, name: 5}
  when: state != 1
  values: {celsius: "only(value, kind == 1)", rpm: "only(value, kind == 2)"}
  state:
    ok: {4: nominal}
    warning: {3: below the minimum, 5: above the maximum}
    critical: {2: faulty}
    absent: {6: absent}
---
name: ruckus-icx
description: Ruckus ICX and Foundry
cpu:
- columns: {busy: 1.3.6.1.4.1.1991.1.1.2.1.52.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.1991.1.1.2.1.53.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.1991.1.1.1.1.18.0}
  values: {celsius: value / 2}
- key: "Power {index}"
  under: 1.3.6.1.4.1.1991.1.1.1.2.1.1
  columns: {state: 3}
  when: state != 1
  state:
    ok: {2: normal}
    critical: {3: failed}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.1991.1.1.1.3.1.1
  columns: {state: 3}
  when: state != 1
  state:
    ok: {2: normal}
    critical: {3: failed}
---
name: mikrotik
description: MikroTik RouterOS and SwOS
system:
- under: 1.3.6.1.4.1.14988.1.1
  columns: {serial: 7.3.0, firmware: 4.4.0}
  values: {serial: serial, firmware: firmware}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.14988.1.1.3.100.1
  columns: {name: 2, value: 3, unit: 4}
  when: unit != 6
  values: {celsius: "only(value, unit == 1)", rpm: "only(value, unit == 2)", volts: "only(value / 10, unit == 3)", watts: "only(value / 10, unit == 5)"}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.14988.1.1.3.10.0}
  values: {celsius: value / 10}
- key: Processor
  columns: {value: 1.3.6.1.4.1.14988.1.1.3.11.0}
  values: {celsius: value / 10}
- key: "Transceiver {name}"
  under: 1.3.6.1.4.1.14988.1.1.19.1.1
  columns: {name: 2, value: 6}
  values: {celsius: value}
---
name: datacom
description: Datacom
cpu:
- columns: {busy: 1.3.6.1.4.1.3709.3.6.4.1.2.1.4}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.3709.3.5.201.1.1.10.0}
  values: {used_percent: busy / 100}
memory:
- key: Memory
  under: 1.3.6.1.4.1.3709.3.6.4.2.2.1
  columns: {total: 2, used: 3}
  values: {used_percent: 100 * used / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.3709.3.5.201.1.1.2.1.12}
  values: {celsius: value}
---
name: eltex
description: Eltex
cpu:
- columns: {busy: 1.3.6.1.4.1.35265.1.139.6.1.1.2.2.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.35265.1.22.1.10.4.0}
  values: {used_percent: busy / 10}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.35265.1.23.1.11.1.1.1
  columns: {total: 2, free: 3}
  values: {used_percent: 100 - 100 * free / total}
- key: Memory
  columns: {used: 1.3.6.1.4.1.2076.81.1.73.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.2076.81.1.66.0}
  values: {celsius: value}
---
name: qtech-snr
description: QTECH, SNR and DCN
cpu:
- columns: {busy: 1.3.6.1.4.1.27514.100.1.11.10.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.6339.100.1.11.10.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.40418.7.100.1.8.1.11}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.27514.100.1.11
  columns: {total: 6.0, used: 7.0}
  values: {used_percent: 100 * used / total}
- key: "Memory {index}"
  under: 1.3.6.1.4.1.40418.7.100.1.8.1
  columns: {total: 7, used: 8}
  values: {used_percent: 100 * used / total}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.40418.7.100.1.8.1.10}
  values: {celsius: value}
- key: "Probe {index}"
  columns: {value: 1.3.6.1.4.1.40418.2.6.1.30.1.1.3}
  values: {celsius: value}
---
name: bdcom
description: BDCOM and PBN
cpu:
- columns: {busy: 1.3.6.1.4.1.3320.3.6.10.1.11}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.11606.10.9.109.1.1.1.1.5}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.3320.3.6.10.1.12}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.11606.10.9.48.1.0}
  values: {used_percent: used}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.3320.3.6.10.1.13}
  when: value > 0
  values: {celsius: value}
---
name: pica8
description: Pica8 PicOS
cpu:
- columns: {busy: 1.3.6.1.4.1.35098.1.1.0}
  values: {used_percent: busy}
---
name: maipu
description: Maipu
cpu:
- columns: {busy: 1.3.6.1.4.1.5651.3.20.1.1.3.5.1.10}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.5651.3.20.1.1.1.9.0}
  values: {used_percent: used}
---
name: lancom
description: LANCOM
cpu:
- columns: {busy: 1.3.6.1.4.1.2356.11.1.47.9.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.2356.13.1.47
  columns: {total: 4.0, free: 5.0}
  values: {used_percent: 100 - 100 * free / total}
- key: Memory
  under: 1.3.6.1.4.1.2356.11.1.47
  columns: {total: 4.0, free: 5.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.2356.100.1.1.1.1.6.1.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.2356.11.1.47.20.0}
  values: {celsius: value}
