package rules_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
)

const (
	coldStart = "S.1"
	warmStart = "S.2"
	bypass    = "M.33.2.3 M.33.1.6.2.1.2.1=M.33.1.6.3.9"
)

// session is the events of one routing neighbour's loss and return, from a trap and from syslog.
type session struct{ down, up []string }

func bgpSession(peer string) session {
	const trap, line = "M.15.0.%d M.15.3.1.2.%s=%d", "<189>7: %%BGP-5-ADJCHANGE: neighbor %s %s"
	return session{
		down: []string{fmt.Sprintf(trap, 2, peer, 1), fmt.Sprintf(line, peer, "Down Peer closed the session")},
		up:   []string{fmt.Sprintf(trap, 1, peer, 6), fmt.Sprintf(line, peer, "Up")},
	}
}

func ospfSession(router, address, port string) session {
	const trap, line = "M.14.16.2.2 M.14.10.1.1=%s M.14.10.1.3=%s M.14.10.1.6=%d", "<189>7: %%OSPF-5-ADJCHG: Process 1, Nbr %s on %s from %s"
	return session{
		down: []string{fmt.Sprintf(trap, address, router, 1), fmt.Sprintf(line, router, port, "FULL to DOWN")},
		up:   []string{fmt.Sprintf(trap, address, router, 8), fmt.Sprintf(line, router, port, "LOADING to FULL")},
	}
}

// report sends events of which at least one arrives.
func (w *polledSwitch) report(events []string) {
	if !w.sendUnreliably(events...) {
		w.send(events[w.Rand.IntN(len(events))])
	}
}

func (w *polledSwitch) expectRows(want int) {
	w.Helper()
	if rows := w.rows(); len(rows) != want {
		w.Fatalf("got the rows %+v, want %d", rows, want)
	}
}

func (w *polledSwitch) maybeTransfer() {
	if w.Rand.IntN(3) == 0 {
		w.Transfer()
	}
}

func TestSimNeighboursAreToldOnce(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		sessions := []session{
			bgpSession("198.51.100.1"), bgpSession("198.51.100.2"),
			ospfSession("198.51.100.1", "203.0.113.1", "Vlan7"), ospfSession("198.51.100.3", "203.0.113.3", "Vlan7"),
		}
		lost := map[int]bool{}
		for range 16 {
			i := s.Rand.IntN(len(sessions))
			w.maybeTransfer()
			if lost[i] {
				delete(lost, i)
				w.report(sessions[i].up)
				w.expect(alert.OK)
			} else {
				lost[i] = true
				w.report(sessions[i].down)
				w.expect(alert.Critical)
			}
			w.expectRows(len(lost))
		}
	})
}

func TestSimParallelSessionsStayApart(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		a, b := ospfSession("198.51.100.1", "203.0.113.1", "Vlan7"), ospfSession("198.51.100.1", "203.0.113.5", "Vlan8")
		w.send(a.down[0], b.down[1], b.down[0], a.down[1]) // each trap meets the other's line first
		w.expect(alert.Critical, alert.Critical)
		w.send(a.up...)
		time.Sleep(time.Minute)
		open := s.Alerts(alert.Query{})
		if len(open) != 2 || open[0].Key == open[1].Key {
			s.Fatalf("the second session is down, and the alerts are %+v", open)
		}
		w.send(b.up...)
		time.Sleep(time.Minute)
		w.expectRows(0)
	})
}

// restart has the switch start after a while, and waits for that.
func (w *polledSwitch) restart(takes time.Duration) {
	w.Note("restarts, which takes %s", takes)
	w.change(func() { w.started = time.Now().Add(takes) })
	time.Sleep(takes)
}

func (w *polledSwitch) silence(lasts time.Duration) {
	w.Set(alert.Silences, `{"name":"work","on":["sw1"],"until":%q}`, time.Now().Add(lasts).Format(time.RFC3339))
}

func TestSimRestartsAreToldOnce(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		for range 6 {
			w.maybeTransfer()
			isPlanned, takes := s.Rand.IntN(2) == 0, s.Within(30*time.Second)
			if isPlanned {
				takes = s.Within(4 * time.Minute)
				w.silence(takes + 3*time.Minute)
			}
			w.restart(takes)
			w.sendUnreliably([]string{coldStart, warmStart}[s.Rand.IntN(2)])
			w.maybeTransfer()
			time.Sleep(8 * time.Minute)
			if isPlanned {
				w.expect()
			} else {
				w.expect(alert.Warning, alert.OK)
			}
			w.expectRows(0)
		}
	})
}

func TestSimRestartContinuesItsOutage(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.restart(5 * time.Minute)
		w.send(coldStart)
		w.expect(alert.Critical, alert.Warning)
		time.Sleep(4 * time.Minute)
		w.expect(alert.OK)
	})
}

