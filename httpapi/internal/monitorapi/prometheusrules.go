package monitorapi

import (
	"context"
	"net/http"
	"slices"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/promalert"
	"github.com/futago/futago/internal/site/service"
)

// maxListed limits the rules and alerts of one reply.
const maxListed = 50_000

// serveRules answers on the leader, which has the labels of the last results.
func serveRules(server rest.Server, w http.ResponseWriter, r *http.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), rest.Timeout)
	defer cancel()
	caller := server.Caller(ctx)
	standby, err := server.Relay(ctx, w, r)
	if standby {
		return err
	}
	if err := server.Admit(w, r, QueryRoute, 0); err != nil {
		return err
	}
	monitors, err := service.All(ctx, caller.Objects, monitoring.Monitors)
	if err != nil {
		return err
	}
	only := r.URL.Query().Get("type")
	monitors = slices.DeleteFunc(monitors, func(m monitoring.Monitor) bool {
		return m.PromQL == nil || only != "" && (only == "record") != (m.PromQL.Record != "")
	})
	groups, err := ruleGroups(ctx, caller.Monitors, monitors)
	if err != nil {
		return err
	}
	return timeseries.Succeed(w, map[string][]*promalert.ListedGroup{"groups": groups})
}

func ruleGroups(ctx context.Context, service service.Monitors, monitors []monitoring.Monitor) ([]*promalert.ListedGroup, error) {
	groups, listed := []*promalert.ListedGroup{}, 0
	ofNode := map[futago.FacilityID]*promalert.ListedGroup{}
	for _, m := range monitors {
		q := monitoring.Query{Monitor: m.Name, Limit: futago.MaxPage}
		for more := true; more; more = q.After != "" {
			page, err := service.MonitorStatus(ctx, q)
			if err != nil {
				return nil, err
			}
			for _, status := range page.Statuses {
				g := ofNode[status.Node]
				if g == nil {
					g = &promalert.ListedGroup{Name: status.Node, File: "futago", Interval: m.Interval().Seconds()}
					ofNode[status.Node] = g
					groups = append(groups, g)
				}
				g.Rules = append(g.Rules, promalert.Listed(&m, &status))
				listed += 1 + len(status.Items)
			}
			if listed > maxListed {
				return nil, inputfact.ListTooLong.Error(futago.CodeInvalid, maxListed)
			}
			q.After = page.Next
		}
	}
	return groups, nil
}
