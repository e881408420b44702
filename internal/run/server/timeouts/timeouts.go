// Package timeouts is the leader task that stops the runs of futago run at their timeout. Jobs have their own.
package timeouts

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	interval = time.Second
	// scanShare keeps the scans of many open runs to this fraction of the time.
	scanShare = 50
)

// Runner stops runs.
type Runner struct{ Env task.Env }

// Run works until ctx is done.
func (t Runner) Run(ctx context.Context) { t.Env.Loop(ctx, "run timeouts", t.serve) }

func (t Runner) serve(ctx context.Context, r *task.Replica) error {
	var deadlines map[string]time.Time // by run
	var scanned uint64
	for pause := time.Duration(0); ctx.Err() == nil; task.Sleep(ctx, task.Beat(interval)+pause) {
		began := time.Now()
		if changes := r.Store.RunChanges(); deadlines == nil || changes != scanned {
			deadlines, scanned = map[string]time.Time{}, changes
			err := r.Store.EachOpenRun(ctx, func(run *futago.Run) {
				if run.Batch.Timeout > 0 && !run.GrantedAt.IsZero() && run.Stop == nil {
					deadlines[run.Name] = run.GrantedAt.Add(run.Batch.Timeout.D())
				}
			})
			if err != nil {
				return err
			}
		}
		pause = scanShare * time.Since(began)
		if err := t.stopOverdue(ctx, r, deadlines); err != nil {
			return err
		}
		select {
		case <-r.Closed:
			return nil
		default:
		}
	}
	return nil
}

func (t Runner) stopOverdue(ctx context.Context, r *task.Replica, deadlines map[string]time.Time) error {
	overdue := map[string][]futago.FacilityID{} // by batch
	for name, deadline := range deadlines {
		if batch, node := futago.CutRunName(name); !t.Env.Now().Before(deadline) {
			overdue[batch] = append(overdue[batch], node)
		}
	}
	for batch, all := range overdue {
		for nodes := range slices.Chunk(all, futago.MaxPage) {
			err := t.Env.Propose(ctx, r, task.NewID(), &command.StopRuns{Name: batch, Nodes: &nodes})
			if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
				return err
			}
		}
	}
	return nil
}
