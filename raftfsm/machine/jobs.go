package machine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/outage"
	"github.com/futago/futago/internal/run/lifecycle"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// world is the [engine.World] of the transaction at hand. It keeps the first error.
type world struct {
	index   *node.Index
	scope   futago.FacilityID // the last one resolved: a wide job asks again in each entry
	members []*futago.Node
	tx      *store.Tx
	version clusterversion.Version
	outages func() (outage.List, error) // reads once for each entry
	err     error
}

func (w *world) keep(err error) {
	if w.err == nil {
		w.err = err
	}
}

// Nodes implements [engine.World].
func (w *world) Nodes(id futago.FacilityID) []*futago.Node {
	if id == w.scope {
		return w.members
	}
	nodes := w.index.Members(id)
	if len(nodes) > 1 {
		w.scope, w.members = id, nodes
	}
	return nodes
}

// Places implements [engine.World].
func (w *world) Places(queue string) int {
	q, _, err := w.tx.JobQueue(queue)
	w.keep(err)
	return q.Places
}

// Ended implements [engine.World].
func (w *world) Ended(unit, job futago.JobID, since time.Time) []futago.SessionJob {
	ends, err := w.tx.JobEnds(unit, job, since)
	w.keep(err)
	return ends
}

var _ batch.Archive = (*world)(nil)

// Session implements [batch.Archive].
func (w *world) Session(id string) (batch.Session, bool) {
	s, found, err := w.tx.Session(id)
	w.keep(err)
	return batch.Session{Number: s.Number, Start: s.Start, Jobs: s.Jobs, Runs: s.Runs}, found && err == nil
}

// Owes implements [batch.Debts].
func (w *world) Owes(unit futago.JobID, day string) bool {
	doc, err := w.tx.Records().Get(string(work.OwedDays), work.DayName(day, unit))
	w.keep(err)
	return doc != nil
}

// Lacks implements [batch.Debts].
func (w *world) Lacks(unit futago.JobID, day string) bool {
	has, err := w.tx.HasJobDay(unit, day, w.version >= clusterversion.V6)
	w.keep(err)
	return !has
}

// loadJobs makes an engine with all open sessions.
func (m *Machine) loadJobs(ctx context.Context) error {
	r, err := m.store.Repository(ctx)
	if err != nil {
		return err
	}
	m.world = &world{index: node.Of(r)}
	m.jobs = engine.New(m.world)
	return m.store.EachOpenSession(ctx, func(s store.Session) { m.jobs.Load(s.Start, s.Jobs, s.Runs) })
}

// overtaken refuses a change that was made from another revision than there is; from 0, any is replaced.
func overtaken(what, name string, from, now uint64) *futago.Error {
	if from == 0 || from == now {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "%s %q is at revision %d, and the change was made from revision %d", what, name, now, from).
		WithAction("read it again and repeat the change, or leave the revision out to replace what is there")
}

// units applies the entries that define jobs.
func (t *transaction) units(p command.Proposal) (refused *futago.Error, err error) {
	switch p := p.(type) {
	case *command.PutJobUnit:
		old, _, err := t.tx.JobUnit(p.Unit.ID)
		if err != nil {
			return nil, err
		}
		if refused := overtaken("unit", string(p.Unit.ID), p.Unit.Revision, old.Revision); refused != nil {
			return refused, nil
		}
		u := p.Unit
		u.Revision = old.Revision + 1
		return nil, t.tx.PutJobUnit(u)
	case *command.DeleteJobUnit:
		if refused, err := t.startedBy(func(x *futago.Trigger) bool { return x.Start.Unit == p.Unit }, fmt.Sprintf("unit %q", p.Unit)); refused != nil || err != nil {
			return refused, err
		}
		had, err := t.tx.DeleteJobUnit(p.Unit)
		if err == nil && !had {
			return futago.Errorf(futago.CodeNotFound, "unit %q does not exist", p.Unit), nil
		}
		return nil, err
	default:
		return nil, fmt.Errorf("%v defines no jobs", p.EntryType())
	}
}

