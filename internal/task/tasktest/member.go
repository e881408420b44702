package tasktest

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/store"
)

// The members. W runs no task, and leads only until a manager can.
const (
	A = futago.MemberA
	B = futago.MemberB
	W = futago.MemberW
)

var all = []futago.MemberID{A, B, W}

const (
	heartbeat      = time.Second
	proposeTimeout = 10 * time.Second
	// latency is that of a message with entries, each way. Faults need time to hit a commit.
	latency = 2 * time.Millisecond
	// initialFree is the free space of each member's disk, in bytes.
	initialFree = 100 << 30
)

var (
	errLink    = errors.New("the member is not reachable")
	errUnknown = futago.Errorf(futago.CodeUnknown, "the outcome of the change is unknown")
)

// member is a host: what outlives its manager's process.
type member struct {
	sim     *Sim
	id      futago.MemberID
	path    string
	log     *raft.InmemStore
	process atomic.Pointer[process] // nil while it is down
	disk    disk
	crash   string                        // see Sim.Crash
	shown   func() (*task.Replica, error) // see Sim.RestartWith

	clock    atomic.Int64 // how far it is ahead
	cut      atomic.Bool  // from the other members
	doubtful atomic.Bool  // see Sim.Doubt
	doomed   atomic.Bool  // see Sim.PartitionInCommit
}

// process is one run of a manager. It is the task.Raft of its replica, and Raft's state machine.
type process struct {
	*member
	ctx      context.Context
	cancel   context.CancelFunc
	env      task.Env
	replica  *task.Replica
	services *Services
	raft     *raft.Raft
	link     *raft.InmemTransport
	term     atomic.Pointer[Term] // while it acts as leader
	running  sync.WaitGroup

	gate    sync.Mutex // orders requests with the end of ctx
	pending sync.WaitGroup
}

// found starts the members. With a function that writes their database, the log continues after it.
func (s *Sim) found(database func(path string) error) {
	var voters raft.Configuration
	dir := replicatest.MemoryDir(s)
	s.founding.Lock()
	for _, id := range all {
		s.members[id] = &member{sim: s, id: id, path: filepath.Join(dir, string(id)+".db"), log: raft.NewInmemStore(), disk: disk{free: initialFree}}
		voters.Servers = append(voters.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
	}
	s.founding.Unlock()
	s.base = store.Applied{}
	if database != nil {
		s.install(database)
	}
	for _, m := range s.members {
		if database == nil {
			s.Must(os.WriteFile(m.path, s.empty, 0o600))
		}
		s.Must(raft.BootstrapCluster(m.config(), m.log, m.log, raft.NewDiscardSnapshotStore(), nil, voters))
		m.start()
	}
	_, link := raft.NewInmemTransport("founder")
	link.Connect(raft.ServerAddress(A), s.members[A].process.Load().link)
	s.Must(link.TimeoutNow(raft.ServerID(A), raft.ServerAddress(A), &raft.TimeoutNowRequest{ProtocolVersion: raft.ProtocolVersionMax}, &raft.TimeoutNowResponse{}))
}

func (m *member) config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID, c.Logger = raft.ServerID(m.id), hclog.NewNullLogger()
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout, c.CommitTimeout = heartbeat, heartbeat, heartbeat, heartbeat/2
	if m.sim.prompt.Load() {
		c.CommitTimeout = heartbeat / 20
	}
	c.SnapshotThreshold, c.SnapshotInterval = 1<<62, time.Hour
	return c
}

// AnnounceCommitsPromptly restarts the managers. A standby then learns of a commit as soon as
// a real one does, instead of within a second. That makes the simulation slower.
func (s *Sim) AnnounceCommitsPromptly() {
	s.prompt.Store(true)
	s.Restart(A)
	s.Restart(B)
}

func (m *member) now() time.Time { return time.Now().Add(time.Duration(m.clock.Load())) }

