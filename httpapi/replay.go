package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

const replaysPath = "/api/v1/replays"

// Bounds of one step of a replay: a single trap may be this long, in base64.
const (
	maxReplayBytes  = command.MaxTrapEncoded*4/3 + 1<<20
	maxReplayEvents = 1000
)

// replayOperations are for futago replay, which knows the other history.
func (a *API) replayOperations(api huma.API) {
	tags := []string{"cluster"}
	op := huma.Operation{
		OperationID: "get-milestone", Path: "/api/v1/milestones/{entry}", Tags: tags, Summary: "Get the state hash at a log entry",
		Description: "The running hash is stored for configuration changes, reports and every few thousand entries. Two histories with the same hash are identical up to that entry.",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, rest.Only(futago.RoleViewer), func(ctx context.Context, in *struct {
		Entry uint64 `path:"entry" minimum:"1"`
		Consistent
	},
	) (*body[futago.Milestone], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		m, err := a.o.Services.Cluster.Milestone(ctx, in.Entry)
		return &body[futago.Milestone]{m}, err
	})
	read(a, api, huma.Operation{
		OperationID: "list-replays", Path: replaysPath, Tags: tags, Summary: "List imported histories",
		Description: "How far futago replay has imported each one, and what it added.",
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.Replay], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.o.Services.Cluster.Replays(ctx)
		if list == nil {
			list = []futago.Replay{}
		}
		return &body[[]futago.Replay]{list}, err
	})
	change(a, api, huma.Operation{
		OperationID: "replay", Method: http.MethodPost, Path: replaysPath, Tags: tags, Summary: "Import a batch from another history",
		Description:  "Used by futago replay, which determines what only the other history has. A batch that does not continue where the last one ended is rejected with 409.",
		MaxBodyBytes: maxReplayBytes, BodyReadTimeout: requestTimeout,
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, who service.Actor, in *struct{ Body futago.ReplayBatch }) (*nothing, error) {
		if n := len(in.Body.Events); n > maxReplayEvents {
			return nil, futago.Errorf(futago.CodeInvalid, "body.events: %d events are too many", n).WithAction("send at most %d", maxReplayEvents)
		}
		return nil, a.o.Services.Cluster.Replay(ctx, who, in.Body)
	})
}
