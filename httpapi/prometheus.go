package httpapi

import (
	"context"
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/timeseries"
)

// promQLRoute names all routes of the Prometheus API in permissions and admission.
const promQLRoute = "query-metrics"

type metricBackend interface {
	MetricHistory(ctx context.Context) (timeseries.Source, error)
}

// prometheusRoutes adds Prometheus's query API, which is not part of the OpenAPI document.
func (a *API) prometheusRoutes(r chi.Router) {
	for path, endpoint := range timeseries.Endpoints() {
		serve := func(w http.ResponseWriter, r *http.Request) {
			ctx := r.Context()
			c, err := callerOf(ctx).permit(promQLRoute)
			if err == nil {
				err = allows(c, futago.RoleViewer)
			}
			if err != nil {
				writeProblem(w, r, a.problem(ctx, err))
				return
			}
			draftOf(ctx).skip = true // a POST only reads
			r.SetPathValue("name", chi.URLParam(r, "name"))
			if err := a.serveQuery(w, withCaller(r, c), endpoint); err != nil {
				timeseries.WriteError(w, err)
			}
		}
		r.Get("/prometheus/api/v1"+path, serve)
		r.Post("/prometheus/api/v1"+path, serve)
	}
}

func (a *API) serveQuery(w http.ResponseWriter, r *http.Request, endpoint timeseries.Endpoint) error {
	b, err := limited[metricBackend](r.Context(), a)
	if err != nil {
		return err
	}
	class := a.admission[promQLRoute]
	if err := class.enter(r.Context(), callerOf(r.Context())); err != nil {
		return err
	}
	defer class.leave()
	source, err := b.MetricHistory(r.Context())
	if err == nil {
		endpoint.Serve(source, w, r)
	}
	return err
}

func (v *roleView) MetricHistory(ctx context.Context) (timeseries.Source, error) {
	r, err := v.reach(ctx)
	if err != nil {
		return timeseries.Source{}, err
	}
	b, ok := v.fullBackend.(metricBackend)
	if !ok || !v.reads("monitors") {
		return timeseries.Source{}, v.role.Deny("read monitors")
	}
	source, err := b.MetricHistory(ctx)
	source.Visible = r.Covers
	return source, err
}
