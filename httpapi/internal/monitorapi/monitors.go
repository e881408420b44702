package monitorapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

func monitorRoutes(r routes) {
	tags := []string{"monitoring"}
	status := huma.Operation{
		OperationID: "list-monitor-status", Path: monitoring.StatusPath, Tags: tags, Summary: "List the latest results of monitors",
		Description: "The leader keeps them in memory; a standby asks it.",
	}
	rest.Errors(&status, http.StatusNotFound)
	type input struct {
		rest.Consistent
		monitoring.Query
	}
	rest.Handle(r, status, rest.Reads("monitors"), func(ctx context.Context, monitors service.Monitors, in *input) (monitoring.Page, error) {
		return monitors.MonitorStatus(ctx, in.Query)
	})
	rest.Handle(r, huma.Operation{
		OperationID: "test-monitor", Method: http.MethodPost, Path: monitoring.TestPath, Tags: tags, Summary: "Run a monitor once",
		Description: "Nothing is stored and no alert is raised. A repeated request checks again. On UNREGISTERED, a check that names its own target runs without a node.",
	}, rest.Writes("monitors"), func(ctx context.Context, monitors service.Monitors, in *rest.Body[monitoring.Monitor]) ([]monitoring.Status, error) {
		if monitoring.NamesRelay(in.Body.Via) { // the relay receives the credentials of nodes
			if err := cmp.Or(r.Caller(ctx).MayWrite(kinds.Nodes.Info), mayRelayCredentials(ctx, r, &in.Body.Check)); err != nil {
				return nil, err
			}
		}
		return monitors.TestMonitor(ctx, in.Body)
	})
}

// mayRelayCredentials refuses a check that could take one of the site's credentials to a relay.
func mayRelayCredentials(ctx context.Context, r routes, c *monitoring.Check) error {
	refusal := r.Caller(ctx).MayWrite(monitoring.Credentials.Info)
	if refusal == nil || !c.UsesCredential() {
		return nil
	}
	all, err := service.All(ctx, r.Caller(ctx).Objects, monitoring.Credentials)
	if len(all) == 0 {
		return err
	}
	return refusal
}
