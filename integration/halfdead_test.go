package integration_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/integration/internal/bmc"
	"github.com/futago/futago/integration/lab"
	"github.com/futago/futago/integration/rig"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var halfDeadSeeds = flag.Int("halfdeadseeds", 2, "how many seeds of half-dead hosts, from -first on; 18 cover each fault on the leader and the standby")

// servesWithin is how soon the healthy host must serve.
const servesWithin = 15 * time.Second

// halfDeath is a fault that leaves a host partly working.
type halfDeath struct {
	name   string
	inject func(s *halfDeadSite, host string) (repair func())
	// onSick and onHealthy are in the first line of futago status there, with the sick host for %s.
	// A host that does not run has none.
	onSick, onHealthy string
}

const (
	saysNetwork = "the network of host %s is faulty"
	saysDisk    = "the disk of host %s is faulty or slow"
	saysNames   = "host %s cannot resolve names"
	saysSilent  = "manager %s does not answer"
	// Whether a host that loses packets can still report its fault depends on the loss.
	saysNetworkOrSilent = "the network of host %[1]s is faulty|manager %[1]s does not answer"
)

var halfDeaths = []halfDeath{
	{"deaf", port(lab.Link{Cut: true}, lab.Link{}), saysNetwork, saysSilent},
	{"slow disk", (*halfDeadSite).slowDisk, saysDisk, saysDisk},
	{"mute", port(lab.Link{}, lab.Link{Cut: true}), saysNetwork, saysSilent},
	{"paused", (*halfDeadSite).pause, "", saysSilent},
	{"suspended", (*halfDeadSite).suspend, "", saysSilent},
	{"no DNS", (*halfDeadSite).noDNS, saysNames, saysNames},
	{"small MTU", port(lab.Link{MTU: 1400}, lab.Link{MTU: 1400}), saysNetwork, saysNetwork},
	{"lossy in", lossyPort(true), saysNetwork, saysNetworkOrSilent},
	{"lossy out", lossyPort(false), saysNetwork, saysNetworkOrSilent},
}

// halfDeadSite has the managers, the witness, the clients, the gateway and the name server on one
// LAN, and the BMCs on a management network.
type halfDeadSite struct {
	*fencedSite
	disk *lab.FaultyDisk
	rng  *rand.Rand
}

// halfDeadOptions are what a test needs beyond that.
type halfDeadOptions struct {
	// fenced makes fencing the third vote, and stayOff leaves a fenced host off.
	fenced, stayOff bool
	// faultyDisk names the host whose disk can be slow.
	faultyDisk string
	// fabric must be the switch for an MTU. That stops with the test's process on a busy machine.
	fabric lab.Fabric
	// targets replace the gateway.
	targets []string
	// heartbeat is that of the standard profile if zero.
	heartbeat time.Duration
}

func newHalfDeadSite(t *testing.T, o halfDeadOptions) *halfDeadSite {
	t.Helper()
	s := &halfDeadSite{}
	place := func(h *lab.Host) string {
		if h.Name() != o.faultyDisk {
			return ""
		}
		var err error
		s.disk, err = h.FaultyDisk()
		if errors.Is(err, lab.ErrUnsupported) {
			tier.Lacks(t, "%v", err)
		}
		if err != nil {
			t.Fatal(err)
		}
		return s.disk.Path() + "/data"
	}
	s.fencedSite = &fencedSite{site: newSite(t, rig.Options{
		Heartbeat: cmp.Or(o.heartbeat, standardHeartbeat), Floating: floating[:1], Names: true, Gateway: true, Place: place,
		Lab:       lab.Config{Fabric: o.fabric, Second: []string{"a", "b", "w"}},
		Configure: func(_ string, c *config.Config) { c.Health.Targets = o.targets },
	})}
	if o.fenced {
		s.bmc = bmc.Attach(s.Rig, func(d *fence.Device) { d.StayOff = o.stayOff })
		bmc.BecomeVote(s.Rig)
	}
	for _, host := range []string{"a", "b"} {
		s.Await(time.Minute, "the checks of "+host, func() error { return s.passes(host, "outside", "names") })
	}
	return s
}