// RestartWith restarts a standby, whose tasks then get their replica from shown until the next restart.
func (s *Sim) RestartWith(id futago.MemberID, shown func() (*task.Replica, error)) {
	s.members[id].shown = shown
	s.Restart(id)
}

func (m *member) start() {
	s, p := m.sim, &process{member: m}
	var err error
	p.replica, err = replicatest.Open(s.Context(), m.path)
	s.Must(err)
	p.ctx, p.cancel = context.WithCancel(s.Context())
	p.replica.Raft, p.replica.Closed = p, p.ctx.Done()
	hostClock := clock.New(m.now, func(context.Context) clock.Reading {
		if p.reaches(p.id.Peer()) == nil {
			return clock.Reading{}
		}
		return clock.Read(s.members[p.id.Peer()].now())
	})
	p.replica.Guard, m.crash = safemode.Open(m.path+"."+safemode.File, m.id, m.crash, s.log.With("member", m.id)), ""
	shown := m.shown
	m.shown = nil
	p.env = task.Env{
		Member: m.id, Log: s.log.With("member", m.id), Now: hostClock.Now, Clock: hostClock, Guard: p.replica.Guard, ProposeTimeout: proposeTimeout,
		Replica: func() (*task.Replica, error) {
			if shown != nil {
				return shown()
			}
			return p.replica, nil
		},
	}
	p.services = p.newServices()
	_, p.link = raft.NewInmemTransportWithTimeout(raft.ServerAddress(m.id), heartbeat)
	p.raft, err = raft.NewRaft(m.config(), p, m.log, m.log, raft.NewDiscardSnapshotStore(), transport{p.link, p})
	s.Must(err)
	for _, other := range s.members {
		if q := other.process.Load(); q != nil {
			p.link.Connect(raft.ServerAddress(q.id), q.link)
			q.link.Connect(raft.ServerAddress(p.id), p.link)
		}
	}
	m.process.Store(p)
	p.running.Go(p.run)
}

// stop takes effect at once for everything outside the process. The rest only cleans up.
func (m *member) stop() {
	p := m.process.Swap(nil)
	if p == nil {
		return
	}
	if err := p.env.Guard.Close(); err != nil {
		m.sim.Error(err)
	}
	p.gate.Lock()
	p.cancel()
	p.gate.Unlock()
	p.running.Wait()
	p.pending.Wait() // Raft never answers what is pending at its shutdown
	if err := errors.Join(p.raft.Shutdown().Error(), p.replica.Store.Close()); err != nil {
		m.sim.Error(err)
	}
}

// reaches returns the running process of a member, if the two are connected.
func (p *process) reaches(id futago.MemberID) *process {
	m := p.sim.members[id]
	if m == nil || p.ctx.Err() != nil || id != p.id && (p.cut.Load() || m.cut.Load()) {
		return nil
	}
	return m.process.Load()
}

// await makes a request of Raft, and waits for its answer.
func (p *process) await(ctx context.Context, request func() raft.Future) error {
	done := make(chan error, 1)
	p.gate.Lock()
	if p.ctx.Err() == nil {
		p.pending.Go(func() { done <- request().Error() })
	}
	p.gate.Unlock()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	case <-p.ctx.Done():
		return errLink
	}
}

func (p *process) apply(ctx context.Context, data []byte) (machine.Result, error) {
	var f raft.ApplyFuture
	if err := p.await(ctx, func() raft.Future { f = p.raft.Apply(data, 0); return f }); err != nil {
		return machine.Result{}, err
	}
	result, ok := f.Response().(machine.Result)
	if !ok {
		return result, errUnknown
	}
	return result, nil
}

