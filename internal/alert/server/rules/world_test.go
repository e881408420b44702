package rules_test

import (
	"fmt"
	"net/netip"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// part is a port or a service of a device.
type part struct {
	address netip.Addr
	key     string
	isPort  bool
	down    bool
}

// change is one message about a part. Its number is its place in the true order, and is in its text.
type change struct {
	part *part
	down bool
}

type receipt struct {
	trap futago.Trap
	at   int64
}

// host is one manager's side of the world.
type host struct {
	id   futago.MemberID
	skew time.Duration
	// queue has the syslog messages that wait at their senders while stalled.
	queue   []futago.Trap
	stalled bool
	// spool has what waits for the log while cutOff.
	spool     []receipt
	cutOff    bool
	committed uint64
}

// world knows the truth about devices that send to both managers.
type world struct {
	*tasktest.Sim
	hosts   [futago.Slots]*host
	parts   []*part
	changes []change
}

var (
	tokyo  = netip.MustParseAddr("192.0.2.40")
	osaka  = netip.MustParseAddr("192.0.2.41")
	router = netip.MustParseAddr("192.0.2.50")
)

func newWorld(s *tasktest.Sim) *world {
	w := &world{Sim: s, hosts: [futago.Slots]*host{{id: tasktest.A}, {id: tasktest.B}}}
	s.RouteAll()
	s.Set(eventrule.Rules, `{"name":"link","event":{"trap":"linkDown"},"clear":{"trap":"linkUp"}}`)
	s.Set(eventrule.Rules, `{"name":"service","event":{"pattern":"(?P<key>\\w+) failed"},"clear":{"pattern":"(\\w+) runs"}}`)
	w.putNode("app.tokyo.example.com")
	w.putNode("app.osaka.example.com")
	w.putNode("router")
	for _, address := range []netip.Addr{tokyo, osaka} {
		w.parts = append(w.parts, &part{address: address, key: "web"}, &part{address: address, key: "3", isPort: true})
	}
	w.parts = append(w.parts, &part{address: router, key: "3", isPort: true}, &part{address: router, key: "4", isPort: true})
	return w
}

func (w *world) putNode(id futago.FacilityID, addresses ...netip.Addr) {
	w.Note("node %s has %v", id, addresses)
	w.Edit(func(e *node.Edit) error {
		return e.PutNode(futago.Node{ID: id, Platform: futago.PlatformLinux, Addresses: addresses})
	})
}

// flip changes a part, and sends that to the managers with these slots.
func (w *world) flip(p *part, slots ...int) {
	p.down = !p.down
	w.changes = append(w.changes, change{p, p.down})
	number := fmt.Sprintf("#%d", len(w.changes)-1)
	w.Note("%s: %s of %s is down: %t, to %v", number, p.key, p.address, p.down, slots)
	t := futago.Trap{Kind: futago.KindSyslog, Parsed: true, Source: netip.AddrPortFrom(p.address, 1), Host: "app"}
	if p.isPort {
		oid := map[bool]string{true: "1.3.6.1.6.3.1.1.5.3", false: "1.3.6.1.6.3.1.1.5.4"}[p.down]
		alias := futago.Varbind{OID: "1.3.6.1.2.1.31.1.1.1.18." + p.key, Value: number} // it has no ifIndex
		t.Kind, t.Host, t.Message, t.SNMP = futago.KindSNMPTrap, "", number, &futago.SNMPFields{TrapOID: oid, Varbinds: []futago.Varbind{alias}}
	} else {
		t.Message = p.key + map[bool]string{true: " failed ", false: " runs "}[p.down] + number
		// The sender's clock runs backwards, and must decide nothing.
		t.Syslog = &futago.SyslogFields{Timestamp: tasktest.Epoch.Add(-time.Duration(len(w.changes)) * time.Minute)}
	}
	for slot, h := range w.hosts {
		switch reaches := len(slots) == 0 || slots[0] == slot; {
		case h.stalled && !p.isPort:
			h.queue = append(h.queue, t)
		case reaches:
			h.receive(t)
		}
	}
}

func (h *host) receive(traps ...futago.Trap) {
	for i, t := range traps {
		h.spool = append(h.spool, receipt{t, time.Now().Add(h.skew).UnixNano() + int64(i)})
	}
}

// deliver drains the queues and spools that are free. The managers take turns, in small batches.
func (w *world) deliver() {
	for _, h := range w.hosts {
		if !h.stalled {
			h.receive(h.queue...)
			h.queue = nil
		}
	}
	for w.hosts[0].busy() || w.hosts[1].busy() {
		if h := w.hosts[w.Rand.IntN(futago.Slots)]; h.busy() {
			w.commit(h, 1+w.Rand.IntN(len(h.spool)))
			time.Sleep(w.Within(50 * time.Millisecond))
		}
	}
}

func (h *host) busy() bool { return !h.cutOff && len(h.spool) > 0 }

func (w *world) commit(h *host, n int) {
	b := command.TrapBatch{Member: h.id, Spool: command.ID{1}, First: h.committed + 1, Watermark: h.spool[n-1].at, ProposedAt: h.spool[n-1].at}
	for i, r := range h.spool[:n] {
		body, from := command.AppendTrap(nil, &r.trap), r.trap.Source.Addr()
		b.Bodies = append(b.Bodies, command.Body{Key: futago.NewKey(r.trap.Kind, from, body), Kind: r.trap.Kind, Source: from, Trap: body})
		b.Copies = append(b.Copies, command.Copy{Body: uint32(i), At: r.at})
		w.Note("%s commits %s", h.id, r.trap.Message)
	}
	h.spool, h.committed = h.spool[n:], h.committed+uint64(n)
	data, err := command.Encode(&b)
	w.Must(err)
	w.Must(w.Commit(data))
}

// finish delivers everything, and lets the rules settle.
func (w *world) finish() {
	w.Heal()
	for _, h := range w.hosts {
		h.stalled, h.cutOff = false, false
	}
	w.deliver()
	time.Sleep(20 * time.Second)
}

var changeNumber = regexp.MustCompile(`#(\d+)`)

func numberIn(text string) (n int, found bool) {
	match := changeNumber.FindStringSubmatch(text)
	if match == nil {
		return 0, false
	}
	n, err := strconv.Atoi(match[1])
	return n, err == nil
}

// alerting returns the parts with an alert. It requires that each recovery has followed the last fault of its alert.
func (w *world) alerting() map[*part]bool {
	w.Helper()
	parts := map[*part]bool{}
	for _, a := range append(w.Alerts(alert.Query{}), w.Alerts(alert.Query{Resolved: true})...) {
		if a.Source != alert.FromRule {
			continue
		}
		e, err := w.Replica().Store.Event(w.Context(), a.Event)
		w.Must(err)
		fault, _ := numberIn(e.Trap.Message)
		if p := w.changes[fault].part; a.Key != p.key {
			w.Fatalf("%s has fault #%d of %s", a.Title(), fault, p.key)
		}
		recovery, found := numberIn(a.Message)
		switch {
		case a.Open() && !a.Quiet():
			parts[w.changes[fault].part] = true
		case found && (recovery < fault || w.changes[recovery].part != w.changes[fault].part):
			w.Fatalf("recovery #%d has ended fault #%d in %s", recovery, fault, a.Title())
		}
	}
	return parts
}

// judge compares the alerts with the truth. Under skew, doubt may leave an alert open.
func (w *world) judge() {
	w.Helper()
	alerting, equalClocks := w.alerting(), w.hosts[1].skew == 0
	for _, p := range w.parts {
		if p.down && !alerting[p] || !p.down && alerting[p] && equalClocks {
			w.Errorf("%s of %s is down: %t, and has an alert: %t", p.key, p.address, p.down, alerting[p])
		}
	}
}

func (w *world) setSkew(skew time.Duration) {
	w.hosts[1].skew = skew
	w.StepClock(tasktest.B, skew)
	time.Sleep(5 * time.Second)
}

func TestSimAlertsFollowTheTruth(t *testing.T) {
	tasktest.Seeds(t, 6, func(s *tasktest.Sim) {
		w := newWorld(s)
		w.setSkew([]time.Duration{0, 0, 20 * time.Second, -20 * time.Second}[s.Rand.IntN(4)])
		edits := []func(){
			func() { w.putNode("app.tokyo.example.com", tokyo) },
			func() { w.putNode("app.osaka.example.com", osaka) },
			func() { w.putNode("router", router) },
			func() { w.putNode("router") },
		}
		for range 3 {
			for range 20 {
				switch h := w.hosts[s.Rand.IntN(futago.Slots)]; s.Rand.IntN(10) {
				case 0, 1:
					h.cutOff = !h.cutOff
				case 2:
					h.stalled = !h.stalled
				case 3:
					s.Disturb()
					s.Leader()
				case 4:
					s.Heal()
					edits[s.Rand.IntN(len(edits))]()
				}
				w.deliver()
				w.flip(w.parts[s.Rand.IntN(len(w.parts))], [][]int{nil, {0}, {1}}[s.Rand.IntN(3)]...)
				w.deliver()
				time.Sleep(time.Second + s.Within(2*time.Second))
				w.alerting()
			}
			w.finish()
			w.judge()
		}
	})
}

func TestSimLateRecoveryEndsNothing(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newWorld(s)
		port := w.parts[4]
		w.flip(port)
		w.deliver()
		w.hosts[1].cutOff = true
		w.flip(port, 1)
		time.Sleep(time.Second)
		w.flip(port)
		w.deliver()
		time.Sleep(time.Second)
		s.Transfer()
		w.finish()
		w.judge()
		if ended := s.Alerts(alert.Query{Resolved: true, Name: "link"}); len(ended) > 0 {
			s.Errorf("got %+v", ended)
		}
	})
}

