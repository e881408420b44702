name: net-snmp
description: Net-SNMP on Linux and BSD (UCD-SNMP-MIB, LM-SENSORS-MIB)
fallback: true
cpu:
# Agents that do not compute these report three zeros.
- under: 1.3.6.1.4.1.2021.11
  columns: {user: 9.0, system: 10.0, idle: 11.0}
  when: "first(user + system + idle, idle) > 0"
  values: {used_percent: 100 - idle}
memory:
- key: Memory
  under: 1.3.6.1.4.1.2021.4
  columns: {total: 5.0, free: 6.0, buffers: 14.0, cached: 15.0, available: 27.0}
  values: {used_percent: "100 - 100 * first(only(available, available > 0), free + first(buffers, 0) + first(cached, 0)) / total"}
sensors:
- key: "{name}"
  under: 1.3.6.1.4.1.2021.13.16.2.1
  columns: {name: 2, value: 3}
  when: value > 0
  values: {celsius: value / 1000}
- key: "{name}"
  under: 1.3.6.1.4.1.2021.13.16.3.1
  columns: {name: 2, value: 3}
  values: {rpm: value}
---
name: host-resources
description: Processors of servers and many appliances (HOST-RESOURCES-MIB)
fallback: true
cpu:
- columns: {busy: 1.3.6.1.2.1.25.3.3.1.2}
  values: {used_percent: busy}
---
name: storage-table
description: Memory of Windows and many appliances (HOST-RESOURCES-MIB)
fallback: true
memory:
# Net-SNMP and Arista count buffers and cache as used, and list them in rows of their own.
- key: "{name}"
  under: 1.3.6.1.2.1.25.2.3.1
  columns: {kind: 2, name: 3, size: 5, used: 6}
  when: '(kind == ".1.3.6.1.2.1.25.2.1.2" || name == "Real Memory") && !match(name, `Buffers|Cache`) && !(index == 2 && name[1] == "Physical memory")'
  values: {used_percent: '100 * first(only(used - used[6] - used[7], name[7] == "Cached memory" && used >= used[6] + used[7]), only(used - used[2] - used[3], name[3] == "RAM (Cache)"), used) / size'}
---
name: entity
description: Inventory and sensors of modular devices (ENTITY-MIB, ENTITY-SENSOR-MIB, ENTITY-STATE-MIB)
fallback: true
system:
- under: 1.3.6.1.2.1.47.1.1.1.1
  columns: {class: 5, software: 10, serial: 11, model: 13}
  when: class == 3
  values: {model: model, serial: serial, firmware: software}
- under: 1.3.6.1.2.1.47.1.1.1.1
  columns: {software: 10.1, serial: 11.1, model: 13.1}
  values: {model: model, serial: serial, firmware: software}