// passes returns nil if a host has these checks, and they are healthy.
func (s *halfDeadSite) passes(host string, names ...string) error {
	a, err := local.Status(s.t.Context(), s.Path(host))
	if err != nil {
		return err
	}
	for _, name := range names {
		if !slices.ContainsFunc(a.Host.Checks, func(c futago.CheckStatus) bool { return c.Name == name && c.State == futago.CheckOK }) {
			return fmt.Errorf("check %s is not healthy: %+v", name, a.Host.Checks)
		}
	}
	return nil
}

// port returns the fault of a host's port on the LAN, which keeps its carrier.
func port(in, out lab.Link) func(*halfDeadSite, string) func() {
	return func(s *halfDeadSite, host string) func() {
		lan := s.Lab.On("eth0")
		for _, other := range []string{peer(host), "w", "d1"} {
			s.must(errors.Join(lan.Shape(other, host, in), lan.Shape(host, other, out)))
		}
		return func() { s.must(lan.Rejoin(host)) }
	}
}

// lossyPort loses 30 to 80 % of the frames in one direction.
func lossyPort(inbound bool) func(*halfDeadSite, string) func() {
	return func(s *halfDeadSite, host string) func() {
		s.require(time.Minute, host+" has measured its link", func() error { return s.measuresLoss(host) })
		lossy := lab.Link{Loss: 0.3 + 0.5*s.rng.Float64()}
		s.t.Logf("the loss is %.0f %%", 100*lossy.Loss)
		if inbound {
			return port(lossy, lab.Link{})(s, host)
		}
		return port(lab.Link{}, lossy)(s, host)
	}
}

func (s *halfDeadSite) measuresLoss(host string) error {
	answered, err := os.ReadFile(filepath.Join(s.Path(host), "answered-pings"))
	if err == nil && !strings.Contains(string(answered), "burst") {
		err = fmt.Errorf("only %q", answered)
	}
	return err
}

func (s *halfDeadSite) slowDisk(string) (repair func()) {
	s.must(s.disk.Set(lab.DiskFault{SlowSync: 400 * time.Millisecond}))
	return func() { s.must(s.disk.Set(lab.DiskFault{})) }
}

func (s *halfDeadSite) noDNS(host string) (repair func()) {
	s.SetDNS(host, false)
	return func() { s.SetDNS(host, true) }
}

// pause stops a host's processes, and keeps its kernel from answering.
func (s *halfDeadSite) pause(host string) (resume func()) {
	s.must(s.Lab.Isolate(host))
	thaw, err := s.Freeze(host, rig.Both)
	s.must(err)
	return func() { s.must(errors.Join(s.Lab.Rejoin(host), thaw())) }
}

func (s *halfDeadSite) suspend(host string) (resume func()) {
	unpause := s.pause(host)
	device := s.bmc[host]
	if device == nil {
		return unpause
	}
	device.ReportOff(true)
	return func() {
		device.ReportOff(false)
		unpause()
	}
}

// firstLine waits for one of the texts, separated by |, in the first line of a host's status, and returns all of that.
func (s *halfDeadSite) firstLine(host, want string) (out string) {
	s.t.Helper()
	s.require(30*time.Second, "the status of "+host, func() error {
		var err error
		out, err = s.Output(host, "status", "--dir", s.Path(host))
		line, _, _ := strings.Cut(out, "\n")
		if !slices.ContainsFunc(strings.Split(want, "|"), func(text string) bool { return strings.Contains(line, text) }) {
			return errors.Join(fmt.Errorf("its first line lacks %q:\n%s", want, out), err)
		}
		return nil
	})
	return out
}

// servedBy returns nil if a host has the floating address, and a new client can write there.
func (s *halfDeadSite) servedBy(w *watch, host string) error {
	if err := w.holds(host); err != nil {
		return err
	}
	c, err := client.New(client.Config{
		Addresses: []string{netip.AddrPortFrom(floating[0].Addr(), 7700).String()}, CA: s.CA(), Token: s.token,
		Timeout: 5 * time.Second, Dial: s.Lab.Host("d1").DialContext, StayPut: true,
	})
	if err != nil {
		return err
	}
	defer c.Close()
	id := fmt.Sprint("client", s.value.Add(1))
	return c.Do(s.t.Context(), http.MethodPut, "/api/v1/nodes/"+id, "", map[string]string{"id": id, "platform": "other"}, nil)
}

