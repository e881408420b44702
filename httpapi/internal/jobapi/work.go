package jobapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/operation"
	"github.com/futago/futago/internal/site/service"
)

func workRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "list-work", Path: work.Path, Tags: tags, Summary: "List unfinished work",
		Description: "Each due time, file, event or start by hand that has failed or was missed, and is neither complete nor waived. The oldest comes first.",
	}, rest.Reads("jobs"), func(ctx context.Context, jobs service.Jobs, in *struct {
		Unit futago.JobID `query:"unit" doc:"Only the work of this unit."`
		rest.Consistent
	},
	) ([]work.UnfinishedWork, error) {
		list, err := jobs.UnfinishedWork(ctx, in.Unit)
		return append([]work.UnfinishedWork{}, list...), err
	})
	rest.Handle(r, huma.Operation{
		OperationID: "operate-work", Method: http.MethodPost, Path: work.Path + "/{id}/operate", Tags: tags, Summary: "Retry, accept or waive a piece of work",
		Description: "retry runs what has failed and what follows it, with the unit as it is now. accept counts jobs as done, and continues. waive gives the rest up. continue is a retry with the unit as it was.",
	}, rest.Operates("jobs"), func(ctx context.Context, jobs service.Jobs, in *struct {
		ID   string `path:"id" maxLength:"64" doc:"Of the work, of one of its sessions, or of a unit with one unfinished piece."`
		Body work.WorkOperation
	},
	) (work.WorkOutcome, error) {
		out, err := jobs.OperateWork(ctx, r.Actor(ctx), in.ID, in.Body)
		switch {
		case err != nil || in.Body.DryRun:
		case out.Series != "":
			r.Report(ctx, operation.Retries(out.Unit, out.Series))
		case in.Body.Verb == work.VerbWaive || out.Session == "":
			r.Report(ctx, operation.Succeeded())
		default:
			r.Report(ctx, operation.Sessions(out.Session))
		}
		return out, err
	})
}
