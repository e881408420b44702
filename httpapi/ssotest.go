package httpapi

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

func (a *API) providerTestOperation(api huma.API) {
	op := huma.Operation{
		OperationID: "test-oidc", Method: http.MethodPost, Path: "/api/v1/oidc-tests", Tags: []string{"accounts"}, Summary: "Test an OpenID Connect provider",
		Description: "Tests the settings in the body from this manager, without saving them, and returns the result of each step.",
	}
	errorsOf(&op, http.StatusNotFound, http.StatusConflict)
	register(a, api, op, rest.Only(futago.RoleAdmin), func(ctx context.Context, in *body[sso.Provider]) (*body[[]sso.Step], error) {
		doc, err := json.Marshal(in.Body)
		if err != nil {
			return nil, err
		}
		draft, _, err := a.openDraftProvider(ctx, resource.Change{Set: []json.RawMessage{doc}})
		if err != nil {
			return nil, err
		}
		return &body[[]sso.Step]{draft.Diagnose(ctx)}, nil
	})
}

// testProvider refuses a change that sets a provider which fails its test.
func (a *API) testProvider(ctx context.Context, c resource.Change) error {
	draft, stored, err := a.openDraftProvider(ctx, c)
	if err != nil {
		return err
	}
	return draft.TestChange(ctx, stored)
}

// openDraftProvider validates a change without making it. It returns the provider that it sets, with
// a masked secret filled in, and the stored one, which may be nil. A cluster has at most one.
func (a *API) openDraftProvider(ctx context.Context, c resource.Change) (draft sso.Provider, stored *sso.Provider, _ error) {
	signIns, err := a.auth.sso.service()
	if err != nil {
		return draft, nil, err
	}
	_, err = a.services(ctx).Objects.ChangeObjects(ctx, a.actor(ctx).Trying(), sso.Providers, c)
	if err != nil {
		return draft, nil, err
	}
	err = json.Unmarshal(c.Set[0], &draft)
	if err != nil {
		return draft, nil, err
	}
	stored, err = signIns.OpenProvider(ctx)
	if err != nil && draft.ClientSecret == futago.Masked {
		return draft, nil, err
	}
	if draft.ClientSecret == futago.Masked && stored != nil && stored.Issuer == draft.Issuer {
		draft.ClientSecret = stored.ClientSecret
	}
	return draft, stored, nil
}
