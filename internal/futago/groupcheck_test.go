package futago_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestGroup_Validate(t *testing.T) {
	const good = `
name: files
resources:
- name: disk
  mount: {device: /dev/sdb1, path: /srv}
- name: smbd
  after: [disk]
  unit: {unit: smbd.service}
- name: job
  after: [disk, smbd]
  exec: {start: "set -e\n/srv/start", async: true}
`
	const monitor = good + "monitors:\n- name: m\n  "
	resource := func(rest string) string { return good + "- name: x\n  " + rest }
	virtual := func(rest, servers string) string {
		if rest != "" {
			rest += ", "
		}
		return resource("virtual_service: {address: 192.0.2.20, port: 80, " + rest + "real_servers: [" + servers + "]}")
	}
	for _, tt := range []struct{ text, want string }{
		{good, ""},
		{good + "hosts: [b]\nstop_within: 30s\napart: [print]\ndescription: \"two\\nlines\"", ""},
		{"name: a b", `name: "a b" is not a valid name`},
		{"name: files", "resources: at least one is required"},
		{strings.Replace(good, "files", "managers", 1), `name: "managers" is reserved for the managers' built-in group`},
		{good + "apart: [managers]", `apart: "managers" leads`},
		{good + "hosts: [a, a]", `hosts: "a"`},
		{good + "hosts: [w]", `hosts: "w"`},
		{good + "apart: [files]", `apart: "files"`},
		{good + "apart: [x, x]", `apart: "x"`},
		{good + "stop_within: 1s", "stop_within: 1s is out of range; use 2s to 10m0s"},

		{resource("unit: {unit: a.service}\n  exec: {start: x}"), `resource "x": it specifies 2 types; give it one of`},
		{resource("after: [disk]"), `resource "x": it specifies 0 types`},
		{good + "- name: disk\n  unit: {unit: a.service}", `resource "disk": the name is used twice`},
		{resource("after: [nobody]\n  unit: {unit: a.service}"), `resource "x": after: "nobody"`},
		{resource("after: [x]\n  unit: {unit: a.service}"), `resource "x": dependency cycle: x after x`},
		{resource("after: [y]\n  unit: {unit: a.service}\n- name: y\n  after: [z, disk]\n  exec: {start: a}\n- name: z\n  after: [disk, x]\n  exec: {start: a}"), "x after y after z after x; remove one"},
		{resource("unit: {unit: smbd}"), `unit.unit: "smbd"`},
		{resource("unit: {unit: --now.service}"), `unit.unit: "--now.service"`},
		{resource("exec: {start: ' '}"), "exec.start: it is missing"},
		{resource("exec: {start: a, log: out.log}"), `exec.log: "out.log" is not an absolute path`},
		{resource(`exec: {start: "a\0b"}`), "exec.start: it is too long, or contains a NUL byte"},
		{resource(`exec: {start: a, user: "x\ny"}`), "exec.user"},
		{resource("mount: {path: /x}"), "mount.device: it is missing"},
		{resource("mount: {device: /dev/x, path: x}"), `mount.path: "x"`},
		{resource("mount: {device: /dev/x, path: //}"), "mount.path: / is the host's root file system"},
		{resource(`mount: {device: /dev/x, path: "/a\nb"}`), "mount.path"},
		{resource("address: {address: 192.0.2.20/24, interface: eth0}"), ""},
		{resource("address: {address: 127.0.0.1/8}"), "address.address: 127.0.0.1/8 cannot be a floating address"},
		{resource("address: {}"), "address.address"},
		{resource("address: {address: 192.0.2.20/24, interface: a name too long}"), "address.interface"},
		{virtual("scheduler: sed, persistence_timeout: 5m", "{address: 192.0.2.31}, {address: 192.0.2.32, weight: 0}"), ""},
		{virtual("forwarding: nat, protocol: udp", "{address: 10.0.0.1, port: 53}, {address: 10.0.0.1, port: 5353, weight: 65535}"), ""},
		{resource("virtual_service: {address: '2001:db8::20', port: 80, forwarding: tun, real_servers: [{address: '2001:db8:1::1'}]}"), ""},
		{resource("virtual_service: {port: 80, real_servers: [{address: 192.0.2.31}]}"), "virtual_service.address: "},
		{resource("virtual_service: {address: 127.0.0.1, port: 80, real_servers: [{address: 192.0.2.31}]}"), "virtual_service.address: 127.0.0.1 cannot be a floating address"},
		{resource("virtual_service: {address: 192.0.2.20, real_servers: [{address: 192.0.2.31}]}"), "virtual_service.port: 0 is not a valid port; use 1 to 65535"},
		{virtual("", ""), "virtual_service.real_servers: there are 0; name 1 to 256"},
		{virtual("protocol: sctp", "{address: 192.0.2.31}"), `virtual_service.protocol: "sctp" is unknown; use one of [tcp udp]`},
		{virtual("scheduler: random", "{address: 192.0.2.31}"), `virtual_service.scheduler: "random" is unknown; use one of [wlc lc`},
		{virtual("forwarding: gate", "{address: 192.0.2.31}"), `virtual_service.forwarding: "gate" is unknown; use one of [dr nat tun]`},
		{virtual("persistence_timeout: 1500ms", "{address: 192.0.2.31}"), "virtual_service.persistence_timeout: 1.5s is not a whole"},
		{virtual("persistence_timeout: 800h", "{address: 192.0.2.31}"), "virtual_service.persistence_timeout: 800h0m0s is out of range"},
		{virtual("", "{address: 192.0.2.31}, {}"), "virtual_service.real_servers[1].address: "},
		{virtual("", "{address: 192.0.2.20}"), "virtual_service.real_servers[0].address: 192.0.2.20 is the address of the virtual service"},
		{virtual("", "{address: '2001:db8::1'}"), "virtual_service.real_servers[0].address: 2001:db8::1 is not in the same address family"},
		{virtual("", "{address: 192.0.2.31}, {address: 192.0.2.31, port: 80}"), "virtual_service.real_servers[1].address: 192.0.2.31:80 is listed twice"},
		{virtual("", "{address: 192.0.2.31, port: 8080}"), "virtual_service.real_servers[0].port: 8080 differs from the service's port, and dr does"},
		{virtual("forwarding: nat", "{address: 192.0.2.31, port: 80800}"), "virtual_service.real_servers[0].port: 80800 is not a valid port"},
		{virtual("", "{address: 192.0.2.31, weight: 65536}"), "virtual_service.real_servers[0].weight: 65536 is out of range; use 0 to 65535"},

		{resource("unit: {unit: a.service}\n  start_timeout: 100ms"), "start_timeout: 100ms is out of range"},
		{resource("unit: {unit: a.service}\n  stop_timeout: 2h"), "stop_timeout: 2h0m0s"},

		{monitor + "process: {resource: smbd}\n  target: smbd\n  moves: 0\n  final: leave", ""},
		{monitor + "process: {resource: job}", ""},
		{monitor + "process: {resource: disk}", `monitor "m": process.resource: "disk" is not a resource with a process`},
		{monitor + "process: {resource: x}", `process.resource: "x"`},
		{monitor + "process: {name: smbd, pid_file: /x}", "it specifies 2 types; give process one of"},
		{monitor + "process: {pid_file: x}", `process.pid_file: "x"`},
		{monitor + "target: x\n  tcp: {address: 192.0.2.1:1}", `target: "x" is not a resource`},
		{monitor + "tcp: {address: 192.0.2.1:1}\n  http: {url: http://x}", "it specifies 2 types; give it one of resource, process"},
		{monitor + "resource: {name: disk}", ""},
		{monitor + "resource: {name: x}", `resource.name: "x" is not a resource`},
		{monitor + "resource: {name: disk}\n  always: true", "always: resource"},
		{monitor + "tcp: {address: 192.0.2.1}", "tcp.address"},
		{monitor + "http: {url: x}", "http.url"},
		{monitor + "samba: {server: x}", "samba.share: it is missing"},
		{monitor + "samba: {share: s, server: x}", "samba.server"},
		{monitor + "samba: {share: s, server: 192.0.2.1, password_file: /etc/p}", ""},
		{monitor + "nfs: {directory: /srv, port: 70000}", "nfs.port: 70000"},
		{monitor + "ping: {}", "ping.addresses"},
		{monitor + "ping: {addresses: [192.0.2.1], quorum: 2}", "ping.quorum: 2 is out of range; use 0 to 1"},
		{monitor + "interface: {name: eth0}\n  always: true", ""},
		{monitor + "interface: {name: eth0}\n  always: true\n  target: smbd", "always: it has a target"},
		{monitor + "process: {resource: smbd}\n  always: true", `always: resource "smbd"`},
		{monitor + "disk: {directory: srv}", "disk.directory"},
		{monitor + "command: {}", "command.command: it is missing"},
		{monitor + "command: {command: a}\n- name: m\n  command: {command: a}", "the name is used twice"},
		{monitor + "command: {command: a}\n  interval: 10ms", "interval: 10ms"},
		{monitor + "command: {command: a}\n  timeout: -1s", "timeout: -1s"},
		{monitor + "command: {command: a}\n  retries: 10001", "retries: 10001 is out of range; use 0 to 10000"},
		{monitor + "command: {command: a}\n  restarts: -1", "restarts: -1"},
		{monitor + "command: {command: a}\n  moves: 101", "moves: 101"},
		{monitor + "command: {command: a}\n  final: panic", `final: "panic"`},
	} {
		list, err := yamljson.Read[futago.Group]([]byte(tt.text))
		if err != nil || len(list) != 1 {
			t.Fatalf("%v in\n%s", err, tt.text)
		}
		err = list[0].Validate()
		if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want) || futago.CodeOf(err) != futago.CodeInvalid) {
			t.Errorf("%q, want %q, of\n%s", err, tt.want, tt.text)
		}
	}
}

// TestGroup_CanStart: what passes can be started one after another, and what does not pass
// because of its order cannot.
func TestGroup_CanStart(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		n := rapid.IntRange(1, 7).Draw(rt, "resources")
		g := futago.Group{Name: "g"}
		for i := range n {
			r := futago.GroupResource{Name: fmt.Sprint(i), Unit: &futago.GroupUnit{Unit: "a.service"}}
			for _, j := range rapid.SliceOfNDistinct(rapid.IntRange(0, n-1), 0, min(n, 2), rapid.ID).Draw(rt, "after") {
				r.After = append(r.After, fmt.Sprint(j))
			}
			g.Resources = append(g.Resources, r)
		}
		runs := map[string]bool{}
		for range n {
			for _, r := range g.Resources {
				ready := true
				for _, other := range r.After {
					ready = ready && runs[other]
				}
				runs[r.Name] = runs[r.Name] || ready
			}
		}
		all := true
		for _, r := range g.Resources {
			all = all && runs[r.Name]
		}
		if err := g.Validate(); (err == nil) != all {
			rt.Fatalf("%v, and of %+v run %v", err, g.Resources, runs)
		}
	})
}
