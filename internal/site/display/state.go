package display

import (
	"context"
	"math"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/repository"
)

// maxPages bounds the checks and the alerts of one service. With more, its state is at best unknown.
const maxPages = 20

// verdict is what a check or an open alert says of a node.
type verdict struct {
	node     futago.FacilityID
	name     string
	priority alert.Priority
	// since is when an alert began. A check has none.
	since time.Time
}

// verdictsOf has an unknown verdict for each node without a check, unless the service names a monitor.
func verdictsOf(ctx context.Context, service Service, nodes *repository.Index, s Source) (list []verdict, _ error) {
	checks := monitoring.Query{On: string(service.On), Monitor: service.Monitor, Limit: futago.MaxPage}
	alerts := alert.Query{On: string(service.On), Name: service.Monitor, Limit: futago.MaxPage, Cursor: math.MaxUint64}
	checked := map[futago.FacilityID]bool{}
	for n := 0; n == 0 || n < maxPages && checks.After != ""; n++ {
		page, err := s.Statuses(ctx, checks)
		if err != nil {
			return nil, err
		}
		for i := range page.Statuses {
			c := &page.Statuses[i]
			v := verdict{node: c.Node, name: c.Monitor, priority: c.Worst()}
			if c.At.IsZero() && v.priority == alert.OK {
				v.priority = alert.Unknown
			}
			list, checked[c.Node] = append(list, v), true
		}
		checks.After = page.Next
	}
	for n := 0; n < maxPages && alerts.Cursor != 0; n++ {
		page, err := s.Alerts(ctx, alerts)
		if err != nil {
			return nil, err
		}
		for i := range page.Alerts {
			a := &page.Alerts[i]
			list = append(list, verdict{futago.FacilityID(a.Node), a.Name, a.Priority, a.Since})
		}
		alerts.Cursor = page.Next
	}
	for _, n := range nodes.Members(service.On) {
		unread := checks.After != "" || alerts.Cursor != 0
		if unread || !checked[n.ID] && !n.Unmanaged && service.Monitor == "" {
			list = append(list, verdict{node: n.ID, priority: alert.Unknown})
		}
	}
	return list, nil
}

// stateOf counts a node as down if a verdict outside maintenance is critical. A service is
// operational only if a check says so, and nothing says otherwise.
func stateOf(verdicts []verdict, excused func(verdict) bool) State {
	nodes, down := map[futago.FacilityID]bool{}, map[futago.FacilityID]bool{}
	seen, worked := map[alert.Priority]bool{}, false
	for _, v := range verdicts {
		nodes[v.node] = true
		if excused(v) {
			worked = true
			continue
		}
		seen[v.priority] = true
		if v.priority == alert.Critical {
			down[v.node] = true
		}
	}
	switch {
	case len(down) > 0 && len(down) == len(nodes):
		return Outage
	case len(down) > 0:
		return PartialOutage
	case seen[alert.Warning]:
		return Degraded
	case worked:
		return Maintenance
	case seen[alert.Unknown] || !seen[alert.OK]:
		return Unknown
	}
	return Operational
}
