package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/unsaferules"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/raftfsm/thirdvote"
	"github.com/futago/futago/store"
)

// Config is what a Node is made of. All fields are needed, but for Vote, KeepLog and OpenLog.
type Config struct {
	Dir     *member.Dir
	Link    *link.Link
	Timing  Timing
	Store   *store.Store
	Machine *machine.Machine
	Logger  *slog.Logger
	// Vote is the register kind of third vote; nil for the manager kind.
	Vote *VoteConfig
	// LocalStatus is what this member tells its peers beside its Raft state:
	// anything that encodes as JSON. May be nil.
	LocalStatus func() any
	// OnLeader is called when another member leads, or this one begins to
	// act: what waited for a leader may go on. It returns at once. May be nil.
	OnLeader func()
	// OnActing is called when this member begins to act as leader, and OnLost when it
	// has lost that: in turns, from one goroutine, the last time before Close returns.
	// They return at once. May be nil.
	OnActing func(Reign)
	OnLost   func(Loss)
	Now      func() time.Time
	// KeepLog is how many bytes of log stay behind a snapshot; DefaultKeepLog when 0.
	KeepLog int64
	// OpenLog opens the log in the data directory; raft-boltdb when nil.
	OpenLog func(dir string) (LogStore, error)

	// InitialDocuments returns those of a new cluster. It is called only if [Open] creates the cluster.
	InitialDocuments func() (record.Batch, error)
}

// Node is one Raft member: log, state machine, transport, forwarding to the
// leader. It runs from Open until the first failure or Close.
type Node struct {
	member  futago.MemberID
	cfg     Config
	log     *slog.Logger
	timing  Timing
	link    *link.Link
	store   *store.Store
	machine *machine.Machine

	logs      *guardedLog
	snapshots *snapshotStore
	fsm       *fsm
	transport closableTransport
	contacts  *contacts
	inbound   *inbound
	raft      *raft.Raft
	voter     *thirdvote.Voter // nil for the manager kind
	peers     map[futago.MemberID]*peer

	off struct{ VersionGate bool } // see package rulesoff

	compactMu sync.Mutex // guards compactor and the order of local batches
	compactor *forward.Compactor
	pacer     pacer
	paused    atomic.Bool // traps are refused for lack of space
	sieve     atomic.Pointer[func(*command.TrapBatch)]

	reign      atomic.Pointer[Reign] // since this member was elected
	acting     atomic.Bool           // leader, and its barrier is behind it
	since      atomic.Int64
	turns      turns
	handedOver atomic.Uint64 // the term in which this member has given up the lead
	campaigns  sync.Mutex    // held by Campaign
	reloadMu   sync.Mutex    // held by reload
	touching   chan struct{} // full while a Touch is under way

	idle    *idleTransport
	packer  packer
	pending sync.WaitGroup // answers under way
	inRaft  atomic.Int64   // entries that the library has not answered
	gate    sync.RWMutex   // guards closing
	closing bool           // nothing more is handed to the library
	closed  chan struct{}
	failure chan error // the first one; capacity 1
	failed  atomic.Bool
	stop    context.CancelFunc
	tasks   sync.WaitGroup
}

// Open starts the member. Errors are [futago.Error]s where an operator can do
// something about them.
func Open(ctx context.Context, cfg Config) (_ *Node, err error) {
	if err := cfg.Timing.Validate(); err != nil {
		return nil, err
	}
	node := cfg.Dir.Node()
	n := &Node{
		member: node.Member, cfg: cfg, log: cfg.Logger.With("component", "raft"), timing: cfg.Timing,
		link: cfg.Link, store: cfg.Store, machine: cfg.Machine,
		peers: map[futago.MemberID]*peer{}, compactor: forward.NewCompactor(forward.DefaultCompactorBytes),
		contacts: newContacts(node.Member), touching: make(chan struct{}, 1),
		closed: make(chan struct{}), failure: make(chan error, 1),
	}
	if err := errors.Join(unsaferules.Apply(&n.contacts.off, "Proof", n.log), unsaferules.Apply(&n.off, "Version", n.log)); err != nil {
		return nil, err
	}
	n.packer.submit = n.submitLocal
	n.fsm = &fsm{n: n, piece: piece{size: applyBytes / 8, least: 16 << 10, most: applyBytes, aim: applyTime}}
	for _, m := range []futago.MemberID{futago.MemberA, futago.MemberB, futago.MemberW} {
		if m != n.member {
			n.peers[m] = &peer{member: m, client: n.link.Client(m)}
		}
	}

	if cfg.OpenLog == nil {
		cfg.OpenLog = openBolt
	}
	st, err := cfg.OpenLog(cfg.Dir.Path())
	if err != nil {
		return nil, err
	}
	n.logs = &guardedLog{
		LogStore: st, recent: newRecentLogs(recentBytes), path: cfg.Dir.Path("raft.db"), fail: n.fail,
		patience: n.timing.RPCTimeout() / 2, applied: func() uint64 { return n.machine.Applied().Index },
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.teardown())
		}
	}()
	n.snapshots, err = newSnapshotStore(cfg.Dir.Path("snapshots"), n.store.Stream)
	if err != nil {
		return nil, err
	}
	// A crash between receiving a snapshot and taking it over would leave the
	// database behind what Raft takes for applied.
	if err := n.finishInstall(ctx); err != nil {
		return nil, err
	}
	if err := n.checkLog(); err != nil {
		return nil, err
	}
	if err := n.start(ctx, node); err != nil {
		return nil, err
	}
	return n, nil
}

