package history

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task"
)

const (
	// trapPage must fit in one entry, which then commits samples and cursor together.
	trapPage = futago.MaxPage
	// trapPages bounds one round, so that a backlog of traps does not delay the monitors' samples.
	trapPages  = 20
	maxTrapKey = 200
	// trapSource is the monitor and type of the series of custom traps.
	trapSource = "customtrap"
)

// appendTraps stores the values of new custom traps, at the time of their arrival.
func (a *appender) appendTraps(ctx context.Context, r *task.Replica, env task.Env) error {
	for range trapPages {
		next := r.Machine.Applied().NextEvent
		if a.doc.Event+1 >= next {
			return nil
		}
		page, err1 := r.Store.Events(ctx, futago.EventQuery{
			Kinds: []futago.Kind{futago.KindCustomTrap}, Ascending: true, After: a.doc.Event, Before: next, Limit: trapPage,
		})
		nodes, err2 := r.Repository(ctx)
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		a.doc.Event = page.Next
		if page.Next == 0 {
			a.doc.Event = next - 1
		}
		var list []monitoring.Sample
		for i := range page.Events {
			if s, ok := trapSample(&page.Events[i]); ok {
				if from := nodes.Trap(&page.Events[i].Trap); len(from) > 0 {
					s.Node = from[0]
				}
				s.At = env.Clock.Arrival(s.At)
				list = append(list, s)
			}
		}
		if len(list) > 0 {
			if _, err := a.append(ctx, list, env.Now()); err != nil {
				return err
			}
		}
		if !page.Complete || page.Next == 0 {
			return nil
		}
	}
	return nil
}

// trapSample names the sender's address as the node.
func trapSample(e *futago.Event) (monitoring.Sample, bool) {
	c := e.Trap.Custom
	if c == nil || c.Type != "NUM" {
		return monitoring.Sample{}, false
	}
	v, ok := monitoring.ParseNumber(c.Msg)
	return monitoring.Sample{
		Monitor: trapSource, Type: trapSource, Node: futago.FacilityID(e.Trap.Origin().Address.String()), Key: monitoring.Clip(c.Key, maxTrapKey),
		Value: monitoring.Value{Metric: "value", Value: v}, At: e.At,
	}, ok
}
