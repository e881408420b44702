name: apc
description: APC UPS, PDU and sensors
system:
- under: 1.3.6.1.4.1.318.1.1.1.1
  columns: {model: 1.1.0, serial: 2.3.0, firmware: 2.1.0}
  values: {model: model, serial: serial, firmware: firmware}
sensors:
- key: Battery
  under: 1.3.6.1.4.1.318.1.1.1.2
  columns: {state: 1.1.0, charge: 2.1.0, ticks: 2.3.0}
  when: state != 1
  values: {charge_percent: charge, runtime_minutes: ticks / 6000}
  state:
    ok: {2: normal}
    critical: {3: low, 4: fault, 5: no battery is connected}
- key: Battery replacement
  under: 1.3.6.1.4.1.318.1.1.1.2.2
  columns: {state: 4.0}
  state:
    ok: {1: not needed}
    warning: {2: replace the battery}
- key: Battery temperature
  under: 1.3.6.1.4.1.318.1.1.1.2
  columns: {whole: 2.2.0, tenths: 3.2.0}
  values: {celsius: "first(tenths / 10, whole)"}
- key: Output
  under: 1.3.6.1.4.1.318.1.1.1.4
  columns:
    {state: 1.1.0, load: 2.3.0, test: 1.3.6.1.4.1.318.1.1.1.7.2.3.0, calibration: 1.3.6.1.4.1.318.1.1.1.7.2.6.0,
     input: 1.3.6.1.4.1.318.1.1.1.3.2.1.0, charge: 1.3.6.1.4.1.318.1.1.1.2.2.1.0, ticks: 1.3.6.1.4.1.318.1.1.1.2.2.3.0}
  when: state != 1
  values: {load_percent: load}
  state:
    of: first(only(15, state == 3 && (test == 4 || calibration == 3) && !(input < 50)), state)
    ok: {2: online, 4: boosting, 12: trimming, 13: eco mode, 14: hot standby, 15: battery test}
    warning: {5: sleeping, 6: software bypass, 8: rebooting, 9: switched bypass, 11: sleeping until power returns}
    critical: {3: on battery, 7: off, 10: bypass after a hardware failure, 16: emergency bypass}
    on_battery: 3
    battery_test: 15
    detail: {charge_percent: charge, runtime_minutes: ticks / 6000}
- key: Self-test
  further: true
  columns: {state: 1.3.6.1.4.1.318.1.1.1.7.2.3.0}
  when: state != 3
  state:
    ok: {1: passed, 4: in progress}
    warning: {2: the last self-test failed}
- key: Network card
  further: true
  columns: {state: 1.3.6.1.4.1.318.1.1.1.8.1.0}
  state:
    ok: {1: it reaches the UPS}
    warning: {2: the network card has lost the UPS}
- key: "{name}"
  under: 1.3.6.1.4.1.318.1.1.10.4.2.3.1
  columns: {name: 3, value: 5, humidity: 6, state: 8}
  values: {celsius: value, humidity_percent: "only(humidity, humidity > 0)"}
  state:
    ok: {1: normal}
    warning: {2: warning}
    critical: {3: critical}
- key: "{name}"
  under: 1.3.6.1.4.1.318.1.1.26.10.2.2.1
  columns: {name: 3, value: 8}
  when: value > 0
  values: {celsius: value / 10}
- key: "Phase {index}"
  under: 1.3.6.1.4.1.318.1.1.26.6.3.1
  columns: {state: 4, value: 5}
  values: {amperes: value / 10}
  state:
    ok: {1: low load, 2: normal}
    warning: {3: near overload}
    critical: {4: overload}
---
name: cyberpower
description: CyberPower UPS
system:
- under: 1.3.6.1.4.1.3808.1.1.1.1
  columns: {model: 1.1.0, serial: 2.3.0, firmware: 2.1.0}
  values: {model: model, serial: serial, firmware: firmware}
