package upgrade

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/test/tier"
)

const unitWithPasswords = `
id: dump
alone: true
variables: [{name: DB_PASSWORD, value: of-the-unit}]
jobs:
  - id: a
    on: tokyo-db1
    run: {command: 'PGPASSWORD=in-the-command sh -c ''echo "$PGPASSWORD $A $B" >>ran; cat ran''', env: {A: "{{DB_PASSWORD}}", B: "{{node.db_password}}"}}
`

// A site of the previous release has a relay, twins behind NAT, a node that floats, and passwords in clear.
func TestIdentitiesAndSecretsAcrossUpgrade(t *testing.T) {
	tier.Lab(t)
	old, current := binaries(t, release.Latest, "")
	s := newSite(t, old)
	startAgent := func(name, host string, nodes ...string) {
		s.write(name+".toml", fmt.Sprintf("data_dir = %q\nhost_name = %q\nfacilities = ['%s']\nawake_port = 0\n", s.path(name), host, strings.Join(nodes, "', '")))
		s.run(old, "agent enrol --config "+name+".toml "+s.run(old, "token agent --dir a --facility "+strings.Join(nodes, ",")))
		s.spawn(name, old, "agent run --config "+name+".toml")
	}
	s.run(old, "node set tokyo-db1 --platform linux --host db1 --address 127.0.0.1 --var db_password=of-the-node --dir a")
	s.run(old, "node set cloud-db1 --platform linux --host db1 --address 127.0.0.1 --dir a")
	s.run(old, "node set fs1 --platform linux --host fs1 --address 127.0.0.1 --dir a")
	s.run(old, "node set share --platform linux --host fs1 --host fs2 --address 127.0.0.1 --dir a")
	startAgent("tokyo", "db1", "tokyo-db1")
	startAgent("cloud", "db1", "cloud-db1")
	startAgent("files", "fs1", "fs1", "share")
	wantHosts := func(bin string) {
		for node, agent := range map[string]string{"tokyo-db1": "tokyo", "cloud-db1": "cloud", "fs1": "files", "share": "files"} {
			s.write("where.sh", `p=$$; while [ "$p" -gt 1 ]; do ps -o args= -p $p; p=$(($(ps -o ppid= -p $p))); done`)
			if out := s.run(bin, "run "+node+" --script where.sh --dir a"); !strings.Contains(out, "--config "+agent+".toml") {
				t.Errorf("%s is not served by %s: %s", node, agent, out)
			}
		}
	}
	wantHosts(old)

	s.write("dump.yaml", strings.ReplaceAll(unitWithPasswords, "ran", s.path("ran")))
	s.write("trigger.yaml", "{name: full, start: {unit: dump}, event: {pattern: disk full, from: [fs1]}}")
	s.run(old, "job set dump.yaml --dir a")
	s.run(old, "trigger set trigger.yaml --dir a")
	send := func(from, text string) {
		d := net.Dialer{LocalAddr: &net.UDPAddr{IP: net.ParseIP(from)}}
		c, err := d.DialContext(t.Context(), "udp", s.hosts["a"]+":5514")
		s.must(err)
		defer c.Close()
		_, err = fmt.Fprintf(c, "<30>Nov 22 03:04:05 fs1 app: disk full, %s", text)
		s.must(err)
	}
	const relay, stranger, ran = "127.0.0.77", "127.0.0.78", "in-the-command of-the-unit of-the-node"
	send(relay, "before")
	s.until(ran, "cat", "ran")

	s.must(s.upgradeFirst(current))
	s.restart("a", current)
	s.await("a", raised)
	s.until(relay, current, "settings --dir a")
	wantHosts(current)
	send(stranger, "forged")
	s.until(stranger, current, "alerts --dir a")
	send(relay, "after")
	s.until(ran+"\n"+ran, "cat", "ran")
	s.until("job unit dump", current, "status --dir a")

	s.run(current, "export site --dir a")
	shown := s.run("grep", "-rh . site") + s.run(current, "job run dump --wait --dir a") + s.run(current, "node show tokyo-db1 --dir a")
	for secret := range strings.FieldsSeq(ran) {
		if strings.Contains(shown, secret) {
			t.Errorf("%s is shown", secret)
		}
	}
	revision := s.run(current, "job show dump --dir a")
	s.run(current, "apply site --dir a")
	s.run(current, "job set dump.yaml --dir a")
	if after := s.run(current, "job show dump --dir a"); after != revision {
		t.Errorf("the unit has changed from %s to %s", revision, after)
	}
	if count := strings.Count(s.read("ran"), ran); count != 3 {
		t.Errorf("the job has run %d times", count)
	}
}
