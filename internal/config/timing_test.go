package config

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestTiming_Profiles(t *testing.T) {
	for p := range profiles {
		c := Timing{Profile: p}
		if err := c.Validate(); err != nil {
			t.Errorf("%s: %v", p, err)
		}
		if _, ok := c.Promise(); !ok {
			t.Errorf("%s promises nothing", p)
		}
	}
}

func TestTiming_Inequalities(t *testing.T) {
	ms := func(n int) futago.Duration { return futago.Duration(time.Duration(n) * time.Millisecond) }
	for want, c := range map[string]Timing{
		"lease <= heartbeat":      {Profile: Fast, Heartbeat: ms(200), Lease: ms(201)},
		"lease >= heartbeat / 2":  {Profile: Fast, Heartbeat: ms(200), Lease: ms(99)},
		"hang <= heartbeat":       {Profile: Standard, Hang: ms(501)},
		"hang >= heartbeat / 4":   {Profile: Standard, Hang: ms(100)},
		"heartbeat = 10ms is out": {Profile: Fast, Heartbeat: ms(10)},
		`"slow" is not known`:     {Profile: "slow"},
	} {
		if err := c.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q in: %v", want, err)
		}
	}
	if err := (Timing{Profile: Fast, Heartbeat: ms(100)}).Validate(); err != nil {
		t.Errorf("lease and hang do not follow the heartbeat: %v", err)
	}
	if _, ok := (Timing{Profile: Fast, Heartbeat: ms(100)}).Promise(); ok {
		t.Error("a promise for timers that nobody measured")
	}
}

func TestLoad_Controller(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"controller.listen is empty":      func(c *Config) { c.Controller.Listen = "" },
		"switches_per_hour = -1":          func(c *Config) { c.Controller.SwitchesPerHour = -1 },
		"is a network":                    func(c *Config) { c.Floating.Addresses = prefixes("192.0.2.0/24") },
		"is listed twice":                 func(c *Config) { c.Floating.Addresses = prefixes("192.0.2.1/24", "192.0.2.1/25") },
		"not a valid address of a host":   func(c *Config) { c.Floating.Addresses = prefixes("127.0.0.1/8") },
		"must be set together":            func(c *Config) { c.Floating.Take = "/bin/true" },
		"health.disk.interval = 1ms":      func(c *Config) { c.Health.Disk.Interval = futago.Duration(time.Millisecond) },
		"health.disk.failures = 0":        func(c *Config) { c.Health.Disk.Failures = 0 },
		`"router" is not a valid address`: func(c *Config) { c.Health.Targets = []string{"router"} },
		"health.quorum = 2":               func(c *Config) { c.Health.Targets, c.Health.Quorum = []string{"192.0.2.1:22"}, 2 },
	} {
		c := Default()
		change(&c)
		if err := c.Validate(); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q in: %v", want, err)
		}
	}
}

func prefixes(text ...string) (out []netip.Prefix) {
	for _, s := range text {
		out = append(out, netip.MustParsePrefix(s))
	}
	return out
}

func TestTimers_Groups(t *testing.T) {
	for p, want := range map[Profile]time.Duration{Fast: 2 * time.Second, Standard: 3 * time.Second, VM: 9 * time.Second} {
		if got := (Timing{Profile: p}).Timers().Groups(); got != want {
			t.Errorf("%s: %s, want %s", p, got, want)
		}
	}
}
