package monitors

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery/prober"
	"github.com/futago/futago/internal/monitoring/discovery/sweep"
	"github.com/futago/futago/internal/task"
)

// Probe performs a sweep of discovery, on a relay if via is set.
func (e *Engine) Probe(ctx context.Context, via futago.FacilityID, q *sweep.Request) (sweep.Reply, error) {
	if via != "" {
		return e.probeVia(ctx, via, q)
	}
	replica, err := e.env.Replica()
	if err != nil {
		return sweep.Reply{}, err
	}
	profiles, err := e.profiles.Get(ctx, replica)
	if err != nil {
		return sweep.Reply{}, err
	}
	return prober.Run(ctx, q, profiles)
}

func (e *Engine) probeVia(ctx context.Context, via futago.FacilityID, q *sweep.Request) (r sweep.Reply, _ error) {
	ctx, cancel := context.WithTimeout(ctx, q.Limit()+agentDelay)
	defer cancel()
	c, err := e.current(ctx)
	if err != nil {
		return r, err
	}
	// The check is not run. It makes the plan include the device profiles.
	a := monitoring.Assignment{Monitor: "discovery", Check: monitoring.Check{SNMP: &monitoring.SNMP{Table: device.System}}, Target: &monitoring.Target{}}
	if a.Sweep, err = json.Marshal(q); err != nil {
		return r, err
	}
	if a.Node, err = e.awaitRelay(ctx, c, via); err != nil {
		return r, err
	}
	go func() { // a sweep may take minutes, which is too long to wait for a lost relay
		for ctx.Err() == nil && e.o.Agents.Presence(a.Node).Connected {
			task.Sleep(ctx, routeInterval)
		}
		cancel()
	}()
	reply, err := e.await(ctx, a.Node, a)
	switch {
	case err != nil && !e.o.Agents.Presence(a.Node).Connected:
		return r, errors.New("relay " + string(a.Node) + " lost its connection; see futago agents")
	case len(reply.Result) > 0:
		return r, errors.New(reply.Result[0].Message)
	}
	err = cmp.Or(err, json.Unmarshal(reply.Page, &r))
	return r, err
}
