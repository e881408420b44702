package placement

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// The world of the simulation: a log, two managers that lead in turns and learn late that they
// do no more, and two hosts with real tenures. Messages take any time, or are lost; managers,
// hosts and their processes stand still or die at any moment. A tick is a tenth of a second.
type sim struct {
	rnd     *rand.Rand
	now     controllerlink.Instant
	quiet   bool   // nothing goes wrong any more
	without string // the rule that is out of force

	term   uint64 // of the leader that the log has
	leader int
	log    World // its Groups, States and Hosts are those of the log

	managers [2]*deputy
	hosts    [2]*machine
	flights  []flight
	grants   int
	applied  int // entries

	beforePlan func(i int, d *deputy) // optional
	hostTick   func(*machine)         // replaces live, if set
}

// deputy is a manager that believes to lead.
type deputy struct {
	term    uint64 // in which it believes to lead, 0 for none
	world   *World
	applied int                    // how much of the log it has
	busy    bool                   // a proposal is under way
	look    controllerlink.Instant // when it plans next, unless something changes
}

// machine is a host that runs groups.
type machine struct {
	id       futago.MemberID
	instance int
	tenure   Tenure
	fence    controllerlink.Instant // when it is reset, whatever its processes do
	groups   map[string]*unit
	off      controllerlink.Instant // it is down until then
	frozen   controllerlink.Instant // its process stands still, or is dead, until then
	asks     controllerlink.Instant // when it reports next
	ask      int                    // which manager
	done     uint64
}

// unit is a group on a host.
type unit struct {
	grant  uint64
	phase  futago.GroupPhase
	change controllerlink.Instant // when its stop or start is done
}

type flight struct {
	at   controllerlink.Instant
	then func()
}

const (
	tick   = controllerlink.Instant(100 * time.Millisecond)
	lease  = 2 * time.Second
	within = 3 * time.Second
)

var epoch = time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)

// at is a manager's time.
func at(i controllerlink.Instant) time.Time { return epoch.Add(time.Duration(i)) }

func newSim(seed uint64, without string) *sim {
	m := &sim{rnd: rand.New(rand.NewPCG(seed, 1)), now: 1000 * tick, without: without, leader: 1}
	moves := 3
	for _, g := range []futago.Group{
		{Name: "files", Failback: true}, {Name: "web", Hosts: []futago.MemberID{"b", "a"}, Apart: []string{"files"}},
	} {
		g.StopWithin, g.Revision = futago.Duration(within), 1
		g.Monitors = []futago.GroupMonitor{{Name: "stop", Final: futago.FinalStop}, {Name: "leave", Final: futago.FinalReboot}, {Name: "none", Moves: &moves}}
		m.log.Groups = append(m.log.Groups, g)
		m.log.States = append(m.log.States, futago.GroupState{Group: g.Name, Step: 1, Grant: 1, Wanted: true})
	}
	for i, id := range []futago.MemberID{"a", "b"} {
		m.managers[i] = &deputy{}
		m.hosts[i] = &machine{id: id, groups: map[string]*unit{}}
	}
	m.elect(0)
	return m
}

// chance is true once in n times, and never when nothing goes wrong any more.
func (m *sim) chance(n int) bool { return !m.quiet && m.rnd.IntN(n) == 0 }

// send has something happen a little later, much later, or never.
func (m *sim) send(then func()) {
	if !m.chance(12) {
		m.arrive(then)
	}
}

// arrive has something happen at some time.
func (m *sim) arrive(then func()) {
	d := m.rnd.IntN(2)
	if m.chance(10) {
		d = m.rnd.IntN(80)
	}
	m.flights = append(m.flights, flight{m.now + controllerlink.Instant(d)*tick, then})
}

func (m *sim) step() {
	m.now += tick
	var due []flight
	m.flights = slices.DeleteFunc(m.flights, func(f flight) bool {
		if f.at <= m.now {
			due = append(due, f)
		}
		return f.at <= m.now
	})
	for _, f := range due {
		f.then()
	}
	if m.chance(150) {
		m.elect(m.rnd.IntN(2))
	}
	for i, d := range m.managers {
		if d.term != 0 && m.rnd.IntN(2) == 0 {
			m.lead(i, d)
		}
	}
	for _, h := range m.hosts {
		if m.hostTick != nil {
			m.hostTick(h)
			continue
		}
		m.live(h)
	}
	if m.chance(100) {
		m.word()
	}
}

// elect makes a manager the leader. The one before hears of that later, if at all.
func (m *sim) elect(i int) {
	m.term++
	m.leader = i
	for _, d := range m.managers {
		if term := d.term; term != 0 && d != m.managers[i] {
			late := controllerlink.Instant(m.rnd.IntN(100)) * tick
			m.flights = append(m.flights, flight{m.now + late, func() {
				if d.term == term {
					d.term = 0
				}
			}})
		}
	}
	w := &World{Leader: futago.MemberOfSlot(i), Elected: at(m.now), Lease: lease, Groups: m.log.Groups, pair: m.log.pair}
	if m.without == "wait after election" {
		w.Elected = epoch
	}
	*m.managers[i] = deputy{term: m.term, world: w}
	m.apply(m.managers[i])
}

