package upgrade

const storedUnits = `
id: night
jobs:
- {id: a, on: web1, run: {command: "echo total=42"}}
- {id: b, on: web1, when: {job: a}, notify: [failure], run: {command: "echo {{TOTAL}}; exit 3"}}
- {id: c, on: web1, when: {job: b}, run: {command: "true"}}
variables:
- {name: TOTAL, job: a, pattern: 'total=(\d+)'}
---
id: half
jobs:
- {id: a, on: web1, run: {command: "true"}}
- {id: ask, when: {job: a}, approval: {question: "Continue?"}}
- {id: c, on: web1, when: {job: ask}, run: {command: "true"}}
---
id: load
jobs:
- {id: read, on: web1, run: {command: "test {{trigger.file}} = b.csv"}}
---
id: daily
every_run: true
jobs:
- {id: close, on: web1, run: {command: "true"}}
`

const storedTemplate = `
name: shop
parameters:
- {name: port, sets: [shop-port.tcp.port]}
monitors:
- {name: shop-port, tcp: {port: 8080}}
`

// The start of group broken fails. The monitor of group sick fails, and it stays where it is.
const storedGroups = `
name: broken
hosts: [a]
resources:
- {name: app, exec: {start: "false", stop: "true"}}
---
name: sick
hosts: [a]
resources:
- {name: app, exec: {start: "true", stop: "true"}, start_timeout: 5s}
monitors:
- {name: db, interval: 1s, moves: 0, command: {command: "echo replica lag is too high; exit 1"}}
---
name: web
hosts: [a, b]
resources:
- {name: app, exec: {start: "true", stop: "true"}}
monitors:
- {name: alive, interval: 1s, command: {command: "true"}}
---
name: kept
hosts: [a, b]
resources:
- {name: app, exec: {start: "true", stop: "true"}}
`

// applyTemplates uses each form of futago monitor add.
func (s *site) applyTemplates(bin string) {
	for _, command := range []string{
		"scope set OSAKA",
		"node set db1 --platform linux --address 127.0.0.11",
		"node set db2 --platform linux --address 127.0.0.12",
		"node set db3 --platform linux --address 127.0.0.13 --scope OSAKA",
		"monitor add linux-host db1",
		"monitor add linux-host db2 --set disk_warning=70",
		"monitor add linux-host OSAKA",
		"monitor add shop db1 --set port=9",
	} {
		s.run(bin, command+" --dir a")
	}
}
