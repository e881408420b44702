package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
)

// defineBackend sets several objects, all or none. The first result are warnings.
type defineBackend interface {
	SetJobUnits(ctx context.Context, a Actor, list []futago.JobUnit) ([]string, error)
	SetTriggers(ctx context.Context, a Actor, list []futago.Trigger) ([]string, error)
	SetGroups(ctx context.Context, a Actor, list []futago.Group) ([]string, error)
}

// defineOperations sets several job units, triggers or groups in one request.
func (a *API) defineOperations(api huma.API) {
	defineMany(a, api, "unit", jobsPath, futago.RoleOperator, defineBackend.SetJobUnits)
	defineMany(a, api, "trigger", triggersPath, futago.RoleOperator, defineBackend.SetTriggers)
	defineMany(a, api, "group", groupsPath, futago.RoleAdmin, defineBackend.SetGroups)
}

func defineMany[T any](a *API, api huma.API, kind, path string, role futago.Role, set func(defineBackend, context.Context, Actor, []T) ([]string, error)) {
	type input struct {
		Body []T `minItems:"1" maxItems:"2000"`
	}
	change(a, api, huma.Operation{
		OperationID: "set-" + kind + "s", Method: http.MethodPost, Path: path, Tags: []string{"jobs"}, MaxBodyBytes: maxUnitBytes,
		Summary: "Create or replace several " + kind + "s", Description: "Sets all of them or none.",
	}, role, func(ctx context.Context, who Actor, in *input) (*body[PutUnit], error) {
		b, err := limited[defineBackend](ctx, a)
		if err != nil {
			return nil, err
		}
		warnings, err := set(b, ctx, who, in.Body)
		return &body[PutUnit]{PutUnit{orEmpty(warnings)}}, err
	})
}
