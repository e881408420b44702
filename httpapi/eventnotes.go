package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert/eventnote"
)

type noteBackend interface {
	EventNotes(ctx context.Context, events []futago.Event) ([]eventnote.View, error)
	NoteEvents(ctx context.Context, a Actor, op eventnote.Operation) error
}

func (a *API) noteOperations(api huma.API) {
	const path = "/api/v1/event-notes"
	tags := []string{"events"}
	type listInput struct {
		Consistent
		IDs []uint64 `query:"id,explode" maxItems:"200" doc:"The ID of an event; repeat it for several."`
	}
	read(a, api, huma.Operation{
		OperationID: "list-event-notes", Path: path, Tags: tags, Summary: "Get the confirmations, comments and MIB names of events",
		Description: "Events that do not exist are left out.",
	}, futago.RoleViewer, func(ctx context.Context, in *listInput) (*body[[]eventnote.View], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		b, err := optional[noteBackend](a)
		if err != nil {
			return nil, err
		}
		var events []futago.Event
		for _, id := range in.IDs {
			if e, err := a.backend(ctx).Event(ctx, id); err == nil {
				events = append(events, e)
			} else if futago.CodeOf(err) != futago.CodeNotFound {
				return nil, err
			}
		}
		views, err := b.EventNotes(ctx, events)
		return &body[[]eventnote.View]{views}, err
	})
	change(a, api, huma.Operation{
		OperationID: "note-events", Method: http.MethodPost, Path: path, Tags: tags, Summary: "Confirm or comment on events",
		Description: "Up to 200 events, all or none.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *body[eventnote.Operation]) (*nothing, error) {
		return nil, form{b: a.backend(ctx), actor: who}.NoteEvents(ctx, in.Body)
	})
}

// NoteEvents serves the console's forms and the REST operation.
func (f form) NoteEvents(ctx context.Context, op eventnote.Operation) error {
	b, ok := f.b.(noteBackend)
	if !ok {
		return errUnsupported
	}
	return b.NoteEvents(ctx, f.actor, op)
}
