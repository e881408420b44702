package monitors_test

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

// simDevice is a device with an SNMP agent and an SSH server.
type simDevice struct {
	futago.Inventory
	started time.Time
	chassis []string
}

func oldDevice(name, serial, engine, key string) simDevice {
	return simDevice{futago.Inventory{SystemName: name, Serial: serial, Engine: engine, HostKey: key}, time.Now().Add(-time.Hour), nil}
}

// manner is how a device answers a protocol.
type manner int

const (
	answers manner = iota
	hides          // its identity
	silent
)

// identifying has the monitor of each source.
var identifying = map[monitoring.IdentitySource]string{monitoring.FromSNMP: "system", monitoring.FromSSH: "ssh"}

// address is that of node gw, with whatever device has it.
type address struct {
	*tasktest.Sim
	mu      sync.Mutex
	device  simDevice
	manners map[monitoring.IdentitySource]manner
	isOff   atomic.Bool
}

func newAddress(s *tasktest.Sim, first simDevice) *address {
	a := &address{Sim: s, device: first}
	s.OnCheck(a.check)
	s.AddNodes("gw")
	for name, check := range map[string]string{"system": `"snmp":{"table":"system"}`, "ssh": `"tcp":{"port":22,"ssh":true}`, "ping": `"ping":{}`} {
		s.Set(monitoring.Monitors, `{"name":%q,"on":"gw","every":"3s","timeout":"1s",%s}`, name, check)
	}
	a.show(first, nil)
	return a
}

func (a *address) check(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
	a.mu.Lock()
	defer a.mu.Unlock()
	source := c.IdentitySource()
	switch {
	case a.isOff.Load():
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
	case c.Scrape != nil:
		return monitoring.Result{{Samples: &monitoring.Samples{}}}
	case source == "", a.manners[source] == hides:
		return monitoring.Result{{}}
	case a.manners[source] == silent:
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "no reply"}}
	}
	uptime := time.Since(a.device.started)
	item := monitoring.Item{Inventory: source.Part(&a.device.Inventory), AgentUptime: new(futago.Duration(uptime)), Chassis: a.device.chassis}
	return monitoring.Result{item.With("uptime_seconds", uptime.Seconds())}
}

// show has a device answer until the leader has checked it and stored the outcome.
func (a *address) show(d simDevice, manners map[monitoring.IdentitySource]manner) {
	a.Note("%+v answers, with the manners %v", d.Inventory, manners)
	a.mu.Lock()
	a.device, a.manners = d, manners
	a.mu.Unlock()
	time.Sleep(12 * time.Second)
}

func (a *address) statuses() map[string]*monitoring.Status {
	all := map[string]*monitoring.Status{}
	a.Await("the statuses", func() error {
		page, err := a.Leader().Monitors.Status(a.Context(), monitoring.Query{Limit: 10})
		for _, s := range page.Statuses {
			all[s.Monitor] = &s
		}
		return err
	})
	return all
}

// expect compares the states of the monitors system, ssh and ping.
func (a *address) expect(when, want string) {
	a.Helper()
	all := a.statuses()
	got := fmt.Sprintf("%s %s %s", all["system"].Worst(), all["ssh"].Worst(), all["ping"].Worst())
	if got != want {
		a.Errorf("%s: got %s, want %s", when, got, want)
	}
}

// accept does what futago node accept does, and reports whether there was a device to accept.
func (a *address) accept() bool {
	device := a.statuses()["ping"].Device
	if device == nil {
		return false
	}
	a.Note("accept %+v", device)
	a.Edit(func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: "gw", Platform: futago.PlatformLinux, Inventory: device})
	})
	time.Sleep(12 * time.Second)
	return true
}

// replace is accept for a device that takes the place of the node's, which is then a stranger.
func (a *address) replace() bool {
	device := a.statuses()["ping"].Device
	if device == nil {
		return false
	}
	for _, inventory := range []*futago.Inventory{{}, device} { // an empty one removes it
		a.Edit(func(e *node.Edit) error {
			return e.PutNode(futago.Node{ID: "gw", Platform: futago.PlatformLinux, Inventory: inventory})
		})
		a.statuses() // the engine has read the node
	}
	time.Sleep(12 * time.Second)
	return true
}

func (a *address) stored() futago.Inventory {
	nodes, err := a.Replica().Repository(a.Context())
	a.Must(err)
	n, _ := nodes.Node("gw")
	return *n.Inventory
}

func TestSimStrangerAfterSilenceIsNotified(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		a := newAddress(s, oldDevice("core", "S1", "e1", "k"))
		other := oldDevice("other", "S2", "e2", "k")
		a.show(other, map[monitoring.IdentitySource]manner{monitoring.FromSNMP: silent})
		a.show(other, nil)
		s.Transfer()
		a.show(other, nil)
		got := ops.Notices("system")
		if len(got) != 2 || got[0].Message == got[1].Message {
			s.Errorf("got %+v, want the silence and then the other device", got)
		}
	})
}

