package alertapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func noteRoutes(r routes) {
	const path = "/api/v1/event-notes"
	tags := []string{"events"}
	type listInput struct {
		rest.Consistent
		IDs []uint64 `query:"id,explode" maxItems:"200" doc:"The ID of an event; repeat it for several."`
	}
	rest.Handle(r, huma.Operation{
		OperationID: "list-event-notes", Path: path, Tags: tags, Summary: "Get the confirmations, comments and MIB names of events",
		Description: "Events that do not exist are left out.",
	}, rest.Reads("events"), func(ctx context.Context, alerts service.Alerts, in *listInput) ([]eventnote.View, error) {
		var events []futago.Event
		for _, id := range in.IDs {
			if e, err := r.Caller(ctx).Events.Event(ctx, id); err == nil {
				events = append(events, e)
			} else if futago.CodeOf(err) != futago.CodeNotFound {
				return nil, err
			}
		}
		return alerts.EventNotes(ctx, events)
	})
	rest.Do(r, huma.Operation{
		OperationID: "note-events", Method: http.MethodPost, Path: path, Tags: tags, Summary: "Confirm or comment on events",
		Description: "Up to 200 events, all or none.",
	}, rest.Operates("events"), func(ctx context.Context, alerts service.Alerts, in *rest.Body[eventnote.Operation]) error {
		return alerts.NoteEvents(ctx, r.Actor(ctx), in.Body)
	})
}
