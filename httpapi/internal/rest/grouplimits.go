package rest

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// CheckGroup refuses a failover group unless both nodes of its pair are within the role's scopes.
// It does not reveal whether the group exists.
func (v Limits) CheckGroup(ctx context.Context, name string) error {
	if v.Role.Scopes == nil {
		return nil
	}
	g, err := stored[futago.Group](ctx, v, kinds.Groups, name)
	if err == nil {
		err = v.CheckPair(ctx, g.Pair)
	}
	code := futago.CodeOf(err)
	if code == futago.CodeNotFound || code == futago.CodeForbidden {
		return v.Role.Deny("access group %q", name)
	}
	return err
}

// CheckPair refuses a pair unless both its nodes are within the role's scopes. The managers' hosts are in none.
func (v Limits) CheckPair(ctx context.Context, name string) error {
	if v.Role.Scopes == nil {
		return nil
	}
	if name == "" {
		return v.Role.Deny("access the managers' hosts")
	}
	p, err := stored[groupdef.Pair](ctx, v, kinds.Pairs, name)
	if err != nil {
		return err
	}
	return v.Check(ctx, func(r access.Reach) error { return r.CheckTargets(p.Nodes...) })
}

func stored[T any](ctx context.Context, v Limits, k resource.Kind, name string) (object T, _ error) {
	o, err := v.Object(ctx, k, name)
	if err == nil {
		err = json.Unmarshal(o.Value, &object)
	}
	return object, err
}

// GroupOperator is the role that an operation needs. Only an admin may give up data.
func GroupOperator(group string, w futago.GroupWord) futago.Role {
	if w.Verb == mirror.AcceptLoss {
		return futago.RoleAdmin
	}
	return futago.GroupOperator(group)
}
