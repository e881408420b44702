package jobapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/batch/sessioncsv"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

func batchRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "start-days", Method: http.MethodPost, Path: batch.DaysPath, Tags: tags, Summary: "Start a job unit for a business day, or a range of days",
		Description: "Each session has its day's variables and calendars, and waits until the previous day has succeeded.",
	}, rest.Operates("jobs"), func(ctx context.Context, jobs service.Jobs, in *rest.Body[batch.BusinessDays]) (batch.StartedDays, error) {
		started, err := jobs.StartDays(ctx, r.Actor(ctx), in.Body)
		var sessions []string
		for _, day := range started.Days {
			if day.Session != "" {
				sessions = append(sessions, day.Session)
			}
		}
		switch {
		case err != nil || in.Body.DryRun:
		case started.Trigger != "":
			r.Report(ctx, operation.Later(in.Body.Unit, started.Trigger))
		default:
			r.Report(ctx, operation.Sessions(sessions...))
		}
		return started, err
	})
	rest.Handle(r, huma.Operation{
		OperationID: "change-planned-run", Method: http.MethodPost, Path: "/api/v1/triggers/{name}/operate", Tags: tags, Summary: "Hold, cancel or move a planned run, or skip one of its jobs",
		Description: "The trigger stays unchanged. The response is the run as it is now planned.",
	}, rest.Operates("jobs"), func(ctx context.Context, jobs service.Jobs, in *struct {
		rest.Named
		Body batch.PlanOperation
	},
	) (futago.PlannedStart, error) {
		return jobs.ChangePlannedRun(ctx, r.Actor(ctx), in.Name, in.Body)
	})
	rest.CSV(rest.ForCaller(r.Router), huma.Operation{
		OperationID: "export-sessions", Path: "/api/v1/sessions.csv", Tags: tags, Summary: "Export job sessions as CSV",
		Description: "The filters are those of the list. Times are in UTC. More than 16 MiB are refused.",
	}, "The sessions, newest first", rest.Reads("jobs"), exportSessions)
}

func exportSessions(ctx context.Context, c rest.Caller, in *struct {
	Unit   futago.JobID `query:"unit" doc:"Only sessions of this unit."`
	Open   bool         `query:"open" doc:"Only sessions that have not ended."`
	Result string       `query:"result" enum:"succeeded,failed,skipped" doc:"Only sessions that ended so."`
	From   time.Time    `query:"from" doc:"Only sessions that had not ended before this time."`
	To     time.Time    `query:"to" doc:"Only sessions that started before this time."`
	Day    string       `query:"day" format:"date" doc:"Only sessions of this business day."`
	Jobs   bool         `query:"jobs" doc:"Add a row for each job."`
	rest.Consistent
},
) ([]byte, error) {
	var out exportBuffer
	q := futago.SessionQuery{Unit: in.Unit, Open: in.Open, Result: in.Result, From: in.From, To: in.To, Day: in.Day}
	err := sessioncsv.Export{Query: q, Jobs: in.Jobs, Zone: time.UTC}.Write(ctx, &out, c.Jobs)
	return out, err
}

// exportBuffer holds a whole export, so that a failure cannot look like a complete file.
type exportBuffer []byte

func (b *exportBuffer) Write(p []byte) (int, error) {
	if len(*b)+len(p) > 16<<20 {
		return 0, futago.Errorf(futago.CodeInvalid, "the export exceeds 16 MiB").WithAction("request a shorter period, or use futago sessions --csv")
	}
	*b = append(*b, p...)
	return len(p), nil
}
