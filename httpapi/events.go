package httpapi

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert/eventnote"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/service"
)

const (
	eventsPath = "/api/v1/events"
	streamPath = eventsPath + "/stream"
)

// EventFilter is what lists and streams of events select by.
type EventFilter struct {
	From     time.Time `query:"from" doc:"Arrived at this time or later (RFC 3339)." example:"2026-11-22T03:00:00Z"`
	To       time.Time `query:"to" doc:"Arrived before this time."`
	Kind     []string  `query:"kind,explode" enum:"syslog,snmptrap,customtrap,internal" doc:"Of these kinds; repeat it for several."`
	Severity string    `query:"severity" enum:"emerg,alert,crit,err,warning,notice,info,debug" doc:"At least this severe."`
	Source   string    `query:"source" maxLength:"64" doc:"Sent from this address, or from the addresses of this prefix." example:"192.0.2.0/24"`
	Host     string    `query:"host" maxLength:"255" doc:"Only events whose message names this host."`
	Facility []string  `query:"facility,explode" maxItems:"100" doc:"From this node, or from the nodes of this scope; repeat it for several. UNREGISTERED is from no known node."`
	Text     string    `query:"text" maxLength:"1000" doc:"Words that must all occur, \"quoted phrases\", word* for a prefix, *word for a part of a word, -word to exclude, and OR between alternatives."`
}

// EventPage is a page of events with their notes.
type EventPage struct {
	futago.EventPage
	Notes []eventnote.View `json:"notes,omitempty" doc:"With notes=true: one for each event that has a note or MIB names."`
}

// query turns the parameters into the domain's query.
func (f EventFilter) query() (q futago.EventQuery, err error) {
	q = futago.EventQuery{From: f.From, To: f.To, Host: f.Host, Text: f.Text}
	for _, s := range f.Kind {
		k, err := futago.ParseKind(s)
		if err != nil {
			return q, invalid("query.kind", err)
		}
		q.Kinds = append(q.Kinds, k)
	}
	for _, id := range f.Facility {
		q.Facilities = append(q.Facilities, futago.FacilityID(id))
	}
	if f.Severity != "" {
		s, err := futago.ParseSeverity(f.Severity)
		if err != nil {
			return q, invalid("query.severity", err)
		}
		q.MaxSeverity = &s
	}
	if f.Source != "" {
		if q.Source, err = futago.ParsePrefix(f.Source); err != nil {
			return q, invalid("query.source", err)
		}
	}
	if !q.From.IsZero() && !q.To.IsZero() && !q.From.Before(q.To) {
		return q, futago.Errorf(futago.CodeInvalid, "query.to: must be after from").WithAction("swap them")
	}
	return q, nil
}

func (a *API) eventOperations(api huma.API) {
	tags := []string{"events"}
	type listInput struct {
		EventFilter
		Before uint64 `query:"before" doc:"Cursor: events older than the one with this id."`
		After  uint64 `query:"after" doc:"Cursor: events newer than the one with this id."`
		Order  string `query:"order" enum:"desc,asc" default:"desc" doc:"Newest first, or oldest first."`
		Late   bool   `query:"late" doc:"Instead of the period's events, those that arrived after it and belong to it by their sender's time. Needs to."`
		Limit  int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Page size."`
		Notes  bool   `query:"notes" doc:"Add the confirmations, comments and MIB names of the page's events."`
		Consistent
	}
	read(a, api, huma.Operation{
		OperationID: "list-events", Path: eventsPath, Tags: tags, Summary: "List and search events",
		Description: "One page. When next is set, it is the cursor of the next page: before it, or after it when the order is asc. " +
			"When complete is false the search timed out, and next continues from there.",
	}, rest.Reads("events"), func(ctx context.Context, in *listInput) (*body[EventPage], error) {
		q, err := in.query()
		if err != nil {
			return nil, err
		}
		q.Before, q.After, q.Limit, q.Ascending = in.Before, in.After, in.Limit, in.Order == "asc"
		q.Late = in.Late
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		page, err := a.services(ctx).Events.Events(ctx, q)
		for i := 0; in.Before+in.After == 0 && i < len(page.Reading); i++ { // only on the first page
			server{a}.Warn(ctx, fact.Text(page.Reading[i]))
		}
		empty := err == nil && len(page.Events) == 0 && page.Next == 0 && in.After == 0
		rest.WarnOfGap(ctx, server{a}, retention.Events, service.Search{From: in.From, To: in.To, Empty: empty})
		page.Events = community.Events(callerOf(ctx).role, page.Events)
		if page.Events == nil {
			page.Events = []futago.Event{}
		}
		out := &body[EventPage]{EventPage{EventPage: page}}
		if err == nil && in.Notes {
			out.Body.Notes, err = a.services(ctx).Alerts.EventNotes(ctx, page.Events)
			out.Body.Notes = slices.DeleteFunc(out.Body.Notes, eventnote.View.IsEmpty)
		}
		return out, err
	})
	op := huma.Operation{
		OperationID: "get-event", Path: eventsPath + "/{id}", Tags: tags, Summary: "One event",
		Description: "The complete event, with its receipts and the raw bytes (base64).",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, rest.Reads("events"), func(ctx context.Context, in *struct {
		ID uint64 `path:"id" minimum:"1"`
		Consistent
	},
	) (*body[futago.Event], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		e, err := a.services(ctx).Events.Event(ctx, in.ID)
		return &body[futago.Event]{community.Event(callerOf(ctx).role, e)}, err
	})
	a.streamOperation(api)
}
