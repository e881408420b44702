package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
)

const needsOperator = "a standby that has returned does not take over by itself"

// patching is a pair of nodes whose standby is off in maintenance.
type patching struct {
	*unattended
	active, standby *pairHost
	// before is the log from before the exemption.
	before futago.GroupState
}

func (m *pairSim) maintain(h *pairHost) {
	m.conditions[h.id] = groupdef.Host{Maintenance: at(m.now)}
}

// patchNode restarts the managers while the standby is off. Then the exemption ends in one of several ways.
func patchNode(seed uint64, without string) (*pairSim, string) {
	m := patching{unattended: &unattended{pairSim: newNodeSim(seed, without, "db", withDisk)}}
	m.quiet = true
	m.runFor(runsWithin)
	m.before = m.log.States[0]
	m.active, m.standby = m.host(m.before.Host), m.peer(m.before.Host)
	m.maintain(m.standby)
	m.powerOff(m.standby, 0)
	m.standby.off = grant.Never
	m.runFor(2 * lease)

	m.stopsHealthy = func() { m.require(false, stopsWithManager) }
	m.outage = m.upTo(200)
	m.runFor(m.outage.Sub(m.now))
	m.elect(m.rnd.IntN(2))
	m.active.cut = m.upTo(200)
	m.runFor(30 * time.Second)
	m.stopsHealthy = func() {}

	endings := []func(){m.standbyReturns, m.exemptNodeDies, m.maintenanceEnds, m.loseHistory}
	endings[m.rnd.IntN(len(endings))]()
	m.require(m.serves(), staysDown)
	return m.pairSim, m.violation
}

// standbyReturns cuts the exempt node off at any moment of the exemption's end.
func (m patching) standbyReturns() {
	m.powerOff(m.standby, 30)
	m.runFor(time.Duration(m.rnd.IntN(40)) * 100 * time.Millisecond)
	m.active.cut = m.upTo(600)
	m.runFor(3 * runsWithin)
	m.require(!mayBeExempt(&m.log.States[0]), staysDown)
}

// exemptNodeDies needs an operator's word.
func (m patching) exemptNodeDies() {
	m.powerOff(m.active, 0)
	m.active.off = grant.Never
	m.powerOff(m.standby, 100)
	m.runFor(runsWithin)
	s, err := Operate(m.log.Groups[0], m.log.States[0], futago.GroupWord{Verb: verbRelease, Host: m.active.id}, "eve", at(m.now))
	if err == nil {
		m.take(Step{Group: &s}, 0)
	}
	m.runFor(runsWithin)
}

// maintenanceEnds leaves a standby that is merely silent.
func (m patching) maintenanceEnds() {
	clear(m.conditions)
	m.runFor(5 * time.Second)
	m.powerOff(m.active, 0)
	m.active.off = grant.Never
	m.powerOff(m.standby, 100)
	m.runFor(runsWithin)
	m.require(m.serves(), needsOperator)
}

// loseHistory restores a backup, or takes over with a log, from before the exemption or during it. The exempt node is
// heard for a moment or not at all, and messages are lost.
func (m patching) loseHistory() {
	old := []futago.GroupState{m.before, m.log.States[0]}[m.rnd.IntN(2)]
	gap := lost.Gap{From: at(m.now), Takeover: []string{"", "1"}[m.rnd.IntN(2)]}
	m.log.States = []futago.GroupState{groupdef.AfterLostHistory(&m.log.Groups[0], old, gap, clusterversion.V7)}
	for _, h := range m.pair {
		m.log.Hosts = append(m.log.Hosts, futago.GroupHostState{Host: h.id, Unconfirmed: m.without != "wait after a lost history"})
	}
	clear(m.conditions)
	*m.managers[1] = deputy{}
	m.applied++
	m.elect(0)
	if m.rnd.IntN(2) == 0 { // its report arrives, and the answer does not
		m.reportGroup(m.active)
		m.active.frozen = m.now + 5*tick
	}
	m.runFor(time.Duration(m.rnd.IntN(2)*m.rnd.IntN(15)) * 100 * time.Millisecond)
	m.active.cut = m.upTo(900)
	m.powerOff(m.standby, 30)
	m.operate(futago.GroupVerbStart)
	m.runFor(3 * runsWithin)
}

// patchChaos adds maintenance to lost messages, power cuts, stale leaders and operators.
func patchChaos(seed uint64, without string) (*pairSim, string) {
	m := newNodeSim(seed, without, "db", withDisk)
	return m, m.runChaos(func() {
		h := m.pair[m.rnd.IntN(2)]
		switch {
		case m.chance(120):
			clear(m.conditions)
			m.maintain(h)
			m.powerOff(h, 200)
		case m.chance(300):
			clear(m.conditions)
		}
	})
}

// patchUnattended keeps the bounds of availability, unless an exempt node is lost.
func patchUnattended(seed uint64, without string) (*pairSim, string) {
	m := newUnattended(newNodeSim(seed, without, "db", withDisk))
	var maintenanceEnds controllerlink.Instant
	for i := 0; m.violation == "" && (i < faultyTicks || !m.serves()); i++ {
		h := m.pair[m.rnd.IntN(2)]
		switch {
		case m.now == maintenanceEnds:
			clear(m.conditions)
		case i >= faultyTicks:
		case m.now > maintenanceEnds && m.rnd.IntN(200) == 0:
			m.maintain(h)
			m.powerOff(h, 400)
			maintenanceEnds = m.upTo(500) + tick
		case m.rnd.IntN(150) == 0:
			m.disturb()
		}
		if m.now <= maintenanceEnds { // a group leaves that host
			m.excused = m.now.After(2 * lease)
		}
		s := &m.log.States[0]
		absent := m.now < max(m.host(s.Host).off, m.host(s.Host).cut)
		cannotReturn := s.Leaving && m.now < m.outage
		if mayBeExempt(s) && (absent || cannotReturn) {
			m.able, m.told = [2]controllerlink.Instant{m.now, m.now}, [2]controllerlink.Instant{m.now, m.now}
		}
		m.step()
		m.check(i == 0)
	}
	return m.pairSim, m.violation
}

func TestPair_Maintenance(t *testing.T) {
	for name, simulate := range map[string]simulation{"patch": patchNode, "chaos": patchChaos, "unattended": patchUnattended} {
		for seed := range *pairSeeds {
			m, violation := simulate(seed, "")
			if violation != "" {
				t.Fatalf("%s, seed %d at %s: %s\n%+v\n%+v", name, seed, at(m.now), violation, m.log.States[0], m.log.Hosts)
			}
		}
	}
}

func TestPlan_PinnedNodeNeedsNoLease(t *testing.T) {
	for _, allowed := range []bool{false, true} {
		m := &unattended{pairSim: newNodeSim(1, map[bool]string{false: "exemption of nodes"}[allowed], "db", withDisk)}
		m.quiet = true
		m.log.Groups = slices.Clone(m.log.Groups)
		m.log.Groups[0].Hosts = []futago.MemberID{"db1"}
		m.pair[1].off = grant.Never
		m.elect(0)
		m.runFor(runsWithin)
		m.outage = grant.Never
		m.runFor(runsWithin)
		if m.serves() != allowed {
			t.Errorf("with exemptions %t, it runs without managers: %t", allowed, m.serves())
		}
	}
}