func TestSimFaultsAfterAPlannedRestartAreTold(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		plannedRestart := func() {
			w.silence(30 * time.Second)
			w.restart(25 * time.Second) // the silence ends before a poll has confirmed the restart
			w.send(coldStart)
			w.expect()
		}
		plannedRestart()
		w.restart(20 * time.Second)
		w.send(coldStart)
		time.Sleep(8 * time.Minute)
		w.expect(alert.Warning, alert.OK)

		plannedRestart()
		w.change(func() { w.started = time.Now().Add(time.Hour) })
		if told := w.expect(alert.Critical); told[0].Name != "system" {
			s.Errorf("got %+v", told)
		}
	})
}

func TestSimRestartLoopAfterASilenceIsTold(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.silence(3 * time.Minute)
		w.restart(0)
		w.expect()
		for range 8 {
			w.restart(0)
			time.Sleep(8 * time.Minute)
		}
		w.expect(alert.Warning, alert.OK)
	})
}

func TestSimClearFollowsThePolledName(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		const line = "<189>Mar  1 10:00:00 lo-rtr-01 7: %BGP-5-ADJCHANGE: neighbor "
		w.send(line+"198.51.100.1 Down", line+"198.51.100.2 Down")
		if told := w.expect(alert.Critical, alert.Critical); told[0].Host != "lo-rtr-01" {
			s.Fatalf("got %+v", told)
		}
		w.change(func() { w.inventory = &futago.Inventory{SystemName: "LO-RTR-01.example.net"} })
		w.expect()
		w.send(line + "198.51.100.1 Up")
		w.expect(alert.OK)
		s.Transfer()
		w.send(line + "198.51.100.2 Up")
		w.expect(alert.OK)
		w.send(line + "198.51.100.1 Down again")
		if told := w.expect(alert.Critical); told[0].Host != "" {
			s.Errorf("got %+v", told)
		}
	})
}

func (w *polledSwitch) shutDown(p *switchPort) {
	w.change(func() { p.shut = true })
	w.send(fmt.Sprintf("<189>%d: %%LINK-5-CHANGED: Interface %s, changed state to administratively down", w.sent, p.description()))
}

// enable has a port report that it has no link yet.
func (w *polledSwitch) enable(p *switchPort) {
	w.change(func() { p.shut, p.down = false, false })
	w.send(w.flip(p, 0)...)
}

func TestSimEnabledPortsNegotiateQuietly(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		for range 6 {
			p := w.ports[s.Rand.IntN(3)]
			if s.Rand.IntN(2) == 0 { // too briefly for a poll to see it
				w.shutDown(p)
				w.change(func() { p.shut = false })
			} else {
				w.change(func() { p.shut = true }) // and its event is lost
				w.expect()
			}
			time.Sleep(s.Within(5 * time.Second))
			w.maybeTransfer()
			w.enable(p)
			time.Sleep(s.Within(8 * time.Second))
			events := w.flip(p, 0)
			w.send(events[:s.Rand.IntN(len(events)+1)]...)
			w.expect()
			w.expectRows(0)
		}
	})
}

func TestSimEnabledPortWithoutALinkIsTold(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		uplink := w.ports[0]
		w.shutDown(uplink)
		w.expect()
		w.enable(uplink)
		w.expect(alert.Warning)
		w.send(w.flip(uplink, 0)...)
		w.expect(alert.OK)
		w.send(w.flip(uplink, 0)...)
		time.Sleep(3 * time.Second)
		w.send(w.flip(uplink, 0)...)
		w.expect(alert.Warning, alert.OK)

		spare := &switchPort{name: "Gi0/5", index: 200, shut: true}
		w.change(func() { w.ports = append(w.ports, spare) })
		w.expect()
		w.enable(spare)
		w.expect()
	})
}

func TestSimBatteryEndsWithTheBypass(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		w.change(func() { w.onBattery = true })
		w.send("M.33.2.3 M.33.1.6.2.1.2.1=M.33.1.6.3.2")
		w.expect(alert.Critical)
		time.Sleep(s.Within(time.Minute))
		w.change(func() { w.onBattery, w.onBypass = false, true })
		w.sendUnreliably("M.33.2.4 M.33.1.6.2.1.2.1=M.33.1.6.3.2", bypass)
		time.Sleep(4 * time.Minute)
		if rows := w.rows(); len(rows) != 1 || rows[0].Priority != alert.Warning {
			s.Errorf("got the rows %+v", rows)
		}
	})
}

func TestSimFlappingPortThatDiesIsTold(t *testing.T) {
	tasktest.Seeds(t, 3, func(s *tasktest.Sim) {
		w := newPolledSwitch(s)
		uplink := w.ports[0]
		for range 6 + s.Rand.IntN(3) {
			w.send(w.flip(uplink, 0)...)
			time.Sleep(12 * time.Second)
			w.send(w.flip(uplink, 0)...)
			time.Sleep(25 * time.Second)
		}
		told := len(w.ops.Accepted())
		w.send(w.flip(uplink, 0)...)
		time.Sleep(6 * time.Minute)
		w.read = told
		w.expect(alert.Warning)
		w.expect()
		w.send(w.flip(uplink, 0)...)
		time.Sleep(6 * time.Minute)
		w.expect(alert.OK)
	})
}
