package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/repository"
)

const (
	nodesPath  = "/api/v1/nodes"
	scopesPath = "/api/v1/scopes"
	// maxScopeBytes has room for every node with the longest ID.
	maxScopeBytes = 20 << 20
)

// NodeView is a node with its place in the scopes.
type NodeView struct {
	futago.Node
	Scopes *[]futago.FacilityID `json:"scopes,omitempty" doc:"Scopes that list the node; their parents contain it too. If omitted from a change, they stay unchanged."`
}

// ScopeView is a scope without its members.
type ScopeView struct {
	ID          futago.FacilityID `json:"id"`
	Name        string            `json:"name,omitempty"`
	Description string            `json:"description,omitempty"`
	Parent      futago.FacilityID `json:"parent,omitempty"`
	BuiltIn     bool              `json:"built_in,omitempty" doc:"Its members are computed."`
	Count       int               `json:"count" doc:"Nodes in it and in the scopes below it."`
}

// FacilityPath is the id of a node or scope in a path.
type FacilityPath struct {
	ID string `path:"id" maxLength:"64"`
}

func viewOfNode(x *repository.Index, n futago.Node) NodeView {
	listed := append([]futago.FacilityID{}, x.ListedIn(n.ID)...)
	return NodeView{Node: repository.MaskedNode(n), Scopes: &listed}
}

func (a *API) nodeOperations(api huma.API) {
	tags := []string{"repository"}
	read(a, api, huma.Operation{
		OperationID: "list-nodes", Path: nodesPath, Tags: tags, Summary: "Nodes",
		Description: "All nodes in the order of their ids, or those of a scope and of the scopes below it. Secrets are shown as " + futago.Masked + ".",
	}, futago.RoleViewer, a.listNodes)
	op := huma.Operation{OperationID: "get-node", Path: nodesPath + "/{id}", Tags: tags, Summary: "One node", Description: "Secrets are shown as " + futago.Masked + "."}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, futago.RoleViewer, func(ctx context.Context, in *struct {
		FacilityPath
		Consistent
	},
	) (*body[NodeView], error) {
		x, err := a.repository(ctx, in.Consistent)
		if err != nil {
			return nil, err
		}
		n, ok := x.Node(futago.FacilityID(in.ID))
		if !ok {
			return nil, futago.Errorf(futago.CodeNotFound, "node %q does not exist", in.ID).WithAction("see futago nodes")
		}
		return &body[NodeView]{viewOfNode(x, n)}, nil
	})
	type putInput struct {
		FacilityPath
		Body NodeView
	}
	change(a, api, huma.Operation{
		OperationID: "put-node", Method: http.MethodPut, Path: nodesPath + "/{id}", Tags: tags, Summary: "Create or replace a node",
		Description: "Secrets that are sent back masked stay unchanged.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *putInput) (*body[Imported], error) {
		if err := sameID(in.ID, in.Body.ID); err != nil {
			return nil, err
		}
		return a.edit(ctx, who, func(e *repository.Edit) error {
			if err := e.PutNode(in.Body.Node); err != nil || in.Body.Scopes == nil {
				return err
			}
			return e.Join(in.Body.ID, *in.Body.Scopes)
		})
	})
	change(a, api, huma.Operation{
		OperationID: "delete-node", Method: http.MethodDelete, Path: nodesPath + "/{id}", Tags: tags, Summary: "Remove a node",
		Description: "It leaves its scopes and the lists that name it, and the monitors, rules and overrides for only this node go with it. Its events stay.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *FacilityPath) (*nothing, error) {
		return nil, a.remove(ctx, who, in.ID, false)
	})
}

func (a *API) listNodes(ctx context.Context, in *struct {
	Scope string `query:"scope" maxLength:"64" doc:"A scope, built-in ones too, or a single node."`
	Consistent
},
) (*body[[]NodeView], error) {
	x, err := a.repository(ctx, in.Consistent)
	if err != nil {
		return nil, err
	}
	scope := futago.FacilityID(in.Scope)
	if scope == "" {
		scope = futago.ScopeAll
	}
	ids := x.Nodes(scope)
	if _, known := x.Scope(scope); !known && len(ids) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "query.scope: there is no node or scope %q", scope).WithAction("see futago scopes")
	}
	ids = nearPage(ctx, ids)
	out := make([]NodeView, len(ids))
	for i, id := range ids {
		n, _ := x.Node(id)
		out[i] = viewOfNode(x, n)
	}
	return &body[[]NodeView]{out}, nil
}