// runGroup starts a group on one host.
func (s *halfDeadSite) runGroup(host, resource string) {
	s.StartGroups(host)
	file := s.Scratch("group.yaml")
	s.must(os.WriteFile(file, fmt.Appendf(nil, "name: g\nhosts: [%s]\nresources: [%s]\n", host, resource), 0o600))
	s.prints(host, "<nil>", "group set "+file)
	s.prints(host, "g running "+host, "groups")
}

// neverHarmed checks that a host was neither powered off nor reset.
func (s *halfDeadSite) neverHarmed(host string) {
	s.t.Helper()
	if device := s.bmc[host]; device != nil && device.Fenced.Load() > 0 {
		s.t.Fatalf("the healthy host %s was powered off", host)
	}
	if log := s.GroupsLog(host); strings.Contains(log, "would have to be reset") {
		s.t.Fatalf("the healthy host %s was reset:\n%s", host, log)
	}
}

// With one half-dead host, the healthy one serves within 15 s and is never powered off or reset,
// and the status on both names the fault.
func TestHalfDead(t *testing.T) {
	t.Parallel()
	for seed := *first; seed < *first+*halfDeadSeeds; seed++ {
		for _, vote := range []string{"witness", "fence"} {
			t.Run(fmt.Sprint(vote, "/", seed), func(t *testing.T) {
				t.Parallel()
				fault := halfDeaths[(seed-1)%len(halfDeaths)]
				sickLeads := (seed-1)/len(halfDeaths)%2 == 0
				runHalfDead(t, fault, vote == "fence", sickLeads, seed)
			})
		}
	}
}

func runHalfDead(t *testing.T, fault halfDeath, fenced, sickLeads bool, seed int) {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	sick := []string{"a", "b"}[rng.IntN(2)]
	healthy := peer(sick)
	o := halfDeadOptions{fenced: fenced}
	switch fault.name {
	case "slow disk":
		o.faultyDisk = sick
	case "small MTU", "tiny MTU", "lossy in", "lossy out":
		o.fabric = lab.Switch
	case "paused", "suspended":
		o.stayOff = true // after a power cycle it would no longer be paused
	}
	s := newHalfDeadSite(t, o)
	s.rng = rng
	if sickLeads {
		s.lead(sick)
	} else {
		s.lead(healthy)
	}
	s.runGroup(healthy, "{name: p, exec: {start: 'exec sleep 600', async: true}}")
	w := watchAddresses(s.Rig)
	stop := s.keepWriting(250 * time.Millisecond)
	defer stop()
	time.Sleep(time.Duration(rng.Int64N(int64(time.Second))))

	began := time.Now()
	repair := fault.inject(s, sick)
	time.Sleep(time.Second) // an answer from before the fault proves nothing
	s.require(4*servesWithin, healthy+" serves", func() error {
		s.neverHarmed(healthy)
		return s.servedBy(w, healthy)
	})
	took := time.Since(began).Round(100 * time.Millisecond)
	t.Logf("%s on %s (leader: %t): %s served after %s", fault.name, sick, sickLeads, healthy, took)
	if took > servesWithin {
		tier.Latef(t, "that is over %s", servesWithin)
	}
	s.firstLine(healthy, fmt.Sprintf(fault.onHealthy, sick))
	if fault.onSick != "" {
		s.firstLine(sick, fmt.Sprintf(fault.onSick, sick))
	}
	// By then, a sick leader's turn to fence has come, and a group's time to stop is over.
	time.Sleep(time.Until(began.Add(servesWithin)))
	s.require(servesWithin, healthy+" still serves", func() error { return s.servedBy(w, healthy) })

	repair()
	s.whole()
	acks := stop()
	s.must(w.end())
	s.audit(acks, nil)
	s.neverHarmed(healthy)
}

// writeLarge has the leader append an entry that fills a packet. It does not wait for the outcome.
func (s *halfDeadSite) writeLarge(leader string) {
	node := map[string]string{"id": "large", "platform": "other", "description": strings.Repeat("large ", 160)}
	go func() { _ = s.api[leader].Do(s.t.Context(), http.MethodPut, "/api/v1/nodes/large", "", node, nil) }()
}
