package rules_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
	"github.com/futago/futago/internal/alert/eventrule/packs/packstest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

// switchPort is one port of a [polledSwitch].
type switchPort struct {
	name      string
	index     int
	important bool
	down      bool
	shut      bool
	// changed is when its link last did. The device's cache hides that from polls for cached.
	changed time.Time
	cached  time.Duration
}

func (p *switchPort) description() string { return strings.Replace(p.name, "Gi", "GigabitEthernet", 1) }

// polledSwitch is a Cisco switch with a fan and a UPS's battery, which sends events and is polled.
type polledSwitch struct {
	*tasktest.Sim
	ops *tasktest.Receiver
	// read is how many of the receiver's messages the test has seen.
	read int
	sent int

	mu        sync.Mutex
	ports     []*switchPort
	fanFailed bool
	onBattery bool
	onBypass  bool
	inTest    bool
	// started is when it last did. It answers no poll before that.
	started   time.Time
	inventory *futago.Inventory
	polls     int
}

const (
	fanState     = "1.3.6.1.4.1.9.9.13.1.4.1.3.1004"
	outputSource = "1.3.6.1.2.1.33.1.4.1.0"
)

func newPolledSwitch(s *tasktest.Sim) *polledSwitch {
	w := &polledSwitch{Sim: s, ops: s.RouteAll()}
	for i, name := range []string{"Gi0/1", "Gi0/2", "Gi0/3", "Gi0/4", "Gi0/9"} {
		w.ports = append(w.ports, &switchPort{name: name, index: 101 + i, important: i < 2 || i == 4})
	}
	s.OnCheck(w.check)
	s.Edit(func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: "sw1", Platform: futago.PlatformNetwork, Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}})
	})
	rules, err := packs.Rules([]string{"standard", "cisco", "ups", "apc"}, "")
	s.Must(err)
	for i := range rules {
		if rules[i].Condition != "" {
			doc, err := json.Marshal(&rules[i])
			s.Must(err)
			s.Set(eventrule.Rules, "%s", doc)
		}
	}
	s.Set(monitoring.Monitors, `{"name":"ports","on":"sw1","confirm":2,"failure":"warning","exclude":"/9$","snmp":{"table":"interfaces","links":"important"}}`)
	s.Set(monitoring.Monitors, `{"name":"sensors","on":"sw1","confirm":2,"snmp":{"table":"sensors"}}`)
	s.Set(monitoring.Monitors, `{"name":"system","on":"sw1","confirm":2,"snmp":{"table":"system"}}`)
	time.Sleep(2 * time.Minute)
	return w
}

func (w *polledSwitch) check(_ context.Context, c *monitoring.Check, _ *futago.Node) (r monitoring.Result) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if c.SNMP.Table == "system" {
		return w.system()
	}
	if c.SNMP.Table == "sensors" {
		failed := map[bool]monitoring.Outcome{true: monitoring.Failed}
		if w.onBypass {
			bypassed := monitoring.Item{Key: "Output source", Outcome: monitoring.Degraded, Condition: alert.SensorFault(outputSource)}
			return monitoring.Result{{Key: "Fan 1"}, {Key: "Output", Condition: alert.OnBattery}, bypassed}
		}
		if w.inTest {
			return monitoring.Result{{Key: "Fan 1"}, {Key: "Output", Condition: alert.BatteryTest}, {Key: "Output source", Condition: alert.BatteryTest}}
		}
		return monitoring.Result{
			{Key: "Fan 1", Outcome: failed[w.fanFailed], Condition: alert.SensorFault(fanState)},
			{Key: "Output", Outcome: failed[w.onBattery], Condition: alert.OnBattery},
			{Key: "Output source", Outcome: failed[w.onBattery], Condition: alert.OnBattery, AlsoFreeOf: alert.SensorFault(outputSource)},
		}
	}
	w.polls++
	var shut []monitoring.ShutPort
	for _, p := range w.ports {
		if p.shut {
			shut = append(shut, monitoring.ShutPort{Name: p.name, Index: strconv.Itoa(p.index), Description: p.description()})
			continue
		}
		facts := monitoring.PortFacts{Description: p.description(), Alias: "to " + p.name + " of the core", Physical: true}
		item := monitoring.Item{Key: p.name, Index: strconv.Itoa(p.index), Port: facts}
		if isStale := time.Since(p.changed) < p.cached; p.down != isStale {
			item.Outcome, item.Message = monitoring.Down, "the link is down"
		} else {
			item.Port.Important = p.important
		}
		r = append(r, item)
	}
	r[0].Shut = shut
	return r
}