func TestSimIdentityNeedsAMatch(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const other, unverified, healthy = "critical unknown unknown", "unknown ok ok", "ok ok ok"
		own := oldDevice("core.tokyo.example.com", "S1", "e1", "k")
		a := newAddress(s, own)
		for _, c := range []struct {
			name, serial, engine string
			uptime               time.Duration
			want                 string
		}{
			{"core.osaka.example.com", "S1", "e2", 0, other},
			{"core", "", "e1", time.Hour, other},
			{"localhost", "S1", "", time.Hour, other},
			{"", "", "", time.Hour, unverified},
			{own.SystemName, "", "e2", 0, unverified},
			{own.SystemName, "S1", "e2", 3 * time.Minute, other},
		} {
			d := oldDevice(c.name, c.serial, c.engine, "k")
			d.started = time.Now().Add(-c.uptime)
			a.show(d, nil)
			a.expect(fmt.Sprint(c), c.want)
			if a.stored() != own.Inventory {
				s.Errorf("%v: the node has %+v", c, a.stored())
			}
			a.show(own, nil)
			a.expect("after the return", healthy)
		}
		if a.accept() {
			s.Error("a healthy node has a device to accept")
		}

		twin := oldDevice(own.SystemName, "S1", "e2", "k")
		a.show(twin, nil)
		twin.started = time.Now()
		a.show(twin, nil)
		a.expect("after the twin's restart", other)

		own.SystemName = "CORE.tokyo.example.com."
		a.show(own, nil)
		a.expect("in capitals", healthy)

		own.Serial, own.Engine = "", "" // as in the default view of Debian's snmpd
		a.show(own, map[monitoring.IdentitySource]manner{monitoring.FromSSH: hides})
		a.expect("with a narrow view and no key exchange", "unknown unknown ok")
		a.accept()
		s.Transfer()
		time.Sleep(12 * time.Second)
		a.expect("after accepting that", healthy)
	})
}

func TestSimRenamedDeviceStaysItsNode(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		a := newAddress(s, oldDevice("core", "S1", "e1", "k"))
		renamed := oldDevice("tokyo-core", "S1", "e1", "k")
		a.show(renamed, nil)
		a.expect("after the rename", "ok ok ok")
		if a.stored() != renamed.Inventory || len(ops.Accepted()) > 0 {
			s.Errorf("the node has %+v, and the messages are %+v", a.stored(), ops.Accepted())
		}
	})
}

