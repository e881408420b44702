package monitorapi

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/service"
)

// callTimeout bounds one call, so that its sender can try again.
const callTimeout = 10 * time.Second

// RegisterCallURL adds the operation that creates the URL of a call monitor. origins returns the managers' addresses.
func RegisterCallURL(router rest.Router, origins func(context.Context) []string) {
	type input struct {
		rest.Named
		Body monitoring.CallURLRequest
	}
	op := huma.Operation{
		OperationID: "create-call-url", Method: http.MethodPost, Path: monitoring.Monitors.Path() + "/{name}/url", Tags: []string{"monitoring"},
		Summary: "Create the URL of a call monitor", Description: "It is shown once, and is valid until it is renewed or the monitor is removed.",
	}
	rest.Errors(&op, http.StatusNotFound, http.StatusConflict)
	r := rest.For(router, func(c rest.Caller) service.Monitors { return c.Monitors })
	rest.Handle(r, op, rest.Writes("monitors"), func(ctx context.Context, monitors service.Monitors, in *input) (display.Link, error) {
		path, err := monitors.IssueCallURL(ctx, in.Name, in.Body)
		return display.LinkAt(origins(ctx), path), err
	})
}

// MountCalls adds the URLs that jobs request. Their secret stands for a sign-in.
func MountCalls(r chi.Router, server rest.Server, monitors service.Monitors) {
	if monitors == nil {
		return
	}
	const path = monitoring.CallPath + "{monitor}/{node}/{secret}"
	serve := func(w http.ResponseWriter, r *http.Request) { takeCall(w, r, server, monitors) }
	for _, pattern := range []string{path, path + "/{signal}"} {
		r.Get(pattern, serve)
		r.Post(pattern, serve)
	}
}

func takeCall(w http.ResponseWriter, r *http.Request, server rest.Server, monitors service.Monitors) {
	ctx, cancel := context.WithTimeout(r.Context(), callTimeout)
	defer cancel()
	w.Header().Set("Cache-Control", "no-store")
	err := monitors.TakeCall(ctx, monitoring.CallRequest{
		Monitor: chi.URLParam(r, "monitor"), Node: futago.FacilityID(chi.URLParam(r, "node")),
		Secret: chi.URLParam(r, "secret"), Signal: chi.URLParam(r, "signal"),
	})
	switch {
	case err == nil:
		_, _ = io.WriteString(w, "OK\n") // the caller has gone
	case errors.Is(err, monitoring.ErrTooManyCalls):
		w.Header().Set("Retry-After", "60")
		http.Error(w, err.Error(), http.StatusTooManyRequests)
	case futago.CodeOf(err) == futago.CodeNotFound:
		http.Error(w, err.Error(), http.StatusNotFound)
	case futago.CodeOf(err) == futago.CodeInvalid:
		http.Error(w, err.Error(), http.StatusBadRequest)
	default:
		bare := r.Clone(ctx)
		bare.Body = http.NoBody
		bare.ContentLength = 0
		standby, err := server.Relay(ctx, w, bare)
		if !standby || err != nil {
			http.Error(w, "no leader has taken the call; try again", http.StatusServiceUnavailable)
		}
	}
}

// LoggedPath returns a request's path without the secret of a call.
func LoggedPath(path string) string {
	if strings.HasPrefix(path, monitoring.CallPath) {
		return monitoring.CallPath
	}
	return path
}
