name: dell-idrac
description: Dell iDRAC
system:
- under: 1.3.6.1.4.1.674.10892.5.1
  columns: {model: 3.12.0, serial: 3.2.0, firmware: 1.8.0}
  values: {model: model, serial: serial, firmware: firmware}
sensors:
- key: System
  summary: true
  under: 1.3.6.1.4.1.674.10892.5.2
  columns: {state: 1.0}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: not critical}
    critical: {5: critical, 6: not recoverable}
- key: "{name}"
  under: 1.3.6.1.4.1.674.10892.5.4.700.20.1
  columns: {state: 5, value: 6, name: 8}
  when: "!(state < 3)"
  values: {celsius: value / 10}
  state:
    ok: {3: ok}
    warning: {4: above the warning limit, 7: below the warning limit}
    critical: {5: above the critical limit, 6: far above the critical limit, 8: below the critical limit, 9: far below the critical limit, 10: failed}
- key: "{name}"
  under: 1.3.6.1.4.1.674.10892.5.4.700.12.1
  columns: {state: 5, value: 6, name: 8}
  when: "!(state < 3)"
  values: {rpm: value}
  state:
    ok: {3: ok}
    warning: {4: above the warning limit, 7: below the warning limit}
    critical: {5: above the critical limit, 6: far above the critical limit, 8: below the critical limit, 9: far below the critical limit, 10: failed}
- key: "{name}"
  under: 1.3.6.1.4.1.674.10892.5.4.600.12.1
  columns: {state: 5, name: 8}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: not critical}
    critical: {5: critical, 6: not recoverable}
- key: "{name}"
  under: 1.3.6.1.4.1.674.10892.5.5.1.20.130.4.1
  columns: {name: 2, state: 24}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: not critical}
    critical: {5: critical, 6: not recoverable}
- key: "Virtual disk {name}"
  under: 1.3.6.1.4.1.674.10892.5.5.1.20.140.1.1
  columns: {name: 2, state: 20}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: not critical}
    critical: {5: critical, 6: not recoverable}
- key: "{name}"
  further: true
  under: 1.3.6.1.4.1.674.10892.5.4.600.30.1
  columns: {state: 5, name: 8}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: above the warning limit, 7: below the warning limit}
    critical: {5: above the critical limit, 6: far above the critical limit, 8: below the critical limit, 9: far below the critical limit, 10: failed}
---
name: dell-chassis
description: Dell MX chassis and SC storage
sensors:
- key: System
  under: 1.3.6.1.4.1.674.10892.6.2
  columns: {state: 1.0}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: not critical}
    critical: {5: critical, 6: not recoverable}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.674.10892.6.3.1.8.0}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.674.11000.2000.500.1.2.19.1.5}
  when: value > 0
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.12740.2.1.6.1.3}
  values: {celsius: value}
- key: "Disk {index}"
  under: 1.3.6.1.4.1.674.11000.2000.500.1.2.14.1
  columns: {state: 3}
  state:
    ok: {1: up}
    warning: {3: degraded}
    critical: {2: down}
- key: "Power {index}"
  under: 1.3.6.1.4.1.674.11000.2000.500.1.2.17.1
  columns: {state: 3}
  state:
    ok: {1: up}
    warning: {3: degraded}
    critical: {2: down}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.674.11000.2000.500.1.2.20.1
  columns: {state: 3}
  state:
    ok: {1: up}
    warning: {3: degraded}
    critical: {2: down}
- key: "Disk folder {index}"
  further: true
  summary: true
  columns: {state: 1.3.6.1.4.1.674.11000.2000.500.1.2.25.1.3}
  state:
    ok: {1: up}
    warning: {3: degraded}
    critical: {2: down}
---
name: hpe-ilo
description: HPE iLO and ProLiant
system:
- under: 1.3.6.1.4.1.232.2.2
  columns: {model: 4.2.0, serial: 2.1.0}
  values: {model: model, serial: serial}
memory:
- key: Memory
  under: 1.3.6.1.4.1.232.11.2.13
  columns: {total: 1.0, free: 2.0}
  when: free > 0
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: System health
  further: true
  summary: true
  columns: {state: 1.3.6.1.4.1.232.6.1.3.0}
  when: state != 1
  state:
    ok: {2: ok}
    warning: {3: degraded}
    critical: {4: failed}
- key: "Temperature {index}"
  under: 1.3.6.1.4.1.232.6.2.6.8.1
  columns: {value: 4, state: 6}
  when: value > 0 && state != 1
  values: {celsius: value}
  state:
    ok: {2: ok}
    warning: {3: degraded}
    critical: {4: failed}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.232.6.2.6.7.1
  columns: {state: 9}
  when: state != 1
  state:
    ok: {2: ok}
    warning: {3: degraded}
    critical: {4: failed}
- key: "Power {index}"
  under: 1.3.6.1.4.1.232.6.2.9.3.1
  columns: {state: 4}
  when: state != 1
  state:
    ok: {2: ok}
    warning: {3: degraded}
    critical: {4: failed}
- key: "Disk {index}"
  under: 1.3.6.1.4.1.232.3.2.5.1.1
  columns: {state: 37, value: 70}
  when: state != 1
  values: {celsius: "only(value, value > 0)"}
  state:
    ok: {2: ok}
    warning: {3: degraded}
    critical: {4: failed}
- key: "Logical drive {index}"
  under: 1.3.6.1.4.1.232.3.2.3.1.1
  columns: {state: 11}
  when: state != 1
  state:
    ok: {2: ok}
    warning: {3: degraded}
    critical: {4: failed}
