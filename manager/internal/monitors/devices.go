package monitors

import (
	"cmp"
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/device"
	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks"
	"github.com/futago/futago/manager/internal/task"
)

func watchProfiles(names *task.View[*mib.Table]) *task.View[*device.Set] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *device.Set) (*device.Set, error) {
		table, errNames := names.Get(ctx, r)
		own, err := device.Profiles.All(ctx, r.Records())
		if err := cmp.Or(errNames, err); err != nil {
			return nil, err
		}
		return device.NewSet(own, table.Resolve)
	}, names, task.Class(device.Profiles.Class))
}

func (e *Engine) deviceChecker(table string, n *futago.Node) monitoring.Checker {
	return checks.Device(table, n, e.o.Keys, func(ctx context.Context) (*device.Set, error) {
		replica, err := e.env.Replica()
		if err != nil {
			return nil, err
		}
		return e.profiles.Get(ctx, replica)
	})
}

// Walk reads a page of a node's SNMP variables.
func (e *Engine) Walk(ctx context.Context, q device.WalkRequest) (page device.WalkPage, _ error) {
	c, err := e.current(ctx)
	if err != nil {
		return page, err
	}
	n, found := c.nodes.Node(q.Node)
	if !found {
		return page, futago.Errorf(futago.CodeNotFound, "node %q does not exist", q.Node).WithAction("see futago node list")
	}
	numeric, err := e.resolveNames(ctx, monitoring.SNMP{Walk: q.OID})
	if q.OID = numeric.Walk; err != nil {
		return page, futago.Errorf(futago.CodeInvalid, "oid: %v", err)
	}
	if err := q.Validate(); err != nil {
		return page, err
	}
	return checks.Walk(ctx, q, &n, e.o.Keys, testLimit)
}
