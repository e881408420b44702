package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/kinds"
)

type monitorBackend interface {
	MonitorPlan(ctx context.Context, a futago.Agent) (monitoring.Plan, error)
	MonitorReport(ctx context.Context, a futago.Agent, r monitoring.Report) error
	MonitorStatus(ctx context.Context, q monitoring.Query) (monitoring.Page, error)
	TestMonitor(ctx context.Context, m monitoring.Monitor) ([]monitoring.Status, error)
}

func (a *API) monitorOperations(api huma.API) {
	tags := []string{"monitoring"}
	status := huma.Operation{
		OperationID: "list-monitor-status", Path: monitoring.StatusPath, Tags: tags, Summary: "List the latest results of monitors",
		Description: "The leader keeps them in memory; a standby asks it.",
	}
	errorsOf(&status, http.StatusNotFound)
	type input struct {
		Consistent
		monitoring.Query
	}
	read(a, api, status, futago.RoleViewer, func(ctx context.Context, in *input) (*body[monitoring.Page], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		b, err := limited[monitorBackend](ctx, a)
		if err != nil {
			return nil, err
		}
		page, err := b.MonitorStatus(ctx, in.Query)
		return &body[monitoring.Page]{page}, err
	})
	change(a, api, huma.Operation{
		OperationID: "test-monitor", Method: http.MethodPost, Path: monitoring.TestPath, Tags: tags, Summary: "Run a monitor once",
		Description: "Nothing is stored and no alert is raised. A repeated request checks again. On UNREGISTERED, a check that names its own target runs without a node.",
	}, monitoring.Monitors.Write, func(ctx context.Context, _ Actor, in *body[monitoring.Monitor]) (*body[[]monitoring.Status], error) {
		if in.Body.Via != "" { // the relay receives the credentials of nodes
			if err := cmp.Or(callerOf(ctx).mayWrite(kinds.Nodes.Info), a.mayRelayCredentials(ctx, &in.Body.Check)); err != nil {
				return nil, err
			}
		}
		b, err := optional[monitorBackend](a)
		if err != nil {
			return nil, err
		}
		list, err := b.TestMonitor(ctx, in.Body)
		return &body[[]monitoring.Status]{list}, err
	})
}

// mayRelayCredentials refuses a check that could take one of the site's credentials to a relay.
func (a *API) mayRelayCredentials(ctx context.Context, c *monitoring.Check) error {
	refusal := callerOf(ctx).mayWrite(monitoring.Credentials.Info)
	if refusal == nil || !c.UsesCredential() {
		return nil
	}
	if all, err := listed(ctx, a, monitoring.Credentials); len(all) == 0 {
		return err
	}
	return refusal
}

func (a *API) agentMonitorRoutes(r chi.Router) {
	b, err := optional[monitorBackend](a)
	if err != nil {
		return
	}
	r.Post(monitoring.PlanPath, agentCall(a, maxAgentOutput, func(w http.ResponseWriter, r *http.Request, who futago.Agent, _ struct{}) {
		plan, err := b.MonitorPlan(r.Context(), who)
		a.reply(w, r, plan, err)
	}))
	r.Post(monitoring.ReportPath, agentCall(a, monitoring.MaxReportBytes, func(w http.ResponseWriter, r *http.Request, who futago.Agent, in monitoring.Report) {
		a.reply(w, r, nil, b.MonitorReport(r.Context(), who, in))
	}))
}
