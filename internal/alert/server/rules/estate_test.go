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
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
)

// estate is a small site with shipped monitors. The switches sw1 and sw2 share the bundle Po1, web1 serves
// the site shop from port Gi0/2 of sw1, and sw1 also has the sensors of a UPS. Only sw1 sends events.
type estate struct {
	monitoring.Agents
	polledSwitch

	lock  sync.Mutex
	state estateState
}

type estateState struct {
	down                     map[string]bool // by node, or by node and port
	nginxDown                bool
	backendDown              bool
	httpClosed               bool
	presence                 monitoring.Presence
	uplinkSpeed, errors, use float64
	load, minutes, celsius   float64
	source                   string // "", "test" or "battery"
	low                      bool
	booted, agentStarted     time.Time
}

const batteryState = "1.3.6.1.2.1.33.1.2.1.0"

func (w *estate) Presence(id futago.FacilityID) monitoring.Presence {
	w.lock.Lock()
	defer w.lock.Unlock()
	if id != "web1" {
		return monitoring.Presence{}
	}
	return w.state.presence
}

func (*estate) Prod(...futago.FacilityID) {}
func (*estate) News(...futago.FacilityID) {}

func (w *estate) set(f func(*estateState)) {
	w.lock.Lock()
	defer w.lock.Unlock()
	f(&w.state)
}

func runEstate(t *testing.T, play func(*estate)) {
	t.Helper()
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := &estate{Sim: s, ops: s.RouteAll()}
		long := time.Now().Add(-100 * time.Hour)
		w.state = estateState{down: map[string]bool{}, uplinkSpeed: 1e9, load: 30, minutes: 40, celsius: 25, booted: long, agentStarted: long}
		w.state.presence = monitoring.Presence{Connected: true, Capable: true}
		s.SetAgents(w)
		s.OnCheck(w.answer)
		for i, id := range []futago.FacilityID{"sw1", "sw2", "web1", "shop"} {
			n := futago.Node{ID: id, Platform: futago.PlatformOther, Addresses: []netip.Addr{netip.AddrFrom4([4]byte{192, 0, 2, byte(i + 1)})}}
			if id == "shop" {
				n.Addresses, n.Variables = nil, map[string]string{"url": "http://192.0.2.3/"}
			}
			s.Edit(func(e *node.Edit) error { return e.PutNode(n) })
		}
		rules, err := packs.Rules([]string{"standard", "cisco", "ups", "apc"}, "")
		s.Must(err)
		for i := range rules {
			doc, err := json.Marshal(&rules[i])
			s.Must(err)
			s.Set(eventrule.Rules, "%s", doc)
		}
		w.use("sw1", "snmp-switch", "snmp-health")
		w.use("sw2", "snmp-switch")
		w.use("web1", "ping", "nginx")
		w.use("shop", "web-site")
		time.Sleep(3 * time.Minute)
		play(w)
	})
}

func (w *estate) use(on futago.FacilityID, names ...string) {
	for _, name := range names {
		template := templates.Lookup(templates.All(nil), name)
		for _, member := range template.Monitors {
			m := member.Monitor
			if m.SNMP != nil && (m.SNMP.Table == "cpu" || m.SNMP.Table == "memory") {
				continue
			}
			m.Name, m.On = m.Name+"-"+string(on), on
			doc, err := json.Marshal(&m)
			w.Must(err)
			w.Set(monitoring.Monitors, "%s", doc)
		}
		if template.Down != "" {
			w.Set(alert.Dependencies, `{"name":"%[1]s-%[2]s","on":["%[2]s"],"parents":["%[2]s"],"alerts":["%[1]s-%[2]s"]}`, template.Down, on)
		}
	}
}

