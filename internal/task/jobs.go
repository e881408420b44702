package task

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

const (
	maxJobs   = 500 // in flight
	scanDelay = 200 * time.Millisecond
)

// Job performs one run. It returns nil if the run must be tried again.
type Job func(context.Context, *Replica, futago.Topic) *futago.RunResult

// Jobs performs the runs that belong to the leader instead of an agent. A run stays ordered
// until its result is committed, so the next leader repeats an interrupted one.
type Jobs struct {
	Env Env
	// Kinds each return the performer of an order, or nil for an order of another kind.
	Kinds []func(*futago.RunOrder) Job
}

// Run works until ctx is done.
func (j Jobs) Run(ctx context.Context) { j.Env.Loop(ctx, "leader's jobs", j.serve) }

func (j Jobs) of(o *futago.RunOrder) Job {
	for _, kind := range j.Kinds {
		if job := kind(o); job != nil {
			return job
		}
	}
	return nil
}

func (j Jobs) serve(ctx context.Context, replica *Replica) error {
	commits := replica.Machine.Subscribe(4096)
	defer commits.Close()
	var workers sync.WaitGroup
	defer workers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Nodes with new orders are collected for a moment, so that other jobs cost little.
	nodes, running, done := map[futago.FacilityID]bool{}, map[string]bool{}, make(chan futago.Topic, maxJobs)
	err := replica.Store.EachOpenRun(ctx, func(r *futago.Run) { nodes[r.Facility] = true })
	for scan := time.After(0); err == nil && commits.Dropped() == 0; {
		select {
		case c := <-commits.C:
			for _, n := range c.Topics {
				nodes[n] = true
			}
		case t := <-done:
			delete(running, t.Run.Run)
			nodes[t.Facility] = true // in case its result was not committed
		case <-scan:
			var topics []futago.Topic
			topics, err = j.topics(ctx, replica, slices.Collect(maps.Keys(nodes)))
			scan = nil
			clear(nodes)
			for _, t := range topics {
				if len(running) == maxJobs {
					nodes[t.Facility] = true
				} else if !running[t.Run.Run] {
					running[t.Run.Run] = true
					workers.Go(func() {
						if j.Env.Guard.Recover("leader's jobs", func() error { j.perform(ctx, replica, t); return nil }) != nil {
							Sleep(ctx, MaxWait)
						}
						done <- t
					})
				}
			}
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if scan == nil && len(nodes) > 0 {
			scan = time.After(scanDelay)
		}
	}
	return err
}

func (j Jobs) topics(ctx context.Context, replica *Replica, nodes []futago.FacilityID) (all []futago.Topic, _ error) {
	for i := range nodes {
		topics, err := replica.Machine.Topics(ctx, nodes[i:i+1], futago.MaxPage)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(topics, func(t futago.Topic) bool { return j.of(t.Run) == nil })...)
	}
	return all, nil
}

func (j Jobs) perform(ctx context.Context, replica *Replica, t futago.Topic) {
	r := j.of(t.Run)(ctx, replica, t)
	if _, open := replica.Machine.OpenRun(t.Run.Run); r == nil || !open || ctx.Err() != nil {
		return
	}
	if err := j.Env.Propose(ctx, replica, NewID(), &command.EndRun{Result: *r}); err != nil && ctx.Err() == nil {
		j.Env.Log.Warn("cannot commit the result of a job, retrying", "run", r.Run, "err", err)
		Sleep(ctx, 2*retryDelay)
	}
}
