package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/replica/keyring"
)

type secretKeyBackend interface {
	SecretKey() keyring.SecretKey
	RotateSecretKey(ctx context.Context, a Actor) error
}

func (a *API) secretKeyOperations(api huma.API) {
	read(a, api, huma.Operation{
		OperationID: "get-secret-key", Path: keyring.Path, Tags: []string{"cluster"}, Summary: "Describe the key that seals secrets",
	}, futago.RoleAdmin, func(context.Context, *nothing) (*body[keyring.SecretKey], error) {
		b, err := optional[secretKeyBackend](a)
		if err != nil {
			return nil, err
		}
		return &body[keyring.SecretKey]{b.SecretKey()}, nil
	})
	change(a, api, huma.Operation{
		OperationID: "rotate-secret-key", Method: http.MethodPost, Path: keyring.RotatePath, Tags: []string{"cluster"}, Summary: "Rotate the key that seals secrets",
		Description: "Needs every member. Seals the configuration's secrets with the new key, which changes the revisions of their objects.",
	}, futago.RoleAdmin, func(ctx context.Context, by Actor, _ *nothing) (*body[keyring.SecretKey], error) {
		b, err := optional[secretKeyBackend](a)
		if err != nil {
			return nil, err
		}
		err = b.RotateSecretKey(ctx, by)
		return &body[keyring.SecretKey]{b.SecretKey()}, err
	})
}
