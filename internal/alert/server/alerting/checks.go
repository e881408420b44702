package alerting

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// monitorOutline is what dependencies must know of a monitor.
type monitorOutline struct {
	alert.Check
	// where has only the fields that say on which nodes the monitor runs.
	where                   monitoring.Monitor
	onAgent, onWindowsAgent bool
	// via has only the fields that say whether a node's own agent runs a network check.
	via monitoring.Monitor
	// checksAgent says that the monitor replaces the built-in check of the agent's connection.
	checksAgent bool
}

func outlineOf(doc record.Doc) (*monitorOutline, error) {
	var m monitoring.Monitor
	if json.Unmarshal(doc.Value, &m) != nil {
		m = monitoring.Monitor{Disabled: true} // the monitors' engine reports it
	}
	o := &monitorOutline{where: monitoring.Monitor{On: m.On, Disabled: m.Disabled}}
	if m.Disabled {
		return o, nil
	}
	kind := m.Type()
	o.Check = alert.Check{Name: m.Name, Ping: m.Ping != nil, Contacts: !kind.OnLeader || m.Agent != nil}
	o.onAgent, o.onWindowsAgent = kind.OnAgent, kind.OnWindowsAgent
	o.checksAgent = m.Agent != nil
	for _, x := range m.Overrides {
		if x.Key == "" {
			o.where.Overrides = append(o.where.Overrides, monitoring.Override{On: x.On, Disabled: x.Disabled})
		}
	}
	o.via.Via = m.Via
	for _, u := range m.Uses {
		if via, own := u.Values["via"]; own {
			o.via.Uses = append(o.via.Uses, monitoring.NodeUse{Node: u.Node, Values: map[string]string{"via": via}})
		}
		if u.Paused {
			o.where.Uses = append(o.where.Uses, monitoring.NodeUse{Node: u.Node, Paused: true})
		}
	}
	return o, nil
}

func reviseOutline(_ context.Context, _ *task.Replica, old *monitorOutline, c task.ChangedUse) (*monitorOutline, bool) {
	next, relayed := *old, monitoring.NodeUse{Node: c.Use.Node}
	if via, own := c.Use.Values["via"]; own {
		relayed.Values = map[string]string{"via": via}
	}
	next.via.SetUse(relayed)
	next.where.SetUse(monitoring.NodeUse{Node: c.Use.Node, Paused: c.Use.Paused})
	return &next, true
}

// checks implements [alert.Checks].
type checks struct {
	on map[futago.FacilityID][]*monitorOutline
}

func watchChecks() *task.View[alert.Checks] {
	outlines := task.WatchMonitors(outlineOf, reviseOutline)
	return task.Watch(func(ctx context.Context, r *task.Replica, _ alert.Checks) (alert.Checks, error) {
		list, err := outlines.Get(ctx, r)
		c := &checks{on: map[futago.FacilityID][]*monitorOutline{}}
		for _, o := range list {
			if !o.where.Disabled {
				c.on[o.where.On] = append(c.on[o.where.On], o)
			}
		}
		return c, err
	}, outlines)
}

// Of lists the agent's connection as the contact of all checks that the node's agent runs.
func (c *checks) Of(nodes *node.Index, id futago.FacilityID) (list []alert.Check) {
	node, _ := nodes.Node(id)
	agentForWinRM := node.Platform == futago.PlatformWindows && !monitoring.HasWinRM(&node)
	hasAgent, checksAgent := false, false
	for _, place := range slices.Concat([]futago.FacilityID{id}, nodes.ScopesOf(id)) {
		for _, o := range c.on[place] {
			_, enabled := (&monitoring.Policy{Monitor: &o.where}).ForNode(nodes, id)
			if !enabled {
				continue
			}
			check := o.Check
			checksAgent = checksAgent || o.checksAgent
			if o.onAgent || o.onWindowsAgent && agentForWinRM || o.via.ViaOfNode(id) == relayid.Agent {
				check.Contacts, check.Ping, hasAgent = false, false, true
			}
			list = append(list, check)
		}
	}
	if hasAgent && !checksAgent {
		list = append(list, alert.Check{Name: monitoring.AgentConnection, Contacts: true})
	}
	return list
}