sensors:
- key: Battery
  under: 1.3.6.1.4.1.3808.1.1.1.2
  columns: {state: 1.1.0, charge: 2.1.0, ticks: 2.4.0}
  when: state != 1
  values: {charge_percent: charge, runtime_minutes: ticks / 6000}
  state:
    ok: {2: normal}
    critical: {3: low, 4: fault}
- key: Battery replacement
  under: 1.3.6.1.4.1.3808.1.1.1.2.2
  columns: {state: 5.0}
  state:
    ok: {1: not needed}
    warning: {2: replace the battery}
- key: Output
  under: 1.3.6.1.4.1.3808.1.1.1.4
  columns:
    {state: 1.1.0, load: 2.3.0, test: 1.3.6.1.4.1.3808.1.1.1.7.2.3.0,
     input: 1.3.6.1.4.1.3808.1.1.1.3.2.1.0, charge: 1.3.6.1.4.1.3808.1.1.1.2.2.1.0, ticks: 1.3.6.1.4.1.3808.1.1.1.2.2.4.0}
  when: state != 1
  values: {load_percent: load}
  state:
    of: first(only("test", state == 3 && test == 4 && !(input < 50)), state)
    ok: {2: online, 4: boosting, 8: eco mode, 10: reducing, test: battery test}
    warning: {5: sleeping, 7: rebooting, 9: on bypass}
    critical: {3: on battery, 6: off, 11: overloaded}
    on_battery: 3
    battery_test: test
    detail: {charge_percent: charge, runtime_minutes: ticks / 6000}
- key: Self-test
  further: true
  columns: {state: 1.3.6.1.4.1.3808.1.1.1.7.2.3.0}
  when: state != 3
  state:
    ok: {1: passed, 4: in progress}
    warning: {2: the last self-test failed}
- key: Environment
  columns: {value: 1.3.6.1.4.1.3808.1.1.4.2.1.0}
  values: {celsius: (value / 10 - 32) / 1.8}
---
name: eaton
description: Eaton and MGE
sensors:
- key: Ambient
  columns: {value: 1.3.6.1.4.1.534.1.6.1.0}
  values: {celsius: value}
# The profile ups reads a card that also has the UPS-MIB.
- key: Battery
  under: 1.3.6.1.4.1.534.1.2
  columns: {seconds: 1.0, charge: 4.0, standard: 1.3.6.1.2.1.33.1.2.1.0}
  when: first(standard, 0) == 0
  values: {charge_percent: charge, runtime_minutes: seconds / 60}
- key: Output
  under: 1.3.6.1.4.1.534.1.4
  columns:
    {state: 5.0, load: 1.0, standard: 1.3.6.1.2.1.33.1.4.1.0, test: 1.3.6.1.4.1.534.1.8.2.0,
     input: 1.3.6.1.4.1.534.1.3.4.1.2.1, charge: 1.3.6.1.4.1.534.1.2.4.0, seconds: 1.3.6.1.4.1.534.1.2.1.0}
  when: first(standard, 0) == 0 && state != 1
  values: {load_percent: load}
  state:
    of: first(only("test", state == 5 && test == 4 && !(input < 50)), state)
    ok: {3: normal, 6: boosting, 7: reducing, 8: parallel capacity, 9: parallel redundancy, 10: high efficiency, test: battery test}
    warning: {4: on bypass}
    critical: {2: no output, 5: on battery}
    on_battery: 5
    battery_test: test
    detail: {charge_percent: charge, runtime_minutes: seconds / 60}
- key: Battery temperature
  columns: {value: 1.3.6.1.4.1.705.1.5.7.0}
  values: {celsius: value}
- key: Battery temperature
  columns: {value: 1.3.6.1.4.1.1918.2.14.10.100.30.0}
  values: {celsius: value}
- key: Battery fault
  columns: {state: 1.3.6.1.4.1.705.1.5.9.0}
  state:
    ok: {2: no}
    critical: {1: yes}
- key: Battery needs replacing
  columns: {state: 1.3.6.1.4.1.705.1.5.11.0}
  state:
    ok: {2: no}
    warning: {1: yes}
