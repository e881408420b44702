package httpapi

import (
	"context"
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
)

func scopePatcher() patcher {
	list := func(doc string) *huma.Schema {
		return &huma.Schema{Type: huma.TypeArray, Items: anyKey(), Description: doc}
	}
	return patcher{
		members: map[string]*huma.Schema{
			mergepatch.AddNodes:  list("Nodes to add, unless they are members."),
			mergepatch.DropNodes: list("Nodes to drop, if they are members. It applies after " + mergepatch.AddNodes + "."),
		},
		finish: func(merged, _ mergepatch.Object) { mergepatch.ChangeMembers(merged) },
	}
}

func (a *API) memberOperations(api huma.API) {
	type input struct {
		FacilityPath
		Node string `path:"node" maxLength:"64"`
	}
	register := func(op huma.Operation, member bool) {
		op.Path, op.Tags = scopesPath+"/{id}/nodes/{node}", []string{"repository"}
		change(a, api, op, rest.Writes("nodes"), func(ctx context.Context, who service.Actor, in *input) (*body[Imported], error) {
			return setMember(ctx, write{a, a.services(ctx), who, in.ID}, futago.FacilityID(in.Node), member)
		})
	}
	register(huma.Operation{
		OperationID: "add-scope-member", Method: http.MethodPut, Summary: "Add a node to a scope",
		Description: "Succeeds if the node is a member already.",
	}, true)
	register(huma.Operation{
		OperationID: "drop-scope-member", Method: http.MethodDelete, Summary: "Drop a node from a scope",
		Description: "The node stays. Succeeds if it is not a member.",
	}, false)
}

// setMember makes a node one of a scope's own members, or not.
func setMember(ctx context.Context, w write, nodeID futago.FacilityID, member bool) (reply *body[Imported], _ error) {
	current := func(ctx context.Context) (resource.Object, error) {
		return w.snapshotOf(ctx, objectKey{kinds.Scopes, w.name})
	}
	err := w.amendVerified(ctx, current, func(ctx context.Context) error {
		s, err := findScope(ctx, w.to, w.name)
		if err != nil {
			return err
		}
		s.Nodes = slices.DeleteFunc(slices.Clone(s.Nodes), func(id futago.FacilityID) bool { return id == nodeID })
		if member {
			s.Nodes = append(s.Nodes, nodeID)
		}
		reply, err = w.edit(ctx, w.who, func(e *node.Edit) error { return e.PutScope(s) })
		return err
	})
	return reply, err
}
