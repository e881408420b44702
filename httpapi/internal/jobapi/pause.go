package jobapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/site/service"
)

func pauseRoutes(r routes) {
	rest.Do(r, huma.Operation{
		OperationID: "pause-triggers", Method: http.MethodPost, Path: batch.PausePath, Tags: tags, Summary: "Pause all triggers, or those of some units, until a time",
		Description: "What they would have started becomes unfinished work, without an alert. Starts by hand and open sessions continue.",
	}, rest.Operates("jobs"), func(ctx context.Context, jobs service.Jobs, in *rest.Body[batch.PauseRequest]) error {
		return jobs.PauseTriggers(ctx, r.Actor(ctx), in.Body)
	})
	rest.Handle(r, huma.Operation{
		OperationID: "resume-triggers", Method: http.MethodPost, Path: batch.ResumePath, Tags: tags, Summary: "End the pause of triggers, and list what they have missed",
		Description: "None of that starts until it is retried. After a pause has ended by itself, this only lists.",
	}, rest.Operates("jobs"), func(ctx context.Context, jobs service.Jobs, in *rest.Body[batch.ResumeRequest]) ([]work.UnfinishedWork, error) {
		missed, err := jobs.ResumeTriggers(ctx, r.Actor(ctx), in.Body)
		return append([]work.UnfinishedWork{}, missed...), err
	})
}

// checkPause refuses units that the role could not start. Only a role without limits may pause all.
func (v limited) checkPause(ctx context.Context, units []futago.JobID) error {
	if len(units) == 0 && v.Role.Limited() {
		return v.Role.Deny("operate all jobs")
	}
	for _, id := range units {
		if err := v.CheckStored(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

func (v limited) PauseTriggers(ctx context.Context, a service.Actor, req batch.PauseRequest) error {
	if err := v.checkPause(ctx, req.Units); err != nil {
		return err
	}
	return v.next.PauseTriggers(ctx, a, req)
}

func (v limited) ResumeTriggers(ctx context.Context, a service.Actor, req batch.ResumeRequest) ([]work.UnfinishedWork, error) {
	if err := v.checkPause(ctx, req.Units); err != nil {
		return nil, err
	}
	return v.visible(v.next.ResumeTriggers(ctx, a, req))
}
