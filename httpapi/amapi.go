package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/amapi"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// amOperations serves the part of Alertmanager's API that amtool uses for alerts and silences.
// Alertmanager describes it, so it is not in the OpenAPI document.
func (a *API) amOperations(api huma.API) {
	operation := func(id, method, path string) huma.Operation {
		return huma.Operation{OperationID: id, Method: method, Path: "/api/v2/" + path, Hidden: true, DefaultStatus: http.StatusOK}
	}
	read(a, api, operation("am-list-alerts", http.MethodGet, "alerts"), futago.RoleViewer, a.amAlerts)
	read(a, api, operation("am-list-silences", http.MethodGet, "silences"), futago.RoleViewer, a.amSilences)
	read(a, api, operation("am-get-silence", http.MethodGet, "silence/{name}"), futago.RoleViewer, a.amSilence)
	change(a, api, operation("am-post-silence", http.MethodPost, "silences"), alert.Silences.Write, a.amPostSilence)
	change(a, api, operation("am-expire-silence", http.MethodDelete, "silence/{name}"), alert.Silences.Write, a.amExpireSilence)
}

// amErrors gives those operations Alertmanager's form of errors, a JSON string. Its clients cannot read a problem document.
func amErrors(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		listsAlerts := r.Method == http.MethodGet && r.URL.Path == "/api/v2/alerts"
		if !listsAlerts && !strings.HasPrefix(r.URL.Path, "/api/v2/silence") {
			next.ServeHTTP(w, r)
			return
		}
		out := &amWriter{ResponseWriter: w}
		next.ServeHTTP(out, r)
		var p Problem
		if out.problem != nil && json.Unmarshal(out.problem.Bytes(), &p) == nil {
			_ = json.NewEncoder(w).Encode(p.Detail) // the client is gone if this fails
		}
	})
}

// amWriter holds back a problem document.
type amWriter struct {
	http.ResponseWriter
	problem *bytes.Buffer
}

func (w *amWriter) WriteHeader(status int) {
	if w.Header().Get("Content-Type") == problemType {
		w.problem = new(bytes.Buffer)
		w.Header().Set("Content-Type", "application/json")
		w.Header().Del("Content-Length")
	}
	if status == http.StatusUnprocessableEntity {
		status = http.StatusBadRequest
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *amWriter) Write(data []byte) (int, error) {
	if w.problem != nil {
		return w.problem.Write(data)
	}
	return w.ResponseWriter.Write(data)
}

// Unwrap serves [http.ResponseController].
func (w *amWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// amReply keeps Alertmanager's types out of the document's schemas.
type amReply = body[json.RawMessage]

func amReplyOf[T any](v T, err error) (*amReply, error) {
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(v)
	return &amReply{data}, err
}

func (a *API) amAlerts(ctx context.Context, in *amapi.AlertQuery) (*amReply, error) {
	b, err := limited[alertBackend](ctx, a)
	if err != nil {
		return nil, err
	}
	return amReplyOf(in.Alerts(ctx, b.Alerts, time.Now()))
}

type amFilter struct {
	Filter []string `query:"filter,explode"`
}

func (a *API) amSilences(ctx context.Context, in *amFilter) (*amReply, error) {
	objects, err := a.objects(ctx).ListObjects(ctx, alert.Silences, record.Range{})
	all := make([]alert.Silence, len(objects))
	for i := 0; i < len(objects) && err == nil; i++ {
		err = json.Unmarshal(objects[i].Value, &all[i])
	}
	if err != nil {
		return nil, err
	}
	return amReplyOf(amapi.Silences(all, in.Filter, time.Now()))
}

func (a *API) storedSilence(ctx context.Context, name string) (s alert.Silence, _ error) {
	o, err := a.objects(ctx).GetObject(ctx, alert.Silences, name)
	if err == nil {
		err = json.Unmarshal(o.Value, &s)
	}
	return s, err
}

func (a *API) storeSilence(ctx context.Context, who Actor, s *alert.Silence) error {
	doc, err := json.Marshal(s)
	if err == nil {
		_, err = a.objects(ctx).ChangeObjects(ctx, who, alert.Silences, resource.Change{Set: []json.RawMessage{doc}})
	}
	return err
}

func (a *API) amSilence(ctx context.Context, in *Named) (*amReply, error) {
	s, err := a.storedSilence(ctx, in.Name)
	return amReplyOf(amapi.SilenceOf(&s, time.Now()), err)
}

func (a *API) amPostSilence(ctx context.Context, who Actor, in *body[json.RawMessage]) (*amReply, error) {
	var posted amapi.Silence
	if err := json.Unmarshal(in.Body, &posted); err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the body is not a valid silence: %.200s", err)
	}
	name := posted.ID
	if name == "" {
		name = amapi.NewID(who.Proposal)
	} else if _, err := a.storedSilence(ctx, name); err != nil {
		return nil, err
	}
	s, err := posted.Convert(name, time.Now())
	if err == nil {
		err = a.storeSilence(ctx, who, &s)
	}
	return amReplyOf(map[string]string{"silenceID": name}, err)
}

func (a *API) amExpireSilence(ctx context.Context, who Actor, in *Named) (*nothing, error) {
	s, err := a.storedSilence(ctx, in.Name)
	if err != nil {
		return nil, err
	}
	amapi.Expire(&s, time.Now().UTC())
	return nil, a.storeSilence(ctx, who, &s)
}
