package placement

import (
	"encoding/json"
	"flag"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var mirrorSeeds = flag.Uint64("mirrorseeds", 1000, "seeds of the simulation of a mirror")

const (
	writeLost     = "an acknowledged write is lost"
	copyDestroyed = "a copy that has served alone is overwritten without accept-loss"
)

func mirrorResources() (list []futago.GroupResource) {
	if err := json.Unmarshal([]byte(`[{"name": "mirror", "drbd": {"resource": "data"}}]`), &list); err != nil {
		panic(err)
	}
	return list
}

// heals runs without new faults until the group serves from two unmarked copies.
func (m *mirrorSim) heals() bool {
	m.quiet = true
	for end := m.now.After(2 * time.Minute); m.now < end && !m.lost; {
		if !m.log.States[0].Wanted {
			m.operate(futago.GroupVerbStart)
		}
		record := m.log.States[0].Mirror
		if record.Lost && record.Accept == "" { // the log lagged behind two faults, and cannot know that nothing is missing
			m.accept(record.Outdated)
		}
		before := m.acknowledged - m.alone
		m.step()
		if m.acknowledged-m.alone > before && m.log.States[0].Mirror.Outdated == "" {
			return true
		}
	}
	return false
}

func (m *mirrorSim) accept(h futago.MemberID) {
	next, err := Operate(m.log.Groups[0], m.log.States[0], futago.GroupWord{Verb: mirror.AcceptLoss, Host: h}, "eve", at(m.now))
	if err != nil {
		panic(err)
	}
	m.take(Step{Group: &next}, 0)
	m.accepted++
	m.givenUp = h.Peer()
}

func runMirror(seed uint64, without string) (m *mirrorSim, violation string) {
	m = newMirrorSim(seed, without)
	for range 1000 {
		m.disturb()
		m.step()
	}
	healed := m.heals()
	switch {
	case m.lost:
		return m, writeLost
	case m.destroyed:
		return m, copyDestroyed
	case m.fullCopies > 0:
		return m, "a host that has only rebooted gets a full copy"
	case !healed:
		return m, "the mirror does not recover after the faults"
	}
	return m, ""
}

func TestMirror_NoAcknowledgedWriteIsLost(t *testing.T) {
	tier.Long(t)
	var writes, alone, grants, attended int
	for seed := range *mirrorSeeds {
		m, violation := runMirror(seed, "")
		if violation != "" {
			t.Fatalf("seed %d: %s\n%+v\n%+v\n%+v", seed, violation, m.log.States[0], m.pair[0].on, m.pair[1].on)
		}
		writes += m.acknowledged
		alone += m.alone
		grants += m.grants
		attended += min(m.accepted, 1)
	}
	t.Logf("%d writes, %d of them to one copy, under %d grants; %d seeds needed an operator", writes, alone, grants, attended)
	if attended > int(*mirrorSeeds)/20 {
		t.Error("want an operator in at most one seed of twenty")
	}
	if alone < writes/10 || grants < 2*int(*mirrorSeeds) {
		t.Error("want a tenth of the writes to one copy, and two grants for a seed")
	}
}

func TestMirror_EachRuleIsNeeded(t *testing.T) {
	// The first seeds shorten the search.
	for rule, first := range map[string]uint64{"record": 0, "fresh mark": 0, "evidence newer than the mark": 130, "UpToDate": 0, "UpToDate beside a marked peer": 0} {
		t.Run(rule, func(t *testing.T) {
			for seed := first; seed < first+*mirrorSeeds; seed++ {
				_, violation := runMirror(seed, rule)
				if violation == writeLost {
					t.Logf("seed %d: %s", seed, violation)
					return
				}
			}
			t.Errorf("no seed finds that %s", writeLost)
		})
	}
}

func (m *mirrorSim) pass(d time.Duration) {
	for end := m.now.After(d); m.now < end; {
		m.step()
	}
}

func TestMirror_FlappingLinkMovesNothing(t *testing.T) {
	m := newMirrorSim(1, "")
	m.heals()
	before := m.applied
	m.pass(time.Hour)
	if m.applied != before {
		t.Errorf("%d entries for a healthy mirror, want none", m.applied-before)
	}
	for range 1000 {
		m.disconnect()
		m.linkCut = m.upTo(50)
		m.pass(8 * time.Second)
	}
	if !m.heals() || m.grants != 1 || m.applied-before > 2000 {
		t.Errorf("%d grants and %d entries, want a healthy mirror, one grant, and two entries for a cut", m.grants, m.applied-before)
	}
}

func TestMirror_AcceptLoss(t *testing.T) {
	m := newMirrorSim(1, "")
	m.heals()
	s := &m.log.States[0]
	current := m.nodes[s.Host[0]-'a']
	stale := current.peer
	accept := func() {
		m.accept(stale.id)
		m.pass(time.Minute)
	}
	m.disconnect()
	m.linkCut = m.now.After(time.Hour)
	m.pass(time.Minute)
	fates := IfLost(m.managers[0].world, current.id, at(m.now))
	if fact.Find(fates[0].WhyFact, groupfact.MirrorOutdated) == nil {
		t.Errorf("forecast %+v, want no failover to the outdated copy", fates)
	}
	accept()
	if fact.Find(s.WhyFact, groupfact.MirrorCurrent) == nil || s.Mirror.Outdated != stale.id {
		t.Fatalf("state %+v, want a refusal while the current copy serves", s)
	}
	m.powerOff(current.pairHost, 0)
	current.off = m.linkCut
	stale.disk = mirror.Inconsistent
	m.pass(time.Minute)
	accept()
	if fact.Find(s.WhyFact, groupfact.MirrorDisk) == nil || stale.primary {
		t.Fatalf("state %+v, want a refusal of an incomplete copy", s)
	}
	stale.disk = mirror.Outdated
	m.operate(futago.GroupVerbClear)
	m.pass(time.Minute)
	if stale.primary {
		t.Fatal("the outdated copy serves, want it to wait for an operator")
	}
	stale.peerDisk = mirror.Outdated // as --force does
	accept()
	if !stale.primary || s.Mirror.Outdated != current.id || s.Mirror.Force {
		t.Errorf("state %+v, want the accepted copy to serve, and the other one marked", s)
	}
}

// DRBD fills a new disk from the outdated copy, and then calls both UpToDate.
func TestMirror_ReplacingTheOnlyCurrentDiskEndsNoMark(t *testing.T) {
	m := newMirrorSim(1, "")
	m.heals()
	current := m.nodes[m.log.States[0].Host[0]-'a']
	m.disconnect()
	m.linkCut = m.now.After(time.Minute)
	m.pass(30 * time.Second)
	m.powerOff(current.pairHost, 0)
	current.data, current.shared, current.storedDisk = 0, 0, mirror.Inconsistent
	m.pass(5 * time.Minute)
	if m.lost || !mirror.InSync(m.read(current)) {
		t.Fatalf("state %+v, want two equal copies and no service", m.log.States[0])
	}
	m.acknowledged = current.data
	if !m.heals() || m.accepted != 1 {
		t.Errorf("state %+v, want service after the loss is accepted", m.log.States[0])
	}
}

// A group that is removed and defined again has no record, whatever state its mirror is in.
func TestMirror_NewRecordLosesNoWrite(t *testing.T) {
	tier.Long(t)
	degraded := 0
	for seed := range *mirrorSeeds / 4 {
		m := newMirrorSim(seed, "")
		for range 1000 {
			m.disturb()
			m.step()
			if m.log.States[0].Mirror.Outdated != "" && m.chance(50) {
				degraded++
				m.deleteRecord()
			}
		}
		if !m.heals() || m.lost {
			t.Fatalf("seed %d: a write is lost (%t), or the mirror does not recover: %+v", seed, m.lost, m.log.States[0])
		}
	}
	if degraded < int(*mirrorSeeds/4) {
		t.Errorf("%d marks were deleted, want one for a seed", degraded)
	}
}

func (m *mirrorSim) deleteRecord() {
	s := m.log.States[0]
	s.Step++
	s.Mirror = futago.MirrorRecord{Version: s.Step}
	m.take(Step{Group: &s}, 0)
}

func TestMirror_NewRecordRecallsTheMark(t *testing.T) {
	m := newMirrorSim(1, "")
	m.heals()
	stale := m.log.States[0].Host.Peer()
	m.disconnect()
	m.linkCut = m.now.After(time.Hour)
	m.pass(time.Minute)
	m.operate(futago.GroupVerbStop)
	m.pass(time.Minute)
	m.deleteRecord()
	before := m.acknowledged
	m.operate(futago.GroupVerbStart)
	m.pass(time.Minute)
	if m.lost || m.acknowledged == before || m.log.States[0].Mirror.Outdated != stale {
		t.Errorf("state %+v, want service from the current copy", m.log.States[0])
	}
	why := mirror.Obstacle(m.log.States[0].Mirror, stale, futago.MirrorCopy{})
	if fact.Find(why, groupfact.MirrorUndated) == nil {
		t.Errorf("got %q, want no date for a copy of unknown age", fact.Text(why))
	}
}

// A held group is released as soon as its host has restarted. The link follows soon, or stays cut.
func TestMirror_RestartedHostAwaitsTheComparison(t *testing.T) {
	for seed := range *mirrorSeeds / 10 {
		m := newMirrorSim(seed, "")
		m.heals()
		s := &m.log.States[0]
		holder := m.nodes[s.Host[0]-'a']
		m.operate(verbHold)
		m.pass(10 * time.Second)
		m.powerOff(holder.pairHost, 200)
		m.linkCut = m.now.After(time.Hour)
		m.pass(time.Minute)
		failovers := int(seed % 2)
		if failovers == 0 {
			m.linkCut = m.now.After(time.Duration(m.rnd.IntN(20)) * time.Second)
		}
		grants, writes := m.grants, m.acknowledged
		m.operate(verbRelease)
		m.pass(time.Minute)
		if m.lost || m.acknowledged == writes || m.grants-grants != failovers || len(s.Failed) != failovers {
			t.Fatalf("seed %d: state %+v, want service after %d failovers", seed, s, failovers)
		}
	}
}
