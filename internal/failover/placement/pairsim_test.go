package placement

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// pairSim has the leaders of sim, and one group whose hosts promise, hold and retry.
type pairSim struct {
	*sim
	pair [2]*pairHost
	// outage is until when no manager answers.
	outage     controllerlink.Instant
	conditions map[futago.MemberID]groupdef.Host
	// unlinked is until when the hosts cannot reach each other.
	unlinked controllerlink.Instant
	// voteAway is until when a leader needs both hosts.
	voteAway controllerlink.Instant
	// stopsHealthy is called when a host stops a group that runs.
	stopsHealthy func()
	renewals     int
	// started is the grant of the latest start, and wentBack whether one had an older grant than the one before.
	started  uint64
	wentBack bool
	// surveys has the hosts observe the group's resource.
	surveys bool
	// reportsHolds has them report that they follow a hold.
	reportsHolds bool
	// alone is the manager that the register names, if it names only one, and takeover says that it was forced to.
	alone    futago.MemberID
	takeover groupdef.Takeover
}

// pairHost is a host. Its instants are the ends of faults.
type pairHost struct {
	id futago.MemberID
	// old is release 0.4.0, which knows no promises, holds or chosen leases.
	old                   bool
	off, cut, cannotStart controllerlink.Instant
	boots                 int
	// blind is until when it cannot tell whether the resource runs.
	blind controllerlink.Instant
	// late is until when it has not found the managers again after an outage.
	late controllerlink.Instant
	memory
}

// memory is what a reboot loses.
type memory struct {
	tenure   Tenure
	order    futago.GroupOrder
	lease    grant.Lease
	promises grant.Promises
	on       futago.GroupOnHost
	leaving  bool
	// outside means that the resource runs without the group.
	outside bool
	survey  surveyor
	overlap overlapModel
	// change is when a start, stop or pause ends.
	change, asks, frozen controllerlink.Instant
}

func newPairSim(seed uint64, without string) *pairSim {
	m := &pairSim{sim: newSim(seed, without), stopsHealthy: func() {}, conditions: map[futago.MemberID]groupdef.Host{}}
	m.log.Groups = []futago.Group{{Name: "files", Revision: 1, StopWithin: futago.Duration(within)}}
	m.log.States = m.log.States[:1]
	for i, h := range m.hosts {
		m.pair[i] = &pairHost{id: h.id}
		m.powerOff(m.pair[i], 0)
	}
	m.hostTick = func(h *machine) { m.tickHost(m.host(h.id)) }
	m.beforePlan = func(_ int, d *deputy) {
		w := d.world
		w.Conditions, w.MovesPerHour = m.conditions, 6
		w.Takeover = m.takeover
		switch without {
		case "wait for an exempt node":
			w.States[0].Exempt = w.States[0].Exempt && !w.States[0].Leaving
			w.States[0].ExemptionEnds = w.States[0].ExemptionEnds && !w.States[0].Leaving
		case "acknowledged end of exemption":
			w.States[0].ExemptionEnds = false
		case "longest chosen lease":
			w.States[0].Lease = w.Groups[0].Lease
		case "wait for the other answer":
			for id, heard := range w.heard {
				heard.Since = epoch
				w.heard[id] = heard
			}
		case "acknowledged release":
			w.States[0].Releasing = false
		}
	}
	m.elect(0)
	return m
}

func (m *pairSim) host(id futago.MemberID) *pairHost {
	if id == m.pair[0].id {
		return m.pair[0]
	}
	return m.pair[1]
}

func (m *pairSim) peer(id futago.MemberID) *pairHost { return m.host(m.log.other(id)) }

// upTo returns a moment within so many ticks.
func (m *pairSim) upTo(ticks int) controllerlink.Instant {
	return m.now + controllerlink.Instant(m.rnd.IntN(ticks+1))*tick
}

func (m *pairSim) powerOff(h *pairHost, ticks int) {
	h.off = m.upTo(ticks)
	h.boots++
	h.memory = memory{promises: grant.NewPromises(h.off), on: futago.GroupOnHost{Group: "files", Phase: futago.GroupStopped}}
	if m.without == "forgotten promise" {
		h.promises.Since = 0
	}
}

func (m *pairSim) awake(h *pairHost) bool { return m.now >= max(h.off, h.frozen) }

func (m *pairSim) tickHost(h *pairHost) {
	if live(h.on) && !h.on.Overlaps && m.now >= h.lease.End().After(h.lease.Within) {
		m.powerOff(h, 50)
	}
	if !m.awake(h) {
		return
	}
	if m.now >= h.asks {
		h.asks = m.now + 4*tick
		m.reportGroup(h)
	}
	m.askPeer(h)
	m.work(h)
	m.followOverlap(h)
	if m.surveys {
		m.observe(h)
	}
}

func (m *pairSim) reportGroup(h *pairHost) {
	sent, boots := m.now, h.boots
	r := futago.GroupReport{Host: h.id, Instance: fmt.Sprint(boots), Seen: h.tenure.Orders().Revision, Leaving: h.leaving, Groups: []futago.GroupOnHost{h.on}}
	if m.without == "confirmed overlap" {
		r.Groups[0].Overlaps = true
	}
	if m.without == "reported exemption" {
		r.Groups[0].Exempt = false
	}
	if m.surveys {
		m.addSurvey(h, &r)
	}
	noQuorum := m.now < min(m.voteAway, m.peer(h.id).off)
	if noQuorum || m.now < max(m.outage, h.cut, h.late) {
		return
	}
	m.send(func() {
		d := m.managers[m.leader]
		d.world.Hear(r, at(m.now))
		d.world.Quorum = groupdef.AnyTwo
		if m.now < m.voteAway && m.without != "exemption" {
			d.world.Quorum = groupdef.BothManagers
		}
		if m.alone == d.world.Leader && m.without != "last host" {
			d.world.Quorum = groupdef.LastManager
		}
		d.world.Takeover = m.takeover
		d.look = m.now
		if d.world.Adopts(h.id) {
			return
		}
		orders := d.world.Orders(h.id)
		m.send(func() {
			if h.boots == boots && m.awake(h) && h.tenure.Answered(sent, orders) {
				m.ordered(h, orders.Groups[0], sent)
			}
		})
	})
}

