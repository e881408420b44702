package controller

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// drill strikes the manager process, so that an admin of the cluster sees the other one
// take over. The order comes from that very process, over the link that nobody else has,
// and is heeded only while it leads: the most that a wrong one can do is to end
// its sender.
func (c *Controller) drill(p Process, d controllerlink.Drill) {
	if !c.manager.last().Acting {
		c.log.Warn("drill ignored: the manager is not the leader", "by", d.By)
		return
	}
	strike := p.Kill
	if d.Kind == futago.DrillFreeze {
		strike = p.Freeze
	}
	c.manager.struckBy(d.By)
	if err := strike(); err != nil {
		c.manager.struckBy("")
		c.log.Error("the drill cannot start", "err", err)
	}
}

// struckBy notes who has ordered the end that comes.
func (m *child) struckBy(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drill = name
}
