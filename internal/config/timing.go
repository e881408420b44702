package config

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// Profile names a set of timers for one kind of site, and the promise that it makes.
type Profile string

// The profiles.
const (
	// Fast is for ordinary hosts on one LAN: no pause of a host and no flush of
	// a disk may last a fifth of a second.
	Fast Profile = "fast"
	// Standard forgives pauses of half a second.
	Standard Profile = "standard"
	// VM forgives what live migration and busy hypervisors do to a guest.
	VM Profile = "vm"
)

// Timers are the times that failure detection rests on. All members of a cluster
// use the same.
type Timers struct {
	// Heartbeat is Raft's heartbeat time-out and election time-out: without a
	// word from the leader for one to three of these, a standby stands for election.
	Heartbeat time.Duration
	// Lease is how long after the youngest proof of its leadership a manager's
	// host keeps the floating address, and so how long another one has to wait
	// for it at the most.
	Lease time.Duration
	// Hang is how long a manager that leads may give no sign of life before its
	// controller kills it.
	Hang time.Duration
}

var profiles = map[Profile]struct {
	timers  Timers
	promise futago.Promise
}{
	Fast: {
		Timers{Heartbeat: 200 * time.Millisecond, Lease: 200 * time.Millisecond, Hang: 200 * time.Millisecond},
		promising(150*time.Millisecond, 300*time.Millisecond, time.Second),
	},
	Standard: {
		Timers{Heartbeat: 500 * time.Millisecond, Lease: 500 * time.Millisecond, Hang: 500 * time.Millisecond},
		promising(150*time.Millisecond, 300*time.Millisecond, 2*time.Second),
	},
	VM: {
		Timers{Heartbeat: 1500 * time.Millisecond, Lease: 1500 * time.Millisecond, Hang: 1500 * time.Millisecond},
		promising(300*time.Millisecond, time.Second, 6*time.Second),
	},
}

func promising(planned, process, host time.Duration) futago.Promise {
	return futago.Promise{Planned: futago.Duration(planned), Process: futago.Duration(process), Host: futago.Duration(host)}
}

// Timing chooses the timers. What is not set is the profile's.
type Timing struct {
	Profile   Profile         `toml:"profile"`
	Heartbeat futago.Duration `toml:"heartbeat,omitempty"`
	Lease     futago.Duration `toml:"lease,omitempty"`
	Hang      futago.Duration `toml:"hang,omitempty"`
}

// Timers returns the times in force. Lease and hang follow a heartbeat that was
// set by hand.
func (t Timing) Timers() Timers {
	v := profiles[t.Profile].timers
	if t.Heartbeat != 0 {
		v = Timers{Heartbeat: t.Heartbeat.D(), Lease: t.Heartbeat.D(), Hang: t.Heartbeat.D()}
	}
	if t.Lease != 0 {
		v.Lease = t.Lease.D()
	}
	if t.Hang != 0 {
		v.Hang = t.Hang.D()
	}
	return v
}

// Promise returns the profile's promise; ok is false when timers were set by
// hand, for which nothing was measured.
func (t Timing) Promise() (p futago.Promise, ok bool) {
	return profiles[t.Profile].promise, t.Heartbeat == 0 && t.Lease == 0 && t.Hang == 0
}

// Validate names the inequality that the timers break.
func (t Timing) Validate() error {
	if _, ok := profiles[t.Profile]; !ok {
		return futago.Errorf(futago.CodeInvalid, "timing.profile = %q is not known", t.Profile).WithAction("use fast, standard or vm")
	}
	v := t.Timers()
	if v.Heartbeat < 50*time.Millisecond || v.Heartbeat > 10*time.Second {
		return futago.Errorf(futago.CodeInvalid, "timing.heartbeat = %s is out of range", v.Heartbeat).WithAction("use 50ms to 10s, the same on all members")
	}
	for _, rule := range []struct {
		holds bool
		text  string
		why   string
	}{
		{v.Lease <= v.Heartbeat, "lease <= heartbeat", "otherwise the other manager becomes leader long before it may take the floating address"},
		{2*v.Lease >= v.Heartbeat, "lease >= heartbeat / 2", "a leader renews its lease every fifth of a heartbeat, and must not lose the address at each delay"},
		{v.Hang <= v.Heartbeat, "hang <= heartbeat", "a hung manager must be killed before its peer may take over"},
		{4*v.Hang >= v.Heartbeat, "hang >= heartbeat / 4", "a pause that causes no election must not kill the manager"},
	} {
		if !rule.holds {
			return futago.Errorf(futago.CodeInvalid, "the timers violate %s: heartbeat is %s, lease %s, hang %s", rule.text, v.Heartbeat, v.Lease, v.Hang).
				WithAction("leave lease and hang out, or correct them: %s", rule.why)
		}
	}
	return nil
}

// Pulse is how often a manager shows its controller a sign of life and its proofs.
func (t Timers) Pulse() time.Duration { return max(min(t.Heartbeat/10, t.Hang/5), 5*time.Millisecond) }

// Groups is for how long an answer of the leader lets a host run failover groups. While the
// managers switch, no host is answered: a host that has just not been answered any more has
// four of these six heartbeats left until the next leader must answer it. It is 2 seconds at
// least, for programs that stop and start take their time to be scheduled, too. A host that
// dies is missed for so long before its groups are started elsewhere.
func (t Timers) Groups() time.Duration { return max(6*t.Heartbeat, 2*time.Second) }

// GroupsHold is how long the leader keeps back an answer that has nothing new in it.
func (t Timers) GroupsHold() time.Duration { return t.Groups() / 6 }