func TestSimTargetAtTheAddressOfAStranger(t *testing.T) {
	file := filepath.Join(t.TempDir(), "targets.json")
	err := os.WriteFile(file, []byte(`[{"targets":["gw:9100","other:9100"]}]`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	tasktest.Run(t, func(s *tasktest.Sim) {
		own := oldDevice("gw", "", "", "k")
		a := newAddress(s, own)
		s.Set(monitoring.Monitors, `{"name":"exporters","on":"gw","every":"3s","scrape":{"targets":{"files":[%q]}}}`, file)
		for _, c := range []struct {
			device simDevice
			want   alert.Priority
		}{{oldDevice("twin", "", "", "k"), alert.Unknown}, {own, alert.OK}} {
			a.show(c.device, nil)
			items := a.statuses()["exporters"].Items
			if len(items) != 2 || items[0].Priority != c.want || items[1].Priority != alert.OK {
				s.Errorf("with %s: got %+v", c.device.SystemName, items)
			}
		}
	})
}

// takeovers knows which device is which, as the leader does not.
type takeovers struct {
	*address
	devices []simDevice
	present int
	manners map[monitoring.IdentitySource]manner
	// owner is the device that the node has from each source, and seen the other one that it has shown since.
	owner, seen map[monitoring.IdentitySource]int
}

func (w *takeovers) isOwner(source monitoring.IdentitySource) bool {
	sameKey := w.devices[w.owner[source]].HostKey == w.devices[w.present].HostKey
	return w.owner[source] == w.present || source == monitoring.FromSSH && sameKey
}

func (w *takeovers) settle() {
	w.show(w.devices[w.present], maps.Clone(w.manners))
	for source := range identifying {
		if w.manners[source] == answers && w.isOwner(source) {
			delete(w.seen, source)
		} else if w.manners[source] == answers {
			w.seen[source] = w.present
		}
	}
}

func (w *takeovers) expectNoneOK() {
	for _, status := range w.statuses() {
		if status.Worst() == alert.OK {
			w.Fatalf("%s is ok while the devices %v are not accepted", status.Monitor, w.seen)
		}
	}
}

func (w *takeovers) verify() {
	statuses := w.statuses()
	alerts := slices.DeleteFunc(w.Alerts(alert.Query{}), func(a alert.Alert) bool { return a.Source != alert.FromMonitor || a.Quiet() }) // that only waits out its flapping
	alerted := slices.ContainsFunc(alerts, func(a alert.Alert) bool { return fact.Is(a.Fact, alertfact.OtherDevice) })
	if len(w.seen) > 0 {
		w.expectNoneOK()
	}
	if len(w.seen) > 0 && !alerted || len(w.seen) == 0 && statuses["ping"].Worst() != alert.OK {
		w.Fatalf("the other devices are %v, but ping is %s and the alerts are %+v", w.seen, statuses["ping"].Worst(), alerts)
	}
	matches := 0
	for source, monitor := range identifying {
		matched := w.manners[source] == answers && w.isOwner(source)
		if matched {
			matches++
		}
		if (statuses[monitor].Worst() == alert.OK) != (matched && len(w.seen) == 0) {
			w.Fatalf("%s has matched: %t, but is %+v", monitor, matched, statuses[monitor])
		}
		got, want := source.Part(new(w.stored())), source.Part(&w.devices[w.owner[source]].Inventory)
		if !matched || len(w.seen) > 0 { // the device may have restarted since
			got.Engine = want.Engine
		}
		if *got != *want {
			w.Fatalf("the node has %+v instead of %+v", got, want)
		}
	}
	if matches == len(identifying) && len(alerts) > 0 {
		w.Fatalf("the true device has alerts: %+v", alerts)
	}
}

func (w *takeovers) step() {
	const generatingEngines = 3 // the first devices
	switch w.Rand.IntN(8) {
	case 0:
		w.present = w.Rand.IntN(len(w.devices))
	case 1:
		w.present, w.manners = w.owner[monitoring.FromSNMP], map[monitoring.IdentitySource]manner{}
	case 2:
		d := &w.devices[w.Rand.IntN(generatingEngines)]
		d.started, d.Engine = time.Now(), d.Engine+"+"
	case 3:
		w.manners[monitoring.FromSNMP], w.manners[monitoring.FromSSH] = manner(w.Rand.IntN(3)), manner(w.Rand.IntN(3))
	case 4, 5:
		if w.manners[monitoring.FromSNMP] == hides || w.manners[monitoring.FromSSH] == hides {
			return // accepting would give up the identity
		}
		if w.replace() != (len(w.seen) > 0) {
			w.Fatalf("the devices to accept are %v", w.seen)
		}
		maps.Copy(w.owner, w.seen)
		clear(w.seen)
	case 6:
		w.Disturb()
		for range 10 {
			time.Sleep(2 * time.Second)
			if len(w.seen) > 0 {
				w.expectNoneOK()
			}
		}
		w.Heal()
	case 7:
		isRecognised := w.isOwner(monitoring.FromSNMP) && w.manners[monitoring.FromSNMP] == answers && len(w.seen) == 0
		if isRecognised {
			w.devices[w.present].SystemName += "x"
		}
	}
}

func TestSimTakeovers(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := &takeovers{
			devices: []simDevice{
				oldDevice("core.tokyo", "S1", "a", "k1"), oldDevice("core.osaka", "S1", "b", "k1"), oldDevice("core.tokyo", "S2", "c", "k2"),
				oldDevice("edge", "S3", "d", "k3"), oldDevice("edge", "S3", "e", "k4"),
			},
			manners: map[monitoring.IdentitySource]manner{}, owner: map[monitoring.IdentitySource]int{}, seen: map[monitoring.IdentitySource]int{},
		}
		w.address = newAddress(s, w.devices[0])
		for range 30 {
			w.step()
			w.settle()
			w.verify()
		}
	})
}

// A new engine ID is the node's own only if its agent started after the node last answered.
func TestSimNewLeaderKnowsTheLastIdentityCheck(t *testing.T) {
	for name, c := range map[string]struct {
		outage, uptime time.Duration
		want           string
	}{
		"a twin that already ran":    {0, 3 * time.Minute, "critical unknown unknown"},
		"a restart during an outage": {time.Hour, 30 * time.Minute, "ok ok ok"},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				a := newAddress(s, oldDevice("core", "S1", "e1", "k"))
				s.Outage(c.outage)
				d := oldDevice("core", "S1", "e2", "k")
				d.started = time.Now().Add(-c.uptime)
				a.show(d, nil)
				a.expect(name, c.want)
			})
		})
	}
}

// A switch is replaced: its node is down, and stays so until the new one is accepted.
func TestSimStrangerAfterAnOutageIsTold(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		a := newAddress(s, oldDevice("core", "S1", "e1", "k"))
		s.Remove(monitoring.Monitors, "ssh")
		s.Set(alert.Dependencies, `{"name":"own","on":["gw"],"parents":["gw"],"alerts":["ping"]}`)
		a.isOff.Store(true)
		time.Sleep(2 * time.Minute)
		a.show(oldDevice("core", "S2", "e2", "k"), nil)
		a.isOff.Store(false)
		time.Sleep(2 * time.Minute)
		if got := ops.Notices("system"); len(got) != 1 || !fact.Is(got[0].Fact, alertfact.OtherDevice) {
			s.Fatalf("got %+v", got)
		}
		a.accept()
		time.Sleep(2 * time.Minute)
		if got := ops.Notices("system"); len(got) != 2 || got[1].Priority != alert.OK {
			s.Errorf("after accepting it: %+v", got)
		}
	})
}
