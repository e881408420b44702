package hostconfig

import (
	"fmt"
	"net/netip"
	"os"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/grouplink"
	"github.com/futago/futago/internal/failover/host/nodehost"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/firewall"
)

const WitnessPort = 7702

// witnessIdentity exists on a host whose service futago-witness has run.
const witnessIdentity = "/var/lib/futago-witness/identity.pem"

// NoteFirewall names the ports that this host's firewall blocks, on standard error.
func NoteFirewall(e *cli.Env, n firewall.Need) {
	if !n.Address.IsValid() {
		n.Address, _ = new(HostNetwork).Published() // without one, the default zone applies
	}
	for _, b := range firewall.Blocks(e.Ctx, n) {
		fmt.Fprintf(e.Err, "Note: %s blocks %s on this host. To let other hosts connect, run:\n  %s\n", b.Firewall, b.List(), b.Command)
	}
}

// MemberPorts returns those of a manager, or the one of a third member.
func MemberPorts(cfg *config.Config) firewall.Need {
	n := firewall.Need{Service: "futago"}
	n.Add("tcp", cfg.ClusterListen)
	if d, err := member.OpenShared(cfg.DataDir); err == nil {
		node := d.Node()
		n.Address, _ = netip.ParseAddr(HostOf(node.Members[node.Member].Cluster)) // it may be a name
		if node.Member == futago.MemberW {
			return n
		}
	}
	n.Add("tcp", cfg.APIListen, cfg.Controller.Listen, grouplink.Address(cfg.ClusterListen))
	n.Add("tcp", cfg.Syslog.TCP, cfg.Syslog.TLS, cfg.CustomTrap.HTTP, cfg.CustomTrap.HTTPS)
	n.Add("udp", cfg.Syslog.UDP, cfg.SNMPTrap.UDP)
	return n
}

func WitnessPorts(address netip.Addr) firewall.Need {
	return firewall.Need{Service: "futago-witness", Address: address, Ports: []firewall.Port{{Number: WitnessPort, Protocol: "tcp"}}}
}

func PairPorts(cfg *nodehost.Config) firewall.Need {
	n := firewall.Need{Service: "futago-pair"}
	n.Add("tcp", cfg.Listen)
	return n
}

// NoteFirewallOfHost covers each role that this host has.
func NoteFirewallOfHost(e *cli.Env) {
	if cfg, err := config.Load(cli.DefaultConfig); err == nil && cfg.DataDir == e.Global.Dir {
		NoteFirewall(e, MemberPorts(&cfg))
	}
	if _, err := os.Stat(witnessIdentity); err == nil {
		NoteFirewall(e, WitnessPorts(netip.Addr{}))
	}
	if cfg, err := nodehost.Load(NodeConfigPath(cli.DefaultConfig)); err == nil {
		NoteFirewall(e, PairPorts(&cfg))
	}
}
