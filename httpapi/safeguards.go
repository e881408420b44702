package httpapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
)

type safeguardBackend interface {
	ConfirmClock(ctx context.Context, a Actor, of futago.MemberID) (time.Time, error)
	EndSafeMode(ctx context.Context, a Actor) ([]string, error)
}

type clockConfirmation struct {
	Member string `json:"member" enum:"a,b" doc:"The manager whose clock is right."`
}

type confirmedClock struct {
	Time time.Time `json:"time" doc:"The log's new time."`
}

type safeModeEnd struct {
	Resumed []string `json:"resumed" doc:"The objects and tasks that run again."`
}

func (a *API) safeguardOperations(api huma.API) {
	change(a, api, huma.Operation{
		OperationID: "confirm-clock", Method: http.MethodPost, Path: "/api/v1/clock/confirm", Tags: []string{"cluster"}, Summary: "Confirm a manager's clock",
		Description: "The clock becomes the log's time. Retention then deletes whatever is too old by it.",
	}, futago.RoleAdmin, func(ctx context.Context, by Actor, in *body[clockConfirmation]) (*body[confirmedClock], error) {
		b, err := optional[safeguardBackend](a)
		if err != nil {
			return nil, err
		}
		now, err := b.ConfirmClock(ctx, by, futago.MemberID(in.Body.Member))
		return &body[confirmedClock]{confirmedClock{now}}, err
	})
	change(a, api, huma.Operation{
		OperationID: "end-safe-mode", Method: http.MethodPost, Path: "/api/v1/safe-mode/end", Tags: []string{"cluster"}, Summary: "End safe mode",
		Description: "The objects and tasks that were suspended after repeated crashes run again.",
	}, futago.RoleAdmin, func(ctx context.Context, by Actor, _ *struct{}) (*body[safeModeEnd], error) {
		b, err := optional[safeguardBackend](a)
		if err != nil {
			return nil, err
		}
		resumed, err := b.EndSafeMode(ctx, by)
		return &body[safeModeEnd]{safeModeEnd{append([]string{}, resumed...)}}, err
	})
}
