package main

import (
	"fmt"
	"net/netip"
	"os"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/grouplink"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/firewall"
)

// witnessIdentity exists on a host whose service futago-witness has run.
const witnessIdentity = "/var/lib/futago-witness/identity.pem"

// noteFirewall names the ports that this host's firewall blocks, on standard error.
func noteFirewall(e *env, n firewall.Need) {
	if !n.Address.IsValid() {
		n.Address, _ = new(hostNetwork).published() // without one, the default zone applies
	}
	for _, b := range firewall.Blocks(e.ctx, n) {
		fmt.Fprintf(e.err, "Note: %s blocks %s on this host. To let other hosts connect, run:\n  %s\n", b.Firewall, b.List(), b.Command)
	}
}

// memberPorts returns those of a manager, or the one of a third member.
func memberPorts(cfg *config.Config) firewall.Need {
	n := firewall.Need{Service: "futago"}
	n.Add("tcp", cfg.ClusterListen)
	if d, err := member.OpenShared(cfg.DataDir); err == nil {
		node := d.Node()
		n.Address, _ = netip.ParseAddr(hostOf(node.Members[node.Member].Cluster)) // it may be a name
		if node.Member == futago.MemberW {
			return n
		}
	}
	n.Add("tcp", cfg.APIListen, cfg.Controller.Listen, grouplink.Address(cfg.ClusterListen))
	n.Add("tcp", cfg.Syslog.TCP, cfg.Syslog.TLS, cfg.CustomTrap.HTTP, cfg.CustomTrap.HTTPS)
	n.Add("udp", cfg.Syslog.UDP, cfg.SNMPTrap.UDP)
	return n
}

func witnessPorts(address netip.Addr) firewall.Need {
	return firewall.Need{Service: "futago-witness", Address: address, Ports: []firewall.Port{{Number: witnessPort, Protocol: "tcp"}}}
}

func pairPorts(cfg *nodehost.Config) firewall.Need {
	n := firewall.Need{Service: "futago-pair"}
	n.Add("tcp", cfg.Listen)
	return n
}

// noteFirewallOfHost covers each role that this host has.
func noteFirewallOfHost(e *env) {
	if cfg, err := config.Load(defaultConfig); err == nil && cfg.DataDir == e.global.Dir {
		noteFirewall(e, memberPorts(&cfg))
	}
	if _, err := os.Stat(witnessIdentity); err == nil {
		noteFirewall(e, witnessPorts(netip.Addr{}))
	}
	if cfg, err := nodehost.Load(nodeConfigPath(defaultConfig)); err == nil {
		noteFirewall(e, pairPorts(&cfg))
	}
}

// noteFirewall does so once: before setup waits for another host, or else at its end.
func (c *setupCmd) noteFirewall(e *env, cfg *config.Config) {
	if c.firewallNoted {
		return
	}
	c.firewallNoted = true
	n := memberPorts(cfg)
	if c.Mode == modeCreate && c.seal != nil {
		n.Add("tcp", ":"+pairPort)
	}
	noteFirewall(e, n)
}
