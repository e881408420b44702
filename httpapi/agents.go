package httpapi

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/text/lazy"
)

const agentsPath = "/api/v1/agents"

// NewAgentToken is the body that issues a token for agents.
type NewAgentToken struct {
	Agents     int                 `json:"agents,omitempty" minimum:"0" maximum:"100000" doc:"Number of agents that may enrol with it; the default is 1."`
	Facilities []futago.FacilityID `json:"facilities,omitempty" maxItems:"100" doc:"Restricts the agents to these nodes. If empty, they may serve the nodes whose names and addresses match their hosts."`
	Replace    bool                `json:"replace,omitempty" doc:"Let a reinstalled host replace the agent that has its name and addresses."`
	Valid      futago.Duration     `json:"valid,omitempty" doc:"Validity period of the token: 1m to 43800h; the default is 1h."`
}

func (a *API) agentOperations(api huma.API) {
	tags := []string{"agents"}
	read(a, api, huma.Operation{
		OperationID: "list-agents", Path: agentsPath, Tags: tags, Summary: "Agents",
		Description: "All enrolled agents, with their nodes and problems. The leader tracks their connections; a standby asks the leader.",
	}, rest.Reads("agents"), func(ctx context.Context, in *struct {
		Consistent
		On futago.FacilityID `query:"on" maxLength:"64" doc:"Only the agents that serve this node, or a node of this scope."`
	},
	) (*body[[]futago.AgentStatus], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.services(ctx).Agents.Agents(ctx)
		if err != nil || in.On == "" {
			return &body[[]futago.AgentStatus]{list}, err
		}
		nodes, err := a.nodesOn(ctx, in.On)
		list = slices.DeleteFunc(slices.Clone(list), func(agent futago.AgentStatus) bool {
			return !slices.ContainsFunc(agent.Serves, func(n futago.FacilityID) bool { return isAmong(nodes, n) })
		})
		return &body[[]futago.AgentStatus]{orEmpty(list)}, err
	})
	change(a, api, huma.Operation{
		OperationID: "delete-agent", Method: http.MethodDelete, Path: agentsPath + "/{id}", Tags: tags, Summary: "Remove an agent",
		Description: "Both managers reject its certificate immediately. Commands already running on its host continue.",
	}, rest.Writes("agents"), func(ctx context.Context, who service.Actor, in *struct {
		ID string `path:"id" maxLength:"64"`
	},
	) (*nothing, error) {
		return nil, a.o.Services.Agents.RemoveAgent(ctx, who, in.ID)
	})
	rest.Register(routerOf(a, api), rest.Change, huma.Operation{
		OperationID: "create-agent-token", Method: http.MethodPost, Path: "/api/v1/agent-tokens", Tags: tags, Summary: "Create an agent enrolment token",
		Description: "A token for futago agent enrol, valid at both managers.", DefaultStatus: http.StatusCreated,
	}, rest.Writes("agents"), a.createAgentToken)
}

// facility is the form of a [futago.FacilityID].
var facility = lazy.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$`)

func (a *API) createAgentToken(ctx context.Context, in *struct{ Body NewAgentToken }) (*body[JoinToken], error) {
	valid, err := tokenLife(in.Body.Valid, fleet.MaxTokenLife)
	if err != nil {
		return nil, err
	}
	for _, f := range in.Body.Facilities {
		if !facility.MatchString(string(f)) {
			return nil, futago.Errorf(futago.CodeInvalid, "body.facilities: %.80q is not a valid facility ID", f).WithAction("use letters, digits and . _ @ -")
		}
	}
	t := futago.AgentToken{
		Agents: max(in.Body.Agents, 1), Facilities: in.Body.Facilities, Replace: in.Body.Replace,
		CreatedBy: callerOf(ctx).name, ExpiresAt: a.o.Now().Add(valid).UTC().Truncate(time.Second),
	}
	if keyed(ctx) {
		t, err = a.repeatableAgentToken(ctx, t)
		if err != nil {
			return nil, err
		}
	}
	token, err := a.o.Services.Agents.IssueAgentToken(ctx, t)
	issued := JoinToken{Token: token, ExpiresAt: t.ExpiresAt}
	b := a.services(ctx).Agents
	if err == nil {
		issued.InstallSh, issued.InstallPowerShell, err = fleet.Commands(token, b.ClusterCA())
	}
	return &body[JoinToken]{issued}, err
}
