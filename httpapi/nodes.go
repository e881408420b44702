package httpapi

import (
	"cmp"
	"context"
	"sort"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/mergepatch"
	"github.com/futago/futago/internal/site/service"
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

// patchTemplates makes a patched node name its templates only if the patch does. There, null drops them all.
func patchTemplates(merged, patch mergepatch.Object) {
	const field = "templates"
	value, named := patch[field]
	if !named {
		delete(merged, field)
	} else if value == nil {
		merged[field] = mergepatch.Object{}
	}
}

func viewOfNode(x *node.Index, owners templates.Survey, n futago.Node) NodeView {
	listed := append([]futago.FacilityID{}, x.ListedIn(n.ID)...)
	n.Templates = owners.Of(n.ID)
	return NodeView{Node: node.MaskedNode(n), Scopes: &listed}
}

// findNode returns a node with masked secrets, and as it is stored.
func findNode(ctx context.Context, b service.Services, id string) (masked, stored NodeView, _ error) {
	x, err := b.Nodes.Repository(ctx)
	if err != nil {
		return masked, stored, err
	}
	n, ok := x.Node(futago.FacilityID(id))
	if !ok {
		return masked, stored, futago.Errorf(futago.CodeNotFound, "node %q does not exist", id).WithAction("see futago nodes")
	}
	owners, err := b.Monitors.TemplateOwners(ctx)
	masked = viewOfNode(x, owners, n)
	n.Templates = masked.Templates
	return masked, NodeView{n, masked.Scopes}, err
}

func getNode(ctx context.Context, b service.Services, id string) (shown, error) {
	masked, _, err := findNode(ctx, b, id)
	if err != nil || !flagOf(ctx, declarative) {
		return shown{value: masked}, err
	}
	owners, err := b.Monitors.TemplateOwners(ctx)
	owners.WithoutParts(&masked.Node, masked.Scopes)
	return shown{value: masked}, err
}

func listNodes(ctx context.Context, b service.Services, within record.Range) ([]shown, error) {
	x, err := b.Nodes.Repository(ctx)
	if err != nil {
		return nil, err
	}
	scope := cmp.Or(futago.FacilityID(optionOf(ctx, "scope")), futago.ScopeAll)
	ids := x.Nodes(scope)
	if _, known := x.Scope(scope); !known && len(ids) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "query.scope: there is no node or scope %q", scope).WithAction("see futago scopes")
	}
	ids = ids[sort.Search(len(ids), func(i int) bool { return string(ids[i]) > within.After }):]
	if within.Limit > 0 {
		ids = ids[:min(len(ids), within.Limit)]
	}
	owners, err := b.Monitors.TemplateOwners(ctx)
	if err != nil {
		return nil, err
	}
	list := make([]shown, len(ids))
	for i, id := range ids {
		n, _ := x.Node(id)
		list[i] = shown{name: string(id), value: new(viewOfNode(x, owners, n))}
	}
	return list, nil
}

func listScopes(ctx context.Context, b service.Services, _ record.Range) (list []ScopeView, _ error) {
	x, err := b.Nodes.Repository(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range x.Scopes() {
		list = append(list, ScopeView{
			ID: s.ID, Name: s.Name, Description: s.Description, Parent: s.Parent, BuiltIn: node.BuiltIn(s.ID), Count: len(x.Nodes(s.ID)),
		})
	}
	return list, nil
}

func findScope(ctx context.Context, b service.Services, id string) (futago.Scope, error) {
	x, err := b.Nodes.Repository(ctx)
	if err != nil {
		return futago.Scope{}, err
	}
	s, ok := x.Scope(futago.FacilityID(id))
	if !ok {
		return s, futago.Errorf(futago.CodeNotFound, "scope %q does not exist", id).WithAction("see futago scopes")
	}
	return s, nil
}

// remove removes a node or a scope, and not what the other kind has under that id.
func (a *API) remove(ctx context.Context, who service.Actor, path string, scope bool) error {
	id := futago.FacilityID(path)
	x, err := a.o.Services.Nodes.Repository(ctx)
	if err != nil {
		return err
	}
	_, isNode := x.Node(id)
	_, isScope := x.Scope(id)
	if isNode && scope || isScope && !scope {
		return futago.Errorf(futago.CodeNotFound, "%s is a node where a scope is expected, or the reverse", id).WithAction("see GET %s and GET %s", nodesPath, scopesPath)
	}
	_, err = a.edit(ctx, who, func(e *node.Edit) error { return e.Remove(id) })
	return err
}

// repository returns the index to read from.
func (a *API) repository(ctx context.Context, c Consistent) (*node.Index, error) {
	if err := a.verify(ctx, c); err != nil {
		return nil, err
	}
	return a.services(ctx).Nodes.Repository(ctx)
}

// edit makes a change, and answers with what it did.
func (a *API) edit(ctx context.Context, who service.Actor, f func(*node.Edit) error) (*body[Imported], error) {
	out := Imported{DryRun: who.Request.DryRun}
	done, err := a.services(ctx).Nodes.ChangeRepository(ctx, who, f)
	out.Differences = done
	if err == nil && !out.DryRun {
		auditDifferences(ctx, done)
	}
	return &body[Imported]{out}, err
}
