package machine

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/lifecycle"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// Progress counts the steps of apply, so that a long entry is not mistaken for a hang.
func (m *Machine) Progress() uint64 { return m.progress.Load() }

// runs applies the entries that are about runs.
func (t *transaction) runs(p command.Proposal, entry uint64) (refused *futago.Error, err error) {
	d := t.director(p, entry)
	if e, ok := p.(*command.EndRun); ok && e.Result.Facility == "" {
		d.ends = append(d.ends, &e.Result) // a session that a job ordered, and that cannot be started
	} else if err := d.noteLateResult(p); err != nil {
		return nil, err
	} else if refused, err = change(d.pool, p); err != nil {
		return nil, err
	}
	var out engine.Effects
	if start, ok := p.(*command.StartRun); ok && refused == nil && t.m.version >= clusterversion.V8 {
		out = t.m.jobs.Began(d.now, start.Start.Run)
	}
	return refused, d.follow(out)
}

func change(pool *lifecycle.Pool, p command.Proposal) (refused *futago.Error, err error) {
	at, by := p.Header().At, p.Header().By
	switch p := p.(type) {
	case *command.OrderRuns:
		b := p.Batch
		b.OrderedAt, b.OrderedBy = at, by
		return pool.Order(b, p.Nodes)
	case *command.StartRun:
		return pool.Start(&p.Start, at)
	case *command.EndRun:
		return pool.End(&p.Result, at)
	case *command.StopRuns:
		if p.Nodes == nil {
			return pool.Stop(p.Name, at, by, p.Force)
		}
		for _, node := range *p.Nodes { // a refusal only means that the run was deleted meanwhile
			if _, err := pool.Stop(p.Name+":"+string(node), at, by, p.Force); err != nil {
				return nil, err
			}
		}
		return nil, nil
	case *command.TidyRuns:
		return nil, pool.Tidy(at, p.Before, p.Limit)
	default:
		return nil, fmt.Errorf("%v is not about runs", p.EntryType())
	}
}

// runTable is the database's, and notes what is written for the running hash and for the
// agents.
type runTable struct {
	*store.Tx
	t *transaction
}

// Run reads from the database what is not in memory.
func (r runTable) Run(name string) (run futago.Run, found bool, err error) {
	var x knownRun
	if i, changed := r.t.latest[name]; changed {
		x = r.t.changed[i]
	} else {
		x = r.t.m.runs.get(name)
	}
	if x.whole {
		return x.Run, true, nil
	}
	return r.Tx.Run(name)
}

func (r runTable) InsertRuns(first uint64, b futago.RunBatch, nodes []futago.FacilityID) error {
	t := r.t
	t.m.buf = binary.AppendUvarint(append(t.m.buf, decidedRuns), first)
	t.m.buf = binary.AppendUvarint(t.m.buf, uint64(len(nodes)))
	b.First = first
	for i, n := range nodes {
		t.changeRun(&futago.Run{ID: first + uint64(i), Name: b.RunName(n), Facility: n, State: futago.RunStateOrdered, Batch: b})
	}
	return r.Tx.InsertRuns(first, b, nodes)
}

func (r runTable) PutRun(run *futago.Run) error {
	t := r.t
	t.m.buf = binary.AppendUvarint(append(t.m.buf, decidedRun), run.ID)
	t.m.buf = appendBytes(t.m.buf, []byte(run.State))
	t.changeRun(run)
	return r.Tx.PutRun(run)
}

func (t *transaction) changeRun(r *futago.Run) {
	t.m.progress.Add(1)
	if t.latest == nil {
		t.latest = map[string]int{}
	}
	t.latest[r.Name] = len(t.changed)
	t.changed = append(t.changed, remember(r))
}

// knownRun is a run as it is in memory.
type knownRun struct {
	futago.Run
	whole bool // nothing is missing, see partly
}

// Most runs go from the order to their end within seconds, and are not read from the database for that.
// These bounds keep what is larger, or takes longer, from the memory.
const (
	maxWhole     = 10_000
	maxWholeSize = 2 << 10 // bytes of an order
)

func remember(r *futago.Run) knownRun {
	o := &r.Batch.Order
	size := len(o.Script) + len(o.Command) + len(o.StopCommand) + len(o.Task)
	for name, value := range o.Env {
		size += len(name) + len(value)
	}
	if size > maxWholeSize || r.Evidence != nil || r.State.Over() {
		return partly(r)
	}
	return knownRun{*r, true}
}