func (w *estate) answer(_ context.Context, c *monitoring.Check, n *futago.Node) monitoring.Result {
	w.lock.Lock()
	defer w.lock.Unlock()
	x := &w.state
	pageIsDown := c.HTTP != nil && (x.nginxDown || x.down["web1"]) && !strings.Contains(c.HTTP.URL, "other")
	portIsClosed := c.HTTP != nil && x.httpClosed && n.ID == "web1"
	switch {
	case x.down[string(n.ID)] || pageIsDown || portIsClosed:
		return monitoring.Result{{Outcome: monitoring.Failed, Message: "no answer"}}
	case c.HTTP != nil && x.backendDown:
		return monitoring.Result{monitoring.Item{Outcome: monitoring.Failed, Message: "bad gateway"}.With("status", 502)}
	case c.HTTP != nil:
		return monitoring.Result{monitoring.Item{}.With("latency_ms", 5).With("status", 200)}
	case c.Ping != nil:
		return monitoring.Result{monitoring.Item{}.With("loss_percent", 0)}
	case c.SNMP.Table == "system":
		item := monitoring.Item{Condition: alert.Restart, AgentUptime: new(futago.Duration(time.Since(x.agentStarted)))}
		if time.Since(x.booted) < monitoring.RestartTime {
			item.Outcome, item.Message = monitoring.Degraded, "the device restarted"
		}
		return monitoring.Result{item}
	case c.SNMP.Table == "sensors":
		return x.sensors()
	}
	return x.ports(string(n.ID))
}

func (x *estateState) sensors() monitoring.Result {
	battery := monitoring.Item{Key: "Battery", Condition: alert.SensorFault(batteryState)}.With("charge_percent", 80).With("runtime_minutes", x.minutes).With("celsius", x.celsius)
	source := monitoring.Item{Key: "Output source", Condition: alert.OnBattery}
	if x.low {
		battery.Outcome, battery.Message = monitoring.Failed, "low"
	}
	switch x.source {
	case "test":
		source.Condition = alert.BatteryTest
	case "battery":
		source.Outcome, source.Message = monitoring.Failed, "on battery"
	}
	return monitoring.Result{battery, source, monitoring.Item{Key: "Output 1"}.With("load_percent", x.load)}
}

func (x *estateState) ports(device string) (r monitoring.Result) {
	other := map[string]string{"sw1": "sw2", "sw2": "sw1"}[device]
	for i, name := range []string{"Gi0/1", "Gi0/2", "Gi0/3", "Po1"} {
		item := monitoring.Item{Key: name, Index: strconv.Itoa(101 + i), Port: monitoring.PortFacts{Physical: name != "Po1", Speed: 1e9}}
		item.Port.Description = strings.Replace(name, "Gi", "GigabitEthernet", 1)
		if name == "Gi0/2" && device == "sw1" {
			item.Port.Alias = "web1 eth0"
		}
		isDown := x.down[device+" "+name]
		if isDown {
			item.Outcome, item.Message = monitoring.Down, "the link is down"
		} else {
			item = item.With("errors_per_second", x.errors*float64(i/2%2*(3-i))).With("used_percent", x.use)
		}
		if !isDown && name == "Gi0/1" {
			item.Port.Neighbour, item.Port.FarPort, item.Port.Uplink = other, name, true
			item.Port.Bundle = "Po1"
			if device == "sw1" {
				item.Port.Speed = x.uplinkSpeed
			}
		}
		if name != "Gi0/2" || device != "sw1" {
			item.Values = slices.DeleteFunc(item.Values, func(v monitoring.Value) bool { return v.Metric == "used_percent" })
		}
		r = append(r, item)
	}
	return r
}

// link changes ports of sw1, which sends a trap and a syslog message for each.
func (w *estate) link(down bool, ports ...string) {
	for _, name := range ports {
		w.set(func(x *estateState) { x.down["sw1 "+name] = down })
	}
	for _, name := range ports {
		p := &switchPort{name: name, index: 101 + slices.Index([]string{"Gi0/1", "Gi0/2", "Gi0/3", "Po1"}, name), down: !down}
		w.send(w.flip(p, 0)...)
	}
}

