name: symmetricom
description: Microchip and Symmetricom time servers
sensors:
- key: Hardware clock
  columns: {state: 1.3.6.1.4.1.9070.1.2.3.1.5.1.2.1.0}
  state:
    ok: {good: synchronised}
    critical: {bad: not synchronised}
---
name: nokia
description: Nokia SR OS, SR Linux, ISAM and 1830
cpu:
- columns: {busy: 1.3.6.1.4.1.6527.3.1.2.1.1.1.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.637.61.1.9.29.1.1.4}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.6527.3.1.2.1.1
  columns: {used: 9.0, free: 10.0, pool: 11.0}
  values: {used_percent: "100 * first(pool, used) / (first(pool, used) + free)"}
- key: "Memory {index}"
  under: 1.3.6.1.4.1.637.61.1.9.29.2.1
  columns: {total: 1, used: 2}
  values: {used_percent: 100 * used / total}
sensors:
- key: "{name} {index}"
  under: 1.3.6.1.4.1.6527.3.1.2.2.1.8.1
  columns: {name: 8, value: 18}
  when: value > 0
  values: {celsius: value}
- key: "{name} {index} alarm"
  under: 1.3.6.1.4.1.6527.3.1.2.2.1.8.1
  columns: {name: 8, state: 24}
  when: state != 0
  state:
    ok: {2: none}
    warning: {1: an alarm is active}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.637.61.1.23.10.1.2}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.7483.2.2.3.1.2.1.2.1.13}
  when: value > 0
  values: {celsius: value}
- key: "Critical alarm lamp {index}"
  columns: {colour: 1.3.6.1.4.1.7483.2.2.5.3.2.1.3.1.10}
  when: colour
  state:
    of: colour == 3
    ok: {0: not lit}
    critical: {1: red}
- key: "Board {index}"
  further: true
  columns: {state: 1.3.6.1.4.1.637.61.1.23.3.1.7}
  when: state != 5
  state:
    ok: {1: no error, 6: waiting for software, 21: downloading}
    warning: {2: wrong type, 12: invalid parameter, 13: too hot, 15: in defence, 16: not licensed, 19: wrong slot, 255: unknown error}
    critical: {7: boot failed, 8: download failed, 9: connection failed, 10: configuration failed, 11: reset protection, 14: shut down by heat, 17: power failed, 18: UPS failed}
    absent: {3: missing, 4: not installed}
---
name: fiberhome
description: FiberHome
cpu:
- columns: {busy: 1.3.6.1.4.1.5875.800.3.9.8.1.1.5}
  values: {used_percent: busy / 100}
- columns: {busy: 1.3.6.1.4.1.3807.1.8012.1.4.1.1.2}
  values: {used_percent: busy / 100}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.5875.800.3.9.8.1.1.6}
  values: {used_percent: used / 100}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.5875.800.3.9.4.5.0}
  values: {celsius: value}
- key: "Power {index}"
  under: 1.3.6.1.4.1.5875.800.3.60.1.1
  columns: {state: 2}
  state:
    ok: {1: normal}
    critical: {3: fault}
    absent: {2: absent}
---
name: adva
description: Adtran and ADVA
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.2544.1.14.2.1.13.0}
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.2544.1.12.3.1.25.1.6}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.2544.1.12.3.1.57.1.6}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.629.1.50.11.1.13.1.0}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.629.200.6.1.1.15}
  values: {celsius: value}
---
name: ciena
description: Ciena
sensors:
- key: "Transceiver {index}"
  columns: {value: 1.3.6.1.4.1.1271.2.1.9.1.1.1.1.3}
  when: value > 0
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.1271.4.1.1.1.1.1.1.29}
  values: {celsius: value}
---
name: infinera
description: Infinera
cpu:
- columns: {busy: 1.3.6.1.4.1.8708.2.71.2.2.1.1.3}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  columns: {used: 1.3.6.1.4.1.8708.2.71.2.3.1.1.6}
  values: {used_percent: used}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.8708.2.11.2.2.1.1.11}
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.42229.1.2.3.1.1.1.3}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.21296.2.2.2.1.13.1.1.9}
  values: {celsius: value}
---
name: ericsson
description: Ericsson routers
cpu:
- columns: {busy: 1.3.6.1.4.1.193.218.2.6.1.6.0}
  values: {used_percent: busy}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.193.218.2.4.1.6.1.3}
  values: {celsius: value}
---
name: viptela
description: Cisco SD-WAN vEdge
cpu:
- columns: {idle: 1.3.6.1.4.1.41916.11.1.16.0}
  values: {used_percent: 100 - idle}
memory:
- key: Memory
  under: 1.3.6.1.4.1.41916.11.1
  columns: {total: 17.0, used: 18.0}
  values: {used_percent: 100 * used / total}
---
name: oneaccess
description: Ekinops OneAccess
cpu:
- columns: {busy: 1.3.6.1.4.1.13191.10.3.3.1.2.3.1.3}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.13191.10.3.3.1.1.4.0}
  values: {used_percent: used}
---
name: patton
description: Patton SmartNode
cpu:
- columns: {busy: 1.3.6.1.4.1.1768.100.70.10.2.1.2}
  values: {used_percent: busy}
memory:
- key: "{name}"
  under: 1.3.6.1.4.1.1768.100.70.20.2.1
  columns: {used: 3, free: 4, name: 1}
  values: {used_percent: 100 * used / (used + free)}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.1768.100.70.30.2.1.2}
  values: {celsius: value}
---
name: zhone
description: DZS and Zhone
cpu:
- columns: {busy: 1.3.6.1.4.1.5504.3.3.3.1.5}
  values: {used_percent: busy}
memory:
- key: "Memory {index}"
  under: 1.3.6.1.4.1.5504.3.3.3.1
  columns: {free: 2, total: 3}
  values: {used_percent: 100 - 100 * free / total}
---
name: benu
description: Benu Networks
cpu:
- columns: {busy: 1.3.6.1.4.1.39406.1.5.1.8.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.39406.1.5.1
  columns: {total: 2.0, used: 3.0}
  values: {used_percent: 100 * used / total}
---
name: arris
description: CommScope and Arris
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.1166.1.31.3.2.2.1.0}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.4998.1.1.10.1.4.2.1.29}
  values: {celsius: value}
- key: Hardware
  columns: {state: 1.3.6.1.4.1.1166.1.31.100.8000.0}
  when: state != 2
  state:
    ok: {1: no alarm}
    warning: {3: warning, 4: minor alarm}
    critical: {5: major alarm, 6: critical alarm}
- key: Fans
  columns: {state: 1.3.6.1.4.1.1166.1.31.100.8003.0}
  when: state != 2
  state:
    ok: {1: no alarm}
    warning: {3: warning, 4: minor alarm}
    critical: {5: major alarm, 6: critical alarm}
- key: Power
  columns: {state: 1.3.6.1.4.1.1166.1.31.100.8004.0}
  when: state != 2
  state:
    ok: {1: no alarm}
    warning: {3: warning, 4: minor alarm}
    critical: {5: major alarm, 6: critical alarm}
---
name: teleste
description: Teleste
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.3715.99.2.2.1.1.3}
  values: {celsius: value / 10}
---
name: optical-amplifier
description: "Optical amplifiers and transport: NSCRTV, MPB, Lambdatrail and Pan Dacom"
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.17409.1.3.3.2.2.1.12}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.4464.2.2.8.2.5.0}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.35616.2.1.1.1.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.35616.5.2.1.0}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.3652.3.4.1.6.1.16}
  when: value > 0
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.3652.3.3.1.8.1.9}
  when: value > 0
  values: {celsius: value}
