// Package eventapi applies the limits of custom roles to events.
package eventapi

import (
	"context"
	"slices"
	"strings"

	"github.com/futago/futago/httpapi/internal/rest"
	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

// limited is the service as a custom role sees it.
type limited struct {
	rest.Limits
	next service.Events // not embedded: a new method must state its limits to compile
}

// Limited returns the service within the limits of a custom role.
func Limited(next service.Events, limits rest.Limits) service.Events {
	return limited{limits, next}
}

func (v limited) Events(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	none := futago.EventPage{Complete: true}
	r, err := v.Reach(ctx)
	if err == nil && !r.SeesCluster() && v.Reads("groups") && historyOf(q) != "" {
		return v.groupHistory(ctx, q)
	}
	if err != nil || !v.Reads("events") {
		return none, err
	}
	if !r.SeesCluster() {
		q.Facilities = r.Narrow(q.Facilities)
		if len(q.Facilities) == 0 {
			return none, nil
		}
	}
	page, err := v.next.Events(ctx, q)
	page.Events = community.Events(futago.RoleViewer, page.Events)
	return page, err
}

func (v limited) Event(ctx context.Context, id uint64) (futago.Event, error) {
	return v.VisibleEvent(ctx, id)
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
func (v limited) groupHistory(ctx context.Context, q futago.EventQuery) (futago.EventPage, error) {
	name := historyOf(q)
	if err := v.CheckGroup(ctx, name); err != nil {
		return futago.EventPage{}, err
	}
	page, err := v.next.Events(ctx, q)
	page.Events = access.Filter(page.Events, func(e futago.Event) bool {
		_, ofGroup := futago.GroupNews(&e, name)
		return ofGroup
	})
	return page, err
}

// These have no limits beyond the permission of their routes.

func (v limited) Subscribe(ctx context.Context) <-chan struct{} {
	return v.next.Subscribe(ctx)
}

func (v limited) IntakeSettings(ctx context.Context) (futago.IntakeSettings, error) {
	return v.next.IntakeSettings(ctx)
}

func (v limited) PutIntakeSettings(ctx context.Context, a service.Actor, s futago.IntakeSettings) (futago.IntakeSettings, error) {
	return v.next.PutIntakeSettings(ctx, a, s)
}