func (w *estate) power(id string, on bool) { w.set(func(x *estateState) { x.down[id] = !on }) }

func (w *estate) says(n alert.Notice, text string) {
	w.Helper()
	if !strings.Contains(n.Message, text) {
		w.Errorf("%s says %q, want %q in it", n.Title(), n.Message, text)
	}
}

func TestSimCableIsOneMessage(t *testing.T) {
	runEstate(t, func(w *estate) {
		pull := func(down bool) {
			w.set(func(x *estateState) { x.down["sw2 Gi0/1"], x.down["sw2 Po1"] = down, down })
			w.link(down, "Gi0/1", "Po1")
		}
		pull(true)
		w.says(w.expect(alert.Warning)[0], "its other end is Gi0/1 of sw2")
		w.Transfer()
		w.expect()
		pull(false)
		w.expect(alert.OK)
	})
}

func TestSimCableRecoversAtEachEndsOwnPace(t *testing.T) {
	for _, first := range []string{"sw1", "sw2"} {
		t.Run(first+" fails first", func(t *testing.T) {
			runEstate(t, func(w *estate) {
				far := func(down bool) { w.set(func(x *estateState) { x.down["sw2 Gi0/1"] = down }) }
				far(true)
				if first == "sw2" {
					time.Sleep(150 * time.Second)
				}
				w.link(true, "Gi0/1")
				w.expect(alert.Warning)
				far(false)
				for len(w.Alerts(alert.Query{Name: "*-sw2"})) > 0 {
					time.Sleep(time.Second)
				}
				time.Sleep(10 * time.Second)
				w.link(false, "Gi0/1")
				w.expect(alert.OK)
			})
		})
	}
}

func TestSimWebServerAndItsSiteAreOneMessage(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.set(func(x *estateState) { x.nginxDown = true })
		w.expect(alert.Critical)
		w.set(func(x *estateState) { x.nginxDown = false })
		w.expect(alert.OK)

		w.power("web1", false)
		w.link(true, "Gi0/2")
		w.says(w.expect(alert.Critical)[0], "its port Gi0/2 on sw1 is down")
		w.link(false, "Gi0/2")
		w.set(func(x *estateState) { x.nginxDown = true })
		w.power("web1", true)
		w.expect(alert.OK, alert.Critical) // the site outlasts its cause
	})
}

func TestSimWebServerIsOneMessageOnBothItsPorts(t *testing.T) {
	runEstate(t, func(w *estate) {
		serveAt := func(url string) {
			shop := futago.Node{ID: "shop", Platform: futago.PlatformOther, Variables: map[string]string{"url": url}}
			w.Edit(func(e *node.Edit) error { return e.PutNode(shop) })
			w.expect()
		}
		stop := func(stopped bool) { w.set(func(x *estateState) { x.nginxDown = stopped }) }
		serveAt("https://192.0.2.3/")
		stop(true)
		w.expect(alert.Critical)
		stop(false)
		w.expect(alert.OK)

		// The site has answered without port 80, so that alert does not stand for its failure.
		w.set(func(x *estateState) { x.httpClosed = true })
		w.expect(alert.Critical)
		stop(true)
		w.expect(alert.Critical)
		w.set(func(x *estateState) { x.nginxDown, x.httpClosed = false, false })
		w.expect(alert.OK, alert.OK)

		serveAt("https://192.0.2.3:8443/")
		stop(true)
		w.expect(alert.Critical, alert.Critical)
	})
}

func TestSimErrorOfOnePageIsOneMessage(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.set(func(x *estateState) { x.backendDown = true })
		w.expect(alert.Critical)
		w.Set(monitoring.Monitors, `{"name":"other","on":"shop","every":"30s","http":{"url":"http://192.0.2.3/other"}}`)
		w.says(w.expect(alert.Critical)[0], "bad gateway")
		w.set(func(x *estateState) { x.backendDown = false })
		w.expect(alert.OK, alert.OK)
	})
}

