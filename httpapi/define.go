package httpapi

import (
	"context"
	"fmt"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
)

type defineBackend interface {
	Define(ctx context.Context, a Actor, dryRun bool, put func(context.Context) error) error
}

// defineOperations sets several job units, triggers or groups in one request.
func (a *API) defineOperations(api huma.API) {
	defineMany(a, api, "unit", jobsPath, futago.RoleOperator, func(ctx context.Context, who Actor, u futago.JobUnit) (string, []string, error) {
		warnings, err := a.backend(ctx).PutJobUnit(ctx, who, u)
		return string(u.ID), warnings, err
	})
	defineMany(a, api, "trigger", triggersPath, futago.RoleOperator, func(ctx context.Context, who Actor, t futago.Trigger) (string, []string, error) {
		return t.Name, nil, a.backend(ctx).PutTrigger(ctx, who, t)
	})
	defineMany(a, api, "group", groupsPath, futago.RoleAdmin, func(ctx context.Context, who Actor, g futago.Group) (string, []string, error) {
		return g.Name, nil, a.backend(ctx).PutGroup(ctx, who, g)
	})
}

func defineMany[T any](a *API, api huma.API, kind, path string, role futago.Role, put func(context.Context, Actor, T) (name string, warnings []string, err error)) {
	type input struct {
		DryRun bool `query:"dry_run" doc:"Validate without changing anything."`
		Body   []T  `minItems:"1" maxItems:"2000"`
	}
	change(a, api, huma.Operation{
		OperationID: "set-" + kind + "s", Method: http.MethodPost, Path: path, Tags: []string{"jobs"}, MaxBodyBytes: maxUnitBytes,
		Summary: "Create or replace several " + kind + "s", Description: "Sets all of them or none.",
	}, role, func(ctx context.Context, who Actor, in *input) (*body[PutUnit], error) {
		b, err := optional[defineBackend](a)
		if err != nil {
			return nil, err
		}
		out, seen := &body[PutUnit]{PutUnit{Doubts: []string{}}}, map[string]bool{}
		return out, b.Define(ctx, who, in.DryRun, func(ctx context.Context) error {
			for _, v := range in.Body {
				name, warnings, err := put(ctx, who, v)
				switch {
				case err != nil:
					return fmt.Errorf("%s %s: %w", kind, name, err)
				case !futago.FacilityID(name).Valid():
					return futago.Errorf(futago.CodeInvalid, "%q is not a valid name for a %s", name, kind)
				case seen[name]:
					return futago.Errorf(futago.CodeInvalid, "%s %q is defined twice", kind, name).WithAction("remove or rename one")
				}
				seen[name], out.Body.Doubts = true, append(out.Body.Doubts, warnings...)
			}
			return nil
		})
	})
}
