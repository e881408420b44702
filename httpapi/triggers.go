package httpapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
)

// TriggerBackend is what the API needs of the manager for what starts sessions by itself.
type TriggerBackend interface {
	// Triggers are in the order of their names.
	Triggers(ctx context.Context) ([]futago.TriggerStatus, error)
	Trigger(ctx context.Context, name string) (futago.Trigger, error)
	// PutTrigger creates a trigger or replaces one; the revision is as with PutJobUnit.
	PutTrigger(ctx context.Context, a Actor, t futago.Trigger) error
	DeleteTrigger(ctx context.Context, a Actor, name string) error
	// PlanTriggers returns what all schedules have due from one time until before another.
	PlanTriggers(ctx context.Context, from, until time.Time) (futago.TriggerPlan, error)
}

const (
	triggersPath = "/api/v1/triggers"
	planPath     = "/api/v1/trigger-plan"
)

func (a *API) triggerOperations(api huma.API) {
	tags := []string{"jobs"}
	read(a, api, huma.Operation{
		OperationID: "list-triggers", Path: triggersPath, Tags: tags, Summary: "List triggers",
		Description: "All triggers, each with when it is due next, the last session that it started, and what prevents it from starting any.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]futago.TriggerStatus], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		list, err := a.backend(ctx).Triggers(ctx)
		return &body[[]futago.TriggerStatus]{orEmpty(list)}, err
	})
	get := huma.Operation{OperationID: "get-trigger", Path: triggersPath + "/{name}", Tags: tags, Summary: "A trigger", Description: "The definition as it was stored."}
	errorsOf(&get, http.StatusNotFound)
	read(a, api, get, futago.RoleViewer, func(ctx context.Context, in *struct {
		Named
		Consistent
	},
	) (*body[futago.Trigger], error) {
		if err := a.verify(ctx, in.Consistent); err != nil {
			return nil, err
		}
		t, err := a.backend(ctx).Trigger(ctx, in.Name)
		return &body[futago.Trigger]{t}, err
	})
	change(a, api, huma.Operation{
		OperationID: "put-trigger", Method: http.MethodPut, Path: triggersPath + "/{name}", Tags: tags, Summary: "Create or replace a trigger",
		Description: "It has one of schedule, event and file. The unit, the calendar and the nodes that it names must exist. The revision works as for job units.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *struct {
		Named
		Body futago.Trigger
	},
	) (*nothing, error) {
		if in.Body.Name != in.Name {
			return nil, futago.Errorf(futago.CodeInvalid, "body.name: %q differs from %q in the path", in.Body.Name, in.Name).WithAction("use the same value in both")
		}
		return nil, a.backend(ctx).PutTrigger(ctx, who, in.Body)
	})
	change(a, api, huma.Operation{
		OperationID: "delete-trigger", Method: http.MethodDelete, Path: triggersPath + "/{name}", Tags: tags, Summary: "Remove a trigger",
		Description: "Sessions that it has started continue.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *Named) (*nothing, error) {
		return nil, a.backend(ctx).DeleteTrigger(ctx, who, in.Name)
	})
	read(a, api, huma.Operation{
		OperationID: "plan-triggers", Path: planPath, Tags: tags, Summary: "List upcoming scheduled starts",
		Description: "In time order. When next is set, the plan continues from there.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct {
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
		p, err := a.backend(ctx).PlanTriggers(ctx, from, until)
		p.Starts = orEmpty(p.Starts)
		return &body[futago.TriggerPlan]{p}, err
	})
}

// maxPlanned bounds the time of a plan.
const maxPlanned = 400 * 24 * time.Hour
