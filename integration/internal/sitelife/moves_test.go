package sitelife

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/integration/lab"
)

// services are the nodes X1 to X3, one for each recipe of the manual. They move together, with
// a disk that is at srv/disk only on their current host.
type services struct {
	*site
	host, other string
	agent       *lab.Process // of X3, which the cluster software starts
	written     []string
}

var recipes = []string{"X1", "X2", "X3"}

func (s *site) enrolAgents() *services {
	x := &services{site: s, host: "h1", other: "h2"}
	s.run("a", `mkdir srv srv-h1 srv-h2 disk; touch loaded
		futago node set X1 --host h1,h2 --address 10.78.0.200
		futago node set X2 --host service --address 10.78.0.200
		futago node set X3 --host none
		echo '{id: load, jobs: [{id: step, on: h1, run: {command: "basename {{trigger.path}} .csv >>$DIR/loaded"}}]}' >load.yaml`)
	// h1 names forwarded ports, and h2 finds the balancer in its token.
	for host, managers := range map[string]string{"h1": "managers = ['$ROUTER:17702', '$ROUTER:17701']", "h2": ""} {
		s.run("a", fmt.Sprintf("futago node set %s --platform linux --address %s", host, s.Host(host).Interface("eth1").Addr()))
		for _, agent := range []struct{ node, setting, flags string }{
			{"X1", "host_name = '" + host + "'", ""},
			{"X2", "host_name = 'service'", ""},
			{"X3", "facilities = ['X3']", "--facility X3"},
		} {
			name := host + agent.node
			s.write(name+".toml", fmt.Sprintf("data_dir = '$DIR/%s'\n%s\n%s\n", name, agent.setting, managers))
			token := s.await("a", "futago token agent "+agent.flags, `fga1\.\S+`)
			s.run(host, fmt.Sprintf("futago agent enrol --config %s.toml --name %[1]s %s", name, token))
		}
	}
	s.run("a", "futago jobs set load.yaml")
	for _, node := range recipes {
		s.run("a", fmt.Sprintf(`echo old >disk/%s.log; echo >disk/%[1]s-old.csv
			echo '{name: %[1]s, limit: {sessions: 100, within: 1m}, start: {unit: load}, file: {on: %[1]s, path: "$DIR/srv/disk/%[1]s-*.csv", settled: 1s}}' | futago trigger set -
			echo '{name: %[1]s, on: %[1]s, every: 1s, log: {path: $DIR/srv/disk/%[1]s.log}}' | futago monitor set -`, node))
	}
	x.arrive()
	for _, host := range []string{"h1", "h2"} {
		x.startAgent(host, "X1")
		x.startAgent(host, "X2")
	}
	s.await("h1", "grep -l epoch h1X?/files/*.json h1X?/monitors.db | wc -l", "^6$")
	check := s.run("h1", "futago agent check --config h1X1.toml")
	if strings.Contains(check, "FAILED") {
		s.t.Errorf("want no failed step behind port forwarding, got:\n%s", check)
	}
	s.write("new.toml", "data_dir = '$DIR/new'")
	s.run("h2", "futago agent enrol --config new.toml "+s.await("a", "futago node set new --platform linux; futago token agent --facility new", `fga1\.\S+`))
	s.await("h2", "futago agent check --config new.toml", `note +TCP $B.*facilities[: ]+\[new\]`)

	// That agent is stopped while the outside addresses change.
	s.run("a", `echo '{name: default, addresses: ["$ROUTER:7700", "$ROUTER:17701"]}' | futago endpoint set -`)
	s.await("h2", "futago agent enrol --config new.toml "+s.await("a", "futago token agent --facility new", `fga1\.\S+`), "now also knows")
	s.await("h2", "futago agent check --config new.toml", "TCP $ROUTER:17701")
	s.run("a", `echo '{name: default, addresses: ["$ROUTER:7700"]}' | futago endpoint set -`)
	return x
}

func (x *services) startAgent(host, node string) *lab.Process {
	return x.start(host, node, fmt.Sprintf("unshare -m sh -c 'mount --bind srv-%s srv && exec futago agent run --config %[1]s%s.toml'", host, node))
}

func (x *services) arrive() {
	x.run(x.host, "ip address add 10.78.0.200/32 dev eth1; ln -s $DIR/disk srv-"+x.host)
	x.agent = x.startAgent(x.host, "X3")
}

// produce gives each node a file and a log line.
func (x *services) produce() {
	for _, node := range recipes {
		name := fmt.Sprintf("%s-%04d", node, len(x.written))
		x.run(x.host, fmt.Sprintf("echo >disk/%s.csv; echo line-%[1]s >>disk/%s.log", name, node))
		x.written = append(x.written, name)
	}
}

func (x *services) move() {
	x.produce()
	time.Sleep(time.Duration(len(x.written)%5) * 400 * time.Millisecond) // the old host gets more or less far
	x.must(x.agent.Kill9())
	x.run(x.host, "ip address delete 10.78.0.200/32 dev eth1; rm srv-"+x.host+"/disk")
	x.host, x.other = x.other, x.host
	x.arrive()
	x.produce()
	x.require("a", "sort -u loaded", x.allWritten())
}

// audit wants one session for each file, and one event for each line.
func (x *services) audit() {
	x.produce()
	want := x.allWritten()
	x.require("a", "sort loaded", want)
	x.require("a", "futago events --limit 1000 | grep -o 'line-X.-[0-9]*' | cut -c6- | sort", want)
}

// allWritten is the pattern of a sorted list that has each name once.
func (x *services) allWritten() string {
	return "^" + strings.Join(slices.Sorted(slices.Values(x.written)), "\n") + "$"
}