- key: "Logical drive {index}"
  further: true
  under: 1.3.6.1.4.1.232.3.2.3.1.1
  columns: {state: 4, condition: 11}
  when: "!(condition > 1) && state != 1"
  state:
    ok: {2: ok, 12: expanding, 14: queued for expansion, 16: erasing, 18: initialising, 19: waiting for initialisation}
    warning: {4: not configured, 5: recovering, 6: ready for a rebuild, 7: rebuilding, 15: a path is degraded, 17: ready for a spare}
    critical: {3: failed, 8: wrong drive, 9: badly connected, 10: overheating, 11: shut down, 13: not available}
---
name: synology
description: Synology DSM
system:
- under: 1.3.6.1.4.1.6574.1.5
  columns: {model: 1.0, serial: 2.0, firmware: 3.0}
  values: {model: model, serial: serial, firmware: firmware}
sensors:
- key: System
  under: 1.3.6.1.4.1.6574.1
  columns: {state: 1.0, value: 2.0}
  values: {celsius: value}
  state:
    ok: {1: normal}
    critical: {2: failed}
- key: Power
  under: 1.3.6.1.4.1.6574.1
  columns: {state: 3.0}
  state:
    ok: {1: normal}
    critical: {2: failed}
- key: "Fan {index}"
  under: 1.3.6.1.4.1.6574.1
  columns: {state: 4}
  state:
    ok: {1: normal}
    critical: {2: failed}
- key: "{name}"
  under: 1.3.6.1.4.1.6574.2.1.1
  columns: {name: 2, state: 5, value: 6, health: 13}
  values: {celsius: "only(value, value > 0)"}
  state:
    of: first(only(10 + health, state < 4 && health > 1 && health < 5), state)
    ok: {1: normal, 2: initialised, 3: not initialised}
    warning: {12: its health has a warning}
    critical: {4: its system partition failed, 5: crashed, 13: its health is critical, 14: failing}
- key: "{name}"
  under: 1.3.6.1.4.1.6574.3.1.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal, 3: migrating, 4: expanding, 5: deleting, 6: creating, 7: synchronising, 8: checking parity, 13: scrubbing}
    warning: {2: repairing}
    critical: {11: degraded, 12: crashed}
---
name: qnap
description: QNAP QTS
system:
- under: 1.3.6.1.4.1.24681.1.2
  columns: {model: 12.0}
  values: {model: model}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.24681.1.2.6.0}
  values: {celsius: value}
- key: "{name}"
  under: 1.3.6.1.4.1.24681.1.2.11.1
  columns: {name: 2, value: 3, state: 4}
  values: {celsius: value}
  state:
    ok: {0: ready}
    critical: {-6: invalid, -9: read or write error}
    absent: {-5: no disk}
---
name: netapp
description: NetApp ONTAP
system:
- under: 1.3.6.1.4.1.789.1.1
  columns: {model: 5.0, serial: 9.0, firmware: 2.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.789.1.2.1.3.0}
  values: {used_percent: busy}
sensors:
- key: System
  under: 1.3.6.1.4.1.789.1.2.2
  columns: {state: 4.0}
  when: state > 2
  state:
    ok: {3: ok}
    warning: {4: not critical}
    critical: {5: critical, 6: not recoverable}
---
name: raid
description: Areca and Infortrend RAID systems
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.14752.1.3.2.1.10.1.3}
  values: {celsius: value}
- key: "Disk {index}"
  under: 1.3.6.1.4.1.14752.1.3.3.1.4.1
  columns: {state: 8}
  when: state
  state:
    of: 'state == "Failed"'
    ok: {0: not failed}
    critical: {1: failed}
- key: "{name}"
  under: 1.3.6.1.4.1.1714.1.1.9.1
  columns: {kind: 6, name: 8, value: 9}
  when: kind == 3
  values: {celsius: value / 10}
---
name: keyfactor
description: Keyfactor and PrimeKey appliances
sensors:
- key: Database
  columns: {state: 1.3.6.1.4.1.22408.1.4.1.3.1.1.0}
  state:
    ok: {0: ok}
    warning: {1: fault}
- key: EJBCA
  columns: {state: 1.3.6.1.4.1.22408.1.4.1.5.1.3.0}
  state:
    ok: {0: ok}
    warning: {1: fault}
- key: Luna HSM
  columns: {state: 1.3.6.1.4.1.22408.1.4.1.6.2.0}
  state:
    ok: {0: ok}
    warning: {1: fault}
---
name: openbsd
description: OpenBSD sensors
sensors:
- key: "{device} {name}"
  under: 1.3.6.1.4.1.30155.2.1.2.1
  columns: {name: 2, kind: 3, device: 4, value: 5}
  when: kind == 0
  values: {celsius: value}
---
name: oceanstor
description: Huawei OceanStor
sensors:
- key: "Disk {name}"
  further: true
  under: 1.3.6.1.4.1.34774.4.1.23.5.1.1
  columns: {state: 2, name: 4}
  when: state > 0
  state:
    ok: {1: normal}
    warning: {3: about to fail, 4: partly broken, 5: degraded, 9: inconsistent, 11: no input}
    critical: {2: fault}
- key: "Power {name}"
  further: true
  under: 1.3.6.1.4.1.34774.4.1.23.5.3.1
  columns: {state: 3, name: 2}
  when: state > 0
  state:
    ok: {1: normal}
    warning: {3: about to fail, 4: partly broken, 5: degraded, 9: inconsistent, 11: no input}
    critical: {2: fault}
- key: "Fan {name}"
  further: true
  under: 1.3.6.1.4.1.34774.4.1.23.5.4.1
  columns: {state: 3, name: 2}
  when: state > 0
  state:
    ok: {1: normal}
    warning: {3: about to fail, 4: partly broken, 5: degraded, 9: inconsistent, 11: no input}
    critical: {2: fault}
