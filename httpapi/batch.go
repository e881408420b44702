package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/batch/sessioncsv"
	"github.com/futago/futago/internal/job/work"
)

type batchBackend interface {
	StartDays(ctx context.Context, a Actor, req batch.BusinessDays) (batch.StartedDays, error)
	ChangePlannedRun(ctx context.Context, a Actor, trigger string, op batch.PlanOperation) (futago.PlannedStart, error)
	UnfinishedWork(ctx context.Context, unit futago.JobID) ([]work.UnfinishedWork, error)
	// WorkUnits returns the unit of a piece of work, "" if there is none, and the definition in its latest session, if any.
	WorkUnits(ctx context.Context, id string) (futago.JobID, *futago.JobUnit, error)
	OperateWork(ctx context.Context, a Actor, id string, op work.WorkOperation) (work.WorkOutcome, error)
}

func (a *API) batchOperations(api huma.API, tags []string) {
	a.workOperations(api, tags)
	change(a, api, huma.Operation{
		OperationID: "start-days", Method: http.MethodPost, Path: batch.DaysPath, Tags: tags, Summary: "Start a job unit for a business day, or a range of days",
		Description: "Each session has its day's variables and calendars, and waits until the previous day has succeeded.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *body[batch.BusinessDays]) (*body[batch.StartedDays], error) {
		b, err := limited[batchBackend](ctx, a)
		if err != nil {
			return nil, err
		}
		started, err := b.StartDays(ctx, who, in.Body)
		return &body[batch.StartedDays]{started}, err
	})
	change(a, api, huma.Operation{
		OperationID: "change-planned-run", Method: http.MethodPost, Path: triggersPath + "/{name}/operate", Tags: tags, Summary: "Hold, cancel or move a planned run, or skip one of its jobs",
		Description: "The trigger stays unchanged. The response is the run as it is now planned.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		Named
		Body batch.PlanOperation
	},
	) (*body[futago.PlannedStart], error) {
		b, err := limited[batchBackend](ctx, a)
		if err != nil {
			return nil, err
		}
		run, err := b.ChangePlannedRun(ctx, who, in.Name, in.Body)
		return &body[futago.PlannedStart]{run}, err
	})
	read(a, api, huma.Operation{
		OperationID: "export-sessions", Path: sessionsPath + ".csv", Tags: tags, Summary: "Export job sessions as CSV",
		Description: "The filters are those of the list. Times are in UTC. More than 16 MiB are refused.",
		Responses: map[string]*huma.Response{"200": {Description: "The sessions, newest first", Content: map[string]*huma.MediaType{
			formCSV: {Schema: &huma.Schema{Type: huma.TypeString}},
		}}},
	}, futago.RoleViewer, a.exportSessions)
}

func (a *API) exportSessions(ctx context.Context, in *struct {
	Unit   futago.JobID `query:"unit" doc:"Only sessions of this unit."`
	Open   bool         `query:"open" doc:"Only sessions that have not ended."`
	Result string       `query:"result" enum:"succeeded,failed,skipped" doc:"Only sessions that ended so."`
	From   time.Time    `query:"from" doc:"Only sessions that had not ended before this time."`
	To     time.Time    `query:"to" doc:"Only sessions that started before this time."`
	Day    string       `query:"day" format:"date" doc:"Only sessions of this business day."`
	Jobs   bool         `query:"jobs" doc:"Add a row for each job."`
	Consistent
},
) (*file, error) {
	if err := a.verify(ctx, in.Consistent); err != nil {
		return nil, err
	}
	var out exportBuffer
	q := futago.SessionQuery{Unit: in.Unit, Open: in.Open, Result: in.Result, From: in.From, To: in.To, Day: in.Day}
	err := sessioncsv.Export{Query: q, Jobs: in.Jobs, Zone: time.UTC}.Write(ctx, &out, a.backend(ctx))
	return &file{ContentType: formCSV + "; charset=utf-8; header=present", Body: out}, err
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

func (v *roleView) batch(denied error) (batchBackend, error) {
	b, ok := v.fullBackend.(batchBackend)
	if !ok {
		return nil, cmp.Or[error](denied, errUnsupported)
	}
	return b, denied
}

func (v *roleView) StartDays(ctx context.Context, a Actor, req batch.BusinessDays) (batch.StartedDays, error) {
	b, err := v.batch(v.checkStored(ctx, req.Unit))
	if err != nil {
		return batch.StartedDays{}, err
	}
	return b.StartDays(ctx, a, req)
}

func (v *roleView) ChangePlannedRun(ctx context.Context, a Actor, trigger string, op batch.PlanOperation) (futago.PlannedStart, error) {
	b, err := v.batch(v.checkStoredTrigger(ctx, trigger))
	if err != nil {
		return futago.PlannedStart{}, err
	}
	return b.ChangePlannedRun(ctx, a, trigger, op)
}