// start makes the Raft instance and this member's background tasks.
func (n *Node) start(ctx context.Context, node member.Node) (err error) {
	rl := newRaftLogger(n.log)
	rl.absent = n.yetToJoin
	n.transport = newPaths(newWire(newRaftLayer(n.link, n.member), n.timing, rl), n.link.Paths, n.timing)
	conf := n.timing.raftConfig(n.member, n.silenceLimit())
	conf.Logger = rl
	// Raft may be in an append that waits for entries to be applied: no election does.
	n.inbound = newInbound(n.transport, n.contacts, n.logs.backlog.hurry)
	var inner closableTransport = n.inbound
	if n.cfg.Vote != nil {
		if inner, err = n.newVoter(ctx, inner); err != nil {
			return err
		}
	} else {
		n.inbound.refused = n.standInstead // a register refuses no holder
	}
	trans := n.delayWhenIdle(&outbound{inner, n.contacts, appendBytes})
	if err := n.bootstrap(node, conf, trans); err != nil {
		return err
	}
	r, err := newRaft(conf, n.fsm, n.logs, n.snapshots, trans)
	if err != nil {
		return errors.Join(fmt.Errorf("start raft: %w", err), inner.Close()) // Raft would have closed it
	}
	n.raft = r
	// The member runs on after Open's context has ended, until Close.
	run, stop := context.WithCancel(context.WithoutCancel(ctx))
	n.stop = stop
	if n.voter != nil {
		n.voter.Bind(r)
		n.tasks.Go(func() { n.report(n.voter.Run(run)) })
		n.tasks.Go(func() { n.writeWithoutPeer(run) })
	}
	if detectsHostLoss(n.timing, n.voter != nil) {
		n.tasks.Go(func() { n.detectHostLoss(run) })
	}
	if n.idle.gap != nil {
		n.tasks.Go(func() { n.boundHeartbeatGap(run, n.idle.gap) })
	}
	n.observeLeader(run)
	n.tasks.Go(func() { n.leadership(run) })
	n.tasks.Go(func() { n.followVersions(run) })
	n.tasks.Go(func() { n.compactLog(run) })
	n.tasks.Go(func() { n.report(n.serveTraps(run)) })
	n.tasks.Go(func() { n.report(n.serveRPC(run)) })
	return nil
}

// finishInstall takes over a received snapshot, if one waits.
func (n *Node) finishInstall(ctx context.Context) error {
	f, ok, err := n.snapshots.pending()
	if err != nil || !ok {
		return err
	}
	path := n.snapshots.installedPath(f)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		// Taken over before the crash; only the reference is left to be written.
		return n.snapshots.settle(f, n.machine.Applied().Index)
	}
	n.log.Info("installing the received snapshot", "index", f.Meta.Index)
	if err := n.machine.Restore(ctx, path, [32]byte(f.Sum)); err != nil {
		return fmt.Errorf("take over snapshot %s: %w", f.Meta.ID, err)
	}
	return n.snapshots.settle(f, n.machine.Applied().Index)
}

// termKey is where the library keeps its term in the stable store.
var termKey = []byte("CurrentTerm")

