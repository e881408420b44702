package alertapi

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humachi"
	"github.com/go-chi/chi/v5/middleware"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/amapi"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/service"
)

// amRoutes serves the part of Alertmanager's API that amtool uses for alerts and silences.
// Alertmanager describes it, so it is not in the OpenAPI document.
func amRoutes(r routes) {
	silences := rest.For(r.Router, func(c rest.Caller) service.Objects { return c.Objects })
	operation := func(id, method, path string) huma.Operation {
		return huma.Operation{OperationID: id, Method: method, Path: "/api/v2/" + path, Hidden: true, DefaultStatus: http.StatusOK}
	}
	amList(r, operation("am-list-alerts", http.MethodGet, "alerts"), (*amapi.AlertQuery).WriteAlerts)
	amList(r, operation("am-list-groups", http.MethodGet, "alerts/groups"), (*amapi.AlertQuery).WriteGroups)
	status := amapi.NewStatus(time.Now())
	rest.Handle(r, operation("am-status", http.MethodGet, "status"), rest.Reads("alerts"),
		func(context.Context, service.Alerts, *struct{}) (amReply, error) { return json.Marshal(status) })
	rest.Handle(silences, operation("am-list-silences", http.MethodGet, "silences"), rest.Reads("silences"), amSilences)
	rest.Handle(silences, operation("am-get-silence", http.MethodGet, "silence/{name}"), rest.Reads("silences"), amSilence)
	rest.Handle(silences, operation("am-post-silence", http.MethodPost, "silences"), rest.Writes("silences"),
		func(ctx context.Context, objects service.Objects, in *rest.Body[json.RawMessage]) (amReply, error) {
			return amPostSilence(ctx, objects, r.Actor(ctx), in)
		})
	rest.Do(silences, operation("am-expire-silence", http.MethodDelete, "silence/{name}"), rest.Writes("silences"),
		func(ctx context.Context, objects service.Objects, in *rest.Named) error {
			return amExpireSilence(ctx, objects, r.Actor(ctx), in)
		})
}

// amReply keeps Alertmanager's types out of the document's schemas.
type amReply = json.RawMessage

func amReplyOf[T any](v T, err error) (amReply, error) {
	if err != nil {
		return nil, err
	}
	return json.Marshal(v)
}

// amList registers a list of alerts that is written while it is read.
func amList(r routes, op huma.Operation, write func(*amapi.AlertQuery, context.Context, io.Writer, alert.Lister, time.Time) error) {
	rest.Register(r.Router, rest.Read, op, rest.Reads("alerts"), func(ctx context.Context, in *amapi.AlertQuery) (*huma.StreamResponse, error) {
		alerts := r.Caller(ctx).Alerts
		return &huma.StreamResponse{Body: func(x huma.Context) { //nolint:contextcheck // the handler's context has ended by then
			request, w := humachi.Unwrap(x)
			ctx, cancel := context.WithTimeout(x.Context(), amListTimeout)
			defer cancel()
			w.Header().Set("Content-Type", "application/json")
			out := middleware.NewWrapResponseWriter(w, request.ProtoMajor)
			err := write(in, ctx, out, alerts.Alerts, time.Now())
			if err != nil && out.Status() != 0 {
				panic(http.ErrAbortHandler) // so that a part is not taken for the whole
			}
			if err != nil {
				r.Refuse(ctx, w, request, err, http.StatusBadRequest)
			}
		}}, nil
	})
}

// amListTimeout allows for a list that the spool of replies cannot take, and that is written at the client's pace.
const amListTimeout = 2 * rest.Timeout

type amFilter struct {
	Filter []string `query:"filter,explode"`
}

func amSilences(ctx context.Context, objects service.Objects, in *amFilter) (amReply, error) {
	all, err := service.All(ctx, objects, alert.Silences)
	if err != nil {
		return nil, err
	}
	return amReplyOf(amapi.Silences(all, in.Filter, time.Now()))
}

func storedSilence(ctx context.Context, objects service.Objects, name string) (s alert.Silence, _ error) {
	o, err := objects.GetObject(ctx, alert.Silences, name)
	if err == nil {
		err = json.Unmarshal(o.Value, &s)
	}
	return s, err
}

func storeSilence(ctx context.Context, objects service.Objects, who service.Actor, s *alert.Silence) error {
	doc, err := json.Marshal(s)
	if err == nil {
		_, err = objects.ChangeObjects(ctx, who, alert.Silences, resource.Change{Set: []json.RawMessage{doc}})
	}
	return err
}

func amSilence(ctx context.Context, objects service.Objects, in *rest.Named) (amReply, error) {
	s, err := storedSilence(ctx, objects, in.Name)
	return amReplyOf(amapi.SilenceOf(&s, time.Now()), err)
}

func amPostSilence(ctx context.Context, objects service.Objects, who service.Actor, in *rest.Body[json.RawMessage]) (amReply, error) {
	var posted amapi.Silence
	if err := json.Unmarshal(in.Body, &posted); err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the body is not a valid silence: %.200s", err)
	}
	name := posted.ID
	var stored alert.Silence
	var err error
	if name == "" {
		name = amapi.NewID(who.Proposal)
	} else if stored, err = storedSilence(ctx, objects, name); err != nil {
		return nil, err
	}
	s, err := posted.Convert(name, time.Now())
	if err == nil {
		s.Temporary = stored.Temporary
		err = storeSilence(ctx, objects, who, &s)
	}
	return amReplyOf(map[string]string{"silenceID": name}, err)
}

func amExpireSilence(ctx context.Context, objects service.Objects, who service.Actor, in *rest.Named) error {
	s, err := storedSilence(ctx, objects, in.Name)
	if err != nil {
		return err
	}
	amapi.Expire(&s, time.Now().UTC())
	return storeSilence(ctx, objects, who, &s)
}
