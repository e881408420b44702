package setupcmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"github.com/futago/futago/cmd/futago/internal/hostconfig"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
)

// recognise refuses arguments that do not describe the member in d. A flag that is left out matches any value.
func (c *SetupCmd) recognise(ctx context.Context, d *member.Dir, cfg config.Config) error {
	n := d.Node()
	if err := n.Runnable(); err != nil {
		return err
	}
	difference, err := c.clusterDifference(ctx, d)
	if err != nil {
		return err
	}
	difference = cmp.Or(difference, c.HostDifference(n), c.settingDifference(cfg))
	if difference == "" {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "this host is already a member of a cluster, and %s", difference).
		WithAction("repeat the original arguments, because setup does not change a member; see futago status")
}

// clusterDifference says why the arguments name another cluster or member, or returns "".
func (c *SetupCmd) clusterDifference(ctx context.Context, d *member.Dir) (string, error) {
	n := d.Node()
	switch {
	case c.PairWith != "":
		return pairDifference(ctx, d, c.PairWith)
	case c.Mode == modeJoin:
		return tokenDifference(d, c.Token)
	case c.Name != n.ClusterName:
		return fmt.Sprintf("that cluster's name is %q", n.ClusterName), nil
	case n.Member != futago.MemberA:
		return fmt.Sprintf("it joined as member %s", n.Member), nil
	}
	return c.voteDifference(d)
}

// tokenDifference only reads the token, so it may be spent or expired.
func tokenDifference(d *member.Dir, token string) (string, error) {
	member, pin, err := member.JoinTarget(token)
	switch {
	case err != nil:
		return "", err
	case pin != d.Keys().Pin():
		return "the token is for another cluster", nil
	case member != d.Node().Member:
		return fmt.Sprintf("the token is for member %s, not %s", member, d.Node().Member), nil
	}
	return "", nil
}

// pairDifference contacts the first manager only if this member knows it by another address.
func pairDifference(ctx context.Context, d *member.Dir, host string) (string, error) {
	n := d.Node()
	if n.Member != futago.MemberB {
		return fmt.Sprintf("it is member %s", n.Member), nil
	}
	first := n.Members[futago.MemberA]
	if hostconfig.HostOf(first.Cluster) == host {
		return "", nil
	}
	_, port, _ := net.SplitHostPort(first.API) // validated
	pin, err := fingerprintAt(ctx, net.JoinHostPort(host, port))
	if err != nil || pin == d.Keys().Pin() {
		return "", err
	}
	return host + " is a manager of another cluster", nil
}

// voteDifference compares the third vote, unless futago witness move has changed it since.
func (c *SetupCmd) voteDifference(d *member.Dir) (string, error) {
	n := d.Node()
	switch isMember := n.ThirdVote == member.ThirdVoteManager; {
	case isMember && c.Third, n.Generation > 0:
		return "", nil
	case isMember:
		return "its third vote is a member", nil
	}
	sealed, err := d.Keys().Open(n.Invitation)
	if err != nil {
		return "", err
	}
	have, err := registers.Decode(sealed)
	if err != nil {
		return "", err
	}
	want, err := c.registerAddress()
	switch {
	case err != nil || want == have.Address():
		return "", err
	case have.Address() == single.Address:
		return "it has no third vote", nil
	}
	return "its third vote is " + have.Address(), nil
}

// registerAddress returns where the flags put the register, or "" for a third member.
// It omits the secret, which differs between the invitations of one witness.
func (c *SetupCmd) registerAddress() (string, error) {
	switch {
	case c.Third:
		return "", nil
	case c.Isolation:
		return registers.Isolation, nil
	case c.Fence:
		return rule.Address, nil
	case c.Witness == "":
		return single.Address, nil
	}
	choice, err := registers.Parse(c.Witness)
	if err != nil {
		return "", err
	}
	return choice.Address(), nil
}

func (c *SetupCmd) settingDifference(cfg config.Config) string {
	sorted := func(list []netip.Prefix) []netip.Prefix {
		return slices.SortedFunc(slices.Values(list), netip.Prefix.Compare)
	}
	sameTargets := slices.Equal(slices.Sorted(slices.Values(c.Targets)), slices.Sorted(slices.Values(cfg.Health.Targets)))
	switch {
	case c.Floating != nil && !slices.Equal(sorted(c.Floating), sorted(cfg.Floating.Addresses)):
		return fmt.Sprintf("its floating addresses are %v", cfg.Floating.Addresses)
	case c.Targets != nil && !sameTargets:
		return fmt.Sprintf("its health targets are %v", cfg.Health.Targets)
	case c.Profile != "" && config.Profile(c.Profile) != cfg.Timing.Profile:
		return fmt.Sprintf("its timing profile is %s", cfg.Timing.Profile)
	}
	return ""
}

// hasJoined reports whether an earlier run joined with this token's cluster and member, and then failed to start the service.
func (c *SetupCmd) hasJoined(cfg config.Config) bool {
	d, err := member.OpenShared(cfg.DataDir)
	if err != nil {
		return false
	}
	difference, err := tokenDifference(d, c.Token)
	return err == nil && difference == "" && c.HostDifference(d.Node()) == ""
}
