package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/resource"
)

func (a *API) providerTestOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "test-oidc", Method: http.MethodPost, Path: "/api/v1/oidc-tests", Tags: []string{"accounts"}, Summary: "Test an OpenID Connect provider",
		Description: "Tests the settings in the body from this manager, without saving them, and returns the result of each step.",
	}
	errorsOf(&op, http.StatusNotFound, http.StatusConflict)
	register(a, api, op, futago.RoleAdmin, func(ctx context.Context, in *body[sso.Provider]) (*body[[]sso.Step], error) {
		if err := a.openDraftProvider(ctx, &in.Body); err != nil {
			return nil, err
		}
		return &body[[]sso.Step]{in.Body.Diagnose(ctx)}, nil
	})
}

// openDraftProvider validates a draft as a change would, and fills in a masked secret.
func (a *API) openDraftProvider(ctx context.Context, draft *sso.Provider) error {
	service, err := a.auth.sso.service()
	if err != nil {
		return err
	}
	stored, err := service.OpenProvider(ctx)
	if err != nil && draft.ClientSecret == futago.Masked {
		return err
	}
	doc, err := json.Marshal(draft)
	if err != nil {
		return err
	}
	dry := resource.WithRequest(ctx, &resource.Request{DryRun: true})
	if _, err := a.objects(ctx).ChangeObjects(dry, a.actor(ctx), sso.Providers, resource.Change{Set: []json.RawMessage{doc}}); err != nil {
		return err
	}
	if draft.ClientSecret == futago.Masked && stored != nil && stored.Issuer == draft.Issuer {
		draft.ClientSecret = stored.ClientSecret
	}
	return nil
}
