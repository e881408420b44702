package manager

import "sync"

// bytesPerStep is about what roomStep agents add to the memory limit.
const bytesPerStep = roomStep * 56 << 10

// headroom raises the soft memory limit for agents, monitors and samples together. Options.Agents
// counts in agents, so bytes are converted.
type headroom struct {
	apply func(agents int)

	mu                        sync.Mutex
	agents, monitors, samples int
}

func (h *headroom) setAgents(n int) { h.set(&h.agents, n) }

func (h *headroom) setMonitors(bytes int) { h.set(&h.monitors, bytes/bytesPerStep*roomStep) }

// setSamples is told the size of the head. The series index and the garbage need as much again each.
func (h *headroom) setSamples(bytes int) { h.set(&h.samples, 3*bytes/bytesPerStep*roomStep) }

func (h *headroom) set(field *int, n int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if *field != n && h.apply != nil {
		*field = n
		h.apply(h.agents + h.monitors + h.samples)
	}
}
