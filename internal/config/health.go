package config

import (
	"net/netip"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// CheckConfig is how one health check is done.
type CheckConfig struct {
	// Interval between two looks, 50 ms to an hour; 0 turns the check off.
	Interval futago.Duration `toml:"interval"`
	// Timeout of one look; 0 for the interval.
	Timeout futago.Duration `toml:"timeout,omitempty"`
	// Failures in a row that make the check fail, and as many successes that
	// make it well again: 1 to 100.
	Failures int `toml:"failures"`
	// Switch hands leadership over when the check fails on the leader and the
	// other manager is well.
	Switch bool `toml:"switch"`
}

// HealthConfig holds the checks that a controller makes of its host.
type HealthConfig struct {
	// Disk writes and reads back a block on the data directory's file system.
	Disk CheckConfig `toml:"disk"`
	// Space looks for free room (min_free), and for a file system that has
	// become read-only.
	Space CheckConfig `toml:"space"`
	// Interface looks at the links that carry the member link and the floating
	// addresses; a change of a link is seen at once.
	Interface CheckConfig `toml:"interface"`
	// Address looks whether the floating addresses are where they should be.
	Address CheckConfig `toml:"address"`
	// Outside asks the targets; it fails when fewer than Quorum answer.
	Outside CheckConfig `toml:"outside"`
	// Clock looks for steps of the wall clock.
	Clock CheckConfig `toml:"clock"`

	// Targets of Outside: "192.0.2.1" for ICMP, "192.0.2.1:22" for TCP. They
	// should be what everybody needs: the router, the name servers.
	Targets []string `toml:"targets"`
	// Quorum is how many targets must answer; 0 for half of them, rounded up.
	Quorum int `toml:"quorum,omitempty"`
}

func defaultHealth() HealthConfig {
	every := func(d time.Duration, failures int, leads bool) CheckConfig {
		return CheckConfig{Interval: futago.Duration(d), Failures: failures, Switch: leads}
	}
	return HealthConfig{
		Disk: every(time.Second, 3, true), Space: every(10*time.Second, 2, true), Interface: every(time.Second, 2, true),
		Address: every(time.Second, 2, true), Outside: every(time.Second, 3, true), Clock: every(time.Second, 1, false),
		Targets: []string{},
	}
}

func (c HealthConfig) validate() error {
	for _, n := range []struct {
		name  string
		check CheckConfig
	}{
		{"disk", c.Disk},
		{"space", c.Space},
		{"interface", c.Interface},
		{"address", c.Address},
		{"outside", c.Outside},
		{"clock", c.Clock},
	} {
		k := n.check
		switch {
		case k.Interval == 0:
		case k.Interval.D() < 50*time.Millisecond || k.Interval.D() > time.Hour:
			return futago.Errorf(futago.CodeInvalid, "health.%s.interval = %s is out of range", n.name, k.Interval.D()).WithAction("use 50ms to 1h, or 0s for no such check")
		case k.Failures < 1 || k.Failures > 100:
			return futago.Errorf(futago.CodeInvalid, "health.%s.failures = %d is out of range", n.name, k.Failures).WithAction("use 1 to 100")
		case k.Timeout < 0:
			return futago.Errorf(futago.CodeInvalid, "health.%s.timeout is negative", n.name)
		}
	}
	for _, t := range c.Targets {
		host := t
		if ap, err := netip.ParseAddrPort(t); err == nil {
			host = ap.Addr().String()
		}
		if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err != nil {
			return futago.Errorf(futago.CodeInvalid, "health.targets: %q is not a valid address", t).
				WithAction(`write "192.0.2.1" for ICMP or "192.0.2.1:22" for TCP; names are not allowed, because DNS may be down`)
		}
	}
	if c.Quorum < 0 || c.Quorum > len(c.Targets) {
		return futago.Errorf(futago.CodeInvalid, "health.quorum = %d is out of range", c.Quorum).WithAction("use 1 to the number of targets (%d), or leave it out", len(c.Targets))
	}
	return nil
}
