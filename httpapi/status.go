package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// Consistent is the choice of a read.
type Consistent struct {
	Consistency string `query:"consistency" enum:"local,strong" default:"local" doc:"local answers from this manager's database, which on a standby may be a moment behind. strong asks the leader's majority first, so that the answer holds every change that was confirmed before; a standby refuses it."`
}

// verify makes a strong read linearizable.
func (a *API) verify(ctx context.Context, c Consistent) error {
	if c.Consistency != "strong" {
		return nil
	}
	return a.o.Services.Cluster.VerifyRead(ctx)
}

// Identity is who asks, as this manager sees it.
type Identity struct {
	Name   string          `json:"name" doc:"User, or token and its name."`
	Role   futago.Role     `json:"role"`
	Local  bool            `json:"local" doc:"At the manager's local socket."`
	Member futago.MemberID `json:"member" doc:"The manager that answers."`
}

// SwitchRequest orders a switchover.
type SwitchRequest struct {
	To string `json:"to,omitempty" enum:"a,b" doc:"The manager that is to lead. Nothing changes if it already does. The default is the standby."`
}

func (a *API) statusOperations(api huma.API) {
	read(a, api, huma.Operation{
		OperationID: "status", Path: "/api/v1/status", Tags: []string{"status"}, Summary: "Get the cluster's status and redundancy",
		Description: "The state of all members as this manager sees it; it asks them, within about a second.",
	}, rest.Reads("status"), func(ctx context.Context, _ *struct{}) (*body[futago.ClusterStatus], error) {
		s, err := a.o.Services.Cluster.Status(ctx)
		return &body[futago.ClusterStatus]{s}, err
	})
	read(a, api, huma.Operation{
		OperationID: "whoami", Path: "/api/v1/whoami", Tags: []string{"accounts"}, Summary: "Get the caller's identity",
		Description: "The caller and its role.",
	}, rest.Anyone, func(ctx context.Context, _ *struct{}) (*body[Identity], error) {
		c := callerOf(ctx)
		if c.custom != nil {
			c.role = c.custom.RoleName()
		}
		return &body[Identity]{Identity{Name: c.name, Role: c.role, Local: c.local, Member: a.o.Services.Cluster.Member()}}, nil
	})
	change(a, api, huma.Operation{
		OperationID: "switch", Method: http.MethodPost, Path: "/api/v1/switch", Tags: []string{"cluster"}, Summary: "Transfer leadership",
		Description: "The other manager becomes the leader. The request is rejected if it has not caught up. " +
			"At a floating address, the reply is 202 and comes before the transfer.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who service.Actor, in *struct{ Body *SwitchRequest }) (*nothing, error) {
		cluster := a.o.Services.Cluster
		to := futago.MemberID(cmp.Or(in.Body, &SwitchRequest{}).To)
		warn := a.noteInterruptions(ctx, cluster.Member())
		p, err := cluster.SwitchLeader(ctx, who, to)
		if err != nil {
			return nil, err
		}
		if to != cluster.Member() && !who.Repeated {
			warn(nil)
		}
		reportOutcome(ctx, p)
		return nil, nil
	})
}
