package monitors

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	maxJobChecks = 500 // in flight
	// agentDelay is how long a job's check waits for an agent to fetch it.
	agentDelay = 2 * time.Minute
)

// endValues are the exit codes of Nagios plugins.
var endValues = map[alert.Priority]int{alert.OK: 0, alert.Warning: 1, alert.Critical: 2, alert.Unknown: 3}

// RunJobs performs the runs of monitor jobs until ctx is done. A run stays ordered until its
// result is committed, so the next leader repeats an interrupted one.
func (e *Engine) RunJobs(ctx context.Context) { e.env.Loop(ctx, "monitor jobs", e.serveJobs) }

func (e *Engine) serveJobs(ctx context.Context, replica *task.Replica) error {
	if !replica.AwaitRecords(ctx) {
		return nil
	}
	commits := replica.Machine.Subscribe(4096)
	defer commits.Close()
	var workers sync.WaitGroup
	defer workers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// Nodes with new orders are collected for a moment, so that other jobs cost little.
	nodes, running, done := map[futago.FacilityID]bool{}, map[string]bool{}, make(chan futago.Topic, maxJobChecks)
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
			topics, err = jobTopics(ctx, replica, slices.Collect(maps.Keys(nodes)))
			scan = nil
			clear(nodes)
			for _, t := range topics {
				if len(running) == maxJobChecks {
					nodes[t.Facility] = true
				} else if !running[t.Run.Run] {
					running[t.Run.Run] = true
					workers.Go(func() {
						e.runJob(ctx, replica, t)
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
			scan = time.After(2 * configInterval)
		}
	}
	return err
}

func jobTopics(ctx context.Context, replica *task.Replica, nodes []futago.FacilityID) (all []futago.Topic, _ error) {
	for i := range nodes {
		topics, err := replica.Machine.Topics(ctx, nodes[i:i+1], futago.MaxPage)
		if err != nil {
			return nil, err
		}
		all = append(all, slices.DeleteFunc(topics, func(t futago.Topic) bool { return monitoring.OrderedMonitor(t.Run) == "" })...)
	}
	return all, nil
}

func (e *Engine) runJob(ctx context.Context, replica *task.Replica, t futago.Topic) {
	c, err := e.current(ctx)
	if err != nil {
		return
	}
	name, r := monitoring.OrderedMonitor(t.Run), futago.RunResult{Run: t.Run.Run, Facility: t.Facility, End: futago.RunNotStarted}
	node, exists := c.nodes.Node(t.Facility)
	switch d := c.monitors[name]; {
	case d == nil:
		r.Detail = fmt.Sprintf("there is no monitor %q", name)
	case !exists:
		r.Detail = fmt.Sprintf("node %s does not exist", t.Facility)
	default:
		check, cancel := context.WithTimeout(ctx, 2*d.TimeLimit()+agentDelay)
		defer cancel()
		start := time.Now()
		s := e.once(check, c, d, &node)
		r.End, r.ExitCode, r.Stdout = futago.RunExited, endValues[s.Worst()], jobOutput(s.Items)
		r.StartedAt, r.EndedAt, r.Elapsed = s.At, e.env.Now().UTC(), futago.Duration(time.Since(start))
	}
	if _, open := replica.Machine.OpenRun(r.Run); !open || ctx.Err() != nil {
		return
	}
	if err := e.env.Propose(ctx, replica, task.NewID(), &command.EndRun{Result: r}); err != nil && ctx.Err() == nil {
		e.env.Log.Warn("cannot commit the result of a monitor job, retrying", "run", r.Run, "err", err)
		task.Sleep(ctx, sweepInterval)
	}
}

func jobOutput(items []monitoring.Verdict) futago.Output {
	var out []byte
	for _, v := range items {
		out = fmt.Appendln(out, strings.TrimSpace(fmt.Sprintln(v.Key, v.Priority, v.Measurements(), v.Message)))
	}
	return futago.Output{Size: uint64(len(out)), Tail: out[max(0, len(out)-futago.DefaultKeptOutput):]}
}
