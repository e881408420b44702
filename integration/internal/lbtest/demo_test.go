package lbtest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/futago/futago/integration/vm"
	"github.com/futago/futago/internal/test/tier"
)

const demoGroup = `name: web
resources:
- name: http
  virtual_service:
    address: 10.77.0.100
    port: 80
    scheduler: rr          # round robin
    scope: web             # the nodes r1 and r2
    setup: true            # their agents prepare them for direct routing
    check: {type: http, path: /health, interval: 3s, timeout: 30s}
    sync: {interface: eth1, id: 7}
- {name: ip, after: [http], address: {address: 10.77.0.100/24}}
`

// The rules of ipvsadm that send the demo's connections to each real server.
const (
	ruleOfR1 = "-a -t " + direct + " -r 10.77.0.13:80 -g -w 1"
	ruleOfR2 = "-a -t " + direct + " -r 10.77.0.14:80 -g -w 1"
)

// TestDemo narrates one virtual service through two faults. make demo-lb runs it.
func TestDemo(t *testing.T) {
	if !vm.Inside() {
		if !*whole {
			tier.Elsewhere(t, "make demo-lb")
		}
		fmt.Fprintln(t.Output(), "Futago balances load with IPVS, a part of the Linux kernel, so this demo boots a virtual machine.")
		fmt.Fprintln(t.Output(), "The machine is emulated, and everything in it is slower than on a real host.")
		options := machine(t, frugalGuest, "nft")
		options.Console = &narration{out: t.Output()}
		vm.Run(t, options)
		return
	}
	say("\n1. Starting a site in which each host is a network namespace:")
	say("   - a and b run Futago's managers. One of them is the director, which distributes the connections.")
	say("   - w runs the witness, which gives the managers their third vote.")
	say("   - r1 and r2 are the real servers. Each has an agent, and a web server that answers with its host's name.")
	say("   - c is the client.")
	s := newSite(t)
	defer s.explainFailure()
	s.showSetup()
	s.showDeadServer()
	s.showFailover()
	say("\nThe demo now removes its virtual machine. To set up your own service, see docs/guide/load-balancer.md.")
}

func (s *site) showSetup() {
	say("\n2. Creating a failover group with one virtual service and its address:\n\n%s", demoGroup)
	s.define(demoGroup)
	s.table(s.first, ruleOfR1, ruleOfR2)
	for _, host := range []string{"r1", "r2", s.first} {
		s.shows("the addresses of "+host, func() string { return s.run(host, "ip", "address") }, "10.77.0.100/")
	}
	say("Both servers have passed their health check, and Futago has written them into the kernel's table on %s:", s.first)
	say("\n$ ipvsadm -Ln\n%s", s.run(s.first, "ipvsadm", "-Ln"))
	say("3. Sending requests. The director passes them to the servers in turn.")
	s.showRequests(both)
}

func (s *site) showDeadServer() {
	say("\n4. Killing the web server on r1.")
	s.kill(s.servers["r1"])
	s.table(s.first, "!"+ruleOfR1, ruleOfR2)
	say("Its health check has failed, so Futago has removed it from the table.")
	s.showStatus("web/http r1 unhealthy")
	s.showRequests("map[r2:4]")

	say("\n5. Starting the web server on r1 again.")
	s.startServer("r1")
	s.table(s.first, ruleOfR1, ruleOfR2)
	say("It has passed its health check, and is back in the table.")
	s.showRequests(both)
}

func (s *site) showFailover() {
	say("\n6. Opening a connection to r1 through the director %s, and then cutting that director's power.", s.first)
	held := s.hold("c", direct, "r1")
	s.awaitReplication(held)
	s.must(s.Lab.Host(s.first).PowerOff())
	s.table(s.second, ruleOfR1, ruleOfR2)
	s.shows("the addresses", func() string { return s.run(s.second, "ip", "address") }, "10.77.0.100/")
	say("Host %s has taken over the service and its address.", s.second)
	s.showStatus("web/http r1 healthy", "web/http r2 healthy")
	name := held.ask()
	if name != "r1" {
		s.t.Fatalf("the connection did not survive the failover: %s", name)
	}
	say("The open connection has survived: r1 answers another request on it.")
	s.showRequests(both)
}

// showRequests narrates which servers answer new connections. It ends the demo if they are not the wanted ones.
func (s *site) showRequests(want string) {
	s.t.Helper()
	names := s.reaches("c", "tcp", direct, want)
	if s.t.Failed() {
		s.t.FailNow()
	}
	say("The client requests http://%s/ four times. The answers come from %s.", direct, strings.Join(names, ", "))
}

// showStatus waits for states of the real servers, and narrates what an operator then sees.
func (s *site) showStatus(states ...string) {
	s.t.Helper()
	s.shows("the status", s.states, states...)
	out, err := s.futago("lb", "status")
	s.must(err)
	say("\n$ futago lb status\n%s", out)
}

// narrationMark begins each line of the virtual machine's console that is meant for the viewer.
const narrationMark = "[say] "

// say prints narration from inside the virtual machine.
func say(format string, args ...any) {
	for line := range strings.Lines(fmt.Sprintf(format+"\n", args...)) {
		fmt.Fprint(os.Stdout, narrationMark, line)
	}
}

// narration passes on the marked lines of a console, and drops those of the kernel and the test runner.
type narration struct {
	out     io.Writer
	partial []byte // the last line, until its end arrives
}

func (n *narration) Write(p []byte) (int, error) {
	n.partial = append(n.partial, p...)
	for {
		line, rest, complete := bytes.Cut(n.partial, []byte("\n"))
		if !complete {
			return len(p), nil
		}
		n.partial = rest
		_, text, marked := strings.Cut(string(line), narrationMark)
		if marked {
			fmt.Fprintln(n.out, strings.TrimSuffix(text, "\r"))
		}
	}
}
