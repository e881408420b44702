package objectapi

import (
	"context"
	"net/http"
	"path"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

func referenceRoutes(r routes) {
	type input struct {
		rest.Consistent
		To string `query:"to" maxLength:"128" doc:"An object as COLLECTION/NAME, such as scopes/WEB."`
	}
	op := huma.Operation{
		OperationID: "list-references", Path: resource.ReferencesPath, Tags: []string{"settings"}, Summary: "List references between objects",
		Description: "The references to one object, or without one all references whose target does not exist.",
	}
	rest.Errors(&op, http.StatusNotFound)
	rest.Handle(r, op, rest.Only(futago.RoleViewer), func(ctx context.Context, objects service.Objects, in *input) ([]resource.Link, error) {
		k := kinds.At("/api/v1/" + path.Dir(in.To))
		if k == nil && in.To != "" {
			return nil, futago.Errorf(futago.CodeInvalid, "query.to: %q is not COLLECTION/NAME", in.To).WithAction("write it like scopes/WEB or monitors/ping")
		}
		links, err := objects.References(ctx, k, path.Base(in.To))
		visible := []resource.Link{}
		for _, l := range links {
			if l.Kind != kinds.Users.Name && l.Kind != kinds.Tokens.Name || r.Caller(ctx).Role == futago.RoleAdmin { // as their own lists
				visible = append(visible, l)
			}
		}
		return visible, err
	})
}
