package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/test/tier"
)

const staysDegraded = "the mirror does not recover"

// servingPair returns a healthy mirror that has taken some writes.
func servingPair(seed uint64, without string) (m *mirrorSim, active, standby *drbdNode) {
	m = newMirrorSim(seed, without)
	m.heals()
	m.passSome(10, 30)
	active = m.nodes[m.log.States[0].Host[0]-'a']
	return m, active, active.peer
}

func (m *mirrorSim) passSome(least, most int) {
	m.pass(time.Duration(least+m.rnd.IntN(most-least)) * time.Second)
}

// verdict lets the mirror heal, moves the group to the other copy, and returns what went wrong.
func (m *mirrorSim) verdict() string {
	healed := m.heals()
	m.operate(futago.GroupVerbMove)
	m.pass(30 * time.Second)
	switch {
	case m.destroyed:
		return copyDestroyed
	case m.lost:
		return writeLost
	case !healed || !m.heals():
		return staysDegraded
	}
	return ""
}

// revert restarts a host from a snapshot.
func (m *mirrorSim) revert(n *drbdNode, snapshot hostDisks) {
	m.powerOff(n.pairHost, 400)
	m.disconnect()
	n.disk, n.primary = "", false
	n.hostDisks, n.stamped = snapshot, snapshot.data
}

// revertedHost reverts either host, while the group runs or is stopped.
func revertedHost(seed uint64, without string) (*mirrorSim, string) {
	m, _, _ := servingPair(seed, without)
	n := m.nodes[m.rnd.IntN(2)]
	snapshot := n.hostDisks
	m.passSome(10, 60)
	if m.rnd.IntN(3) == 0 {
		m.operate(futago.GroupVerbStop)
		m.pass(10 * time.Second)
	}
	m.revert(n, snapshot)
	violation := m.verdict()
	if violation == "" && (m.fullCopies != 1 || m.accepted != 0) {
		violation = "want one full copy, and no operator"
	}
	return m, violation
}

// takeOver cuts the standby off, lets the active host write alone, and powers that off. The standby's
// manager then leads from its old log.
func (m *mirrorSim) takeOver(active, standby *drbdNode, forgets bool) {
	oldLog, from := slices.Clone(m.log.States), at(m.now)
	m.disconnect()
	m.linkCut, standby.cut = grant.Never, grant.Never
	m.passSome(10, 60)
	m.powerOff(active.pairHost, 0)
	active.off, standby.cut = grant.Never, 0
	if forgets {
		gap := lost.Gap{Takeover: "1", From: from}
		oldLog[0] = groupdef.AfterLostHistory(&m.log.Groups[0], oldLog[0], gap, clusterversion.V6)
	}
	m.log.States = oldLog
	m.applied++
	m.takeover = groupdef.Takeover{ID: "1", Off: true}
	i := int(standby.id[0] - 'a')
	*m.managers[1-i] = deputy{}
	m.elect(i)
	m.pass(time.Minute)
}

func (m *mirrorSim) bringBack(n *drbdNode) {
	n.off = m.upTo(50)
	m.linkCut = m.upTo(300)
	m.pass(time.Minute)
}

// takeoverThenReturn brings the newer copy back before anyone accepts its loss.
func takeoverThenReturn(seed uint64, without string) (*mirrorSim, string) {
	m, active, standby := servingPair(seed, without)
	m.takeOver(active, standby, without != "forgotten record")
	m.bringBack(active)
	violation := m.verdict()
	if violation == "" && m.accepted != 0 {
		violation = "want no operator"
	}
	return m, violation
}

// takeoverThenAccept gives the newer copy up, and then brings it back.
func takeoverThenAccept(seed uint64, without string) (*mirrorSim, string) {
	m, active, standby := servingPair(seed, without)
	m.takeOver(active, standby, true)
	m.acknowledged = standby.data
	m.accept(standby.id)
	m.pass(time.Minute)
	m.bringBack(active)
	return m, m.verdict()
}