func TestSimPortOfARunningNodeIsTold(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.link(true, "Gi0/2", "Gi0/3")
		w.says(w.expect(alert.Warning)[0], "web1 eth0")
	})
}

func TestSimRebootCoversSiteAndPort(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.Set(monitoring.Monitors, `{"name":"agent","on":"web1","every":"5s","agent":{}}`)
		time.Sleep(time.Minute)
		reboot := func() {
			w.set(func(x *estateState) {
				x.presence = monitoring.Presence{Departure: monitoring.Stopped, Heard: time.Now(), Shutdown: monitoring.Reboot, ShutdownAt: time.Now()}
			})
			w.power("web1", false)
			w.link(true, "Gi0/2")
			time.Sleep(90 * time.Second)
			w.set(func(x *estateState) { x.presence = monitoring.Presence{Connected: true, Capable: true} })
			w.power("web1", true)
		}
		reboot()
		w.link(false, "Gi0/2")
		time.Sleep(2 * time.Minute)
		w.expect()
		reboot() // it returns by another path
		time.Sleep(5 * time.Minute)
		if told := w.expect(alert.Warning)[0]; told.Key != "Gi0/2" {
			w.Errorf("got %+v", told)
		}
	})
}

func TestSimFlappingPortIsOneMessage(t *testing.T) {
	runEstate(t, func(w *estate) {
		flap := func() {
			for range 7 {
				w.link(true, "Gi0/1")
				time.Sleep(4 * time.Second)
				w.link(false, "Gi0/1")
				time.Sleep(8 * time.Second)
			}
		}
		flap()
		time.Sleep(3 * time.Minute)
		w.expect(alert.Warning, alert.OK)
		time.Sleep(10 * time.Minute)
		flap()
		w.link(true, "Gi0/1")
		time.Sleep(3 * time.Minute)
		if again := w.expect(alert.Warning, alert.Warning)[1]; !again.Flapping {
			w.Errorf("got %+v", again)
		}
	})
}

func TestSimOnlyPortsThatMatterAreJudged(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.set(func(x *estateState) { x.errors, x.use = 5, 94 })
		time.Sleep(10 * time.Minute)
		w.expect()
		w.says(w.expect(alert.Warning)[0], "94")
		w.set(func(x *estateState) { x.use = 10 })
		w.expect(alert.OK)

		w.set(func(x *estateState) { x.uplinkSpeed = 1e8 })
		slow := w.expect(alert.Warning)[0]
		w.says(slow, "100 Mbit/s instead of 1 Gbit/s")
		w.Transfer()
		time.Sleep(2 * time.Minute)
		w.Operate(alert.Operation{Action: alert.ActionResolve, IDs: []uint64{slow.ID}})
		w.expect(alert.Removed)
		w.expect()
	})
}

func TestSimRestarts(t *testing.T) {
	runEstate(t, func(w *estate) {
		const coldStart = "S.1"
		w.set(func(x *estateState) { x.agentStarted = time.Now() })
		w.send(coldStart)
		w.expect()
		time.Sleep(10 * time.Minute)

		w.power("sw1", false)
		time.Sleep(200 * time.Second)
		w.set(func(x *estateState) { x.booted, x.agentStarted = time.Now(), time.Now() })
		w.power("sw1", true)
		w.send(coldStart)
		time.Sleep(10 * time.Minute)
		w.expect(alert.Critical, alert.OK)

		w.set(func(x *estateState) { x.booted, x.agentStarted = time.Now(), time.Now() }) // too quick for an outage
		w.send(coldStart)
		w.expect(alert.Warning)
	})
}

func upsAlarm(number int) string {
	return fmt.Sprintf("M.33.2.0.3 M.33.1.6.2.1.2.1=1.3.6.1.2.1.33.1.6.3.%d", number)
}

