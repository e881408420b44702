package httpapi

import (
	"context"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

const (
	triggersPath = "/api/v1/triggers"
	planPath     = "/api/v1/trigger-plan"
)

func (a *API) triggerOperations(api huma.API) {
	tags := []string{"jobs"}
	read(a, api, huma.Operation{
		OperationID: "plan-triggers", Path: planPath, Tags: tags, Summary: "List upcoming scheduled starts",
		Description: "In time order. When next is set, the plan continues from there.",
	}, rest.Reads("triggers"), func(ctx context.Context, in *struct {
		From  time.Time `query:"from" doc:"The default is now."`
		Until time.Time `query:"until" doc:"Exclusive; the default is a day after from."`
		Consistent
	},
	) (*body[futago.TriggerPlan], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		from, until := in.From, in.Until
		if from.IsZero() {
			from = a.o.Now()
		}
		if until.IsZero() {
			until = from.Add(24 * time.Hour)
		}
		if until.Sub(from) > maxPlanned {
			return nil, futago.Errorf(futago.CodeInvalid, "query.until: a plan is for at most %d days", maxPlanned/(24*time.Hour)).WithAction("request a shorter period")
		}
		p, err := a.services(ctx).Jobs.PlanTriggers(ctx, from, until, batch.PlanLimit{})
		p.Starts = orEmpty(p.Starts)
		return &body[futago.TriggerPlan]{p}, err
	})
}

// maxPlanned bounds the time of a plan.
const maxPlanned = 400 * 24 * time.Hour
