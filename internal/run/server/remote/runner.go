// Package remote lets the leader stand in for the agent of a node that has none, over WinRM
// or SSH. Its runs take the same three log entries as an agent's: order, grant and result.
package remote

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/futago/futago/internal/failover/lb"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/filecheck"
	"github.com/futago/futago/internal/job/server/jobalerts"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/run/server/logs"
	"github.com/futago/futago/internal/task"
)

// Agent is the agent ID in the grants of runs without an agent.
const Agent = "remote"

const (
	// Further runs wait until their orders expire.
	maxRuns       = 1000
	maxRunsOnNode = 20

	scanInterval = 20 * time.Millisecond
)

// Options connect a runner to its manager.
type Options struct {
	Keys resource.Keys
	// Deliver prepares an order as for an agent.
	Deliver func(*futago.RunOrder, futago.FacilityID) error
	// File opens a part of what a granted transfer receives.
	File func(ctx context.Context, run, part string) (io.ReadCloser, error)
	// Logs keeps the whole output. It may be nil.
	Logs *logs.Store
	// Files has the file of a run's trigger checked.
	Files *filecheck.Gate
}

// Runner belongs to one leadership term.
type Runner struct {
	repairs jobalerts.RepairGate
	env     task.Env
	o       Options
	outputs sync.Map // *output by run
}

// New creates the runner of a leadership term.
func New(env task.Env, o Options) *Runner { return &Runner{env: env, o: o} }

// Run works until ctx is done. Commands in progress are left to the next leader.
func (r *Runner) Run(ctx context.Context) { r.env.Loop(ctx, "remote runs", r.serve) }

// dispatcher starts one worker for each run.
type dispatcher struct {
	*Runner
	replica *task.Replica
	journal *journal
	workers sync.WaitGroup
	done    chan string

	// These belong to serve.
	running map[string]bool
	load    map[futago.FacilityID]int
	pending map[futago.FacilityID]bool // may have new orders
	waiting map[futago.FacilityID]bool // have orders, but an agent or no credentials
	agents  enrolled
}

func (r *Runner) serve(ctx context.Context, replica *task.Replica) error {
	if err := replica.Raft.VerifyRead(ctx); err != nil {
		return err
	}
	commits := replica.Machine.Subscribe(4096)
	defer commits.Close()
	d := &dispatcher{
		Runner: r, replica: replica, journal: &journal{log: r.env.RecordLog(replica), writes: make(chan write)}, done: make(chan string),
		running: map[string]bool{}, load: map[futago.FacilityID]int{}, pending: map[futago.FacilityID]bool{}, waiting: map[futago.FacilityID]bool{},
	}
	defer d.workers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	d.workers.Go(func() { d.journal.run(ctx) })
	err, dropped := d.resume(ctx), uint64(0)
	review := time.NewTicker(2 * time.Second)
	defer review.Stop()
	for scan := time.After(0); err == nil; {
		select {
		case c := <-commits.C:
			for _, n := range c.Topics {
				d.pending[n] = true
			}
		case name := <-d.done:
			_, n := futago.CutRunName(name)
			delete(d.running, name)
			d.load[n]--
			d.pending[n] = true
		case <-review.C:
			for n := range d.waiting {
				d.pending[n] = true
			}
			clear(d.waiting)
			if dropped != commits.Dropped() {
				dropped, err = commits.Dropped(), d.resume(ctx)
			}
		case <-scan:
			scan, err = nil, d.scan(ctx)
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if scan == nil && len(d.pending) > 0 {
			scan = time.After(scanInterval)
		}
	}
	return err
}

// resume takes over the shells and the open runs in the database.
func (d *dispatcher) resume(ctx context.Context) error {
	docs, err := d.journal.log.Scan(ctx, string(sessions), record.Range{})
	if err != nil {
		return err
	}
	for _, doc := range docs {
		d.launch(ctx, doc.Name)
	}
	return d.replica.Store.EachOpenRun(ctx, func(r *futago.Run) {
		d.pending[r.Facility] = true
		if r.Agent == Agent {
			d.launch(ctx, r.Name)
		}
	})
}

func (d *dispatcher) scan(ctx context.Context) error {
	nodes, err := d.replica.Repository(ctx)
	if err != nil {
		return err
	}
	for id := range d.pending {
		if len(d.running) >= maxRuns {
			return nil
		}
		delete(d.pending, id)
		if !d.replica.Machine.HasOpenRuns(id) {
			continue
		}
		n, err := monitoring.RemoteNode(ctx, d.replica.Records(), nodes, id)
		if err != nil {
			return err
		}
		if agentless, err := d.agents.lack(ctx, d.replica, &n); err != nil {
			return err
		} else if !agentless {
			d.waiting[id] = true
			continue
		}
		topics, err := d.replica.Machine.Topics(ctx, []futago.FacilityID{id}, 5*maxRunsOnNode)
		if err != nil {
			return err
		}
		for _, t := range topics {
			switch {
			case t.Run == nil || monitoring.OrderedMonitor(t.Run) != "" || lb.StepOf(t.Run) != nil || d.load[id] >= maxRunsOnNode:
			case len(d.running) >= maxRuns:
				d.pending[id] = true
			default:
				d.launch(ctx, t.Run.Run)
			}
		}
	}
	return nil
}

func (d *dispatcher) launch(ctx context.Context, name string) {
	if d.running[name] {
		return
	}
	_, node := futago.CutRunName(name)
	d.running[name] = true
	d.load[node]++
	d.workers.Go(func() {
		d.journal.writers.Add(1)
		defer d.journal.writers.Add(-1)
		for ctx.Err() == nil {
			w := worker{Runner: d.Runner, replica: d.replica, journal: d.journal, name: name, node: node}
			if err := w.work(ctx); err != nil && ctx.Err() == nil {
				d.env.Log.Warn("remote run interrupted, retrying", "run", name, "err", err)
				task.Sleep(ctx, time.Second)
			} else if r, _ := d.replica.Machine.OpenRun(name); r.Agent != Agent {
				break
			}
		}
		select {
		case d.done <- name:
		case <-ctx.Done():
		}
	})
}