func (w *polledSwitch) system() monitoring.Result {
	switch uptime := time.Since(w.started); {
	case uptime < 0:
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "no answer"}}
	case uptime < 10*time.Minute:
		return monitoring.Result{{Outcome: monitoring.Degraded, Message: "the device restarted", Condition: alert.Restart}}
	}
	return monitoring.Result{{Condition: alert.Restart, Inventory: w.inventory}}
}

func (w *polledSwitch) change(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *polledSwitch) send(events ...string) {
	for _, text := range events {
		w.sent++
		if text[0] != '<' {
			text += fmt.Sprint(" E.32473.9=", w.sent) // as its sysUpTime would, this tells it from a repeat
		}
		w.Note("sends %s", text)
		w.Send(*packstest.Receive(text))
	}
}

// sendUnreliably loses, delays and doubles events. It reports whether any has arrived.
func (w *polledSwitch) sendUnreliably(events ...string) (arrived bool) {
	for _, i := range w.Rand.Perm(len(events)) {
		for range []int{0, 0, 1, 1, 1, 2}[w.Rand.IntN(6)] {
			time.Sleep(time.Duration(w.Rand.IntN(2)) * w.Within(40*time.Second))
			w.send(events[i])
			arrived = true
		}
	}
	return arrived
}

// flip changes a port's link, and returns its trap and its syslog message.
func (w *polledSwitch) flip(p *switchPort, cached time.Duration) []string {
	w.change(func() { p.down, p.changed, p.cached = !p.down, time.Now(), cached })
	w.Note("%s is down: %t", p.name, p.down)
	state := map[bool]string{true: "down", false: "up"}[p.down]
	syslog := fmt.Sprintf("<187>%d: %%LINK-3-UPDOWN: Interface %s, changed state to %s", w.sent, p.description(), state)
	return []string{p.trap(), syslog}
}

func (p *switchPort) trap() string {
	return fmt.Sprintf("S.%d M.2.2.1.1.%[2]d=%[2]d", map[bool]int{true: 3, false: 4}[p.down], p.index)
}

// expect waits until polls have settled everything, and compares the priorities of the new notices.
func (w *polledSwitch) expect(want ...alert.Priority) (notices []alert.Notice) {
	w.Helper()
	time.Sleep(4 * time.Minute)
	all := w.ops.Accepted()
	var got []alert.Priority
	for i := w.read; i < len(all); i++ {
		isRepeat := slices.ContainsFunc(all[:i], func(m tasktest.Accepted) bool { return m.ID == all[i].ID })
		for _, n := range all[i].Alerts {
			if n.Source != alert.FromSystem && !isRepeat {
				got, notices = append(got, n.Priority), append(notices, n)
			}
		}
	}
	w.read = len(all)
	if !slices.Equal(got, want) {
		w.Fatalf("got %+v, want %v; open: %+v", notices, want, w.Alerts(alert.Query{}))
	}
	return notices
}

func (w *polledSwitch) rows() []alert.Alert {
	return slices.DeleteFunc(w.Alerts(alert.Query{Joined: true}), func(a alert.Alert) bool { return a.Source == alert.FromSystem })
}

// reboot gives each port the index of the next, and reports the links that come up.
func (w *polledSwitch) reboot() {
	w.change(func() {
		for _, p := range w.ports {
			p.index = 101 + (p.index-100)%len(w.ports)
		}
	})
	for _, p := range w.ports {
		if !p.down {
			w.send(p.trap())
		}
	}
}

func TestSimPortsAreToldOnce(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		for range 16 {
			p := w.ports[s.Rand.IntN(len(w.ports))]
			if s.Rand.IntN(3) == 0 {
				s.Transfer()
			}
			w.sendUnreliably(w.flip(p, s.Within(25*time.Second))...)
			if s.Rand.IntN(3) == 0 {
				s.Disturb()
				time.Sleep(10 * time.Second)
				s.Heal()
			}
			switch {
			case !p.important || p.name == "Gi0/9":
				w.expect()
			case p.down:
				w.expect(alert.Warning)
			default:
				w.expect(alert.OK)
			}
			if s.Rand.IntN(3) == 0 {
				w.reboot()
				w.expect()
			}
			dead := slices.DeleteFunc(slices.Clone(w.ports[:2]), func(p *switchPort) bool { return !p.down })
			if rows := w.rows(); len(rows) != len(dead) {
				s.Fatalf("%d ports are dead, and the rows are %+v", len(dead), rows)
			}
		}
	})
}

