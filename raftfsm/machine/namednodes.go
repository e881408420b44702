package machine

import (
	"math"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
)

// namedNodes indexes the enrolled agents by the nodes that their tokens have named.
type namedNodes struct {
	mu       sync.Mutex
	revision uint64
	agents   map[futago.FacilityID][]futago.Agent // nil until needed
}

func (n *namedNodes) invalidate() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.revision++
	n.agents = nil
}

// change follows the agents that a transaction has put or deleted.
func (n *namedNodes) change(changes []mirrored[futago.Agent]) {
	if slices.ContainsFunc(changes, func(c mirrored[futago.Agent]) bool { return c.now == nil || namesNodes(c.now) }) {
		n.invalidate()
	}
}

func namesNodes(a *futago.Agent) bool { return len(a.Facilities) > 0 }

// AgentsFor returns the enrolled agents whose tokens have named a node. The caller must not change them.
func (m *Machine) AgentsFor(node futago.FacilityID) []futago.Agent {
	m.named.mu.Lock()
	defer m.named.mu.Unlock()
	if m.named.agents == nil {
		m.named.agents = map[futago.FacilityID][]futago.Agent{}
		for _, a := range m.agents.find(math.MaxInt, namesNodes) {
			for _, id := range a.Facilities {
				m.named.agents[id] = append(m.named.agents[id], a)
			}
		}
	}
	return m.named.agents[node]
}

// AgentsForRevision changes whenever a result of [Machine.AgentsFor] may have.
func (m *Machine) AgentsForRevision() uint64 {
	m.named.mu.Lock()
	defer m.named.mu.Unlock()
	return m.named.revision
}
