package mirrorlab

import (
	"flag"
	"fmt"

	"github.com/futago/futago/internal/futago"
)

var pair = flag.String("pair", "", "name of a pair whose nodes the guests are, so that no manager fails with them")

// onlyOnManagers are the steps that need a manager on each host, or a group without a pair.
var onlyOnManagers = []string{"takeover", "takeover-accept", "streaming"}

// host is the guest's name as a host of groups.
func (g *guest) host() string {
	if *pair != "" {
		return g.name
	}
	return g.id
}

// enrol makes a guest a node that accepts groups. Its notes are on the disk that a snapshot has.
func (s *site) enrol(g *guest) {
	s.await(s.cli(g), fmt.Sprintf("futago node set %s --platform linux --address 192.0.2.%d --address 10.0.0.%[2]d", g.name, g.number))
	s.at(s.in(g), "futago agent enrol "+s.cluster.AgentToken(futago.FacilityID(g.name))+`
		futago agent run &>/dev/null & echo $! >/run/agent.pid
		futago groups enable --no-service
		sed -i 's,/var/lib/futago-groups,/var/lib/futago-mirrors,' /etc/futago/groups.toml
		touch /etc/futago/enabled; sync`)
}

// formPair ends the agents once the nodes are admitted, because groups do not need them.
func (s *site) formPair() {
	s.at(s.cli(s.active), fmt.Sprintf("echo '{name: %s, nodes: [%s, %s]}' | futago pair set -", *pair, s.active.name, s.standby.name))
	s.await(s.cli(s.active), `futago groups -o json | grep -c '"agent"'`, "2")
	for _, g := range []*guest{s.active, s.standby} {
		s.at(s.in(g), "kill $(cat /run/agent.pid)")
	}
}