func TestSimDayOfPCsSendsNothing(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		for hour := range 24 {
			if hour%6 == 0 {
				s.Transfer()
			}
			w.send(w.flip(w.ports[2+hour%2], 0)...)
			time.Sleep(5 * time.Minute)
		}
		w.expect()
	})
}

func TestSimShortOutageIsStillTold(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.send(w.flip(w.ports[0], 0)...)
		time.Sleep(3 * time.Second)
		w.send(w.flip(w.ports[0], 20*time.Second)...)
		w.expect(alert.Warning, alert.OK)
	})
}

func TestSimRouteOfARuleKeepsWorking(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		pager := s.Channel("pager")
		s.Set(alert.Routes, `{"name":"links","alerts":["standard-link"],"channels":["pager"],"group_wait":"0s"}`)
		events := w.flip(w.ports[0], 0)
		w.expect(alert.Warning)
		w.send(events...)
		w.expect()
		s.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{w.rows()[0].ID}})
		if all := s.Alerts(alert.Query{}); len(all) != 3 || slices.ContainsFunc(all, func(a alert.Alert) bool { return a.Ack == nil }) {
			s.Errorf("the acknowledgement does not cover %+v", all)
		}
		w.flip(w.ports[0], 0)
		w.expect(alert.OK)
		if got := pager.Notices("standard-link"); len(got) != 2 || got[1].Message != "the link of Gi0/1 is up" {
			s.Errorf("the pager has %+v", got)
		}
	})
}

func TestSimResolvedPortIsUnused(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.send(w.flip(w.ports[0], 0)...)
		w.expect(alert.Warning)
		s.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{w.rows()[0].ID}})
		s.Transfer()
		w.expect(alert.Removed)
		if rows := w.rows(); len(rows) > 0 {
			s.Errorf("got %+v", rows)
		}
	})
}

func TestSimPartsAreToldOnce(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.change(func() { w.fanFailed = true })
		w.send("E.9.9.13.3.0.8 E.9.9.13.1.4.1.2.1004=left " + fanState + "=3")
		w.expect(alert.Critical)
		w.change(func() { w.fanFailed, w.onBattery = false, true })
		w.send("E.318.0.5", "M.33.2.0.1")
		w.expect(alert.OK, alert.Critical)
		w.change(func() { w.onBattery = false })
		w.expect(alert.OK)
		w.send("E.318.0.5") // too short for a poll, and its end is lost
		w.expect(alert.Critical, alert.OK)
		w.send(bypass)
		w.expect(alert.Warning, alert.OK)
	})
}

func TestSimLinkEventDescribesItsPort(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.send(w.flip(w.ports[0], 0)[0])
		told := w.expect(alert.Warning)[0]
		if told.Message != "the link of interface 101 is down (Gi0/1): to Gi0/1 of the core" || !strings.HasPrefix(told.Detail, "linkDown ifIndex.101=101") {
			s.Errorf("got %+v", told)
		}
		w.send(w.flip(w.ports[1], 0)[1])
		if told := w.expect(alert.Warning)[0]; told.Message != "the link of interface GigabitEthernet0/2 is down: to Gi0/2 of the core" {
			s.Errorf("got %+v", told)
		}
	})
}

func TestSimBatteryTestPagesNobody(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.change(func() { w.inTest = true })
		w.send("E.318.0.5", "M.33.2.0.1")
		time.Sleep(8 * time.Second)
		w.change(func() { w.inTest = false })
		w.send("E.318.0.9")
		w.expect()
		w.change(func() { w.inTest = true })
		w.send("E.318.0.5")
		time.Sleep(8 * time.Second)
		w.change(func() { w.inTest, w.onBattery = false, true }) // the power has failed during the test
		w.expect(alert.Critical)
	})
}

func TestSimEventsPollWithinALimit(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		polls := func() (n int) {
			w.change(func() { n, w.polls = w.polls, 0 })
			return n
		}
		polls()
		w.send(w.flip(w.ports[0], 0)[0])
		time.Sleep(time.Second)
		if polls() == 0 {
			s.Error("the port was not polled at once")
		}
		for range 60 {
			w.send(w.flip(w.ports[1], 0)[0])
			time.Sleep(time.Second)
		}
		if n := polls(); n > 5 {
			s.Errorf("a minute of traps has caused %d polls", n)
		}
	})
}
