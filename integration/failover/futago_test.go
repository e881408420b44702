package failover

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/futago"
)

// Faults of Futago's own.
const (
	managerKilled    = "manager killed"
	managerFrozen    = "manager frozen"
	controllerFrozen = "controller frozen"
	controllerKilled = "controller killed"
	standbyKilled    = "standby killed"
)

// pair is a cluster of two managers and a witness.
type pair struct {
	*rig.Rig
	timing   config.Timing
	floating netip.Prefix // not valid when there is none
	token    string
	runs     uint32 // of traps
	seen     uint64 // newest event that was judged
	frozen   int    // process
}

func newPair(t *testing.T, timing config.Timing, floating netip.Prefix) *pair {
	t.Helper()
	p := &pair{timing: timing, floating: floating}
	p.Rig = rig.New(t, rig.Options{
		Binary: rig.Binary(t), Settings: rig.Settings(nil),
		Configure: func(_ string, c *config.Config) {
			c.Timing = timing
			if floating.IsValid() {
				c.Floating.Addresses = []netip.Prefix{floating}
			}
		},
	})
	if floating.IsValid() {
		for _, host := range []string{"a", "b"} {
			respond(t, p.Lab.Host(host))
		}
	}
	local := p.Client("a")
	defer local.Close()
	var made struct{ Token string }
	p.Await(10*time.Second, "token", func() error {
		return local.Do(t.Context(), http.MethodPost, "/api/v1/tokens", "", map[string]string{"name": "bench", "role": "admin"}, &made)
	})
	p.token = made.Token
	for _, user := range writers {
		must(t, local.Do(t.Context(), http.MethodPost, "/api/v1/users", "", map[string]string{"name": user, "role": "viewer", "password": "correct horse " + user}, nil))
	}
	return p
}

// writers write at the managers' own addresses, and at the floating one.
var writers = []string{"a", "b", "floating"}

func (p *pair) name() string {
	if p.timing.Heartbeat != 0 {
		return "Futago, heartbeat " + p.timing.Heartbeat.D().String()
	}
	return "Futago, " + string(p.timing.Profile)
}

func (p *pair) phase() time.Duration {
	return p.timing.Timers().Heartbeat
}

func (p *pair) patience() time.Duration { return 6 * p.phase() }

// faults of the host that leads, but for the last.
func (p *pair) faults() []fault {
	return []fault{
		{name: "nothing"},
		{name: plannedSwitch, do: func(host string) error {
			c := p.Client(host)
			defer c.Close()
			return c.Do(p.TB.Context(), http.MethodPost, "/api/v1/switch", "", nil, nil)
		}},
		{name: managerKilled, do: func(host string) error { return unix.Kill(p.manager(host), unix.SIGKILL) }},
		{name: managerFrozen, do: func(host string) error {
			p.frozen = p.manager(host)
			return unix.Kill(p.frozen, unix.SIGSTOP)
		}},
		{name: controllerFrozen, do: func(host string) error {
			p.frozen = p.Process(host).PID()
			return unix.Kill(p.frozen, unix.SIGSTOP)
		}},
		{name: controllerKilled, do: func(host string) error { return unix.Kill(p.Process(host).PID(), unix.SIGKILL) }},
		{name: hostCut, do: func(host string) error { return p.Lab.Isolate(host) }},
		{name: powerOff, do: func(host string) error { return p.Lab.Host(host).PowerOff() }},
		{name: standbyKilled, standby: true, do: func(host string) error { return p.Lab.Host(host).Kill9() }},
	}
}

// manager is the process id of a host's manager, which its controller has started.
func (p *pair) manager(host string) int {
	pid, err := p.Manager(host)
	if err != nil {
		p.TB.Fatal(err)
	}
	return pid
}

func (p *pair) heal(t *testing.T) {
	t.Helper()
	if p.frozen != 0 {
		// Its controller may have killed it meanwhile.
		if err := unix.Kill(p.frozen, unix.SIGCONT); err != nil && !errors.Is(err, unix.ESRCH) {
			t.Fatal(err)
		}
		p.frozen = 0
	}
	must(t, p.Lab.HealAll())
	for _, host := range []string{"a", "b"} {
		must(t, p.Lab.Host(host).PowerOn())
		if !p.Process(host).Running() {
			p.Start(host)
		}
		// The next start of a manager that dies again and again would be long in coming.
		p.Await(10*time.Second, "the controller of "+host, func() error { return local.Resume(t.Context(), p.Path(host)) })
	}
	p.AwaitFull(time.Minute)
}

