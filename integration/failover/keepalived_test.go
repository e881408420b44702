package failover

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/sampler"
	"github.com/futago/futago/internal/test/tier"
)

// keepalivedKilled is the end of all its processes by kill -9. Debian's unit
// does not start it again.
const keepalivedKilled = "keepalived killed"

// keepalived is Debian's, on two hosts of a lab, with one address.
type keepalived struct {
	lab    *lab.Lab
	advert time.Duration
	vip    netip.Prefix
	procs  map[string]*lab.Process
	// leaving was asked to end; that takes keepalived a second.
	leaving *lab.Process
}

// respondPort is where [sampler.Respond] listens on both hosts.
const respondPort = 7799

func newKeepalived(t *testing.T, advert time.Duration) *keepalived {
	t.Helper()
	tier.Lab(t)
	if _, err := exec.LookPath("keepalived"); err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	k := &keepalived{
		lab: lab.New(t, lab.Config{Hosts: []string{"a", "b", "d1"}}), advert: advert,
		vip: netip.MustParsePrefix("10.77.0.100/24"), procs: map[string]*lab.Process{},
	}
	for _, host := range []string{"a", "b"} {
		respond(t, k.lab.Host(host))
		k.start(t, host)
	}
	k.heal(t)
	return k
}

func respond(t *testing.T, h *lab.Host) {
	t.Helper()
	stop, err := sampler.Respond(t.Context(), h, respondPort)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
}

func (k *keepalived) name() string { return fmt.Sprintf("keepalived, adverts of %s", k.advert) }

func (k *keepalived) phase() time.Duration { return k.advert }

// patience: a backup waits for three adverts and a part of one.
func (k *keepalived) patience() time.Duration { return 5*k.advert + time.Second }

// configuration lets a returning host be the backup, as a careful operator
// does. Priorities near the top make takeovers as early as VRRP can.
func (k *keepalived) configuration(host string) string {
	priority := map[string]int{"a": 254, "b": 253}[host]
	return fmt.Sprintf(`global_defs {
	router_id %s
	vrrp_version 3
}
vrrp_instance address {
	state BACKUP
	nopreempt
	interface eth0
	virtual_router_id 77
	priority %d
	advert_int %g
	virtual_ipaddress {
		%s
	}
}
`, host, priority, k.advert.Seconds(), k.vip)
}

func (k *keepalived) start(t *testing.T, host string) {
	t.Helper()
	base := filepath.Join(k.lab.Dir(), "keepalived-"+host)
	for _, old := range []string{base + ".pid", base + "-vrrp.pid"} { // a boot empties /run
		if err := os.Remove(old); err != nil && !errors.Is(err, os.ErrNotExist) {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(base+".conf", []byte(k.configuration(host)), 0o600); err != nil {
		t.Fatal(err)
	}
	// It outlives the subtest that starts it.
	p, err := k.lab.Host(host).Start(context.WithoutCancel(t.Context()), lab.Proc{Path: "keepalived", Args: []string{
		"--dont-fork", "--log-console", "--log-detail", "--no-syslog", "--vrrp",
		"--use-file", base + ".conf", "--pid", base + ".pid", "--vrrp_pid", base + "-vrrp.pid",
	}})
	if err != nil {
		t.Fatal(err)
	}
	k.procs[host] = p
}

// heal boots hosts whose keepalived has ended, and waits until one host has the
// address and the other one has heard of that.
func (k *keepalived) heal(t *testing.T) {
	t.Helper()
	must(t, k.lab.HealAll())
	if k.leaving != nil {
		<-k.leaving.Done()
		k.leaving = nil
	}
	for _, host := range []string{"a", "b"} {
		if !k.procs[host].Running() {
			must(t, k.lab.Host(host).PowerOff())
			must(t, k.lab.Host(host).PowerOn())
			k.start(t, host)
		}
	}
	time.Sleep(4 * k.advert) // a backup that hears nothing becomes master now
	s := k.neighbours(t)
	for deadline := time.Now().Add(time.Minute); !alone(s.Report()); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			tier.Missedf(t, "keepalived does not settle: %s\n%s\n%s", s.Report(), k.procs["a"].Log(), k.procs["b"].Log())
		}
	}
	_, err := s.Stop()
	must(t, err)
}

// alone reports whether one host alone answered lately, and nearly every time.
func alone(r *sampler.Report) bool {
	const lately = 50
	count := map[string]int{}
	for _, a := range r.Answers {
		if a.Question >= len(r.Asked)-lately {
			count[a.Holder]++
		}
	}
	for _, n := range count {
		return len(count) == 1 && n > lately*3/4
	}
	return false
}

func (k *keepalived) neighbours(t *testing.T) *sampler.Sampler {
	t.Helper()
	s, err := sampler.Neighbours(t.Context(), sampler.Config{Lab: k.lab, Client: "d1", Address: k.vip.Addr()})
	must(t, err)
	return s
}

// onlyAddress watches a pair that has nothing but an address.
type onlyAddress struct{ neighbours, datagrams *sampler.Sampler }

func (k *keepalived) begin(t *testing.T) watch {
	t.Helper()
	d, err := sampler.Datagrams(t.Context(), sampler.Config{Lab: k.lab, Client: "d1", Address: k.vip.Addr()}, respondPort)
	must(t, err)
	w := &onlyAddress{k.neighbours(t), d}
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(time.Millisecond) {
		if at, _ := w.served(); !at.IsZero() {
			return w
		}
		if time.Now().After(deadline) {
			tier.Missedf(t, "no answer from the address")
		}
	}
}

func (w *onlyAddress) served() (time.Time, string) {
	a, _ := w.datagrams.Last()
	return a.At, a.Holder
}

func (w *onlyAddress) answered() (time.Time, string) { return w.served() }

func (*onlyAddress) rest(*testing.T) {}

func (w *onlyAddress) end(t *testing.T, r *round, undone time.Time) {
	t.Helper()
	r.address(t, w.neighbours, w.datagrams, undone)
}

func (k *keepalived) faults() []fault {
	return []fault{
		{name: plannedSwitch, do: func(host string) error {
			k.leaving = k.procs[host]
			return k.leaving.Terminate()
		}},
		{name: keepalivedKilled, do: func(host string) error { return k.lab.Host(host).Kill9() }},
		{name: hostCut, do: func(host string) error { return k.lab.Isolate(host) }},
		{name: powerOff, do: func(host string) error { return k.lab.Host(host).PowerOff() }},
	}
}
