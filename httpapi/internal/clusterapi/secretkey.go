package clusterapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/keyring"
	"github.com/futago/futago/internal/site/service"
)

func secretKeyRoutes(r routes) {
	rest.Handle(r, huma.Operation{
		OperationID: "get-secret-key", Path: keyring.Path, Tags: []string{"cluster"}, Summary: "Describe the key that seals secrets",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, _ *struct{}) (keyring.SecretKey, error) {
		return cluster.SecretKey(), nil
	})
	rest.Handle(r, huma.Operation{
		OperationID: "rotate-secret-key", Method: http.MethodPost, Path: keyring.RotatePath, Tags: []string{"cluster"}, Summary: "Rotate the key that seals secrets",
		Description: "Needs every member. Seals the configuration's secrets with the new key, which changes the revisions of their objects.",
	}, rest.Only(futago.RoleAdmin), func(ctx context.Context, cluster service.Cluster, _ *struct{}) (keyring.SecretKey, error) {
		err := cluster.RotateSecretKey(ctx, r.Actor(ctx))
		return cluster.SecretKey(), err
	})
}