sensors:
- key: "{name}"
  under: 1.3.6.1.2.1.99.1.1.1
  columns: {kind: 1, scale: 2, precision: 3, value: 4, state: 5, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: state != 2 && (kind == 8 || kind == 9 || kind == 10)
  values: {celsius: "only(value * pow(10, 3 * (scale - 9) - precision), kind == 8 && state != 3)", humidity_percent: "only(value * pow(10, 3 * (scale - 9) - precision), kind == 9 && state != 3)", rpm: "only(value * pow(10, 3 * (scale - 9) - precision), kind == 10 && state != 3)"}
  state:
    ok: {1: ok}
    warning: {3: not operational}
- key: "{name} state"
  columns: {state: 1.3.6.1.2.1.131.1.1.1.3, class: 1.3.6.1.2.1.47.1.1.1.1.5, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: (class == 6 || class == 7) && state != 1
  state:
    ok: {3: enabled}
    warning: {4: testing}
    absent: {2: disabled}
- key: "{name}"
  further: true
  columns: {state: 1.3.6.1.2.1.99.1.1.1.5, kind: 1.3.6.1.2.1.99.1.1.1.1, class: 1.3.6.1.2.1.47.1.1.1.1.5, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: (class == 6 || class == 7) && state != 2 && !(kind == 8 || kind == 9 || kind == 10)
  state:
    ok: {1: ok}
    warning: {3: not operational}
---
name: ups
description: Uninterruptible power supplies (UPS-MIB)
fallback: true
system:
- under: 1.3.6.1.2.1.33.1.1
  columns: {model: 2.0, firmware: 3.0}
  values: {model: model, firmware: firmware}
sensors:
- key: Battery
  under: 1.3.6.1.2.1.33.1.2
  columns: {state: 1.0, minutes: 3.0, charge: 4.0, temperature: 7.0}
  when: state != 1
  values: {runtime_minutes: minutes, charge_percent: charge, celsius: temperature}
  state:
    ok: {2: normal}
    critical: {3: low, 4: depleted}
- key: Output source
  under: 1.3.6.1.2.1.33.1.4
  columns: {state: 1.0, test: 1.3.6.1.2.1.33.1.7.3.0, input: 1.3.6.1.2.1.33.1.3.3.1.3, minutes: 1.3.6.1.2.1.33.1.2.3.0, charge: 1.3.6.1.2.1.33.1.2.4.0}
  when: state != 1
  state:
    of: first(only("test", state == 5 && test == 5 && !(input[1] < 50)), state)
    ok: {3: normal, 6: boosting, 7: reducing, test: battery test}
    warning: {4: on bypass}
    critical: {2: no output, 5: on battery}
    on_battery: 5
    battery_test: test
    detail: {charge_percent: charge, runtime_minutes: minutes}
- key: "Output {index}"
  under: 1.3.6.1.2.1.33.1.4.4.1
  columns: {volts: 2, load: 5}
  values: {volts: volts, load_percent: load}
- key: "Input {index}"
  under: 1.3.6.1.2.1.33.1.3.3.1
  columns: {frequency: 2, volts: 3}
  values: {volts: volts, hertz: frequency / 10}
# The rows of the alarm table, by upsWellKnownAlarms. The battery and the output source above show the others.
- key: Battery alarm
  further: true
  columns: &alarms {alarms: 1.3.6.1.2.1.33.1.6.1.0, raised: 1.3.6.1.2.1.33.1.6.2.1.2}
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.1"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.1, ok: {0: none}, warning: {1: a battery must be replaced}}
- key: Depleted battery alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.4"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.4, ok: {0: none}, critical: {1: the battery cannot sustain the load}}
- key: Temperature alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.5"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.5, ok: {0: none}, critical: {1: the temperature is out of range}}
- key: Output alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.7"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.7, ok: {0: none}, critical: {1: the output is out of tolerance}}
- key: Overload alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.8"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.8, ok: {0: none}, critical: {1: the UPS is overloaded}}
- key: Bypass alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.10"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.10, ok: {0: none}, critical: {1: the bypass is out of tolerance}}
- key: Charger alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.13"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.13, ok: {0: none}, critical: {1: the charger has failed}}
- key: Fan alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.16"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.16, ok: {0: none}, warning: {1: a fan has failed}}
- key: Fuse alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.17"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.17, ok: {0: none}, critical: {1: a fuse has failed}}
- key: General alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.18"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.18, ok: {0: none}, critical: {1: the UPS has a general fault}}
- key: Diagnostic alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.19"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.19, ok: {0: none}, critical: {1: the last diagnostic test failed}}
- key: Communication alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.20"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.20, ok: {0: none}, critical: {1: the network card has lost the UPS}}
- key: Shutdown alarm
  further: true
  columns: *alarms
  state: {of: 'only(has(raised, "1.3.6.1.2.1.33.1.6.3.23"), alarms >= 0)', part: 1.3.6.1.2.1.33.1.6.3.23, ok: {0: none}, critical: {1: the UPS is about to turn off its load}}
- key: Alarms
  summary: true
  under: 1.3.6.1.2.1.33.1.6
  columns: {alarms: 1.0, source: 1.3.6.1.2.1.33.1.4.1.0, test: 1.3.6.1.2.1.33.1.7.3.0}
  when: alarms >= 0
  state:
    # Running on battery comes with the alarm of a bad input, and a test is an alarm too, as is the battery that it drains.
    of: alarms > 2 * (source == 5) + (test == 5) + (test == 5 && source == 5)
    ok: {0: none}
    warning: {1: the UPS reports an alarm}
- key: Self-test
  further: true
  columns: {state: 1.3.6.1.2.1.33.1.7.3.0}
  when: state != 6
  state:
    ok: {1: passed, 4: aborted, 5: in progress}
    warning: {2: the last self-test gave a warning, 3: the last self-test failed}
---
name: printer
description: Printers and their supplies (Printer-MIB)
fallback: true
system:
- columns: {serial: 1.3.6.1.2.1.43.5.1.1.17.1, model: 1.3.6.1.2.1.25.3.2.1.3.1}
  when: serial
  values: {model: model, serial: serial}
sensors:
# The level of a receptacle is the space that is left. -3 means that some is, and another negative level that it is unknown.
- key: "{name}"
  under: 1.3.6.1.2.1.43.11.1.1
  columns: {class: 4, name: 6, capacity: 8, level: 9}
  when: level >= -3
  values: {level_percent: "only(100 * level / capacity, level >= 0 && capacity > 0)"}
  state:
    of: 'first(only("some", level == -3), only("unknown", level < 0 || first(capacity, 0) <= 0), only("full", level == 0 && class == 4), only("empty", level == 0), only("some", level > capacity / 20), only("nearly full", class == 4), "low")'
    ok: {some: available}
    warning: {empty: empty, low: low, full: full, nearly full: nearly full}
    neutral: {unknown: the printer does not know the level}
- key: "Printer {index}"
  columns: {state: 1.3.6.1.2.1.25.3.2.1.5, printer: 1.3.6.1.2.1.25.3.5.1.1, errors: 1.3.6.1.2.1.25.3.5.1.2}
  when: printer && state != 1
  state:
    of: 'first(only("paper", state == 5 && (bit(errors, 1) || bit(errors, 13))), only("jam", state == 5 && bit(errors, 5)), only("door", state == 5 && bit(errors, 4)), only("toner", state == 5 && bit(errors, 3)), only("output", state == 5 && bit(errors, 12)), state)'
    ok: {2: running, 3: "running, with a notice", 4: testing}
    warning: {paper: no paper, jam: paper jam, door: a door is open, toner: no toner, output: the output tray is full}
    critical: {5: down}
