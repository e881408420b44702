package setupcmd

import (
	"fmt"
	"net"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/cmd/futago/internal/clustercmd"
	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/effect"
)

// setupResult is what futago setup prints as JSON or YAML.
type setupResult struct {
	// Effect is changed if this run completed an interrupted one.
	Effect      effect.Effect   `json:"effect"`
	Cluster     string          `json:"cluster"`
	Member      futago.MemberID `json:"member,omitempty"`
	Console     string          `json:"console,omitempty"`
	Fingerprint string          `json:"fingerprint,omitempty"`
	// URL and Invitation are those of a witness.
	URL        string `json:"url,omitempty"`
	Invitation string `json:"invitation,omitempty"`
}

// announce prints where to sign in, and keeps that on the image's login screen.
func (c *SetupCmd) announce(e *cli.Env, cfg config.Config) error {
	d, err := member.OpenShared(cfg.DataDir)
	if err != nil {
		return err
	}
	n := d.Node()
	own := n.Members[n.Member]
	c.result.Cluster, c.result.Member = n.ClusterName, n.Member
	role := "It is a manager: a server that runs Futago itself."
	if n.Member == futago.MemberW {
		role = "It decides between the two managers if they lose contact."
	}
	text := fmt.Sprintf("This host is Futago member %s. %s\n", n.Member, role)
	host, port, err := net.SplitHostPort(own.API)
	if err == nil && n.Member != futago.MemberW {
		if len(cfg.Floating.Addresses) > 0 {
			host = cfg.Floating.Addresses[0].Addr().String()
		}
		c.result.Console = "https://" + net.JoinHostPort(host, port) + "/"
		c.result.Fingerprint = d.Keys().Pin()
		text += fmt.Sprintf("Console:     %s\nFingerprint: %s\n", c.result.Console, c.result.Fingerprint)
	}
	fmt.Fprint(e.Out, text)
	c.noteFirewall(e, &cfg)
	if c.result.Effect == effect.Unchanged {
		fmt.Fprintln(e.Out, "The setup is unchanged.")
		return nil
	}
	vote, _ := d.Keys().Open(n.Invitation) // a third member has none
	awaitsSecond := n.Founder && !hasPeer(n) && c.seal == nil && n.ThirdVote == member.ThirdVoteRegister
	if vote == single.Address {
		fmt.Fprintln(e.Out, "Futago runs on one host, with no redundancy.", clustercmd.SecondManagerAdvice)
	} else if awaitsSecond && c.Mode != modeRestore {
		fmt.Fprintf(e.Out, "Next: run futago setup on the second host, and join %s.\n", hostconfig.HostOf(own.Cluster))
	}
	return setBanner(text + hostconfig.DynamicAddressWarning(e.Ctx, hostconfig.HostOf(own.Cluster)))
}

// noteFirewall does so once: before setup waits for another host, or else at its end.
func (c *SetupCmd) noteFirewall(e *cli.Env, cfg *config.Config) {
	if c.firewallNoted {
		return
	}
	c.firewallNoted = true
	n := hostconfig.MemberPorts(cfg)
	if c.Mode == modeCreate && c.seal != nil {
		n.Add("tcp", ":"+pairPort)
	}
	hostconfig.NoteFirewall(e, n)
}
