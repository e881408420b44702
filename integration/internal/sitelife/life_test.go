package sitelife

import (
	"encoding/json"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

var moves = flag.Int("moves", 4, "how often each node moves")

func TestSiteLife(t *testing.T) {
	s := newSite(t)
	s.startOnOneHost()
	s.grow()
	nodes := s.enrolAgents()
	for range *moves - 1 {
		nodes.move()
	}
	s.failOverDuringJob()
	nodes.move()
	nodes.audit()
}

const haproxy = `
defaults
  mode tcp
  timeout connect 2s
  timeout client 15m
  timeout server 15m
listen futago
  bind :7700
  option httpchk GET /leaderz
  default-server check check-ssl verify none inter 1s fall 2 rise 1 on-marked-down shutdown-sessions
  server a $A:7700
  server b $B:7700
`

// configure writes a manager's futago.toml. The rest continues the table floating.
func (s *site) configure(host, rest string) {
	s.write(host+".toml", fmt.Sprintf(`data_dir = "$DIR/%s"
min_free = "1MiB"
controller.user = ""
groups.fence = "none"
[floating]
take = "$DIR/route-to-%[1]s"
release = "/bin/true"
%s`, host, rest))
}

func (s *site) startOnOneHost() {
	s.write("haproxy.cfg", haproxy)
	router := s.start("router", "haproxy", "haproxy -f haproxy.cfg")
	for host, address := range map[string]string{"a": "$A", "b": "$B"} {
		s.write("route-to-"+host, fmt.Sprintf("#!/bin/sh\nexec nsenter -t %d -n ip route replace $1 via %s\n", router.PID(), address))
	}
	s.configure("a", "interface = 'eth0'\naddresses = ['172.31.0.10/32']\n[timing]\nprofile = 'vm'\n")
	s.run("a", "futago init --config a.toml --name plant --cluster $A:7701 --single")
	first := s.start("a", "controller", "futago controller --config a.toml")
	s.await("a", "futago node set first --address 192.0.2.1 && echo stored", "stored")
	s.await("a", `echo '{name: ops, webhook: {url: "http://127.0.0.1:9"}}' | futago channel set -`, "no alert reaches it")
	s.must(first.Terminate())
	<-first.Done()
	s.start("a", "controller", "futago controller --config a.toml")
	s.await("a", "futago status", "NO-SPARE.*no redundancy.*add a second manager")
	s.await("a", "futago token join --member b", "futago witness move")
}

func (s *site) grow() {
	invitation := s.await("w", "futago witness invite --data w --cluster plant --url https://$W:7702", `fgw1\.\S+`)
	s.await("a", "futago witness move --to "+invitation, "cannot be used")
	s.start("w", "witness", "futago witness run --data w --listen $W:7702")
	s.await("a", "futago witness move --to "+invitation, "third vote is set")
	s.configure("b", "interface = 'eth1'\n")
	token := s.await("a", "futago token join --member b", `fgj1\.\S+`)
	s.await("b", "futago join --config b.toml --cluster $B:7701 "+token, "profile vm.*172.31.0.10/32")
	s.start("b", "controller", "futago controller --config b.toml")
	s.await("b", "futago status", "FULL")
	s.require("b", "futago node list", "first")

	s.run("a", `echo '{name: default, addresses: ["$ROUTER:7700", "futago.example:7700"]}' | futago endpoint set -`)
	s.await("h2", curl+"--connect-to ::$ROUTER: https://futago.example:7700/leaderz", "^ok")
	s.run("a", `echo '{name: default, addresses: ["$ROUTER:7700"]}' | futago endpoint set -`)
	s.await("h2", curl+"https://$ROUTER:7700/leaderz", "^ok")
	s.await("h1", curl+"https://$ROUTER:17702/leaderz", `"status":503`)
}

const curl = "curl -sS -m 2 --noproxy '*' --cacert a/pki/ca.crt "

func (s *site) failOverDuringJob() {
	s.run("w", "mkdir -p /run/sshd; ssh-keygen -q -t ed25519 -N '' -f key")
	s.start("w", "sshd", "/usr/sbin/sshd -De -f /dev/null -h $DIR/key -oPidFile=none -oStrictModes=no -oSetEnv=HOME=$DIR -oAuthorizedKeysFile=$DIR/key.pub")
	fingerprint := s.await("w", "ssh-keygen -lf key", `SHA256:\S+`)
	s.write("w.yaml", fmt.Sprintf("nodes: [{id: W, platform: linux, addresses: [$W], ssh: {user: root, host_key: %q, private_key: %q}}]", fingerprint, s.run("w", "cat key")))
	s.write("units.yaml", `
id: secret
variables: [{name: V, type: secret, value: hush}]
jobs: [{id: step, on: W, run: {command: ": {{V}}; echo secret >>starts; while [ -e starts -a ! -e go ]; do sleep 1; done", directory: $DIR}}]
---
id: long
jobs: [{id: step, on: W, run: {command: "echo $FUTAGO_RUN >>run; seq 500; while [ -e run -a ! -e go ]; do sleep 1; done; seq 501 900", directory: $DIR}}]
`)
	s.run("a", "futago repository import w.yaml; futago jobs set units.yaml; futago job run secret; futago job run long")
	s.require("w", "cat starts", "^secret$")
	run := s.await("w", "cat run", `^\S+$`)
	s.await("b", "futago status", "FULL")
	for _, command := range []string{"futago maintenance on --dry-run", "futago switch --dry-run", "futago switch"} {
		warnings := s.run("a", command)
		if strings.Count(warnings, "loses its SSH session") != 1 || strings.Contains(warnings, run) {
			s.t.Errorf("%s: want a warning for only the run with a secret, got:\n%s", command, warnings)
		}
	}
	s.await("a", "futago status", "FULL.*Leader +b")
	s.await("router", "ip route show 172.31.0.10", "via $B")

	s.must(s.Host("b").PowerOff())
	lost := time.Now()
	s.write("go", "")
	s.await("router", "ip route show 172.31.0.10", "via $A")
	s.await("w", curl+"https://172.31.0.10:7700/leaderz", "^ok")
	s.t.Logf("the routed address answered %s after the power loss", time.Since(lost))
	var ended futago.Run
	s.must(json.Unmarshal([]byte(s.await("a", "futago runs show -o json "+run, `^.*"state": ?"ended".*$`)), &ended))
	if string(ended.Result.Stdout.Tail) != s.run("w", "seq 900")+"\n" || s.run("w", "cat run") != run {
		s.t.Errorf("want one start and the whole output, got %d of %d bytes", len(ended.Result.Stdout.Tail), ended.Result.Stdout.Size)
	}
	s.await("w", "test -e /var/tmp/futago-run-"+ended.Request+" || echo deleted", "deleted")
}
