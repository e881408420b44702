package httpapi

import (
	"context"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

func (a *API) directoryOperation(api huma.API) {
	type input struct {
		Named
		Body access.Trial
	}
	op := huma.Operation{
		OperationID: "test-directory", Method: http.MethodPost, Path: access.Directories.Path() + "/{name}/test", Tags: []string{"accounts"},
		Summary: "Test a directory", Description: "Takes the steps of a sign-in on each server, from this manager, and returns the result of each.",
	}
	errorsOf(&op, http.StatusNotFound)
	register(a, api, op, rest.Only(futago.RoleAdmin), func(ctx context.Context, in *input) (*body[[]access.Step], error) {
		d, _, err := a.auth.directoryOf(ctx, "any@"+in.Name)
		if err != nil {
			return nil, err
		} else if d == nil || !strings.EqualFold(d.Name, in.Name) {
			return nil, futago.Errorf(futago.CodeNotFound, "directory %q does not exist", in.Name)
		}
		return &body[[]access.Step]{d.Diagnose(ctx, in.Body)}, nil
	})
}