// checkLog refuses a log that does not reach the database's applied index with
// no snapshot in between: raft.db and state.db are then of two histories, or
// one of them was put back from a copy.
func (n *Node) checkLog() error {
	applied := n.machine.Applied().Index
	first, err := n.logs.FirstIndex()
	if err != nil {
		return err
	}
	last, err := n.logs.LastIndex()
	if err != nil {
		return err
	}
	refs, err := n.snapshots.all()
	if err != nil {
		return err
	}
	var snap, snapped uint64
	if len(refs) > 0 {
		snap, snapped = refs[0].Meta.Index, refs[0].Applied
	}
	// A snapshot that was received leaves no entries behind, but never a member
	// that has been in no term.
	term, err := n.logs.GetUint64(termKey)
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return err
	}
	switch {
	case applied > 0 && term == 0:
		return futago.Errorf(futago.CodeCorrupt, "raft.db is empty, and state.db has applied %d entries", applied).
			WithAction("put raft.db back if it was moved; else move the data directory away and rejoin")
	case applied < snapped:
		return futago.Errorf(futago.CodeCorrupt, "state.db has applied %d entries, the snapshot in snapshots/ was taken at %d", applied, snapped).
			WithAction("put state.db back if it was moved; else move the data directory away and rejoin")
	case applied > max(last, snap) && snap == 0:
		return futago.Errorf(futago.CodeCorrupt, "state.db has applied entry %d, raft.db ends at %d", applied, last).
			WithAction("one of the two files is a copy from another time: move the data directory away and rejoin")
	case first > 0 && first > max(applied, snap)+1:
		return futago.Errorf(futago.CodeCorrupt, "raft.db begins at entry %d, state.db has applied %d: entries between are missing", first, applied).
			WithAction("one of the two files is a copy from another time: move the data directory away and rejoin")
	}
	return nil
}

// fail reports the first failure, on which this member stops.
func (n *Node) fail(err error) {
	n.failed.Store(true)
	select {
	case n.failure <- err:
		n.log.Error("this member is stopping", "err", err)
	default:
	}
}

// report passes a background task's error on, unless the node is closing.
func (n *Node) report(err error) {
	if err == nil || errors.Is(err, context.Canceled) {
		return
	}
	select {
	case <-n.closed:
	default:
		n.fail(err)
	}
}

// Wait returns the failure that made this member stop, or nil once ctx ends.
// The caller closes the node in both cases.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case err := <-n.failure:
		return err
	case <-ctx.Done():
		return nil
	}
}

// Close stops the member: a leader hands over first, within a bound.
func (n *Node) Close() error {
	n.acting.Store(false)
	if n.raft != nil && n.raft.State() == raft.Leader && len(n.failure) == 0 {
		ctx, cancel := context.WithTimeout(context.Background(), n.timing.Heartbeat)
		var err error
		if n.failed.Load() { // a transfer raises the term, and the library panics if it cannot store that
			err = n.Touch(ctx)
		}
		if err == nil {
			err = n.handOver(ctx)
		}
		if err != nil && !n.yetToJoin(n.member.Peer()) {
			n.log.Info("could not transfer leadership before stopping", "err", err)
		}
		cancel()
	}
	return n.teardown()
}

// teardown releases whatever Open has made so far.
func (n *Node) teardown() error {
	if n.raft != nil {
		n.quiesce()
	}
	close(n.closed)
	if n.stop != nil {
		n.stop()
	}
	var errs []error
	if n.raft != nil {
		errs = append(errs, n.raft.Shutdown().Error())
	}
	if n.transport != nil {
		errs = append(errs, n.transport.Close())
	}
	n.tasks.Wait()
	n.pending.Wait()
	if n.voter != nil {
		errs = append(errs, n.voter.Close())
	}
	for _, p := range n.peers {
		p.client.CloseIdleConnections()
	}
	return errors.Join(append(errs, n.logs.Close())...)
}

// Leader tells which member leads, as far as this one knows.
func (n *Node) Leader() (futago.MemberID, bool) {
	_, id := n.raft.LeaderWithID()
	return futago.MemberID(id), id != ""
}

// Acting reports whether this member leads and is past its barrier.
func (n *Node) Acting() bool { return n.acting.Load() }

// Member returns this member's name.
func (n *Node) Member() futago.MemberID { return n.member }

// LogBytes is the size of the log file in bytes.
func (n *Node) LogBytes() int64 { return fileSize(filepath.Clean(n.logs.path)) }
