package jobapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/site/service"
)

func additionRoute(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Jobs { return c.Jobs })
	op := huma.Operation{
		OperationID: "add-job", Method: http.MethodPost, Path: batch.AdditionsPath, Tags: tags, Summary: "Add a command with its schedule",
		Description: "Creates a unit and a trigger of the same name in one change. Repeating it changes nothing, and enables no trigger. " +
			"If either name has another definition, the response is 409. With a schedule, a custom role must also write triggers.",
	}
	rest.Handle(r, op, rest.Writes("jobs"), func(ctx context.Context, jobs service.Jobs, in *rest.Body[batch.Addition]) (batch.Added, error) {
		return jobs.AddJob(ctx, r.Actor(ctx), in.Body)
	})
}
