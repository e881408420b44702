package placement

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/test/tier"
)

// heldThroughLoss holds a group, perhaps after a move, and continues from a log that knows of neither.
// It returns the host that held it.
func heldThroughLoss(seed uint64, gap lost.Gap, v clusterversion.Version) (*unattended, *pairHost) {
	m := &unattended{pairSim: newPairSim(seed, "")}
	m.quiet, m.reportsHolds = true, true
	m.runFor(30 * time.Second)
	old := slices.Clone(m.log.States)
	for range m.rnd.IntN(3) {
		m.operate(futago.GroupVerbMove)
		m.runFor(30 * time.Second)
	}
	m.operate(verbHold)
	m.runFor(5 * time.Second)
	holder, leader := m.host(m.log.States[0].Host), m.rnd.IntN(2)
	m.outage = m.now.After(time.Minute)
	m.runFor(time.Minute - time.Second)
	m.pair[1-leader].cut = m.upTo(600)
	old[0] = groupdef.AfterLostHistory(&m.log.Groups[0], old[0], gap, v)
	m.log.States = old
	m.applied++
	m.takeover = groupdef.Takeover{ID: gap.Takeover}
	*m.managers[1-leader] = deputy{}
	m.elect(leader)
	return m, holder
}

func TestLostHistory_RunningGroupIsAdopted(t *testing.T) {
	tier.Long(t)
	for seed := range *pairSeeds {
		gap := lost.Gap{Takeover: []string{"", "1"}[seed%2]}
		m, holder := heldThroughLoss(seed, gap, clusterversion.V6)
		m.stopsHealthy = func() { m.require(false, stoppedUnasked) }
		boots := holder.boots
		m.runFor(2 * time.Minute)
		s := m.log.States[0]
		if m.violation != "" || holder.boots != boots || s.Host != holder.id || !s.Held || !s.Wanted || s.Adopts || !m.serves() {
			t.Fatalf("seed %d: %s; state %+v, want it held on %s without a restart", seed, m.violation, s, holder.id)
		}
	}
}

// The host that has taken over may hold the group itself, and report later than the host that the log names.
func TestLostHistory_WaitsForTheHostThatTookOver(t *testing.T) {
	for seed := range *pairSeeds / 2 {
		m, holder := heldThroughLoss(seed, lost.Gap{Takeover: "1"}, clusterversion.V6)
		m.pair[1-m.leader].cut = 0
		m.pair[m.leader].cut = m.upTo(300)
		boots := holder.boots
		m.runFor(time.Second)
		if len(m.log.Hosts) > 0 {
			m.takeover = groupdef.Takeover{} // a manager forgets it once the log has it
		}
		m.runFor(time.Minute)
		s := m.log.States[0]
		if m.violation != "" || holder.boots != boots || s.Host != holder.id || !s.Held || !m.serves() {
			t.Fatalf("seed %d: %s; state %+v, want it held on %s without a restart", seed, m.violation, s, holder.id)
		}
	}
}

// A cluster below version 6 cannot record the adoption.
func TestLostHistory_HeldGroupStopsInOrderWithoutAdoption(t *testing.T) {
	for seed := range *pairSeeds / 5 {
		m, holder := heldThroughLoss(seed, lost.Gap{}, clusterversion.V5)
		boots := holder.boots
		m.runFor(2 * time.Minute)
		if m.violation != "" || holder.boots != boots || live(holder.on) {
			t.Fatalf("seed %d: %s; got %d resets and %+v, want an orderly stop", seed, m.violation, holder.boots-boots, holder.on)
		}
	}
}

func TestLostHistory_RestoreStartsNothing(t *testing.T) {
	m, holder := heldThroughLoss(1, lost.Gap{}, clusterversion.V6)
	m.powerOff(holder, 0)
	m.runFor(2 * time.Minute)
	s := m.log.States[0]
	if m.serves() || s.Wanted || s.Adopts {
		t.Errorf("state %+v, want it to wait for an operator", s)
	}
}

// Each history has granted the group to its own host, the kept one at least as often.
func TestLostHistory_OtherHistoryHasNoHigherGrant(t *testing.T) {
	for seed := range *pairSeeds / 5 {
		m, holder := heldThroughLoss(seed, lost.Gap{Takeover: "1"}, clusterversion.V6)
		s := &m.log.States[0]
		s.Host, s.Grant, s.Held = holder.id.Peer(), holder.on.Grant+seed%3, true
		boots := holder.boots
		m.stopsHealthy = func() { m.require(false, stoppedUnasked) }
		m.runFor(2 * time.Minute)
		if m.violation != "" || holder.boots != boots || m.log.States[0].Host != holder.id || !m.serves() {
			t.Fatalf("seed %d: %s; state %+v, want it on %s without a restart", seed, m.violation, m.log.States[0], holder.id)
		}
	}
}

func TestLostHistory_StopCountsOnlyIfItIsTheLatest(t *testing.T) {
	for name, c := range map[string]struct {
		stopped      time.Duration // after the log's state
		adopts, runs bool
		want         bool
	}{
		"lost":                   {time.Second, true, false, true},
		"before the log's start": {-time.Second, true, false, false},
		"started again":          {time.Second, true, true, false},
		"no lost history":        {time.Second, false, false, false},
	} {
		m := newPairSim(1, "")
		w := m.managers[m.leader].world
		active, standby := m.pair[0].id, m.pair[1].id
		w.Groups = m.log.Groups
		w.States = []futago.GroupState{{Group: "files", Wanted: true, Host: active, Grant: 1, Since: epoch, Adopts: c.adopts}}
		if c.runs {
			w.Hear(futago.GroupReport{Host: active, Groups: []futago.GroupOnHost{{Group: "files", Grant: 1, Phase: futago.GroupRunning}}}, at(m.now))
		}
		w.Hear(futago.GroupReport{Host: standby, Stops: map[string]time.Time{"files": epoch.Add(c.stopped)}}, at(m.now))
		steps, _ := Plan(w, at(m.now))
		stops := slices.ContainsFunc(steps, func(s Step) bool { return s.Group != nil && !s.Group.Wanted })
		if stops != c.want || w.Adopts(standby) != c.want {
			t.Errorf("%s: the plan stops the group: %t, want %t", name, stops, c.want)
		}
	}
}

func TestLostHistory_RestoreAwaitsNoHostThatNeverJoined(t *testing.T) {
	g := &futago.Group{}
	only := g.HostList()[:1]
	got := groupdef.UnconfirmedAfterRestore(g, futago.GroupState{Host: only[0], Exempt: true})
	if !slices.Equal(got, only) {
		t.Errorf("a single host's group waits for %v", got)
	}
}