// unnoticedLoss has a log that goes back without anyone knowing, so that the stale copy serves.
// Both copies must then last until an operator chooses either.
func unnoticedLoss(seed uint64, without string) (*mirrorSim, string) {
	m, active, standby := servingPair(seed, without)
	m.takeOver(active, standby, false)
	m.bringBack(active)
	if m.destroyed {
		return m, copyDestroyed
	}
	kept := m.nodes[m.rnd.IntN(2)]
	m.operate(futago.GroupVerbStop)
	m.pass(10 * time.Second)
	m.lost, m.acknowledged = false, kept.data
	m.accept(kept.id)
	m.pass(10 * time.Second)
	return m, m.verdict()
}

// lastCopyReverted reverts the only current copy. Nothing may be overwritten until an operator chooses.
func lastCopyReverted(seed uint64, without string) (*mirrorSim, string) {
	m, active, standby := servingPair(seed, without)
	snapshot := active.hostDisks
	m.passSome(10, 30)
	m.disconnect()
	m.linkCut = grant.Never
	m.passSome(10, 30)
	m.revert(active, snapshot)
	written, stale := m.acknowledged, standby.data
	m.bringBack(active)
	if m.acknowledged != written || standby.data != stale || active.data != snapshot.data {
		return m, "a copy has changed without accept-loss"
	}
	kept := m.nodes[m.rnd.IntN(2)]
	m.acknowledged = kept.data
	m.accept(kept.id)
	m.pass(10 * time.Second)
	return m, m.verdict()
}

func TestMirror_HistoryGoesBack(t *testing.T) {
	tier.Long(t)
	for name, play := range map[string]func(uint64, string) (*mirrorSim, string){
		"reverted host": revertedHost, "reverted last copy": lastCopyReverted, "unnoticed loss": unnoticedLoss,
		"takeover and return": takeoverThenReturn, "takeover and accept-loss": takeoverThenAccept,
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range *mirrorSeeds / 20 {
				m, violation := play(seed, "")
				if violation != "" {
					t.Fatalf("seed %d: %s\n%+v\n%+v\n%+v", seed, violation, m.log.States[0], m.pair[0].on, m.pair[1].on)
				}
			}
		})
	}
}

func TestMirror_EachRuleOfHistoryIsNeeded(t *testing.T) {
	for rule, c := range map[string]struct {
		play func(uint64, string) (*mirrorSim, string)
		want string
	}{
		"stamps":           {revertedHost, writeLost},
		"forgotten record": {takeoverThenReturn, writeLost},
		"served alone":     {unnoticedLoss, copyDestroyed},
	} {
		_, violation := c.play(1, rule)
		if violation != c.want {
			t.Errorf("without the rule %q: got %q, want %q", rule, violation, c.want)
		}
	}
}

func TestMirror_OnlyTheHungPrimaryMoves(t *testing.T) {
	for name, c := range map[string]struct {
		active, standby time.Duration
		linkCut, moves  bool
	}{
		"hung primary":    {active: mirror.StallFailover, moves: true},
		"brief stall":     {active: mirror.StallFailover - time.Second},
		"hung standby":    {standby: time.Hour},
		"both hung":       {active: time.Hour, standby: 10 * time.Second},
		"no current copy": {active: time.Hour, linkCut: true},
	} {
		m, active, standby := servingPair(1, "")
		if c.linkCut {
			m.disconnect()
			m.linkCut = grant.Never
		}
		standby.stalled = futago.Duration(c.standby)
		m.pass(time.Second)
		active.stalled = futago.Duration(c.active)
		m.pass(time.Minute)
		s := m.log.States[0]
		blamed := fact.Find(s.WhyFact, groupfact.MirrorStalled) != nil
		if (s.Host == standby.id) != c.moves || blamed != c.moves || m.grants > 2 || m.lost {
			t.Errorf("%s: state %+v, want a move: %t", name, s, c.moves)
		}
	}
}