func (a *API) scopeOperations(api huma.API) {
	tags := []string{"repository"}
	read(a, api, huma.Operation{
		OperationID: "list-scopes", Path: scopesPath, Tags: tags, Summary: "Scopes", Description: "All scopes in the order of their ids, built-in ones too, without their members.",
	}, futago.RoleViewer, func(ctx context.Context, in *struct{ Consistent }) (*body[[]ScopeView], error) {
		x, err := a.repository(ctx, in.Consistent)
		if err != nil {
			return nil, err
		}
		out := []ScopeView{}
		for _, s := range x.Scopes() {
			out = append(out, ScopeView{
				ID: s.ID, Name: s.Name, Description: s.Description, Parent: s.Parent, BuiltIn: repository.BuiltIn(s.ID), Count: len(x.Nodes(s.ID)),
			})
		}
		return &body[[]ScopeView]{out}, nil
	})
	op := huma.Operation{OperationID: "get-scope", Path: scopesPath + "/{id}", Tags: tags, Summary: "One scope", Description: "With its own members, as it can be sent back."}
	errorsOf(&op, http.StatusNotFound)
	read(a, api, op, futago.RoleViewer, func(ctx context.Context, in *struct {
		FacilityPath
		Consistent
	},
	) (*body[futago.Scope], error) {
		x, err := a.repository(ctx, in.Consistent)
		if err != nil {
			return nil, err
		}
		s, ok := x.Scope(futago.FacilityID(in.ID))
		if !ok {
			return nil, futago.Errorf(futago.CodeNotFound, "scope %q does not exist", in.ID).WithAction("see futago scopes")
		}
		return &body[futago.Scope]{s}, nil
	})
	type putInput struct {
		FacilityPath
		Body futago.Scope
	}
	change(a, api, huma.Operation{
		OperationID: "put-scope", Method: http.MethodPut, Path: scopesPath + "/{id}", Tags: tags, Summary: "Create or replace a scope", MaxBodyBytes: maxScopeBytes,
		Description: "Its nodes are its own members, without those of the scopes below it.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *putInput) (*body[Imported], error) {
		if err := sameID(in.ID, in.Body.ID); err != nil {
			return nil, err
		}
		return a.edit(ctx, who, func(e *repository.Edit) error { return e.PutScope(in.Body) })
	})
	change(a, api, huma.Operation{
		OperationID: "delete-scope", Method: http.MethodDelete, Path: scopesPath + "/{id}", Tags: tags, Summary: "Remove a scope",
		Description: "Its nodes stay. It must have no scopes below it.",
	}, futago.RoleOperator, func(ctx context.Context, who Actor, in *FacilityPath) (*nothing, error) {
		return nil, a.remove(ctx, who, in.ID, true)
	})
}

// remove removes a node or a scope, and not what the other kind has under that id.
func (a *API) remove(ctx context.Context, who Actor, path string, scope bool) error {
	id := futago.FacilityID(path)
	x, err := a.o.Backend.Repository(ctx)
	if err != nil {
		return err
	}
	_, isNode := x.Node(id)
	_, isScope := x.Scope(id)
	if isNode && scope || isScope && !scope {
		return futago.Errorf(futago.CodeNotFound, "%s is a node where a scope is expected, or the reverse", id).WithAction("see GET %s and GET %s", nodesPath, scopesPath)
	}
	_, err = a.edit(ctx, who, func(e *repository.Edit) error { return e.Remove(id) })
	return err
}

// repository returns the index to read from.
func (a *API) repository(ctx context.Context, c Consistent) (*repository.Index, error) {
	if err := a.verify(ctx, c); err != nil {
		return nil, err
	}
	return a.backend(ctx).Repository(ctx)
}

// edit makes a change, and answers with what it did.
func (a *API) edit(ctx context.Context, who Actor, f func(*repository.Edit) error) (*body[Imported], error) {
	out, change := Imported{DryRun: resource.RequestOf(ctx).DryRun}, a.o.Backend.ChangeRepository
	if _, declared := a.o.Backend.(objectBackend); out.DryRun && !declared {
		change = a.foresee
	}
	done, err := change(ctx, who, f)
	out.Differences = done
	return &body[Imported]{out}, err
}

func sameID(path string, id futago.FacilityID) error {
	if futago.FacilityID(path) != id {
		return futago.Errorf(futago.CodeInvalid, "body.id: %q differs from %q in the path", id, path).WithAction("an ID cannot be changed: create a new one and remove the old one")
	}
	return nil
}
