name: ubiquiti
description: Ubiquiti UniFi, airMAX and airFiber
system:
- under: 1.3.6.1.4.1.41112.1.6.3
  columns: {model: 3.0, firmware: 6.0}
  values: {model: model, firmware: firmware}
cpu:
- columns: {busy: 1.3.6.1.4.1.41112.1.11.1.2.6}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.41112.1.4.8.3.0}
  values: {used_percent: busy / 100}
memory:
- key: Memory
  under: 1.3.6.1.4.1.10002.1.1.1.1
  columns: {total: 1.0, free: 2.0, buffers: 3.0, cached: 4.0}
  values: {used_percent: "100 - 100 * (free + first(buffers, 0) + first(cached, 0)) / total"}
sensors:
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.41112.1.3.2.1.8}
  values: {celsius: value}
---
name: ruckus-wireless
description: Ruckus ZoneDirector and Unleashed
cpu:
- columns: {busy: 1.3.6.1.4.1.25053.1.15.1.1.1.15.13.0}
  values: {used_percent: busy}
- columns: {busy: 1.3.6.1.4.1.25053.1.2.1.1.1.5.58.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.25053.1.15.1.1.1.15.14.0}
  values: {used_percent: used}
- key: Memory
  columns: {used: 1.3.6.1.4.1.25053.1.2.1.1.1.5.59.0}
  values: {used_percent: used}
---
name: aerohive
description: Extreme and Aerohive access points
cpu:
- columns: {busy: 1.3.6.1.4.1.26928.1.2.3.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.26928.1.2.4.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.26928.1.2.10.0}
  values: {celsius: value}
---
name: cambium
description: Cambium PMP
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.161.19.3.3.1.35.0}
  values: {celsius: value}
---
name: saf
description: SAF microwave links
cpu:
- columns: {busy: 1.3.6.1.4.1.7571.100.1.1.2.22.1.28.0}
  values: {used_percent: busy}
- columns: {idle: 1.3.6.1.4.1.7571.100.1.1.7.1.4.10.0}
  values: {used_percent: 100 - idle / 10}
- columns: {idle: 1.3.6.1.4.1.7571.100.1.1.7.2.4.10.0}
  values: {used_percent: 100 - idle / 10}
- columns: {idle: 1.3.6.1.4.1.7571.100.1.1.7.9.4.10.0}
  values: {used_percent: 100 - idle / 10}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.7571.100.1.1.2.22.3.15.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.7571.100.1.1.7.1.4.8.0}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.7571.100.1.1.7.2.4.8.0}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.7571.100.1.1.7.9.4.8.0}
  values: {celsius: value / 10}
---
name: microwave
description: "Microwave links: DragonWave, Ceragon, Siklu and Tachyon"
cpu:
- columns: {busy: 1.3.6.1.4.1.57344.1.3.6.0}
  values: {used_percent: busy}
memory:
- key: Memory
  columns: {used: 1.3.6.1.4.1.57344.1.3.7.0}
  values: {used_percent: used}
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.7262.4.5.2.2.3.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.7262.2.2.5.1.3.6.0}
  values: {celsius: value / 10}
- key: "Temperature {index}"
  columns: {value: 1.3.6.1.4.1.7262.2.5.4.4.1.1.11}
  values: {celsius: value / 10}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.2281.10.1.1.9.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.31926.1.2.0}
  values: {celsius: value}
- key: Temperature
  columns: {value: 1.3.6.1.4.1.57344.1.3.3.0}
  values: {celsius: value}
---
name: siae
description: SIAE microwave links
sensors:
- key: "Transceiver {index}"
  under: 1.3.6.1.4.1.3373.1103.74.7.1
  columns: {state: 2, value: 6}
  values: {celsius: value / 10}
  state:
    ok: {2: signal}
    warning: {1: loss of signal}
---
name: peplink
description: Peplink
sensors:
- key: Temperature
  columns: {value: 1.3.6.1.4.1.27662.200.1.1.1.4.4.1.0}
  values: {celsius: value / 1000}
