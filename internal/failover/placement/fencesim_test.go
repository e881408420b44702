package placement

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
	"github.com/futago/futago/internal/test/tier"
)

// fenceSim adds moves of the third vote to and from "fence". With a device, it also adds slow
// and lost fence operations, and a standby that is paused together with its watchdog.
type fenceSim struct {
	*sim
	device, vote bool
	voteLeft     time.Time
	fencedAt     map[*World]time.Time
	pausedIn     uint64 // the term
	pausedUntil  controllerlink.Instant
	fences       int
}

func (m *fenceSim) inform(i int, d *deputy) {
	w, peer := d.world, m.hosts[1-i]
	w.NoteFenceVote(m.vote, m.voteLeft)
	w.Fencing = map[futago.MemberID]FenceState{w.Leader.Peer(): {m.device && m.without != "confirmed off", m.fencedAt[w].After(w.last(peer.id))}}
	if m.without == "longest lease" {
		w.hadFenceVote, w.voteLeft = m.vote, time.Time{}
	}
	if began := at(m.now); w.AwaitsFenceOf(w.Leader.Peer(), began) && m.rnd.IntN(10) == 0 {
		m.send(func() {
			peer.reset(m.now + controllerlink.Instant(m.rnd.IntN(100))*tick)
			m.fences++
			m.send(func() { m.fencedAt[w] = began })
		})
	}
}

func (m *fenceSim) step() {
	if m.chance(300) {
		m.vote, m.voteLeft = !m.vote, at(m.now)
	}
	if m.device && m.chance(200) {
		m.pausedIn, m.pausedUntil = m.term, m.now+600*tick
	}
	if h := m.hosts[1-m.leader]; m.pausedIn == m.term && m.now < m.pausedUntil {
		h.frozen, h.fence = m.now+2*tick, max(h.fence, m.now+2*tick)
	}
	m.sim.step()
}

func TestPlan_NeverTwoHostsWithFencing(t *testing.T) {
	tier.Long(t)
	for _, without := range []string{"", "longest lease", "confirmed off"} {
		wrong, fences, seed := "", 0, uint64(0)
		for ; seed < 400 && wrong == ""; seed++ {
			m := &fenceSim{sim: newSim(seed, without), device: seed%2 == 0, fencedAt: map[*World]time.Time{}}
			m.beforePlan = m.inform
			for i := 0; i < 2*ticks && wrong == ""; i++ {
				m.step()
				wrong = m.wrong()
			}
			fences += m.fences
		}
		if (wrong == "") != (without == "") || without == "" && fences < 100 {
			t.Errorf("without %q: found %q after %d seeds and %d fence operations", without, wrong, seed, fences)
		}
	}
}