func (m *pairSim) ordered(h *pairHost, o futago.GroupOrder, sent controllerlink.Instant) {
	if h.old {
		o.Held, o.Renewable, o.Lapsed, o.Group.Lease = false, false, 0, 0
		o.Exempt = false
	}
	if m.without == "exemption of nodes" {
		o.Exempt = false
	}
	h.order = o
	h.on.Exempt = o.Exempt
	if m.reportsHolds {
		h.on.Held = o.Held
	}
	received := m.now
	if h.old || m.without == "no renewal after a lapse" {
		received = 0
	}
	if m.without == "no renewal after an overlapping lease" {
		h.lease.MayOverlap = false
	}
	h.lease.Ordered(&o, lease, sent, received)
	if m.without == "undecided grant" {
		o.Undecided = false
	}
	if m.without != "no promise when leaving" {
		h.promises.Ordered(&o)
	}
	if m.without == "unlogged promise" {
		given := h.promises.Given["files"]
		given.Unlogged = false
		h.promises.Given["files"] = given
	}
	if !live(h.on) && !o.Run {
		h.on.Grant = o.Grant
	}
}

func (m *pairSim) askPeer(h *pairHost) {
	r, due := h.lease.Due("files", m.now)
	other, sent, boots := m.peer(h.id), m.now, h.boots
	if !due || h.leaving && (r.Resume || !live(h.on)) || other.old || m.without == "promises" {
		return
	}
	m.send(func() {
		asked := r
		if m.without == "promise names its grant" {
			asked.Grant = math.MaxUint32
		}
		if m.without == "resume the latest grant" {
			asked.Resume = false
		}
		if m.now < m.unlinked || !m.awake(other) || !other.promises.Give(asked, live(other.on), m.now) {
			return
		}
		m.send(func() {
			if m.without == "promise from the request" {
				sent = m.now
			}
			if h.boots == boots {
				h.lease.Renew(r, sent)
				m.renewals++
			}
		})
	})
}

func (m *pairSim) work(h *pairHost) {
	run := h.order.Run && m.now < h.lease.End() && !h.leaving
	switch on := &h.on; {
	case h.lease.Held:
	case on.Phase == futago.GroupStopping:
		if m.now >= h.change {
			*on = futago.GroupOnHost{Group: on.Group, Grant: h.order.Grant, Phase: futago.GroupStopped}
		}
	case live(*on) && (!run || on.Grant != h.order.Grant):
		if on.Phase == futago.GroupRunning {
			m.stopsHealthy()
		}
		on.Phase, h.change = futago.GroupStopping, m.upTo(15)
		if m.chance(3) {
			h.change = m.upTo(300)
		}
	case h.leaving && m.now > h.change+10*tick && !h.tenure.Orders().Linger:
		m.powerOff(h, 300)
	case !run:
	case !live(*on):
		if m.now >= h.promises.StartAt(&h.order) || m.without == "kept promise" {
			m.wentBack = m.wentBack || h.order.Grant < m.started
			m.started = h.order.Grant
			on.Grant, on.Phase, h.change = h.order.Grant, futago.GroupStarting, m.upTo(slowestStart)
		}
	case m.now < h.change:
	case on.Phase == futago.GroupBroken && on.Retrying:
		on.Retries++
		on.Phase, h.change = futago.GroupStarting, m.upTo(slowestStart)
	case on.Phase == futago.GroupStarting && m.now < h.cannotStart:
		m.fail(h)
	case on.Phase == futago.GroupStarting:
		on.Phase = futago.GroupRunning
	}
}

// slowestStart is in ticks.
const slowestStart = 80

func (m *pairSim) fail(h *pairHost) {
	h.on.Ended = h.on.Phase == futago.GroupRunning
	h.on.Phase, h.on.Since = futago.GroupBroken, at(m.now)
	h.on.Retrying = m.without != "retries"
	h.change = m.now.After(groupdef.Pause(h.on.Retries))
}

func (m *pairSim) operate(verb futago.GroupVerb) {
	s, err := Operate(m.log.Groups[0], m.log.States[0], futago.GroupWord{Verb: verb}, "eve", at(m.now))
	if err == nil {
		m.take(Step{Group: &s}, 0)
	}
}

// redefine changes the group's times, as apply does.
func (m *pairSim) redefine() {
	m.log.Groups = slices.Clone(m.log.Groups)
	g, s := &m.log.Groups[0], &m.log.States[0]
	g.Revision++
	g.Lease = futago.Duration(time.Duration(m.rnd.IntN(3)/2) * 12 * time.Second)
	g.StopWithin = futago.Duration(time.Duration(2+m.rnd.IntN(4)) * time.Second)
	s.Step++
	s.Lease, s.Within = max(s.Lease, g.Lease), max(s.Within, g.StopWithin)
	m.applied++
}

// twice reports whether both hosts run the group, apart from what may overlap.
func (m *pairSim) twice() bool { return m.excludes(m.pair[0]) && m.excludes(m.pair[1]) }

func (h *pairHost) runs() bool { return live(h.on) || h.outside }