// sessions applies the entries that make sessions go on.
func (t *transaction) sessions(p command.Proposal, entry uint64) (refused *futago.Error, err error) {
	d := t.director(p, entry)
	var out engine.Effects
	switch p := p.(type) {
	case *command.StartSession:
		out, refused, err = d.start(p.Session)
	case *command.OperateSession:
		op := p.Operation
		op.By = p.By
		out, refused, err = d.operate(op)
	case *command.PutJobQueue:
		if err = t.tx.PutJobQueue(p.Queue); err == nil {
			out = t.m.jobs.Advance(d.now)
		}
	case *command.DeleteJobQueue:
		had, err := t.tx.DeleteJobQueue(p.Name)
		if err != nil || !had {
			return futago.Errorf(futago.CodeNotFound, "queue %q does not exist", p.Name), err
		}
		out = t.m.jobs.Advance(d.now)
	case *command.AdvanceJobs:
		out = t.m.jobs.Advance(d.now)
	case *command.TidySessions:
		switch {
		case t.m.version >= clusterversion.V5:
			err = t.tx.FoldSessions(p.Before, p.Limit)
		case t.m.version >= clusterversion.V2:
			err = t.tx.Expiry().DeleteSessions(p.Before, p.Limit)
		default:
			err = t.tx.DeleteSessions(p.Before, p.Limit)
		}
	default:
		err = fmt.Errorf("%v is not about sessions", p.EntryType())
	}
	if err != nil {
		return nil, err
	}
	return refused, d.follow(out)
}

// director stands between the engine of jobs and the pool of runs within one entry.
type director struct {
	t    *transaction
	pool *lifecycle.Pool
	now  time.Time           // the proposer's
	ends []*futago.RunResult // of jobs, and not told to the engine yet
}

// director is the way to runs for everything that applies an entry. Its pool gives out
// ids, so an entry has one of it.
//
// Jobs go by the time of the entry and not by that of the log, which a single wrong clock
// moves on for hours: everything would be due, and then nothing.
func (t *transaction) director(p command.Proposal, entry uint64) *director {
	t.m.world.tx = t.tx
	t.m.world.version = t.m.version
	t.m.world.outages = sync.OnceValues(func() (outage.List, error) { return readOutages(t.tx) })
	d := &director{t: t, now: p.Header().At.UTC()}
	if t.pool == nil || t.pool.Entry != entry { // the parts of a pack continue one series of ids
		t.pool = &lifecycle.Pool{Table: runTable{t.tx, t}, Entry: entry}
	}
	d.pool, t.pool.Ended = t.pool, d.ended
	return d
}

func (d *director) start(s futago.JobSession) (out engine.Effects, refused *futago.Error, err error) {
	if _, used, err := d.t.tx.Session(s.ID); used || err != nil {
		return out, futago.Errorf(futago.CodeConflict, "there was a session %q before", s.ID).WithAction("repeat it: it gets another id"), err
	}
	if v := d.t.m.version; v > clusterversion.V1 { // version 1 stores no such field
		s.ClusterVersion = v
	}
	if err := d.stopHeldAttempt(&s); err != nil {
		return out, nil, err
	}
	if out, refused = d.t.m.jobs.Start(d.now, s); refused == nil {
		s.Kept = nil // they are among the effects
		err = errors.Join(d.t.tx.InsertSession(d.pool.Entry, s), d.noteStart(&s))
	}
	return out, refused, err
}

// noteStart marks the business day of a new session, and ends the wait of its arrival.
func (d *director) noteStart(s *futago.JobSession) error {
	if d.t.m.version < clusterversion.V6 {
		return nil
	}
	err := d.t.tx.MarkJobDay(s.Unit.ID, s.Day)
	if err != nil || s.Work == nil || s.Work.ID == s.ID {
		return err
	}
	return d.t.endWait(s.Work.ID)
}

