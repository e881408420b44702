package httpapi

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
)

// amErrors gives the routes of Alertmanager's API its form of errors, a JSON string. Its clients cannot read a problem document.
func amErrors(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		listsAlerts := r.Method == http.MethodGet && strings.HasPrefix(r.URL.Path, "/api/v2/alerts")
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
