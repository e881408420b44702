package manager

import "sync"

// bytesPerStep is about what roomStep agents add to the memory limit.
const bytesPerStep = roomStep * 56 << 10

// headroom raises the soft memory limit for agents and monitors together. Options.Agents
// counts in agents, so the monitors' bytes are converted.
type headroom struct {
	apply func(agents int)

	mu               sync.Mutex
	agents, monitors int
}

func (h *headroom) setAgents(n int) { h.set(&h.agents, n) }

func (h *headroom) setMonitors(bytes int) { h.set(&h.monitors, bytes/bytesPerStep*roomStep) }

func (h *headroom) set(field *int, n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if *field != n && h.apply != nil {
		*field = n
		h.apply(h.agents + h.monitors)
	}
}