func (d *director) operate(op futago.JobOperation) (out engine.Effects, refused *futago.Error, err error) {
	if !d.t.m.jobs.Has(op.Session) { // it has ended, and may go on
		s, found, err := d.t.tx.Session(op.Session)
		if err != nil {
			return out, nil, err
		}
		if found {
			d.t.m.jobs.Load(s.Start, s.Jobs, s.Runs)
		}
	}
	out, refused = d.t.m.jobs.Operate(d.now, op)
	return out, refused, nil
}

// ended notes the end of a run for the engine, if it is that of a job. Actions that are
// under way come first.
func (d *director) ended(r *futago.Run) error {
	if r.Batch.Order.Session == "" {
		return nil
	}
	res := futago.RunResult{Run: r.Name, Facility: r.Facility, End: futago.RunNotStarted}
	if r.Result != nil {
		res = *r.Result
	}
	switch r.State {
	case futago.RunStateExpired:
		res.Detail = "no agent asked for it in time"
	case futago.RunStateStopped:
		res.Detail = "it was stopped"
	case futago.RunStateIndeterminate:
		if res.End = futago.RunIndeterminate; r.Result == nil {
			res.Detail = "given up by " + r.Stop.By
		}
	default: // the agent has said all
	}
	d.ends = append(d.ends, &res)
	return nil
}

// follow stores what has changed and does what is to be done, and goes on with what comes
// of that until nothing does.
func (d *director) follow(out engine.Effects) error {
	for {
		if err := d.keep(&out); err != nil {
			return err
		}
		for _, a := range out.Actions {
			if err := d.act(a); err != nil {
				return err
			}
		}
		if len(d.ends) == 0 {
			return d.t.m.world.err
		}
		out = d.t.m.jobs.Ended(d.now, d.ends[0])
		d.ends = d.ends[1:]
	}
}

// keep stores the parts that have changed.
func (d *director) keep(out *engine.Effects) error {
	t := d.t
	t.starts = t.starts || len(out.Cleared) > 0
	for _, k := range out.Cleared {
		if err := t.tx.ClearSessionRuns(k.Session, k.Job); err != nil {
			return err
		}
	}
	for _, j := range out.Jobs {
		b := append(t.m.buf, decidedJob)
		for _, s := range []string{j.Session, string(j.Job), string(j.State), string(j.Status)} {
			b = appendBytes(b, []byte(s))
		}
		t.m.buf = binary.AppendVarint(b, int64(j.Value))
		if err := t.tx.PutSessionJob(j); err != nil {
			return err
		}
	}
	for _, r := range out.Runs {
		t.m.progress.Add(1)
		t.starts = t.starts || r.Start != nil
		if err := t.tx.PutSessionRun(r); err != nil {
			return err
		}
	}
	return nil
}

func (d *director) act(a engine.Action) error {
	d.t.m.progress.Add(1)
	switch {
	case a.Order != nil:
		return d.order(a.Order)
	case a.Stop != nil:
		// A refusal says that there is no such run, which is what was wanted.
		_, err := d.pool.Stop(a.Stop.Run, d.now, "its job", false)
		return err
	default:
		_, err := d.t.internal(d.now, futago.InternalField{Topic: "jobs"}, a.Report.Severity, a.Report.Message)
		return err
	}
}

// order orders runs. Those that cannot be ordered have ended without a start.
func (d *director) order(o *engine.Order) (err error) {
	var refused *futago.Error
	switch {
	case o.Start != nil: // this is for the leader, see Agenda
	case o.Monitor != nil:
		refused = futago.Errorf(futago.CodeNotFound, "there is no monitor %q", o.Monitor.Name)
	default:
		refused, err = d.pool.Order(futago.RunBatch{
			Name: o.Name, Order: *o.Run, StartBefore: o.StartBefore, OrderedAt: d.now, OrderedBy: "session " + o.Run.Session,
		}, o.Nodes)
	}
	if refused != nil {
		for _, n := range o.Nodes {
			d.ends = append(d.ends, &futago.RunResult{Run: o.Name + ":" + string(n), Facility: n, End: futago.RunNotStarted, Detail: refused.Message})
		}
	}
	return err
}
