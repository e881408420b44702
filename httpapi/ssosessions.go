package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func ssoSessionRoutes(router rest.Router) {
	r := rest.For(router, func(c rest.Caller) service.Accounts { return c.Accounts })
	admins := rest.Only(futago.RoleAdmin)
	list := huma.Operation{
		OperationID: "list-oidc-sessions", Path: sso.SessionsPath, Tags: []string{"accounts"},
		Summary: "List the sessions of single sign-on", Description: "The oldest first.",
	}
	rest.Errors(&list, http.StatusNotFound)
	rest.Handle(r, list, admins, func(ctx context.Context, accounts service.Accounts, _ *rest.Consistent) ([]sso.Listed, error) {
		service, err := accounts.SingleSignOn()
		if err != nil {
			return nil, err
		}
		return service.List(ctx)
	})

	type input struct {
		ID string `path:"id" maxLength:"400" doc:"Of a session, or the name of a user for all of that user's sessions."`
	}
	rest.Do(r, huma.Operation{
		OperationID: "end-oidc-session", Method: http.MethodDelete, Path: sso.SessionsPath + "/{id}", Tags: list.Tags,
		Summary: "End sessions of single sign-on", Description: "The user can sign in again while the provider allows it.",
	}, admins, func(ctx context.Context, accounts service.Accounts, in *input) error {
		service, err := accounts.SingleSignOn()
		if err != nil {
			return err
		}
		return service.EndListed(ctx, in.ID)
	})
}
