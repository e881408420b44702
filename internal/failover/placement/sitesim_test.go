package placement

import (
	"flag"
	"slices"
	"testing"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

var (
	overlapping = []futago.GroupResource{{Name: "ip", Address: &futago.GroupAddress{}}, {Name: "nginx", Unit: &futago.GroupUnit{}, MayOverlap: true}}
	withDisk    = append(slices.Clone(overlapping), futago.GroupResource{Name: "disk", Mount: &futago.GroupMount{}})
)

// overlapModel is the address and the disk of a group whose definition can gain and lose that disk.
type overlapModel struct {
	// answers is until when the kernel answers for the address. It cannot be shortened.
	answers controllerlink.Instant
	// unmounted is when a disk that has left the definition is stopped.
	unmounted controllerlink.Instant
}

// followOverlap mounts and unmounts the disk of a running group. The host reports Overlaps without it.
func (m *pairSim) followOverlap(h *pairHost) {
	if !live(h.on) || h.order.Group.Resources == nil {
		h.overlap = overlapModel{}
		return
	}
	end := h.lease.End()
	if h.lease.Endless() {
		end = m.now.After(lease)
	}
	h.overlap.answers = max(h.overlap.answers, end)
	follows := h.order.Run && h.on.Phase != futago.GroupStopping && m.now < end
	switch {
	case !follows:
	case !groupdef.AllMayOverlap(&h.order.Group):
		h.on.Overlaps, h.overlap.unmounted = false, m.upTo(200)
	case m.now >= h.overlap.unmounted:
		h.on.Overlaps = true
	}
}

// excludes reports whether a host runs something that the other one must not.
func (m *pairSim) excludes(h *pairHost) bool {
	return h.runs() && (!h.on.Overlaps || m.now < h.overlap.answers)
}

// setResources changes the definition, as apply does.
func (m *pairSim) setResources(list []futago.GroupResource) {
	m.log.Groups = slices.Clone(m.log.Groups)
	g, s := &m.log.Groups[0], &m.log.States[0]
	g.Revision++
	g.Resources = list
	s.Step++
	s.Overlaps = s.Overlaps && (groupdef.AllMayOverlap(g) || m.without == "withdrawn overlap")
	m.applied++
}

// newNodeSim is a pair of nodes.
func newNodeSim(seed uint64, without, name string, resources []futago.GroupResource) *pairSim {
	m := newPairSim(seed, without)
	m.log.pair = groupdef.Pair{Name: name, Nodes: []futago.FacilityID{futago.FacilityID(name + "1"), futago.FacilityID(name + "2")}}
	for i, id := range m.log.pair.Hosts() {
		m.hosts[i].id, m.pair[i].id = id, id
	}
	m.log.Groups[0].Pair = name
	m.log.Groups[0] = m.log.pair.Resolve(m.log.Groups[0])
	m.setResources(resources)
	m.elect(0)
	return m
}

// simulatedSite is the managers' pair, a file server and a web server under the same leaders.
type simulatedSite [3]*pairSim

func newSimulatedSite(seed uint64, without string) simulatedSite {
	return simulatedSite{newPairSim(3*seed, without), newNodeSim(3*seed+1, without, "fs", withDisk), newNodeSim(3*seed+2, without, "web", overlapping)}
}

// disturbManagers now and then cuts the managers off from each other, or from both nodes of each pair.
// A deposed leader keeps planning, and the nodes return one after the other.
func (s simulatedSite) disturbManagers() {
	dice := s[0]
	leader, end := dice.rnd.IntN(2), dice.upTo(300)
	switch dice.rnd.IntN(600) {
	case 0:
		for _, m := range s {
			m.elect(leader)
		}
	case 1:
		for _, m := range s[1:] {
			m.outage = max(m.outage, end.After(lease))
			m.pair[leader].late = m.outage.After(lease / 2)
		}
	}
}

func siteChaos(seed uint64, without string) (*pairSim, string) {
	s := newSimulatedSite(seed, without)
	for range 1000 {
		s.disturbManagers()
		if s[2].chance(120) {
			s[2].setResources([][]futago.GroupResource{overlapping, withDisk}[s[2].rnd.IntN(2)])
		}
		for _, m := range s {
			if m.chance(150) {
				m.unlinked = m.upTo(200)
			}
			violation := m.chaosTick()
			if violation != "" {
				return m, violation
			}
		}
	}
	return s[2], ""
}

func siteUnattended(seed uint64, without string) (*pairSim, string) {
	s := newSimulatedSite(seed, without)
	pairs := []*unattended{newUnattended(s[0]), newUnattended(s[1]), newUnattended(s[2])}
	down := func(m *unattended) bool { return !m.serves() }
	for i := 0; i < faultyTicks || slices.ContainsFunc(pairs, down); i++ {
		if i < faultyTicks {
			s.disturbManagers()
		}
		for _, m := range pairs {
			if i < faultyTicks && m.rnd.IntN(150) == 0 && m.now > m.outage.After(lease) {
				m.disturb()
			}
			m.step()
			m.check(i == 0)
			if m.violation != "" {
				return m.pairSim, m.violation
			}
		}
	}
	return s[2], ""
}

var siteSeeds = flag.Uint64("siteseeds", 30, "seeds of each simulation of several pairs")

func TestSite_Invariants(t *testing.T) {
	for name, simulate := range map[string]simulation{"chaos": siteChaos, "unattended": siteUnattended} {
		var renewals, grants int
		for seed := range *siteSeeds {
			m, violation := simulate(seed, "")
			if violation != "" {
				t.Fatalf("%s, seed %d at %s, pair %q: %s\n%+v", name, seed, at(m.now), m.log.pair.Name, violation, m.log.States[0])
			}
			renewals += m.renewals
			grants += m.grants
		}
		if min(renewals, grants) < 2*int(*siteSeeds) {
			t.Errorf("%s: %d promises and %d grants, want two of each for a seed", name, renewals, grants)
		}
	}
}
