package httpapi

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
)

func (v *roleView) Groups(ctx context.Context) ([]futago.GroupStatus, error) {
	list, err := v.Backend.Groups(ctx)
	return access.Filter(list, func(g futago.GroupStatus) bool { return v.CheckPair(ctx, g.Pair) == nil }), err
}

func (v *roleView) Group(ctx context.Context, name string) (futago.Group, error) {
	if err := v.CheckGroup(ctx, name); err != nil {
		return futago.Group{}, err
	}
	return v.Backend.Group(ctx, name)
}

func (v *roleView) OperateGroup(ctx context.Context, a Actor, name string, w futago.GroupWord) error {
	if err := v.CheckGroup(ctx, name); err != nil {
		return err
	}
	return v.Backend.OperateGroup(ctx, a, name, w)
}

func (v *roleView) GroupHosts(ctx context.Context) ([]futago.GroupHostState, error) {
	list, err := v.Backend.GroupHosts(ctx)
	return access.Filter(list, func(h futago.GroupHostState) bool { return v.CheckPair(ctx, h.Pair) == nil }), err
}

func (v *roleView) OperateGroupHost(ctx context.Context, a Actor, id futago.MemberID, w futago.GroupHostWord) error {
	visible, err := v.GroupHosts(ctx)
	if err != nil {
		return err
	}
	isOwn := slices.ContainsFunc(visible, func(h futago.GroupHostState) bool { return h.Host == id })
	if !isOwn && v.Role.Scopes != nil {
		return v.Role.Deny("access node or scope %q", id)
	}
	return v.Backend.OperateGroupHost(ctx, a, id, w)
}

// historyOf returns the group whose transitions a query asks for, or "".
func historyOf(q futago.EventQuery) string {
	_, name, _ := strings.Cut(strings.Trim(q.Text, `"`), " ")
	history := futago.GroupHistory(name)
	if q.Text != history.Text || !slices.Equal(q.Kinds, history.Kinds) {
		return ""
	}
	return name
}

// groupHistory lets a limited role read the transitions of its own groups, although their events belong to no node.
func (v *roleView) groupHistory(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	name := historyOf(q)
	if err := v.CheckGroup(ctx, name); err != nil {
		return futago.EventPage{}, err
	}
	page, err := v.Backend.Events(ctx, q)
	page.Events = access.Filter(page.Events, func(e futago.Event) bool {
		_, ofGroup := futago.GroupNews(&e, name)
		return ofGroup
	})
	return page, err
}
