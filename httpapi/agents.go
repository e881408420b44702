package httpapi

import (
	"context"
	"crypto/x509"
	"io"
	"net/http"
	"net/netip"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/fleet"
	"github.com/futago/futago/internal/text/lazy"
)

// AgentBackend is what the API needs of the manager for agents and for those who look
// after them. All of it is the leader's business; a standby answers with CodeNotLeader.
type AgentBackend interface {
	// Agents tells of all enrolled agents, on a standby too: it asks the leader.
	Agents(ctx context.Context) ([]futago.AgentStatus, error)
	// RemoveAgent shuts an agent out at once.
	RemoveAgent(ctx context.Context, a Actor, id string) error
	// IssueAgentToken makes a token that is good at both managers; on a standby too. Its
	// ID is filled in, unless the request can be repeated.
	IssueAgentToken(ctx context.Context, t futago.AgentToken) (string, error)

	// EnrolAgent makes an agent of whoever has a token; RenewAgent gives one a new
	// certificate.
	EnrolAgent(ctx context.Context, e futago.Enrolment) (futago.Enrolled, error)
	RenewAgent(ctx context.Context, a futago.Agent, e futago.Enrolment) (futago.Enrolled, error)
	// Agent returns whose certificate was shown; CodeUnauthorized when it is no agent's, or
	// not any more.
	Agent(ctx context.Context, chain []*x509.Certificate) (futago.Agent, error)

	// PollAgent holds the poll of an agent, which connects from an address, up to p.Hold. It
	// does not block, and calls answer once, on any goroutine. left may be called when the agent leaves before that:
	// silent if its host does not answer any more. Then answer is called at most once, in vain.
	PollAgent(a futago.Agent, p futago.AgentPoll, from netip.Addr, answer func(futago.AgentOrders, error)) (left func(silent bool))
	StartAgentRun(ctx context.Context, a futago.Agent, s futago.RunStart) (futago.RunGrant, error)
	EndAgentRun(ctx context.Context, a futago.Agent, r futago.RunResult) error
	// AgentOutput takes parts of the output of runs that somebody follows.
	AgentOutput(ctx context.Context, a futago.Agent, parts []futago.OutputPart) error
	// PutAgentFile takes a part of the files that a run of the agent sends, size bytes of
	// whole, and returns when it cannot get lost. AgentFile opens one for a run that receives.
	// Errors are CodeForbidden when the agent does not do that now, and CodeStorageFull.
	PutAgentFile(ctx context.Context, a futago.Agent, run, part string, size, whole int64, data io.Reader) error
	AgentFile(ctx context.Context, a futago.Agent, run, part string) (data io.ReadCloser, size int64, err error)
	// AgentFound takes the report of a file that the agent was told to look for.
	AgentFound(ctx context.Context, a futago.Agent, f futago.FileFound) error
}

const agentsPath = "/api/v1/agents"

// NewAgentToken is the body that issues a token for agents.
type NewAgentToken struct {
	Agents     int                 `json:"agents,omitempty" minimum:"0" maximum:"100000" doc:"Number of agents that may enrol with it; the default is 1."`
	Facilities []futago.FacilityID `json:"facilities,omitempty" maxItems:"100" doc:"Restricts the agents to these nodes. If empty, they may serve the nodes whose names and addresses match their hosts."`
	Valid      futago.Duration     `json:"valid,omitempty" doc:"Validity period of the token: 1m to 43800h; the default is 1h."`
}

func (a *API) agentOperations(api huma.API) {
	tags := []string{"agents"}
	read(a, api, huma.Operation{
		OperationID: "list-agents", Path: agentsPath, Tags: tags, Summary: "Agents",
		Description: "All enrolled agents, with their nodes and problems. The leader tracks their connections; a standby asks the leader.",
	}, rest.Reads("agents"), func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.AgentStatus], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.backend(ctx).Agents(ctx)
		return &body[[]futago.AgentStatus]{list}, err
	})
	change(a, api, huma.Operation{
		OperationID: "delete-agent", Method: http.MethodDelete, Path: agentsPath + "/{id}", Tags: tags, Summary: "Remove an agent",
		Description: "Both managers reject its certificate immediately. Commands already running on its host continue.",
	}, rest.Writes("agents"), func(ctx context.Context, who Actor, in *struct {
		ID string `path:"id" maxLength:"64"`
	},
	) (*nothing, error) {
		return nil, a.o.Backend.RemoveAgent(ctx, who, in.ID)
	})
	register(a, api, huma.Operation{
		OperationID: "create-agent-token", Method: http.MethodPost, Path: "/api/v1/agent-tokens", Tags: tags, Summary: "Create an agent enrolment token",
		Description: "A token for futago agent enrol, valid at both managers.", DefaultStatus: http.StatusCreated,
		Parameters: []*huma.Param{keyParameter()}, Middlewares: huma.Middlewares{a.takeKey},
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
		Agents: max(in.Body.Agents, 1), Facilities: in.Body.Facilities,
		CreatedBy: callerOf(ctx).name, ExpiresAt: a.o.Now().Add(valid).UTC().Truncate(time.Second),
	}
	if keyed(ctx) {
		t, err = a.repeatableAgentToken(ctx, t)
		if err != nil {
			return nil, err
		}
	}
	token, err := a.o.Backend.IssueAgentToken(ctx, t)
	issued := JoinToken{Token: token, ExpiresAt: t.ExpiresAt}
	if b := a.view(ctx).services.Agents; b != nil && err == nil {
		issued.InstallSh, issued.InstallPowerShell, err = fleet.Commands(token, b.ClusterCA())
	}
	return &body[JoinToken]{issued}, err
}
