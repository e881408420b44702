package triggerrunner

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

const (
	eventPage          = 1000        // events per scan
	maxMatches         = 5000        // after which a scan ends, because each holds its values
	pageTime           = time.Second // after which schedules get their turn
	checkpointInterval = time.Minute // limits how much a new leader rescans
)

// Backlog returns the number of events not scanned yet.
func (r *Runner) Backlog() uint64 { return r.backlog.Load() }

// origins has the senders of each node or scope, which all triggers share.
type origins map[futago.FacilityID]*futago.Origins

func (known origins) of(nodes *node.Index, ids []futago.FacilityID) (list []*futago.Origins, err error) {
	list = []*futago.Origins{}
	for _, id := range ids {
		if known[id] == nil {
			if known[id], err = nodes.Origins(id); err != nil {
				return nil, err
			}
		}
		list = append(list, known[id])
	}
	return list, nil
}

func (a *activeTrigger) hears(t *futago.Trap) bool {
	return a.origins == nil || slices.ContainsFunc(a.origins, func(o *futago.Origins) bool { return o.Has(t.Origin()) })
}

// accepts reports whether the sender of a matching event may start the job. A trigger's own source accepts its senders.
func (a *activeTrigger) accepts(gate *origin.Gate, t *futago.Trap) bool {
	return gate == nil || a.Event.Source != "" || gate.Accepts(t)
}

// nodeOf returns the node that an event belongs to. Of several, it prefers one that the trigger listens to.
func (a *activeTrigger) nodeOf(x *node.Index, t *futago.Trap) futago.FacilityID {
	nodes := x.Trap(t)
	if len(nodes) > 1 {
		for _, from := range a.Event.From {
			for _, id := range nodes {
				if id == from || slices.Contains(x.Nodes(from), id) {
					return id
				}
			}
		}
	}
	return cmp.Or(nodes...)
}

// matched is an event that matches a trigger.
type matched struct {
	*activeTrigger
	id     uint64
	at     time.Time
	values map[string]string
}

// scanEvents handles one page of new events and reports whether more remain.
func (r *Runner) scanEvents(ctx context.Context) (more bool, err error) {
	newest := r.replica.Machine.Applied().NextEvent - 1
	listening := r.listening
	if len(listening) == 0 || r.scanned >= newest {
		r.scanned = newest
		r.backlog.Store(0)
		return false, r.checkpoint(ctx, listening)
	}
	start := time.Now()
	last, arrived, found, err := r.match(ctx, listening)
	if err != nil {
		return false, err
	}
	skipped := map[*activeTrigger]trigger.Step{} // not committed yet: many events share a log entry
	for _, f := range found {
		now, err := r.now(ctx, f.activeTrigger)
		if err != nil {
			return false, err
		}
		step := f.OnEvent(f.state, f.id, f.at, f.values, now)
		step.Missed = append(skipped[f.activeTrigger].Missed, step.Missed...)
		if step.Start == nil && len(step.Reports) == 0 && len(step.Missed) < work.MaxMissed {
			f.state, skipped[f.activeTrigger] = step.State, step
			continue
		}
		delete(skipped, f.activeTrigger)
		if err := r.commit(ctx, f.activeTrigger, step, nil); err != nil {
			return false, err
		}
		f.next = f.Next(f.state)
	}
	for _, a := range listening {
		step, pending := skipped[a]
		if pending {
			if err := r.commit(ctx, a, step, nil); err != nil {
				return false, err
			}
		}
	}
	r.scanned = max(last, r.scanned)
	if r.scanned < newest && last > 0 && time.Since(start) > pageTime {
		r.reportLag(ctx, r.env.Now().Sub(arrived))
	}
	r.backlog.Store(newest - min(r.scanned, newest))
	return r.scanned < newest && last > 0, r.checkpoint(ctx, listening)
}

// match reads one page of events and returns the ID and arrival of the last, and the matches.
func (r *Runner) match(ctx context.Context, listening []*activeTrigger) (last uint64, arrived time.Time, found []matched, err error) {
	x, err := r.replica.Repository(ctx)
	if err != nil {
		return 0, arrived, nil, err
	}
	gate, err := r.replica.OriginGate(ctx)
	if err != nil {
		return 0, arrived, nil, err
	}
	start := time.Now()
	r.allowance.TakeCostliest()
	err = r.replica.Store.Follow(ctx, r.scanned+1, eventPage, func(row *store.EventRow, t *futago.Trap) error {
		if len(found) >= maxMatches || last > 0 && time.Since(start) > pageTime {
			return nil // the next scan continues here
		}
		last, arrived = row.ID, r.env.Clock.Arrival(time.Unix(0, row.At))
		if row.Reason == futago.ReasonReplayed {
			return nil // replayed events are history
		}
		earlier := len(found)
		r.allowance.Event(func() {
			found = found[:earlier]
			for _, a := range listening {
				if row.ID <= a.state.Event || !a.hears(t) {
					continue
				}
				values := a.Match(&r.allowance, row.ID, arrived, t)
				if values == nil {
					continue
				}
				if !a.accepts(gate, t) {
					r.Ignored.Note(origin.Sender(t))
					continue
				}
				values["node"] = string(a.nodeOf(x, t))
				found = append(found, matched{a, row.ID, arrived, values})
			}
		})
		r.countSkips(row.ID)
		return nil
	})
	return last, arrived, found, err
}

// checkpoint periodically commits the scan position.
func (r *Runner) checkpoint(ctx context.Context, listening []*activeTrigger) error {
	now := time.Now()
	if now.Sub(r.checkpointed) < checkpointInterval {
		return nil
	}
	steps := map[string]uint64{}
	for _, a := range listening {
		if a.state.Event < r.scanned {
			steps[a.Name] = a.state.Step
		}
	}
	if len(steps) == 0 {
		return nil
	}
	if err := r.env.Propose(ctx, r.replica, task.NewID(), &command.PassEvents{Event: r.scanned, Steps: steps}); err != nil {
		return err
	}
	r.checkpointed = now
	for _, a := range listening {
		a.state.Event = max(a.state.Event, r.scanned)
	}
	return nil
}
