package agentapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/site/service"
)

func fleetRoutes(r routes) {
	operation := func(id, method, path, summary, description string) huma.Operation {
		return huma.Operation{OperationID: id, Method: method, Path: path, Tags: []string{"agents"}, Summary: summary, Description: description}
	}
	rest.Handle(r, operation("get-agent-setup", http.MethodGet, fleet.SetupPath, "List the agent packages and enrolment tokens", "The packages are those that this manager serves below "+fleet.InstallPath+"."), rest.Writes("agents"),
		func(ctx context.Context, agents service.Agents, _ *struct{ rest.Consistent }) (fleet.AgentSetup, error) {
			packages, unread := agents.AgentPackages().List()
			tokens, err := agents.EnrolmentTokens(ctx)
			return fleet.AgentSetup{Packages: packages, Tokens: tokens}, cmp.Or(unread, err)
		})
	rest.Handle(r, operation("list-attached-runs", http.MethodGet, "/api/v1/attached-runs", "List the runs that a switchover would interrupt", "These runs end with the leader's SSH session."), rest.Only(futago.RoleAdmin),
		func(ctx context.Context, agents service.Agents, _ *struct{ rest.Consistent }) ([]string, error) {
			runs, err := agents.AttachedRuns(ctx)
			return append([]string{}, runs...), err
		})
	rest.Do(r, operation("delete-agent-token", http.MethodDelete, fleet.TokensPath+"/{id}", "Revoke an enrolment token", "The agents that it has enrolled stay."), rest.Writes("agents"),
		func(ctx context.Context, agents service.Agents, in *struct {
			ID string `path:"id" maxLength:"64"`
		},
		) error {
			return agents.RevokeEnrolmentToken(ctx, r.Actor(ctx), in.ID)
		})
}
