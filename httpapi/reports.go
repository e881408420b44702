package httpapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/calendar/zone"
	"github.com/futago/futago/internal/monitoring/report"
)

type availabilityInput struct {
	Consistent
	report.When
	report.Query
}

type jobReportInput struct {
	Consistent
	report.When
	Unit futago.JobID `query:"unit" maxLength:"64" doc:"Only this job unit."`
}

func (a *API) reportOperations(api huma.API) {
	reportRoutes(a, api, huma.Operation{
		OperationID: "report-availability", Path: report.AvailabilityPath, Tags: []string{"monitoring"}, Summary: "Report availability",
		Description: "Time is up, down, in maintenance or without data. A node is down while any of its monitors fails.",
	}, func(ctx context.Context, in *availabilityInput) (none report.Availability, _ error) {
		period, errPeriod := a.period(in.When)
		b, err := limited[metricBackend](ctx, a)
		if err = cmp.Or(errPeriod, err, a.verify(ctx, in.Consistent)); err != nil {
			return none, err
		}
		source, err := b.MetricHistory(ctx)
		if err != nil {
			return none, err
		}
		return report.Available(ctx, source, period, in.Query)
	})
	reportRoutes(a, api, huma.Operation{
		OperationID: "report-jobs", Path: report.JobsPath, Tags: []string{"jobs"}, Summary: "Report the success and duration of job units",
		Description: "It counts the stored sessions that started in the period.",
	}, func(ctx context.Context, in *jobReportInput) (report.Jobs, error) {
		period, err := a.period(in.When)
		if err = cmp.Or(err, a.verify(ctx, in.Consistent)); err != nil {
			return report.Jobs{}, err
		}
		return report.JobResults(ctx, a.backend(ctx), period, in.Unit)
	})
}

func (a *API) period(w report.When) (report.Period, error) {
	location, err := zone.Load(cmp.Or(w.TimeZone, "UTC"))
	if err != nil {
		return report.Period{}, futago.Errorf(futago.CodeInvalid, "query.time_zone: %q is unknown", w.TimeZone).WithAction("use an IANA name like Asia/Tokyo")
	}
	return report.ParsePeriod(w.Period, w.From, w.To, a.o.Now().In(location))
}

// reportRoutes serves a report as JSON and as CSV.
func reportRoutes[I any, R interface{ CSV() []byte }](a *API, api huma.API, op huma.Operation, compute func(context.Context, *I) (R, error)) {
	csv := op
	csv.OperationID, csv.Path, csv.Summary = op.OperationID+"-csv", op.Path+".csv", op.Summary+" as CSV"
	csv.Responses = map[string]*huma.Response{"200": {Description: "The rows", Content: map[string]*huma.MediaType{formCSV: {Schema: &huma.Schema{Type: huma.TypeString}}}}}
	errorsOf(&op, http.StatusNotFound)
	errorsOf(&csv, http.StatusNotFound)
	read(a, api, op, futago.RoleViewer, func(ctx context.Context, in *I) (*body[R], error) {
		r, err := compute(ctx, in)
		return &body[R]{r}, err
	})
	read(a, api, csv, futago.RoleViewer, func(ctx context.Context, in *I) (*file, error) {
		r, err := compute(ctx, in)
		return &file{ContentType: formCSV + "; charset=utf-8; header=present", Body: r.CSV()}, err
	})
}