// partly keeps what decides whether a start or an end changes the run: its state and request, its
// stop, and whether there is evidence.
func partly(r *futago.Run) knownRun {
	x := knownRun{Run: futago.Run{ID: r.ID, Name: r.Name, Facility: r.Facility, State: r.State}}
	x.Request, x.Stop = r.Request, r.Stop
	if r.Evidence != nil {
		x.Evidence = &futago.RunResult{}
	}
	return x
}

// runIndex knows the runs that are not over, and for which of them there are orders, as of the
// last commit. Agents ask all the time, and mostly for nothing.
type runIndex struct {
	mu     sync.RWMutex                              // guards what follows
	open   map[futago.FacilityID]map[string]knownRun // by name
	topics map[futago.FacilityID][]openTopic         // by the runs' ids
	whole  int                                       // of the open runs
}

// openTopic is a run with an order that its agent has not acted on.
type openTopic struct {
	id   uint64
	name string
}

func (x *runIndex) load(ctx context.Context, s *store.Store) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.open, x.topics, x.whole = map[futago.FacilityID]map[string]knownRun{}, map[futago.FacilityID][]openTopic{}, 0
	return s.EachOpenRun(ctx, func(r *futago.Run) { x.put(partly(r)) }) // scripts are not read
}

func (x *runIndex) change(list []knownRun) {
	if len(list) == 0 {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, c := range list {
		x.put(c)
	}
}

// put notes a change. The caller holds mu.
func (x *runIndex) put(c knownRun) {
	open := x.open[c.Facility]
	if open[c.Name].whole {
		x.whole--
	}
	if c.State.Over() {
		if delete(open, c.Name); len(open) == 0 {
			delete(x.open, c.Facility)
		}
	} else {
		if open == nil {
			open = map[string]knownRun{}
			x.open[c.Facility] = open
		}
		if c.whole && x.whole == maxWhole {
			c = partly(&c.Run)
		}
		if c.whole {
			x.whole++
		}
		open[c.Name] = c
	}
	_, ordered := c.Topic()
	topics := x.topics[c.Facility]
	i, found := slices.BinarySearchFunc(topics, c.ID, func(t openTopic, id uint64) int { return cmp.Compare(t.id, id) })
	switch {
	case ordered && !found:
		x.topics[c.Facility] = slices.Insert(topics, i, openTopic{c.ID, c.Name})
	case !ordered && found && len(topics) == 1:
		delete(x.topics, c.Facility)
	case !ordered && found:
		x.topics[c.Facility] = slices.Delete(topics, i, i+1)
	}
}

// get returns an open run; the zero value when there is none.
func (x *runIndex) get(name string) knownRun {
	x.mu.RLock()
	defer x.mu.RUnlock()
	_, node := futago.CutRunName(name)
	return x.open[node][name]
}

// Topics returns the orders that the agents of these nodes have not acted on, the oldest of each node
// first: at most limit, and not more than [store.Store.Topics] does. They are the caller's own.
func (m *Machine) Topics(ctx context.Context, nodes []futago.FacilityID, limit int) ([]futago.Topic, error) {
	topics, unread := m.runs.orders(nodes, limit)
	if len(unread) > 0 {
		return m.store.Topics(ctx, unread)
	}
	return topics, nil
}

// orders returns the ids of all runs instead when one of them is not whole.
func (x *runIndex) orders(nodes []futago.FacilityID, limit int) (topics []futago.Topic, unread []uint64) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	var runs []uint64
	for _, n := range nodes {
		of := x.topics[n]
		for _, t := range of[:min(len(of), limit-len(runs))] {
			runs = append(runs, t.id)
			if r := x.open[n][t.name]; r.whole {
				r.Batch.Order.Env = maps.Clone(r.Batch.Order.Env)
				topic, _ := r.Topic()
				topics = append(topics, topic)
			}
		}
	}
	if len(topics) < len(runs) {
		return nil, runs
	}
	return topics, nil
}

// OpenRun returns a run that is not over, with what decides whether a start or an end changes it.
func (m *Machine) OpenRun(name string) (r futago.Run, open bool) {
	x := m.runs.get(name)
	return x.Run, x.Name != ""
}

// HasOpenRuns reports whether there are runs on a node that are not over.
func (m *Machine) HasOpenRuns(node futago.FacilityID) bool {
	m.runs.mu.RLock()
	defer m.runs.mu.RUnlock()
	return len(m.runs.open[node]) > 0
}
