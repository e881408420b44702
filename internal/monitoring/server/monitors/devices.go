package monitors

import (
	"cmp"
	"context"
	"encoding/json"

	"github.com/futago/futago/internal/event/mib"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/task"
)

func watchProfiles(names *task.View[*mib.Table]) *task.View[*device.Set] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *device.Set) (*device.Set, error) {
		table, errNames := names.Get(ctx, r)
		own, err := device.Profiles.All(ctx, r.Records())
		if err := cmp.Or(errNames, err); err != nil {
			return nil, err
		}
		set, err := device.NewSet(own, table.Resolve)
		if err == nil {
			set.Use(device.NewMIBs(own, table))
		}
		return set, err
	}, names, task.Class(device.Profiles.Class))
}

func (e *Engine) deviceChecker(table string, in *instance) monitoring.Checker {
	reader := &device.Reader{Table: table, AllStates: monitoring.IsOn(in.policy.WithOptionalParts(true).SNMP.AllStates), Missing: func() bool {
		e.mu.Lock()
		defer e.mu.Unlock()
		id := e.identities[in.node]
		unverified := table == device.System && id != nil && id.unverified[monitoring.FromSNMP] != nil
		return unverified || in.state.HasVanished()
	}}
	return checks.Device(reader, in.host, e.o.Keys, func(ctx context.Context) (*device.Set, error) {
		replica, err := e.env.Replica()
		if err != nil {
			return nil, err
		}
		return e.profiles.Get(ctx, replica)
	})
}

// Walk reads a page of a node's SNMP variables, with the labels of their values.
func (e *Engine) Walk(ctx context.Context, q device.WalkRequest) (device.WalkPage, error) {
	page, err := e.walk(ctx, q)
	if err != nil {
		return page, err
	}
	names, err := e.currentNames(ctx)
	for i := 0; err == nil && i < len(page.Variables); i++ {
		v := &page.Variables[i]
		v.Label = names.Object(v.OID).Labels[v.Value]
	}
	return page, err
}

func (e *Engine) walk(ctx context.Context, q device.WalkRequest) (page device.WalkPage, _ error) {
	c, err := e.current(ctx)
	if err != nil {
		return page, err
	}
	n, found := c.nodes.Node(q.Node)
	if !found {
		return page, futago.Errorf(futago.CodeNotFound, "node %q does not exist", q.Node).WithAction("see futago node list")
	}
	numeric, err := e.resolveNames(ctx, monitoring.SNMP{Walk: q.OID})
	q.OID = numeric.Walk
	if err != nil {
		return page, futago.Errorf(futago.CodeInvalid, "oid: %v", err)
	}
	if err := q.Validate(); err != nil {
		return page, err
	}
	credential, err := c.credentialFor(&monitoring.Monitor{SNMP: &numeric}, n.ID)
	if err != nil {
		return page, err
	}
	n = *credential.OnNode(&n)
	if via := monitoring.ViaOf(c.nodes, &n); via != "" {
		return e.walkVia(ctx, c, via, q, &n)
	}
	return checks.Walk(ctx, q, &n, e.o.Keys, testLimit)
}

func (e *Engine) walkVia(ctx context.Context, c *config, via futago.FacilityID, q device.WalkRequest, n *futago.Node) (page device.WalkPage, err error) {
	ctx, cancel := context.WithTimeout(ctx, testLimit)
	defer cancel()
	a := monitoring.Assignment{Monitor: "walk", Node: n.ID, Timeout: futago.Duration(testCheckLimit), Check: monitoring.Check{SNMP: &monitoring.SNMP{}}}
	if a.Target, err = monitoring.NewTarget(&a.Check, n, e.o.Keys); err != nil {
		return page, err
	}
	if a.Walk, err = json.Marshal(q); err != nil {
		return page, err
	}
	reply, err := e.askRelay(ctx, c, via, a)
	if problems := resultOf(reply, err); len(problems) > 0 {
		return page, futago.Errorf(futago.CodeConflict, "%s", problems[0].Message)
	}
	err = json.Unmarshal(reply.Page, &page)
	return page, err
}