// Propose implements task.Raft. As on a real node, it repeats the proposal at whichever member leads.
func (p *process) Propose(ctx context.Context, proposal command.Proposal) (machine.Result, error) {
	data, err := command.Encode(proposal)
	if err != nil {
		return machine.Result{}, err
	}
	if p.doomed.Load() {
		time.AfterFunc(latency/2, func() { // the entry arrives, and its acknowledgement does not
			if p.doomed.Swap(false) {
				p.cut.Store(true)
			}
		})
	}
	if p.doubtful.Load() && p.sim.roll(2) == 0 {
		p.mislay(ctx, data)
		return machine.Result{}, errUnknown
	}
	for ; ctx.Err() == nil && p.ctx.Err() == nil; task.Sleep(ctx, poll) {
		id, _ := p.Leader()
		if leader := p.reaches(id); leader != nil {
			if result, err := leader.apply(ctx, data); err == nil {
				return result, result.Err()
			}
		}
	}
	return machine.Result{}, errUnknown
}

// mislay commits an entry now, later or never.
func (p *process) mislay(ctx context.Context, data []byte) {
	switch p.sim.roll(3) {
	case 0:
		_, _ = p.apply(ctx, data)
	case 1:
		p.running.Go(func() { //nolint:contextcheck // it outlives the proposal
			task.Sleep(p.ctx, time.Duration(p.sim.roll(2000))*time.Millisecond)
			if p.sim.tasks.Err() == nil {
				_, _ = p.apply(p.ctx, data)
			}
		})
	}
}

// VerifyRead implements task.Raft.
func (p *process) VerifyRead(ctx context.Context) error { return p.await(ctx, p.raft.VerifyLeader) }

// Acting implements [task.Raft].
func (p *process) Acting() bool { return p.term.Load() != nil }

// Leader implements task.Raft.
func (p *process) Leader() (futago.MemberID, bool) {
	_, id := p.raft.LeaderWithID()
	return futago.MemberID(id), id != ""
}

// Apply implements raft.FSM. A restarted member gets the whole log again.
func (p *process) Apply(l *raft.Log) any {
	e := machine.Entry{Index: p.sim.base.Index + l.Index, Term: p.sim.base.Term + l.Term, Data: l.Data}
	if e.Index <= p.replica.Machine.Applied().Index {
		return nil
	}
	results, err := p.replica.Machine.Apply(context.Background(), []machine.Entry{e})
	if err != nil {
		p.sim.Errorf("member %s cannot apply entry %d: %v", p.id, l.Index, err)
		return nil
	}
	return results[0]
}

// Snapshot implements raft.FSM. The log is never compacted.
func (*process) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }

// Restore implements raft.FSM.
func (*process) Restore(io.ReadCloser) error { return errors.ErrUnsupported }

// transport adds partitions and latency to a link.
type transport struct {
	*raft.InmemTransport
	from *process
}

// exchange may lose the request, or only its reply.
func (t transport) exchange(to raft.ServerID, delay time.Duration, call func() error) error {
	arrives := func() bool {
		sent := t.from.reaches(futago.MemberID(to)) != nil
		time.Sleep(delay)
		return sent
	}
	if !arrives() {
		return errLink
	}
	if err := call(); err != nil || arrives() {
		return err
	}
	return errLink
}

func (t transport) AppendEntries(id raft.ServerID, to raft.ServerAddress, req *raft.AppendEntriesRequest, res *raft.AppendEntriesResponse) error {
	return t.exchange(id, latency*time.Duration(min(len(req.Entries), 1)), func() error { return t.InmemTransport.AppendEntries(id, to, req, res) })
}

func (t transport) RequestVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestVoteRequest, res *raft.RequestVoteResponse) error {
	return t.exchange(id, 0, func() error { return t.InmemTransport.RequestVote(id, to, req, res) })
}

func (t transport) RequestPreVote(id raft.ServerID, to raft.ServerAddress, req *raft.RequestPreVoteRequest, res *raft.RequestPreVoteResponse) error {
	return t.exchange(id, 0, func() error { return t.InmemTransport.RequestPreVote(id, to, req, res) })
}

func (t transport) TimeoutNow(id raft.ServerID, to raft.ServerAddress, req *raft.TimeoutNowRequest, res *raft.TimeoutNowResponse) error {
	return t.exchange(id, 0, func() error { return t.InmemTransport.TimeoutNow(id, to, req, res) })
}

func (transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}