func TestSimUPSIsJudgedByItsValues(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.set(func(x *estateState) { x.load, x.minutes, x.celsius = 104, 1, 55 })
		told := w.expect(alert.Critical, alert.Critical)
		if text := fmt.Sprint(told); !strings.Contains(text, "104") || !strings.Contains(text, "55") {
			w.Errorf("got %s", text)
		}
		w.set(func(x *estateState) { x.load, x.minutes, x.celsius = 30, 40, 25 })
		w.expect(alert.OK, alert.OK)

		w.set(func(x *estateState) { x.load = 104 })
		w.send(upsAlarm(8))
		w.expect(alert.Critical)
		w.set(func(x *estateState) { x.load = 30 }) // the trap of its end is lost
		w.expect(alert.OK)

		w.set(func(x *estateState) { x.source = "battery" })
		w.send("E.318.0.5")
		w.says(w.expect(alert.Critical)[0], "the charge is 80%, and the remaining time is 40 min")
	})
}

func TestSimDeepBatteryTest(t *testing.T) {
	drain := func(w *estate) {
		w.set(func(x *estateState) { x.source = "test" })
		w.send("M.33.2.0.1")
		time.Sleep(10 * time.Minute)
		w.set(func(x *estateState) { x.low, x.minutes = true, 1 })
		w.send(upsAlarm(3))
		w.expect()
	}
	t.Run("it recharges", func(t *testing.T) {
		runEstate(t, func(w *estate) {
			drain(w)
			w.set(func(x *estateState) { x.source = "" })
			time.Sleep(10 * time.Minute)
			w.set(func(x *estateState) { x.low, x.minutes = false, 40 })
			time.Sleep(time.Hour)
			w.expect()
			if rows := w.rows(); len(rows) > 0 {
				w.Errorf("got %+v", rows)
			}
		})
	})
	t.Run("mains is lost", func(t *testing.T) {
		runEstate(t, func(w *estate) {
			drain(w)
			w.set(func(x *estateState) { x.source = "battery" })
			time.Sleep(time.Minute)
			if len(w.ops.Accepted()) == 0 {
				w.Error("a minute after the mains has failed, nobody has been told")
			}
			w.expect(alert.Critical, alert.Critical)
		})
	})
	t.Run("it lasts", func(t *testing.T) {
		runEstate(t, func(w *estate) {
			w.set(func(x *estateState) { x.source = "test" })
			time.Sleep(3 * time.Hour)
			w.says(w.expect(alert.Warning)[0], "has lasted for more than")
		})
	})
}

func TestSimBranchReturnsAfterItsRouter(t *testing.T) {
	runEstate(t, func(w *estate) {
		w.Set(alert.Dependencies, `{"name":"branch","on":["sw1"],"parents":["sw2"],"wait":"30s"}`)
		for _, name := range []string{"switch-ping-sw1", "switch-ping-sw2"} {
			w.Set(monitoring.Monitors, `{"name":%q,"on":%q,"every":"4s","timeout":"1s","confirm":2,"ping":{}}`, name, name[len(name)-3:])
		}
		w.Set(monitoring.Monitors, `{"name":"device-system-sw1","on":"sw1","every":"4s","timeout":"1s","confirm":2,"snmp":{"table":"system"}}`)
		time.Sleep(time.Minute)
		w.power("sw2", false)
		time.Sleep(4 * time.Second)
		w.power("sw1", false)
		time.Sleep(time.Minute)
		w.power("sw2", true)
		time.Sleep(8 * time.Second)
		w.power("sw1", true)
		w.expect(alert.Critical, alert.OK)
	})
}

func TestSimAnotherURLIsNoRecovery(t *testing.T) {
	runEstate(t, func(w *estate) {
		moveTo := func(url string) {
			w.Edit(func(e *node.Edit) error {
				return e.PutNode(futago.Node{ID: "shop", Platform: futago.PlatformOther, Variables: map[string]string{"url": url}})
			})
		}
		w.power("shop", false)
		w.expect(alert.Critical)
		moveTo("http://other.example/")
		w.power("shop", true)
		w.says(w.expect(alert.Removed)[0], "another URL")
	})
}
