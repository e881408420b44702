package monitorapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring/destination"
	"github.com/futago/futago/internal/site/service"
)

func seriesRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "destination-status", Path: destination.StatusPath, Tags: []string{"monitoring"}, Summary: "List the backlog of each destination",
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, monitors service.Monitors, _ *rest.Consistent) ([]destination.Status, error) {
		return monitors.DestinationStatus(ctx)
	})
	rest.Handle(r, huma.Operation{
		OperationID: "top-series", Path: timeseries.UsagePath, Tags: []string{"monitoring"}, Summary: "List who has the most series",
		Description: "The leader counts them, so a standby forwards the request.", Middlewares: huma.Middlewares{r.AtLeader},
	}, rest.Only(futago.RoleViewer), func(ctx context.Context, monitors service.Monitors, _ *rest.Consistent) (timeseries.Usage, error) {
		return topSeries(ctx, monitors)
	})
	rest.Handle(r, huma.Operation{
		OperationID: "delete-series", Method: http.MethodPost, Path: timeseries.DeletePath, Tags: []string{"monitoring"}, Summary: "Delete series with their samples",
		Description: "A series that is still reported begins again.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, monitors service.Monitors, in *rest.Body[timeseries.Deletion]) (timeseries.Deleted, error) {
		deleted, err := deleteSeries(ctx, monitors, in.Body)
		return timeseries.Deleted{Series: deleted}, err
	})
}

func topSeries(ctx context.Context, monitors service.Monitors) (timeseries.Usage, error) {
	source, err := monitors.MetricHistory(ctx)
	if err != nil {
		return timeseries.Usage{}, err
	}
	census, err := monitors.SeriesCensus(ctx)
	if err != nil {
		return timeseries.Usage{}, err
	}
	return source.Usage(ctx, census)
}

func deleteSeries(ctx context.Context, monitors service.Monitors, d timeseries.Deletion) (int, error) {
	source, err := monitors.MetricHistory(ctx)
	if err != nil {
		return 0, err
	}
	ids, err := source.ToDelete(ctx, d)
	if err != nil || d.DryRun || len(ids) == 0 {
		return len(ids), err
	}
	leader, err := monitors.PrometheusReceiver()
	if err != nil {
		return 0, err
	}
	return len(ids), leader.DeleteSeries(ctx, ids)
}
