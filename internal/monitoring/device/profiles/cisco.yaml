name: cisco
description: Cisco IOS, IOS XE, IOS XR, NX-OS and ASA
system:
- columns: {text: 1.3.6.1.2.1.1.1.0}
  values: {firmware: "match(text, `(?s)^Cisco .*?Version ([^ ,]+)`)"}
cpu:
- under: 1.3.6.1.4.1.9.9.109.1.1.1.1
  columns: {old: 5, minutes: 8}
  values: {used_percent: "first(minutes, old)"}
memory:
# The pools that are left out are full by design.
- key: "{name} {index}"
  under: 1.3.6.1.4.1.9.9.221.1.1.1.1
  columns: {name: 3, used: 7, free: 8, bigUsed: 18, bigFree: 20}
  when: "!match(name, `(?i)lsmpi|image|reserve|MEMPOOL_|heapcache`)"
  values: {used_percent: "first(100 * bigUsed / (bigUsed + bigFree), 100 * used / (used + free))"}
- key: "{name}"
  under: 1.3.6.1.4.1.9.9.48.1.1.1
  columns: {used: 5, free: 6, name: 2}
  when: "!match(name, `(?i)lsmpi|reserve|driver text`)"
  values: {used_percent: 100 * used / (used + free)}
- key: "Memory {index}"
  under: 1.3.6.1.4.1.9.9.109.1.1.1.1
  columns: {used: 12, free: 13, bigUsed: 17, bigFree: 19}
  values: {used_percent: "first(100 * bigUsed / (bigUsed + bigFree), 100 * used / (used + free))"}
sensors:
# Some models put the state into the name.
- key: 'Temperature {first(match(name, `(?i)^(.+?),? (?:normal|green|yellow|red|faulty|failed|not ?present|not ?exist|critical|warning|shutdown)\b`), name)}'
  under: 1.3.6.1.4.1.9.9.13.1.3.1
  columns: {name: 2, value: 3, shutdown: 4, state: 6}
  values: {celsius: value}
  limits: {critical: shutdown}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 4: shut down, 6: not functioning}
    absent: {5: not present}
- key: 'Fan {first(match(name, `(?i)^(.+?),? (?:normal|green|yellow|red|faulty|failed|not ?present|not ?exist|critical|warning|shutdown)\b`), name)}'
  under: 1.3.6.1.4.1.9.9.13.1.4.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 4: shut down, 6: not functioning}
    absent: {5: not present}
- key: 'Power {first(match(name, `(?i)^(.+?),? (?:normal|green|yellow|red|faulty|failed|not ?present|not ?exist|critical|warning|shutdown)\b`), name)}'
  under: 1.3.6.1.4.1.9.9.13.1.5.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 6: not functioning}
    absent: {4: shut down, 5: not present}
- key: "{name}"
  under: 1.3.6.1.4.1.9.9.91.1.1.1.1
  columns: {kind: 1, scale: 2, precision: 3, value: 4, state: 5, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: state != 2 && (kind == 8 || kind == 9 || kind == 10)
  values: {celsius: "only(value * pow(10, 3 * (scale - 9) - precision), kind == 8 && state != 3)", humidity_percent: "only(value * pow(10, 3 * (scale - 9) - precision), kind == 9 && state != 3)", rpm: "only(value * pow(10, 3 * (scale - 9) - precision), kind == 10 && state != 3)"}
  state:
    ok: {1: ok}
    absent: {3: not operational}
- key: "Power {name}"
  under: 1.3.6.1.4.1.9.9.117.1.1.2.1
  columns: {state: 2, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  state:
    ok: {2: on, 3: off by an operator}
    warning: {9: "on, but its fan failed", 12: "on, but inline power failed"}
    critical: {4: "off: denied", 6: "off: too hot", 7: "off: fan fault", 8: failed, 10: "off: not enough cooling", 11: "off: connector rating"}
    absent: {1: off, 5: "off: no input power"}
- key: "Fan {name}"
  under: 1.3.6.1.4.1.9.9.117.1.4.1.1
  columns: {state: 1, name: 1.3.6.1.2.1.47.1.1.1.1.7}
  when: state != 1
  state:
    ok: {2: up}
    warning: {4: warning}
    critical: {3: down}
---
name: cisco-business
description: Cisco Business and Catalyst 1200 and 1300 switches
cpu:
- under: 1.3.6.1.4.1.9.6.1.101
  columns: {minute: 1.8.0, second: 1.7.0, five: 1.9.0}
  values: {used_percent: "first(minute, five, second)"}
sensors:
- key: "Fan {name}"
  under: 1.3.6.1.4.1.9.6.1.101.83.1.1.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 4: shut down, 6: not functioning}
    absent: {5: not present}
- key: "Power {name}"
  under: 1.3.6.1.4.1.9.6.1.101.83.1.2.1
  columns: {name: 2, state: 3}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical, 4: shut down, 6: not functioning}
    absent: {5: not present}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.9.6.1.101.53.15.1.9}
  when: value > 0
  values: {celsius: value}
- key: "Transceiver {index}"
  under: 1.3.6.1.4.1.9.6.1.101.90.1.2.1
  columns: {value: 3}
  when: 'match(index, `\.5$`)'
  values: {celsius: value}
---
name: cisco-wireless
description: Cisco AireOS wireless controllers
system:
- under: 1.3.6.1.4.1.14179.1.1.1
  columns: {model: 3.0, serial: 4.0, firmware: 14.0}
  values: {model: model, serial: serial, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.14179.1.1.5.1.0}
  values: {used_percent: busy}
memory:
- key: Memory
  under: 1.3.6.1.4.1.14179.1.1.5
  columns: {total: 2.0, free: 3.0}
  values: {used_percent: 100 - 100 * free / total}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.14179.2.3.1.13.0}
  when: value < 200
  values: {celsius: value}
---
name: cisco-ucs
description: Cisco UCS servers
sensors:
- key: "Ambient {index}"
  columns: {value: 1.3.6.1.4.1.9.9.719.1.9.44.1.4}
  values: {celsius: value}
- key: "Fan {name}"
  under: 1.3.6.1.4.1.9.9.719.1.15.12.1
  columns: {name: 2, state: 10}
  state:
    ok: {1: operable}
    warning: {3: degraded}
    critical: {2: inoperable, 5: power problem, 7: voltage problem, 8: thermal problem}
    absent: {0: unknown, 4: powered off, 6: removed}
- key: "Power {name}"
  under: 1.3.6.1.4.1.9.9.719.1.15.56.1
  columns: {name: 2, state: 8}
  state:
    ok: {1: operable}
    warning: {3: degraded}
    critical: {2: inoperable, 5: power problem, 7: voltage problem, 8: thermal problem}
    absent: {0: unknown, 4: powered off, 6: removed}
