package convert

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

const saved = `-A -t 192.0.2.20:80 -s wrr -p 300 -M 255.255.255.0
-a -t 192.0.2.20:80 -r 192.0.2.31:80 -g -w 2
-a -t 192.0.2.20:80 -r 192.0.2.32:80 -g -w 0 -x 100
-a -t 192.0.2.20:80 -r 192.0.2.33:80 -g -w 1
-A -u [2001:db8::20]:53 -s mh
-a -u [2001:db8::20]:53 -r [2001:db8::31]:5353 -m -w 1
-A -f 7 -6 -s sh -b sh-fallback
-a -f 7 -6 -r [2001:db8::31]:0 -i -w 1 --tun-type ipip
-A -t www:http -s rr
-A -t 192.0.2.21:80 -s rr
`

const conf = `! a comment
global_defs {
  router_id lb1
  lvs_sync_daemon eth1 VI_1 id 9
}
vrrp_instance VI_1 {
  state MASTER
  interface eth0
  authentication { auth_pass secret }
  virtual_ipaddress {
    192.0.2.20/24 dev eth2 label eth2:1
  }
}
virtual_server 192.0.2.20 80
{
  delay_loop 2.5
  lb_algo rr # another
  persistence_timeout
  quorum 2
  sorry_server 192.0.2.99 8080
  virtualhost www
  real_server 192.0.2.31 8080 {
    weight 2
    inhibit_on_failure
    HTTP_GET {
      url {
        path "/health#1"
        status_code 200-201 204
        digest 00
      }
      nb_get_retry 3
    }
  }
  real_server 192.0.2.32 80 {
    TCP_CHECK { connect_timeout 3 }
  }
}
virtual_server_group marks {
  fwmark 3
  192.0.2.9-1 80
}
virtual_server group marks {
  lvs_method DR
  real_server 192.0.2.31 443 { TCP_CHECK {} }
}
include more.conf
`