// apply brings a manager's view up to the log.
func (m *sim) apply(d *deputy) {
	w := d.world
	d.applied, d.look = m.applied, m.now
	w.Groups = m.log.Groups
	w.States, w.Hosts = slices.Clone(m.log.States), slices.Clone(m.log.Hosts)
	if m.without == "within" {
		for i := range w.States {
			w.States[i].Within = 0
		}
	}
}

// lead is what a manager does that believes to lead.
func (m *sim) lead(i int, d *deputy) {
	if d.applied != m.applied && (m.quiet || m.rnd.IntN(2) == 0) {
		m.apply(d) // one that leads no more has the log as well
	}
	if d.busy || m.now < d.look {
		return
	}
	if m.beforePlan != nil {
		m.beforePlan(i, d)
	}
	steps, next := Plan(d.world, at(m.now))
	if d.look = 1 << 62; !next.IsZero() {
		d.look = controllerlink.Instant(next.Sub(epoch))
	}
	if len(steps) == 0 {
		return
	}
	d.busy = true
	term := d.term
	m.arrive(func() { // it is repeated until the outcome is known
		for _, s := range steps {
			if !m.take(s, term) {
				break
			}
		}
		if d.term == term {
			d.busy = false
			m.apply(d)
		}
	})
}

// take is what the state machine does with a step.
func (m *sim) take(s Step, term uint64) bool {
	m.applied++
	if term != 0 && term != m.term && m.without != "term of the step" {
		return false
	}
	if s.Host != nil {
		i := slices.IndexFunc(m.log.Hosts, func(h futago.GroupHostState) bool { return h.Host == s.Host.Host })
		if i < 0 {
			m.log.Hosts = append(m.log.Hosts, futago.GroupHostState{Host: s.Host.Host})
			i = len(m.log.Hosts) - 1
		}
		if m.log.Hosts[i].Step+1 != s.Host.Step {
			return false
		}
		m.log.Hosts[i] = *s.Host
		return true
	}
	have := m.log.state(s.Group.Group)
	if have.Step+1 != s.Group.Step && m.without != "step order" {
		return false
	}
	if s.Group.Grant != have.Grant {
		m.grants++
	}
	*have = *s.Group
	return true
}

// word is what a person wants, from any view of the log.
func (m *sim) word() {
	g := m.log.Groups[m.rnd.IntN(len(m.log.Groups))]
	w := futago.GroupWord{Verb: []futago.GroupVerb{
		futago.GroupVerbStart, futago.GroupVerbStart, futago.GroupVerbStop, futago.GroupVerbMove, futago.GroupVerbClear,
	}[m.rnd.IntN(5)]}
	if m.rnd.IntN(2) == 0 {
		w.Host = m.hosts[m.rnd.IntN(2)].id
	}
	view := &m.log
	if d := m.managers[m.rnd.IntN(2)]; d.world != nil {
		view = d.world
	}
	if s, err := Operate(g, *view.state(g.Name), w, "eve", at(m.now)); err == nil {
		m.send(func() { m.take(Step{Group: &s}, 0) })
	}
	if m.rnd.IntN(2) == 0 {
		m.allow()
	}
}

// allow lets all hosts run groups again.
func (m *sim) allow() {
	for i := range m.log.Hosts {
		m.applied++
		if h := &m.log.Hosts[i]; h.Barred {
			*h = futago.GroupHostState{Host: h.Host, Step: h.Step + 1}
		}
	}
}

// report has a host tell a manager how it stands, and take its orders.
func (m *sim) report(h *machine) {
	sent, instance := m.now, h.instance
	r := futago.GroupReport{Host: h.id, Instance: fmt.Sprint(instance), Seen: h.tenure.Orders().Revision, Done: h.done}
	for name, u := range h.groups {
		o := futago.GroupOnHost{Group: name, Grant: u.grant, Phase: u.phase}
		if u.phase == futago.GroupBroken {
			o.Monitor = []string{"stop", "leave", "none", ""}[u.grant%4]
		}
		r.Groups = append(r.Groups, o)
	}
	i := h.ask
	m.send(func() {
		d := m.managers[i]
		if d.term == 0 {
			m.send(func() { h.ask = 1 - i })
			return
		}
		w, term := d.world, d.term
		if m.without == "seen orders" {
			r.Seen = w.Orders(h.id).Revision
		}
		w.Hear(r, at(m.now))
		d.look = m.now
		answer := func() {
			if m.without != "verify after receipt" && (m.term != term || m.leader != i) {
				return
			}
			m.send(func() { // a manager can stand still after it has verified
				o := m.orders(w, h.id)
				m.send(func() {
					if h.instance != instance || m.now < h.frozen || m.now < h.off {
						return
					}
					if m.without == "lease from sending" {
						sent = m.now
					}
					if m.without == "newest answer" {
						h.tenure.sent = 0
					}
					if h.tenure.Answered(sent, o) {
						h.fence = h.tenure.Until().After(within)
					}
					h.asks = m.now
				})
			})
		}
		if w.Orders(h.id).Revision != r.Seen {
			answer()
			return
		}
		m.flights = append(m.flights, flight{m.now + 3*tick, answer})
	})
}

