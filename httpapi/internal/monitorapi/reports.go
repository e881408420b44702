package monitorapi

import (
	"cmp"
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/resource/tzdata/zone"
	"github.com/futago/futago/internal/site/service"
)

type availabilityInput struct {
	rest.Consistent
	report.When
	report.Query
}

type jobReportInput struct {
	rest.Consistent
	report.When
	Unit futago.JobID `query:"unit" maxLength:"64" doc:"Only this job unit."`
}

func reportRoutes(r routes) {
	addReport(r, huma.Operation{
		OperationID: "report-availability", Path: report.AvailabilityPath, Tags: []string{"monitoring"}, Summary: "Report availability",
		Description: "Time is up, down, in maintenance or without data. A node is down while any of its monitors fails.",
	}, rest.Reads("monitors"), func(ctx context.Context, monitors service.Monitors, in *availabilityInput) (none report.Availability, _ error) {
		period, err := periodOf(ctx, r, in.When)
		if err != nil {
			return none, err
		}
		source, err := monitors.MetricHistory(ctx)
		if err != nil {
			return none, err
		}
		return report.Available(ctx, source, period, in.Query)
	})
	addReport(rest.ForCaller(r.Router), huma.Operation{
		OperationID: "report-jobs", Path: report.JobsPath, Tags: []string{"jobs"}, Summary: "Report the success and duration of job units",
		Description: "It counts the sessions that started in the period.",
	}, rest.Reads("jobs"), func(ctx context.Context, c rest.Caller, in *jobReportInput) (report.Jobs, error) {
		period, err := periodOf(ctx, r, in.When)
		if err != nil {
			return report.Jobs{}, err
		}
		return report.JobResults(ctx, c.Jobs, c.Jobs, period, in.Unit)
	})
}

func periodOf(ctx context.Context, r routes, w report.When) (report.Period, error) {
	site, err := r.Caller(ctx).Calendars.TimeZone(ctx)
	if err != nil {
		return report.Period{}, err
	}
	location, err := zone.Load(cmp.Or(site.Or(w.TimeZone), "UTC"))
	if err != nil {
		return report.Period{}, futago.Errorf(futago.CodeInvalid, "query.time_zone: %q is unknown", w.TimeZone).WithAction("use an IANA name like Asia/Tokyo")
	}
	return report.ParsePeriod(w.Period, w.From, w.To, r.Now().In(location))
}

// addReport serves a report as JSON and as CSV.
func addReport[S, I any, R interface{ CSV() []byte }](r rest.Routes[S], op huma.Operation, need rest.Need, compute func(context.Context, S, *I) (R, error)) {
	csv := op
	csv.OperationID += "-csv"
	csv.Path += ".csv"
	csv.Summary += " as CSV"
	rest.Errors(&op, http.StatusNotFound)
	rest.Errors(&csv, http.StatusNotFound)
	rest.Handle(r, op, need, compute)
	rest.CSV(r, csv, "The rows", need, func(ctx context.Context, service S, in *I) ([]byte, error) {
		result, err := compute(ctx, service, in)
		return result.CSV(), err
	})
}
