package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"path"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

type referenceBackend interface {
	References(ctx context.Context, k resource.Kind, name string) ([]resource.Link, error)
}

func (a *API) referenceOperation(api huma.API) {
	type input struct {
		Consistent
		To string `query:"to" maxLength:"128" doc:"An object as COLLECTION/NAME, such as scopes/WEB."`
	}
	op := huma.Operation{
		OperationID: "list-references", Path: resource.ReferencesPath, Tags: []string{"settings"}, Summary: "List references between objects",
		Description: "The references to one object, or without one all references whose target does not exist.",
	}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, futago.RoleViewer, func(ctx context.Context, in *input) (*body[[]resource.Link], error) {
		b, err := optional[referenceBackend](a)
		if err = cmp.Or(err, a.verify(ctx, in.Consistent)); err != nil {
			return nil, err
		}
		k := kinds.At("/api/v1/" + path.Dir(in.To))
		if k == nil && in.To != "" {
			return nil, futago.Errorf(futago.CodeInvalid, "query.to: %q is not COLLECTION/NAME", in.To).WithAction("write it like scopes/WEB or monitors/ping")
		}
		links, err := b.References(ctx, k, path.Base(in.To))
		visible := []resource.Link{}
		for _, l := range links {
			if l.Kind != kinds.Users.Name && l.Kind != kinds.Tokens.Name || callerOf(ctx).role == futago.RoleAdmin { // as their own lists
				visible = append(visible, l)
			}
		}
		return &body[[]resource.Link]{visible}, err
	})
}
