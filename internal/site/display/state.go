package display

import (
	"cmp"
	"context"
	"strconv"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
)

// maxPages bounds the checks of one service. With more, its state is at best unknown.
const maxPages = 20

// verdict is what a check says of a node: Operational, Outage, NotMonitored or Unknown.
type verdict struct {
	node  futago.FacilityID
	name  string
	state State
}

func stateOfCheck(c *monitoring.Status) State {
	switch {
	case c.Up != nil && *c.Up:
		return Operational
	case c.Up != nil:
		return Outage
	case c.Worst() == alert.NotMonitored:
		return NotMonitored
	}
	return Unknown
}

// pausedChecks has the monitors that are paused for each node.
func pausedChecks(ctx context.Context, s Source) (map[futago.FacilityID][]string, error) {
	paused := map[futago.FacilityID][]string{}
	if s.Monitors == nil {
		return paused, nil
	}
	all, err := s.Monitors(ctx)
	for i := range all {
		for _, u := range all[i].Uses {
			if u.Paused {
				paused[u.Node] = append(paused[u.Node], all[i].Name)
			}
		}
	}
	return paused, err
}

// verdictsOf has an unknown verdict for each node without a check, unless the service names a monitor.
func verdictsOf(ctx context.Context, service Service, nodes *node.Index, s Source, paused map[futago.FacilityID][]string) (list []verdict, _ error) {
	checks := monitoring.Query{On: string(service.On), Monitor: service.Monitor, Limit: futago.MaxPage}
	checked, silent, answers := map[futago.FacilityID]bool{}, map[futago.FacilityID]bool{}, map[futago.FacilityID]bool{}
	var agents []verdict
	for n := 0; n == 0 || n < maxPages && checks.After != ""; n++ {
		page, err := s.Statuses(ctx, checks)
		if err != nil {
			return nil, err
		}
		for i := range page.Statuses {
			c := &page.Statuses[i]
			v := verdict{c.Node, c.Monitor, stateOfCheck(c)}
			if c.Monitor == monitoring.AgentConnection {
				agents = append(agents, v)
				continue
			}
			list = append(list, v)
			checked[c.Node] = true
			silent[c.Node] = silent[c.Node] || v.state == Unknown
			answers[c.Node] = answers[c.Node] || v.state == Operational
		}
		checks.After = page.Next
	}
	for _, agent := range agents { // as in the availability, a lost one counts only while no check succeeds
		if agent.state == Outage && silent[agent.node] && !answers[agent.node] {
			list = append(list, agent)
		}
	}
	for _, n := range nodes.Members(service.On) {
		for _, monitor := range paused[n.ID] {
			if cmp.Or(service.Monitor, monitor) == monitor {
				list = append(list, verdict{n.ID, monitor, NotMonitored})
				checked[n.ID] = true
			}
		}
		unread := checks.After != ""
		if unread || !checked[n.ID] && !n.Unmanaged && service.Monitor == "" {
			list = append(list, verdict{node: n.ID, state: Unknown})
		}
	}
	return list, nil
}

// stateOf counts a node as down if a check outside maintenance has a confirmed failure. A service is
// operational only if a check says so, and nothing says otherwise.
func stateOf(verdicts []verdict, excused func(verdict) bool) State {
	nodes, down := map[futago.FacilityID]bool{}, map[futago.FacilityID]bool{}
	seen, worked := map[State]bool{}, false
	for _, v := range verdicts {
		nodes[v.node] = true
		if excused(v) {
			worked = true
			continue
		}
		seen[v.state] = true
		if v.state == Outage {
			down[v.node] = true
		}
	}
	switch {
	case len(down) > 0 && len(down) == len(nodes):
		return Outage
	case len(down) > 0:
		return PartialOutage
	case worked:
		return Maintenance
	case seen[Unknown] || len(seen) == 0:
		return Unknown
	case !seen[Operational]:
		return NotMonitored
	}
	return Operational
}

// Overall is the state of the whole page.
func (s Status) Overall() State {
	var all []verdict
	for i, service := range s.Services {
		if service.State == PartialOutage {
			return PartialOutage
		}
		all = append(all, verdict{node: futago.FacilityID(strconv.Itoa(i)), state: service.State})
	}
	return stateOf(all, func(v verdict) bool { return v.state == Maintenance })
}
