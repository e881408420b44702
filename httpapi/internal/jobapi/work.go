package jobapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/subject"
)

func workRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "list-work", Path: work.Path, Tags: tags, Summary: "List unfinished work",
		Description: "Each due time, file, event or start by hand that has failed or was missed, and is neither complete nor waived. The oldest comes first.",
	}, rest.Reads("jobs"), func(ctx context.Context, jobs subject.Jobs, in *struct {
		Unit futago.JobID `query:"unit" doc:"Only the work of this unit."`
		rest.Consistent
	},
	) ([]work.UnfinishedWork, error) {
		list, err := jobs.UnfinishedWork(ctx, in.Unit)
		return append([]work.UnfinishedWork{}, list...), err
	})
	rest.Handle(r, huma.Operation{
		OperationID: "operate-work", Method: http.MethodPost, Path: work.Path + "/{id}/operate", Tags: tags, Summary: "Continue or waive a piece of work",
		Description: "Continuing runs only what is owed. It resumes the latest session, or starts one that keeps the results of the others.",
	}, rest.Operates("jobs"), func(ctx context.Context, jobs subject.Jobs, in *struct {
		ID   string `path:"id" maxLength:"64" doc:"Of the work, or of one of its sessions."`
		Body work.WorkOperation
	},
	) (work.WorkOutcome, error) {
		return jobs.OperateWork(ctx, r.Actor(ctx), in.ID, in.Body)
	})
}
