package member

import (
	"cmp"
	"net/netip"

	"github.com/futago/futago/internal/cluster/single"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

// inheritance is what a joining member takes over from the configuration of its token's issuer.
type inheritance struct {
	Timing   config.Timing  `json:"timing"`
	Floating []netip.Prefix `json:"floating,omitempty"`
	// Routed is the whole section, if programs move the addresses.
	Routed *config.FloatingConfig `json:"routed,omitempty"`
}

// Bequeath puts the timing and the floating addresses into join tokens. Call it before Issue.
func (a *Admission) Bequeath(c *config.Config) {
	a.inheritance = &inheritance{Timing: c.Timing, Floating: c.Floating.Addresses}
	if c.Floating.Take != "" {
		a.inheritance.Routed = new(c.Floating)
	}
}

// Inherit returns a configuration with the settings in a join token. One from before 0.5.0 has none.
func Inherit(token string, c config.Config) (config.Config, error) {
	t, err := parseJoinToken(token)
	if err != nil || t.Inheritance == nil {
		return c, err
	}
	c.Timing = t.Inheritance.Timing
	if t.Member != futago.MemberW && len(t.Inheritance.Floating) > 0 {
		c.Floating.Addresses = t.Inheritance.Floating
	}
	routed := t.Inheritance.Routed
	if t.Member != futago.MemberW && routed != nil {
		c.Floating.Interface = cmp.Or(c.Floating.Interface, routed.Interface)
		if c.Floating.Take == "" {
			c.Floating.Take, c.Floating.Release, c.Floating.Check = routed.Take, routed.Release, routed.Check
		}
	}
	return c, c.Validate()
}

// JoinTarget returns the member that a join token admits, and the pin of its cluster's CA.
func JoinTarget(token string) (_ futago.MemberID, pin string, _ error) {
	t, err := parseJoinToken(token)
	return t.Member, t.Pin, err
}

// WhileAlone calls f if no second manager has been admitted, and admits none meanwhile.
func (a *Admission) WhileAlone(f func() error) (alone bool, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	n := a.dir.Node()
	if n.Members[n.Member.Peer()].Cluster != "" {
		return false, nil
	}
	return true, f()
}

// requireThirdVote refuses a second manager while the register is one that it could not reach.
// No cluster returns to that register, so a token is safe for as long as it is valid.
func (a *Admission) requireThirdVote() error {
	sealed := a.dir.Node().Invitation
	if sealed == "" {
		return nil
	}
	address, err := a.dir.keys.Open(sealed)
	if err == nil && address == single.Address {
		return clusterfact.SingleHost.Error(futago.CodeConflict)
	}
	return err
}