- key: On battery
  columns: {state: 1.3.6.1.4.1.705.1.7.3.0}
  state:
    ok: {2: no}
    critical: {1: yes}
    on_battery: 1
- key: Overload
  columns: {state: 1.3.6.1.4.1.705.1.7.10.0}
  state:
    ok: {2: no}
    critical: {1: yes}
---
name: megatec
description: UPS with Megatec or Phoenixtec cards
sensors:
- key: Battery
  under: 1.3.6.1.4.1.935.1.1.1.2
  columns: {state: 1.1.0, charge: 2.1.0, value: 2.3.0}
  when: state != 1
  values: {charge_percent: charge, celsius: value / 10}
  state:
    ok: {2: normal}
    critical: {3: low}
- key: Battery temperature
  columns: {value: 1.3.6.1.4.1.2468.1.2.1.1.2.7.0}
  values: {celsius: value / 10}
---
name: other-ups
description: Socomec, Tripp Lite, Eltek and Delta power systems
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.4555.1.1.7.1.2.7.0}
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.850.1.1.3.1.2.1.1.7}
  values: {celsius: value / 10}
- key: Battery temperature
  columns: {value: 1.3.6.1.4.1.12148.10.10.7.5.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.13858.2.3.5.0}
  values: {celsius: value}
---
name: liebert
description: Vertiv and Liebert
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.476.1.42.3.4.1.3.3.1.3}
  values: {celsius: value}
- key: "Probe {index}"
  columns: {value: 1.3.6.1.4.1.476.1.42.3.8.60.15.1.70}
  values: {celsius: value / 10}
- key: "PDU {index}"
  under: 1.3.6.1.4.1.476.1.42.3.8.20.1
  columns: {state: 25}
  state:
    ok: {1: normal}
    warning: {2: starting, 8: warning}
    critical: {16: alarm, 32: abnormal}
---
name: pdu
description: Raritan, Server Technology, Gude and Riedo PDUs
sensors:
- key: "Sensor {index}"
  under: 1.3.6.1.4.1.13742.6
  columns: {kind: 3.6.3.1.2, name: 3.6.3.1.4, value: 5.5.3.1.4}
  when: kind == 10
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.1718.4.1.9.3.1.1.5}
  when: value > -400
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.28507.66.1.6.1.1.2}
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.21695.1.10.7.3.1.4}
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.21695.1.10.5.1.4}
  values: {celsius: value / 10}
---
name: thermometer
description: "Room sensors: W&T, AVTECH, HW group, Asentria, Sensatronics and EDS"
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.5040.1.2.8.1.4.1.1.1}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.5040.1.2.9.1.4.1.1.1}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.5040.1.2.37.1.4.1.1.1}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.5040.1.2.38.1.4.1.1.1}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.5040.1.2.42.1.4.1.1.1}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.20916.1.11.1.1.1.2.0}
  values: {celsius: value / 100}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.21796.3.3.3.1.6}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.16174.1.1.1.3.1.2.0}
  values: {celsius: value}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.31440.10.5.1.1}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.17095.2.1.3.0}
  values: {celsius: value}
- key: "Sensor {index}"
  columns: {text: 1.3.6.1.4.1.3052.14.1.1.1.1.7}
  values: {celsius: "first(match(text, `^(-?[0-9.]+) C$`), (match(text, `^(-?[0-9.]+) F$`) - 32) / 1.8)"}
- key: "Sensor {index}"
  columns: {text: 1.3.6.1.4.1.3052.23.1.1.1.1.7}
  values: {celsius: "first(match(text, `^(-?[0-9.]+) C$`), (match(text, `^(-?[0-9.]+) F$`) - 32) / 1.8)"}
---
name: eltek-valere
description: Eltek Valere DC power systems
sensors:
- key: "Module {index}"
  further: true
  columns: {state: 1.3.6.1.4.1.13858.2.1.6.1.5}
  when: state != 5
  state:
    ok: {0: ok, 2: disabled, 3: ringer A is on, 4: ringer B is on}
    critical: {1: alarm}
