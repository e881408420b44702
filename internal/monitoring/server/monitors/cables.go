package monitors

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// One cable is one message: its two ends, a bundle with its last members, and the node at its other end.

// traceCables notes where the ports of a result lead. It keeps a port from being judged while its node restarts. The caller holds mu.
func (e *Engine) traceCables(c *config, in *instance, r monitoring.Result) {
	in.state.TraceCables(r, func(name string) futago.FacilityID { return c.monitoredAs(name, in.node) })
	for _, port := range in.state.Ports() {
		if port.Node == "" {
			continue
		}
		if !slices.Contains(e.cabled[port.Node], in.node) {
			e.cabled[port.Node] = append(e.cabled[port.Node], in.node)
		}
		if !e.awaitsReturn(port.Node) {
			continue
		}
		if n := slices.IndexFunc(r, func(item monitoring.Item) bool { return item.Key == port.Key }); n >= 0 {
			r[n] = r[n].Saying(alertfact.NodeRestarts.New(port.Node))
			r[n].Outcome, r[n].Port.Speed = monitoring.Pending, 0
		}
	}
}

// monitoredAs returns the one monitored node that has a name, unless that is the device itself.
func (c *config) monitoredAs(name string, device futago.FacilityID) futago.FacilityID {
	id := futago.FacilityID(name)
	if !c.hasNode(id) {
		named, _ := c.nodes.Named(futago.Origin{Host: strings.ToLower(name)})
		if len(named) != 1 {
			return ""
		}
		id = named[0]
	}
	if id == device || c.byNode[id] == nil {
		return ""
	}
	return id
}

// portsOf returns the check that knows a node's ports, or nil.
func (c *config) portsOf(node futago.FacilityID) *instance {
	for _, in := range c.checksOf(node, (*instance).pollsParts) {
		if len(in.state.Ports()) > 0 {
			return in
		}
	}
	return nil
}

// explainersOfPort returns the alerts that say that a port's node is down. A network device that is reached
// by another path stays up, so the first alert of an uplink does not wait for them.
func (c *config) explainersOfPort(port *monitoring.Port, own alert.Priority, now time.Time) []alert.Explainer {
	list := c.explainersOfHost(port.Node, own, now)
	for i := 0; i < len(list) && (port.Uplink || port.Bundle != ""); i++ {
		list[i].Until = time.Time{}
	}
	return list
}

// end is a port of a node.
type end struct {
	of   *instance
	port monitoring.Port
}

func (x end) tie() alert.Tie {
	return alert.Tie{Node: string(x.of.node), Condition: alert.LinkDown(x.port.Key)}
}

// withBundle returns a port and its bundle, or a bundle and the members that it has had last.
func (x end) withBundle() []end {
	list := []end{x}
	for _, other := range x.of.state.Ports() {
		if other.Key == x.port.Bundle || other.Bundle == x.port.Key && other.Carries {
			list = append(list, end{x.of, other})
		}
	}
	return list
}

// tiesOf returns the other ports that fail with one. The caller holds mu.
func (c *config) tiesOf(in *instance, condition alert.PartCondition) (ties []alert.Tie) {
	name, isLink := condition.Port()
	if !isLink {
		return nil
	}
	port, found := in.state.FindPort(name, "")
	if !found {
		return nil
	}
	own := end{in, port}
	ends := own.withBundle()
	for _, near := range slices.Clone(ends) {
		if far, known := c.farEnd(near); known {
			ends = append(ends, far.withBundle()...)
		}
	}
	for _, x := range ends {
		if tie := x.tie(); tie != own.tie() && !slices.Contains(ties, tie) {
			ties = append(ties, tie)
		}
	}
	return ties
}

// farEnd returns the other end of a port's cable, if that is polled too. The caller holds mu.
func (c *config) farEnd(near end) (_ end, known bool) {
	far := c.portsOf(near.port.Node)
	if far == nil {
		return end{}, false
	}
	port, known := far.state.FarEnd(&near.port.Cabling)
	return end{far, port}, known
}

// withCable gives the signal of a lost link its ties, and names the other end. The caller holds mu.
func (c *config) withCable(in *instance, s alert.Signal) alert.Signal {
	s.Ties = c.tiesOf(in, s.Condition)
	i := slices.IndexFunc(s.Ties, func(tie alert.Tie) bool { return tie.Node != s.Node })
	if i < 0 || s.Priority.Closes() {
		return s
	}
	port, _ := s.Ties[i].Condition.Port()
	return s.Saying(fact.All(alert.Said(s.Source, s.Message, s.Fact), alertfact.OtherEnd.New(port, s.Ties[i].Node)))
}

// RelateEvents gives the signals of lost links what polls know of their cables. It leaves out those of a node
// that has announced its reboot: if the link stays down, a poll reports it.
func (e *Engine) RelateEvents(signals []alert.Signal) (related []alert.Signal) {
	c := e.config.Load()
	for _, s := range signals {
		name, isLink := s.Condition.Port()
		isLost := isLink && c != nil && !s.Priority.Closes()
		if !isLost || e.relateEvent(c, &s, name) {
			related = append(related, s)
		}
	}
	return related
}

func (e *Engine) relateEvent(c *config, s *alert.Signal, name string) (counts bool) {
	var port monitoring.Port
	e.mu.Lock()
	if in := c.portsOf(futago.FacilityID(s.Node)); in != nil {
		port, _ = in.state.FindPort(name, "")
		*s = c.withCable(in, *s)
	}
	e.mu.Unlock()
	if port.Node == "" {
		return true
	}
	s.Explainers = c.explainersOfPort(&port, s.Priority, e.env.Now())
	e.noteShutdown(port.Node, e.o.Agents.Presence(port.Node))
	e.mu.Lock()
	defer e.mu.Unlock()
	return !e.awaitsReturn(port.Node)
}

// withLostPort has the failure of a node's host check name the port that leads to it, if that is down. The caller holds mu.
func (e *Engine) withLostPort(c *config, in *instance, s alert.Signal) alert.Signal {
	isFailure := s.Concern != alert.Threshold && !s.Priority.Closes() && !s.NoData
	if !isFailure || len(e.cabled[in.node]) == 0 || !in.checksHost() || c.find(in.target) != in {
		return s
	}
	for _, device := range e.cabled[in.node] {
		ports := c.portsOf(device)
		if ports == nil {
			continue
		}
		for _, port := range ports.state.Ports() {
			isDown := ports.state.IsDown(port.Key) || e.events[device][alert.LinkDown(port.Key)].isFault
			if port.Node == in.node && isDown {
				return s.Saying(fact.All(alert.Said(s.Source, s.Message, s.Fact), alertfact.ItsPortIsDown.New(port.Key, device)))
			}
		}
	}
	return s
}

// related completes a signal with what is known of other nodes. The caller holds mu.
func (e *Engine) related(in *instance, s alert.Signal) alert.Signal {
	c := e.config.Load()
	if in.policy.Kind.ListsPorts {
		return c.withCable(in, s)
	}
	return e.withLostPort(c, in, s)
}