func TestSimLateFaultIsAnOutageThatIsOver(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		w := newWorld(s)
		w.hosts[1].cutOff = true
		w.flip(w.parts[4], 1)
		time.Sleep(12 * time.Second)
		w.flip(w.parts[4])
		w.deliver()
		time.Sleep(time.Second)
		s.Transfer()
		w.finish()
		w.judge()
		if ended := s.Alerts(alert.Query{Resolved: true, Name: "link"}); len(ended) != 1 {
			s.Errorf("got %+v", ended)
		}
	})
}

func TestSimRefusedTraps(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		send := func(text string, refused bool) {
			s.Send(futago.Trap{Kind: futago.KindSNMPTrap, Parsed: true, Refused: refused, Message: text, SNMP: &futago.SNMPFields{Community: "s3cret"}})
		}
		send("from a stranger", true)
		time.Sleep(time.Second)
		w := world{Sim: s}
		w.putNode("sw1", netip.MustParseAddr("192.0.2.1"))
		for i := range 3 { // the device has a second target with the right community
			send(fmt.Sprint("right ", i), false)
			send(fmt.Sprint("wrong ", i), true)
			time.Sleep(time.Minute)
			s.Transfer()
		}
		if got := ops.Notices("traps-refused"); len(got) != 1 || got[0].Node != "sw1" || got[0].Priority != alert.Warning {
			s.Errorf("got %+v", got)
		}
		send("repaired", false)
		ops.Await("traps-refused", alert.OK)
	})
}

func TestSimRefusedTrapAmongSyslog(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		w := world{Sim: s}
		w.putNode("sw1", netip.MustParseAddr("192.0.2.1"))
		events := make([]futago.Trap, 9000)
		for i := range events {
			events[i] = futago.Trap{Kind: futago.KindSyslog, Parsed: true, Message: fmt.Sprint("line ", i)}
		}
		events[4500] = futago.Trap{Kind: futago.KindSNMPTrap, Parsed: true, Refused: true, Message: "wrong", SNMP: &futago.SNMPFields{Community: "s3cret"}}
		s.Send(events...)
		ops.Await("traps-refused", alert.Warning)
	})
}