func (m *sim) orders(w *World, h futago.MemberID) futago.GroupOrders {
	if m.without != "no run while leaving" {
		return w.Orders(h)
	}
	x := *w
	x.States = slices.Clone(w.States)
	for i := range x.States {
		x.States[i].Leaving = false
	}
	return x.Orders(h)
}

// reset is what the watchdog of a host does, or its power supply.
func (h *machine) reset(until controllerlink.Instant) {
	*h = machine{id: h.id, instance: h.instance + 1, groups: map[string]*unit{}, off: until, ask: h.ask}
}

// live is a tick of a host.
func (m *sim) live(h *machine) {
	running := slices.ContainsFunc(m.log.Groups, func(g futago.Group) bool { return h.runs(g.Name) })
	switch {
	case m.now < h.off:
		return
	case running && m.now >= h.fence && m.without != "fence", m.chance(1500):
		h.reset(m.now + controllerlink.Instant(m.rnd.IntN(200))*tick)
		return
	case m.now < h.frozen:
		return
	case m.chance(400):
		h.frozen = m.now + controllerlink.Instant(m.rnd.IntN(100))*tick
		return
	case m.chance(400): // its process is killed, and the next one has the journal
		h.instance++
		h.tenure = Tenure{until: h.tenure.until}
		h.frozen = m.now + controllerlink.Instant(m.rnd.IntN(20))*tick
		return
	}
	if m.now >= h.asks {
		m.report(h)
		h.asks = m.now + 8*tick
		if m.rnd.IntN(3) == 0 {
			h.ask = 1 - h.ask
		}
	}
	m.obey(h)
}

func (h *machine) runs(group string) bool {
	u := h.groups[group]
	return u != nil && u.phase != futago.GroupStopped
}

// obey carries out the orders, or stops all when the tenure has ended.
func (m *sim) obey(h *machine) {
	held, orders := m.now < h.tenure.Until(), h.tenure.Orders()
	if held && orders.Revision == "" {
		return // of a former process: all stays as it is
	}
	for _, g := range m.log.Groups {
		var o futago.GroupOrder
		if i := slices.IndexFunc(orders.Groups, func(o futago.GroupOrder) bool { return o.Group.Name == g.Name }); i >= 0 && held {
			o = orders.Groups[i]
		}
		u := h.groups[g.Name]
		if u == nil {
			u = &unit{phase: futago.GroupStopped}
			h.groups[g.Name] = u
		}
		m.turn(u, o)
	}
	switch {
	case !held || orders.Final == "" && h.done == 0:
	case orders.Final != "":
		h.done = orders.Step
	default: // the leader has noted it
		h.reset(m.now + 100*tick)
	}
}

func (m *sim) turn(u *unit, o futago.GroupOrder) {
	const never = 1 << 62
	switch {
	case u.phase == futago.GroupStopping:
		if m.now >= u.change || m.quiet {
			u.phase = futago.GroupStopped
		}
	case u.phase != futago.GroupStopped && (!o.Run || o.Grant != u.grant):
		u.phase, u.change = futago.GroupStopping, m.now+controllerlink.Instant(m.rnd.IntN(15))*tick
		if m.chance(5) {
			u.change = never
		}
	case u.phase == futago.GroupStopped && o.Run && m.rnd.IntN(3) == 0:
		*u = unit{o.Grant, futago.GroupStarting, m.now + controllerlink.Instant(m.rnd.IntN(15))*tick}
	case u.phase == futago.GroupStarting && m.now >= u.change:
		u.phase = futago.GroupRunning
	case u.phase == futago.GroupRunning && m.chance(600):
		u.phase = futago.GroupBroken
	}
}

// wrong says what must never be.
func (m *sim) wrong() string {
	on := func(g string) (n int, where futago.MemberID) {
		for _, h := range m.hosts {
			if m.now >= h.off && h.runs(g) {
				n++
				where = h.id
			}
		}
		return n, where
	}
	files, a := on("files")
	web, b := on("web")
	switch {
	case files > 1 || web > 1:
		return "a group runs on two hosts"
	case files == 1 && web == 1 && a == b:
		return "groups that are to be apart run on one host"
	default:
		return ""
	}
}
