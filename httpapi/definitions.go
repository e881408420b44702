package httpapi

import (
	"context"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
)

// definitions is the query parameter that makes a list of statuses one of the objects themselves.
const definitions = "definitions"

func (r kindRoutes) definitionsOption() *huma.Param {
	if !kinds.ListsStatus(r.kind) {
		return nil
	}
	const doc = "Give each object as its own GET does, instead of its status. Built-in objects are left out."
	return &huma.Param{Name: definitions, Schema: &huma.Schema{Type: huma.TypeBoolean}, Description: doc}
}

// definitionsOf replaces statuses with their objects.
func (r kindRoutes) definitionsOf(ctx context.Context, statuses []shown) (list []shown, _ error) {
	for _, status := range statuses {
		if r.kind == kinds.Groups && status.name == futago.ManagersGroup {
			continue
		}
		o, err := r.get.read(ctx, r.a.services(ctx), status.name)
		if futago.CodeOf(err) == futago.CodeNotFound { // it was just removed
			continue
		}
		if err != nil {
			return nil, err
		}
		o.name = status.name
		list = append(list, o)
	}
	return list, nil
}
