package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/metric/timeseries"
)

type censusBackend interface {
	// SeriesCensus fails unless this manager leads.
	SeriesCensus(ctx context.Context) (timeseries.Census, error)
}

func (a *API) seriesOperations(api huma.API) {
	read(a, api, huma.Operation{
		OperationID: "top-series", Path: timeseries.UsagePath, Tags: []string{"monitoring"}, Summary: "List who has the most series",
		Description: "The leader counts them, so a standby forwards the request.", Middlewares: huma.Middlewares{a.atLeader},
	}, futago.RoleViewer, func(ctx context.Context, in *Consistent) (*body[timeseries.Usage], error) {
		err := a.verify(ctx, *in)
		if err != nil {
			return nil, err
		}
		usage, err := a.topSeries(ctx)
		return &body[timeseries.Usage]{usage}, err
	})
	change(a, api, huma.Operation{
		OperationID: "delete-series", Method: http.MethodPost, Path: timeseries.DeletePath, Tags: []string{"monitoring"}, Summary: "Delete series with their samples",
		Description: "A series that is still reported begins again.",
	}, futago.RoleAdmin, func(ctx context.Context, _ Actor, in *body[timeseries.Deletion]) (*body[timeseries.Deleted], error) {
		deleted, err := a.deleteSeries(ctx, in.Body)
		return &body[timeseries.Deleted]{timeseries.Deleted{Series: deleted}}, err
	})
}

func (a *API) allSeries(ctx context.Context) (timeseries.Source, error) {
	b, err := optional[metricBackend](a)
	if err != nil {
		return timeseries.Source{}, err
	}
	return b.MetricHistory(ctx)
}

func (a *API) topSeries(ctx context.Context) (timeseries.Usage, error) {
	source, err := a.allSeries(ctx)
	if err != nil {
		return timeseries.Usage{}, err
	}
	b, err := optional[censusBackend](a)
	if err != nil {
		return timeseries.Usage{}, err
	}
	census, err := b.SeriesCensus(ctx)
	if err != nil {
		return timeseries.Usage{}, err
	}
	return source.Usage(ctx, census)
}

func (a *API) deleteSeries(ctx context.Context, d timeseries.Deletion) (int, error) {
	source, err := a.allSeries(ctx)
	if err != nil {
		return 0, err
	}
	ids, err := source.ToDelete(ctx, d)
	if err != nil || d.DryRun || len(ids) == 0 {
		return len(ids), err
	}
	b, err := optional[receiverBackend](a)
	if err != nil {
		return 0, err
	}
	leader, err := b.PrometheusReceiver()
	if err != nil {
		return 0, err
	}
	return len(ids), leader.DeleteSeries(ctx, ids)
}