func render(t testing.TB, g futago.Group) string {
	t.Helper()
	var b bytes.Buffer
	if err := yamljson.Write(&b, []futago.Group{g}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestConvert(t *testing.T) {
	for _, tt := range []struct {
		file, resources string
		notes           []string
	}{
		{saved, `
- {name: tcp-192.0.2.20-80, virtual_service: {address: 192.0.2.20, port: 80, protocol: tcp, scheduler: wrr, forwarding: dr, persistence_timeout: 5m,
    real_servers: [{address: 192.0.2.31, weight: 2}, {address: 192.0.2.32, weight: 0}, {address: 192.0.2.33}]}}
- {name: udp-2001-db8--20-53, virtual_service: {address: "2001:db8::20", port: 53, protocol: udp, scheduler: sh, forwarding: nat, real_servers: [{address: "2001:db8::31", port: 5353}]}}
- {name: fwmark-7-IPv6, virtual_service: {address: "::", firewall_mark: 7, scheduler: sh, forwarding: tun, real_servers: [{address: "2001:db8::31"}]}}
`, []string{
			"line 1: option -M 255.255.255.0", "line 3: option -x 100", "line 5: scheduler mh", "line 9: left out", "line 10: left out",
			"192.0.2.20 is not a floating", "tcp-192.0.2.20-80 has no health", "udp-2001-db8--20-53: both hosts need IP forwarding", "2001:db8::20 is not", "udp-2001-db8--20-53 has no", "fwmark-7-IPv6: both hosts", "fwmark-7-IPv6 has no",
		}},
		{conf, `
- {name: tcp-192.0.2.20-80, virtual_service: {address: 192.0.2.20, port: 80, scheduler: rr, forwarding: nat, persistence_timeout: 6m,
    real_servers: [{address: 192.0.2.31, port: 8080, weight: 2}, {address: 192.0.2.32}], fallback: {address: 192.0.2.99, port: 8080}, sync: {interface: eth1, id: 9},
    check: {type: http, interval: 2500ms, timeout: 5s, retries: 3, quiesce: true, host: www, path: "/health#1", status: [200, 201, 204]}}}
- {name: fwmark-3, virtual_service: {address: 0.0.0.0, firewall_mark: 3, forwarding: dr, real_servers: [{address: 192.0.2.31}], sync: {interface: eth1, id: 9},
    check: {type: tcp, port: 443, interval: 1m, timeout: 5s, retries: 1}}}
- {name: ip-192.0.2.20, after: [tcp-192.0.2.20-80, fwmark-3], address: {address: 192.0.2.20/24, interface: eth2}}
`, []string{
			"line 3: router_id lb1 is not", "line 7: the group does not return", "line 9: authentication is not", "line 11: address option label", "line 19: quorum 2 is not",
			"line 29: digest 00 is not", "line 34: a service has one health check", "line 40: 192.0.2.9-1 80 is not", "line 46: include more.conf is not", "tcp-192.0.2.20-80: both hosts need IP forwarding", "fwmark-3: both hosts",
		}},
	} {
		want, err := yamljson.ReadOne[futago.Group]([]byte("name: web\nresources:" + tt.resources))
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range []string{tt.file, "\ufeff" + strings.ReplaceAll(tt.file, "\n", "\r\n")} {
			got, err := Convert([]byte(file), "web")
			if err != nil {
				t.Fatal(err, got.Notes)
			}
			if diff := cmp.Diff(render(t, want), render(t, got.Group)); diff != "" {
				t.Errorf("the group (-want +got):\n%s", diff)
			}
			for i, n := range got.Notes {
				if len(got.Notes) != len(tt.notes) || !strings.HasPrefix(n.String(), tt.notes[i]) {
					t.Fatalf("the notes are %q, want %q", got.Notes, tt.notes)
				}
			}
			if len(got.Notes) == 0 {
				t.Error("there are no notes")
			}
		}
	}
}

func TestConvert_KeepsTheMeaning(t *testing.T) {
	const (
		service = "virtual_server 192.0.2.20 80 {; lb_kind DR; "
		address = "vrrp_instance V {; virtual_ipaddress { 192.0.2.20/24 }; "
	)
	scripts := func(first, second string) string {
		return service + fmt.Sprintf("real_server 192.0.2.3 { MISC_CHECK { misc_path %s } }; real_server 192.0.2.4 { MISC_CHECK { misc_path %s } } }", first, second)
	}
	for _, c := range []struct{ file, want, note string }{
		{`vrrp_script s { script "killall -0 haproxy"; interval 2; fall 3 }; ` + address + "track_script { s } }", `"command":{"command":"killall -0 haproxy"},"always":true,"interval":"2s","retries":2`, ""},
		{"vrrp_script s { script 'pidof nginx'; weight -20 }; " + address + "track_script { s } }", `"command":{"command":"pidof nginx"},"interval":"1s"}`, "whatever its weight"},
		{"vrrp_track_process p { process nginx }; vrrp_sync_group G { group { V }; track_process { p } }; " + address + "}", `"process":{"name":"nginx"}`, ""},
		{address + "track_interface { eth1 }; track_script { s } }", `"interface":{"name":"eth1"}`, "s is not defined"},
		{scripts(`"c 192.0.2.3 192.0.2.30"; user nobody`, `"c 192.0.2.4 192.0.2.30"; user nobody`), `"/sbin/runuser -u 'nobody' -- c $FUTAGO_SERVER 192.0.2.30"`, ""},
		{scripts(`"c 'h=192.0.2.3:80'"`, `"c 'h=192.0.2.4:80'"`), `"c 'h='$FUTAGO_SERVER':80'"`, ""},
		{"vrrp_track_process p { process java -jar a }; " + address + "track_process { p } }", `"pgrep -f '^java -jar a$'"`, ""},
		{"vrrp_track_process p { process java -jar a; param_match initial }; " + address + "track_process { p } }", `"pgrep -f '^java -jar a'"`, ""},
		{"vrrp_track_process p { process /opt/a; full_command }; " + address + "track_process { p } }", `"pgrep -f '^/opt/a( |$)'"`, ""},
		{scripts(`"a | b"; user nobody www`, `"a | b"; user nobody`), `"/sbin/runuser -u 'nobody' -- sh -c 'a | b'"`, "group www is not converted"},
		{"vrrp_track_process p { process dump; quorum_max 0 }; " + address + "track_process { p }; track_interface { e } }", `"monitors":[{"name":"e"`, "p is reversed"},
		{scripts("c db1", "c db2"), "in 192.0.2.3/*) c db1;; 192.0.2.4/*) c db2;;", ""},
		{service + "real_server 192.0.2.3 80 { SMTP_CHECK {} } }", `"type":"tcp"`, "greeting"},
		{service + "sorry_server 192.0.2.3 80; real_server 192.0.2.3 80 { TCP_CHECK {} } }", `"type":"tcp"`, "sorry server is left out"},
		{"virtual_server 192.0.2.20 0 { lb_kind DR; persistence_timeout 600; real_server 192.0.2.3 0 { TCP_CHECK { connect_port 21 } } }", `"firewall_mark":1001,"check":{"type":"tcp","port":21`, "-d 192.0.2.20 -p tcp -j MARK --set-mark 1001"},
		{service + "lb_algo fo; real_server 192.0.2.3 { weight 1 }; real_server 192.0.2.4 { weight 9 } }", `[{"address":"192.0.2.4","weight":9}],"fallback":{"address":"192.0.2.3"}`, "is its fallback"},
	} {
		r, err := Convert([]byte(strings.ReplaceAll(c.file, ";", "\n")), "web")
		if got, _ := json.Marshal(r.Group); err != nil || !strings.Contains(string(got), c.want) || !strings.Contains(fmt.Sprint(r.Notes), c.note) {
			t.Errorf("%s: %v\n%s\n%v", c.file, err, got, r.Notes)
		}
	}
}

func TestConvert_ReportsChangesApart(t *testing.T) {
	const address = "global_defs { router_id x }; vrrp_script s { script ok; weight 2 }; vrrp_instance V {; authentication { auth_pass p }; virtual_ipaddress { 192.0.2.20/24 }; track_script { s weight 0 }; "
	for _, c := range []struct{ statements, want, change string }{
		{"state BACKUP; priority 90; nopreempt", "", ""},
		{"state MASTER; priority 101; nopreempt", "", "does not return"},
		{"state BACKUP; priority 90", "", "does not return"},
		{"track_script { s }", "", "moves the group once"},
		{"use_vmac", "", "use_vmac is not converted"},
		{"notify_master /bin/promote; notify_backup /bin/demote; notify_fault /bin/demote", `{"name":"notify-V","after":["ip-192.0.2.20"],"exec":{"start":"/bin/promote","stop":"/bin/demote"}}`, "must exit with 0"},
		{`notify_master "/bin/up now" db; notify_stop '/bin/down now' db`, `{"start":"/bin/up now","stop":"/bin/down now","user":"db"}`, "must exit with 0"},
		{"notify_master /bin/up db; notify_backup /bin/down", `{"start":"/sbin/runuser -u 'db' -- /bin/up","stop":"/bin/down"}`, "must exit with 0"},
		{"notify_backup /bin/down; notify_fault /bin/page", `{"start":"true","stop":"/bin/down"}`, "left out: notify_fault"},
		{"notify /bin/n", `{"start":"/bin/n INSTANCE 'V' MASTER '100'","stop":"/bin/n INSTANCE 'V' BACKUP '100'"}`, "must exit with 0"},
	} {
		r, err := Convert([]byte(strings.ReplaceAll(address+c.statements+" }", ";", "\n")), "web")
		got, _ := json.Marshal(r.Group)
		changes, harmless := r.Split()
		if err != nil || !strings.Contains(string(got), c.want) {
			t.Errorf("%s: got %s, %v; want %s", c.statements, got, err, c.want)
		}
		if (changes == nil) != (c.change == "") || !strings.Contains(fmt.Sprint(changes), c.change) || !strings.Contains(fmt.Sprint(harmless), "router_id") {
			t.Errorf("%s: changes %q, want %q; harmless %q", c.statements, changes, c.change, harmless)
		}
	}
}

func TestConvert_Ranges(t *testing.T) {
	for text, want := range map[string]string{
		"192.0.2.9-10": "192.0.2.9 192.0.2.10", "10.0.0.255-10.0.1.0": "10.0.0.255 10.0.1.0", "192.0.2.8/31": "192.0.2.8 192.0.2.9", "10.0.0.0/8": "",
	} {
		r, _ := Convert([]byte("virtual_server_group g { "+text+" 25 }\nvirtual_server group g { real_server 192.0.2.31 25 {} }"), "web")
		var got []string
		for _, res := range r.Group.Resources {
			got = append(got, res.VirtualService.Address.String())
		}
		if strings.Join(got, " ") != want || strings.Contains(fmt.Sprint(r.Notes), "a range has at most") != (want == "") {
			t.Errorf("%s: got %v, %v", text, got, r.Notes)
		}
	}
}

func TestConvert_BadInput(t *testing.T) {
	for file, want := range map[string]string{
		"":                               "no virtual service",
		"virtual_server 192.0.2.1 80 {":  "line 1: this block is not closed",
		"a\n}":                           "line 2: } closes no block",
		"{":                              "follows no keyword",
		strings.Repeat("a {", 99):        "nested too deeply",
		strings.Repeat("\n", maxLines+1): "more than 50000 lines",
	} {
		if _, err := Convert([]byte(file), "web"); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.30q: %v, want %q", file, err, want)
		}
	}
}

// Whatever is converted reads back as the same valid group. Keepalived's own samples are seeds
// where they are installed.
func FuzzConvert(f *testing.F) {
	f.Add([]byte(saved))
	f.Add([]byte(conf))
	samples, _ := filepath.Glob("/usr/share/doc/keepalived/samples/keepalived.conf.*")
	for _, name := range samples {
		if file, err := os.ReadFile(name); err == nil {
			f.Add(file)
		}
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		r, err := Convert(file, "web")
		if err != nil {
			if futago.CodeOf(err) != futago.CodeInvalid {
				t.Fatal(err)
			}
			return
		}
		text := render(t, r.Group)
		again, err := yamljson.ReadOne[futago.Group]([]byte(text))
		if err != nil || again.Validate() != nil || render(t, again) != text {
			t.Fatalf("it does not read back: %v\n%s", err, text)
		}
	})
}

func TestConvert_LeavesOutNoRealServer(t *testing.T) {
	const rules = "-A -t 192.0.2.20:80 -s rr\n-a -t 192.0.2.20:80 -r %s:80 -g\n-a -t 192.0.2.20:80 -r 192.0.2.32:80 -m\n"
	got, err := Convert(fmt.Appendf(nil, rules, "127.0.0.1"), "web")
	if text := render(t, got.Group); err != nil || !strings.Contains(text, "forwarding: nat") || !strings.Contains(text, "192.0.2.32") {
		t.Errorf("with a local server: got %s, %v", text, err)
	}
	if _, err := Convert(fmt.Appendf(nil, rules, "192.0.2.31"), "web"); err == nil {
		t.Error("a service with two methods is converted")
	}
}