// switchesSince returns the leader changes after a time, newest first.
func (p *pair) switchesSince(t *testing.T, since time.Time) []futago.Switch {
	t.Helper()
	c := p.Client("a")
	defer c.Close()
	var list []futago.Switch
	p.Await(10*time.Second, "the leader changes", func() (err error) {
		list, err = c.Switches(t.Context(), 0, 100)
		return err
	})
	return slices.DeleteFunc(list, func(s futago.Switch) bool { return s.At.Before(since) })
}

// service watches writes, traps and the floating address.
type service struct {
	pair    *pair
	writers map[string]*writer
	acks    map[string][]time.Time
	traps   *traps

	neighbours, datagrams *sampler.Sampler
}

func (p *pair) begin(t *testing.T) watch {
	t.Helper()
	p.runs++
	s := &service{pair: p, writers: map[string]*writer{}, acks: map[string][]time.Time{}, traps: startTraps(t, p.Rig, p.runs)}
	addresses := map[string]string{"a": p.Lab.Host("a").AddrPort(7700).String(), "b": p.Lab.Host("b").AddrPort(7700).String()}
	if p.floating.IsValid() {
		addresses["floating"] = netip.AddrPortFrom(p.floating.Addr(), 7700).String()
		cfg := sampler.Config{Lab: p.Lab, Client: "d1", Address: p.floating.Addr()}
		var err error
		s.neighbours, err = sampler.Neighbours(t.Context(), cfg)
		must(t, err)
		s.datagrams, err = sampler.Datagrams(t.Context(), cfg, respondPort)
		must(t, err)
	}
	for name, address := range addresses {
		s.writers[name] = startWriter(t, client.Config{
			Addresses: []string{address}, CA: p.CA(), Token: p.token, Dial: p.Lab.Host("d1").DialContext,
		}, name)
	}
	p.Await(20*time.Second, "service", func() error {
		if at, _ := s.served(); at.IsZero() {
			return errors.New("no manager acknowledges writes")
		}
		if s.datagrams == nil {
			return nil
		}
		if _, ok := s.datagrams.Last(); !ok {
			return fmt.Errorf("nobody answers at %s", p.floating.Addr())
		}
		if at, why := s.writers["floating"].last(); at.IsZero() {
			return fmt.Errorf("no write is acknowledged at %s: %w", p.floating.Addr(), why)
		}
		return nil
	})
	return s
}

// served by the manager that took the newest write at its own address.
func (s *service) served() (at time.Time, host string) {
	for _, h := range []string{"a", "b"} {
		if last, _ := s.writers[h].last(); last.After(at) {
			at, host = last, h
		}
	}
	return at, host
}

// answered is the same as served on a pair without a floating address.
func (s *service) answered() (time.Time, string) {
	if s.datagrams == nil {
		return s.served()
	}
	last, _ := s.datagrams.Last()
	return last.At, last.Holder
}

func (s *service) rest(t *testing.T) {
	t.Helper()
	for name, w := range s.writers {
		s.acks[name] = w.stop()
	}
	must(t, s.traps.stop())
}

func (s *service) end(t *testing.T, r *round, undone time.Time) {
	t.Helper()
	acks := slices.SortedFunc(slices.Values(slices.Concat(s.acks["a"], s.acks["b"])), time.Time.Compare)
	r.Writes = milliseconds(sampler.Silence(acks, r.At, undone))
	s.traps.judge(t, s.pair, r, r.Victim, undone)
	for _, w := range s.pair.switchesSince(t, r.At) {
		t.Logf("term %d: detect %s, elect %s, barrier %s, address %s", w.Term, w.Detect.D(), w.Elect.D(), w.Barrier.D(), w.Address.D())
	}
	if s.datagrams != nil {
		r.Floating = milliseconds(sampler.Silence(s.acks["floating"], r.At, undone))
		r.address(t, s.neighbours, s.datagrams, undone)
		if r.Overlap > 0 {
			t.Errorf("two hosts had the floating address for %.1f ms", r.Overlap)
		}
	}
}
