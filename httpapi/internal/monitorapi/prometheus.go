package monitorapi

import (
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/metric/timeseries"
)

// QueryRoute names all routes of the Prometheus API in errors and admission.
const QueryRoute = "query-metrics"

// MountPrometheus adds Prometheus's protocols, which are not part of the OpenAPI document.
func MountPrometheus(r chi.Router, server rest.Server) {
	for path, endpoint := range timeseries.Endpoints() {
		serve := server.Guard(QueryRoute, rest.Reads("monitors"), func(w http.ResponseWriter, r *http.Request) {
			r.SetPathValue("name", chi.URLParam(r, "name"))
			if err := serveQuery(server, w, r, endpoint); err != nil {
				timeseries.WriteError(w, err)
			}
		})
		r.Get("/prometheus/api/v1"+path, serve)
		r.Post("/prometheus/api/v1"+path, serve)
	}
	r.Get("/prometheus/api/v1/rules", server.Guard(QueryRoute, rest.Reads("monitors"), func(w http.ResponseWriter, r *http.Request) {
		if err := serveRules(server, w, r); err != nil {
			timeseries.WriteError(w, err)
		}
	}))
	receiver{server}.mount(r)
}

func serveQuery(server rest.Server, w http.ResponseWriter, r *http.Request, endpoint timeseries.Endpoint) error {
	monitors := server.Caller(r.Context()).Monitors
	if err := server.Admit(w, r, QueryRoute, timeseries.MaxFormBytes); err != nil {
		return err
	}
	source, err := monitors.MetricHistory(r.Context())
	if err == nil {
		endpoint.Serve(source, w, r)
	}
	return err
}
