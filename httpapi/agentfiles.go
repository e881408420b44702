package httpapi

import (
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/internal/futago"
)

// Bounds of the files that agents send and fetch. Each request is for a part.
const (
	filePatience = 6 * time.Minute // for a part, over a slow line
	maxFiles     = 64              // parts at once
)

// file serves a request for a part of a file when there are not too many.
func (a *API) file(serve func(w http.ResponseWriter, r *http.Request, who futago.Agent, run, part string)) func(http.ResponseWriter, *http.Request, futago.Agent) {
	return func(w http.ResponseWriter, r *http.Request, who futago.Agent) {
		select {
		case a.files <- struct{}{}:
			defer func() { <-a.files }()
		default:
			a.metrics.refused.WithLabelValues("files").Inc()
			a.reply(w, r, nil, futago.Errorf(futago.CodeUnavailable, "%d agents are already transferring files", maxFiles).WithAction("try again soon"))
			return
		}
		rc := http.NewResponseController(w)
		_ = rc.SetReadDeadline(time.Now().Add(filePatience)) // a recorder of a test has none
		_ = rc.SetWriteDeadline(time.Now().Add(filePatience))
		defer func() { _ = rc.SetReadDeadline(time.Time{}) }()
		serve(w, r, who, chi.URLParam(r, "run"), chi.URLParam(r, "part"))
	}
}

func (a *API) putFile(w http.ResponseWriter, r *http.Request, who futago.Agent, run, part string) {
	whole, err := strconv.ParseInt(r.URL.Query().Get("whole"), 10, 64)
	if err != nil || r.ContentLength < 0 || r.ContentLength > futago.MaxFilePart {
		a.reply(w, r, nil, futago.Errorf(futago.CodeInvalid, "a file part must have at most %d bytes and state the total size", futago.MaxFilePart))
		return
	}
	a.reply(w, r, nil, a.o.Services.Agents.PutAgentFile(r.Context(), who, run, part, r.ContentLength, whole, r.Body))
}

func (a *API) getFile(w http.ResponseWriter, r *http.Request, who futago.Agent, run, part string) {
	data, size, err := a.o.Services.Agents.AgentFile(r.Context(), who, run, part)
	if err != nil {
		a.reply(w, r, nil, err)
		return
	}
	defer data.Close()
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Length", strconv.FormatInt(size, 10))
	_, _ = io.Copy(w, data) // the agent sees a broken answer
}
