package placement

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/test/tier"
)

const stoppedByRestore = "a restore stops a group that runs on one host"

// restored returns a site whose manager a leads with a backup, which lacks up to two moves. Host b has yet to join.
func restored(seed uint64, without string) *unattended {
	m := &unattended{pairSim: newPairSim(seed, without)}
	m.quiet = true
	move := func() {
		for range m.rnd.IntN(3) {
			m.operate(futago.GroupVerbMove)
			m.runFor(runsWithin)
		}
	}
	m.runFor(runsWithin)
	move()
	backup := m.log.States[0]
	move()
	m.require(m.serves(), staysDown)

	m.stopsHealthy = func() { m.require(false, stoppedByRestore) }
	m.outage = m.upTo(200)
	m.pair[1].cut = grant.Never
	m.runFor(m.outage.Sub(m.now))
	g := &m.log.Groups[0]
	m.log.States = []futago.GroupState{groupdef.AfterLostHistory(g, backup, lost.Gap{From: at(m.now)}, clusterversion.V6)}
	m.log.Hosts = nil
	for _, h := range groupdef.UnconfirmedAfterRestore(g, backup) {
		m.log.Hosts = append(m.log.Hosts, futago.GroupHostState{Host: h, Unconfirmed: true})
	}
	*m.managers[1] = deputy{}
	m.applied++
	m.elect(0)
	m.runFor(time.Duration(5+m.rnd.IntN(60)) * time.Second)
	return m
}

// restoreAndJoin lets host b join, also after an operator's start. The group must run throughout.
func restoreAndJoin(seed uint64, without string) (*pairSim, string) {
	m := restored(seed, without)
	if m.rnd.IntN(2) == 0 {
		m.operate(futago.GroupVerbStart)
		m.runFor(20 * time.Second)
	}
	m.pair[1].cut = m.now
	m.runFor(runsWithin)
	m.require(m.serves() && m.log.States[0].Host != "", staysDown)
	return m.pairSim, m.violation
}

// restoreAndMistake starts the group after an operator has wrongly confirmed that host b is off.
func restoreAndMistake(seed uint64, without string) (*pairSim, string) {
	m := restored(seed, without)
	m.stopsHealthy = func() {}
	b := m.log.host(m.pair[1].id)
	b.Step++
	b.Unconfirmed = false
	m.take(Step{Host: &b}, 0)
	m.operate(futago.GroupVerbStart)
	m.runFor(runsWithin)
	m.require(m.serves(), staysDown)
	return m.pairSim, m.violation
}

func TestPair_Restore(t *testing.T) {
	tier.Long(t)
	for name, simulate := range map[string]simulation{"join": restoreAndJoin, "mistake": restoreAndMistake} {
		for seed := range *pairSeeds {
			m, violation := simulate(seed, "")
			if violation != "" {
				t.Fatalf("%s, seed %d at %s: %s\n%+v\n%+v", name, seed, at(m.now), violation, m.log.States[0], m.log.Hosts)
			}
		}
	}
}

func TestRefuseStop(t *testing.T) {
	g := futago.Group{Name: "files"}
	s := futago.GroupState{Group: "files", Adopts: true, Awaits: true}
	hosts := []futago.GroupHostState{{Host: "fs1", Pair: "other", Unconfirmed: true}, {Host: futago.MemberB, Unconfirmed: true}}
	if err := RefuseStop(&g, &s, hosts); futago.CodeOf(err) != futago.CodeConflict {
		t.Errorf("a stop while host b may run the group: %v", err)
	}
	if err := RefuseStop(&g, &s, hosts[:1]); err != nil {
		t.Errorf("a stop after both hosts have reported: %v", err)
	}
	next, err := Operate(g, s, futago.GroupWord{Verb: futago.GroupVerbStop}, "eve", epoch)
	if err != nil || next.Adopts || next.Awaits {
		t.Errorf("the stop gives %+v, %v; want nothing left to adopt", next, err)
	}
}
