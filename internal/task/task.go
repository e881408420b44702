// Package task is what a manager's background tasks share: access to the current
// replica, proposals in the manager's own name, and a retry loop.
package task

import (
	"context"
	"crypto/rand"
	"log/slog"
	"sync"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/beat"
	"github.com/futago/futago/internal/manager/clock"
	"github.com/futago/futago/internal/manager/safemode"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/store"
	"github.com/futago/futago/store/search"
)

const (
	// MinWait is the polling interval while a new leader's replica is still opening.
	MinWait = 5 * time.Millisecond
	// MaxWait limits a wait for a wall-clock time, because the clock may be changed.
	MaxWait = 10 * time.Second

	retryDelay = time.Second
	// memberWait is MinWait for the tasks of every member, which may be stopped for days.
	memberWait = 100 * time.Millisecond
)

// Raft is what tasks use of a raftfsm.Node, which documents the methods.
type Raft interface {
	Propose(context.Context, command.Proposal) (machine.Result, error)
	VerifyRead(context.Context) error
	Leader() (futago.MemberID, bool)
	// Acting reports whether this member leads, and has applied all that earlier leaders committed.
	Acting() bool
}

// Replica is a manager's database and Raft node, from one start of Raft until it stops.
// The pointer identifies the replica: a restart creates a new one.
type Replica struct {
	Store   *store.Store
	Machine *machine.Machine
	Raft    Raft
	Metrics *timeseries.DB
	Archive *alert.ArchiveIndex
	// Keys open the secrets in it.
	Keys resource.Keys
	// Search is nil in tests.
	Search *search.Index
	// Closed is closed when the manager stops using the replica.
	Closed <-chan struct{}
	// Guard is the manager's safe mode, for views. It may be nil.
	Guard *safemode.Guard
	// Repository returns the nodes and scopes as of the last commit.
	Repository func(context.Context) (*node.Index, error)

	shared sync.Map // the value of each [Shared]
}

// NewAlertIndex returns a value for Archive.
func (r *Replica) NewAlertIndex() *alert.ArchiveIndex {
	return &alert.ArchiveIndex{
		LiveRevision: func() uint64 { return r.Machine.Revision(string(alert.Live)) },
		LiveChanges:  func(since uint64) ([]string, uint64, bool) { return r.Machine.WrittenSince(string(alert.Live), since) },
	}
}

// Env is a task's view of the manager that runs it.
type Env struct {
	Member         futago.MemberID
	Log            *slog.Logger
	Now            func() time.Time
	ProposeTimeout time.Duration
	// Replica returns the current replica, or the reason why there is none.
	Replica func() (*Replica, error)
	// Clock is the source of Now. It and Guard may be nil in tests.
	Clock *clock.Clock
	Guard *safemode.Guard
	// Memory returns that of the smaller manager, in bytes. It may be nil in tests.
	Memory func() int64
	// QuorumAdvice says why this manager has no quorum, or returns nil. It may be nil in tests.
	QuorumAdvice func(context.Context) *futago.Fact
}

// Propose commits p in this manager's name. Repeating an ID has no further effect.
func (e Env) Propose(ctx context.Context, r *Replica, id command.ID, p command.Proposal) error {
	return e.ProposeAs(ctx, r, string(e.Member), id, p)
}

// ProposeAs is [Env.Propose] for a change that a user has left to the leader.
func (e Env) ProposeAs(ctx context.Context, r *Replica, user string, id command.ID, p command.Proposal) error {
	h := p.Header()
	h.ID, h.At, h.By = id, e.Now().UTC(), user
	ctx, cancel := context.WithTimeout(ctx, e.ProposeTimeout)
	defer cancel()
	_, err := r.Raft.Propose(ctx, p)
	return err
}

// Loop calls work with the current replica repeatedly, until ctx is done. An error or panic is
// logged and delays the next call. Otherwise work itself must block while it is idle.
func (e Env) Loop(ctx context.Context, name string, work func(context.Context, *Replica) error) {
	e.loop(ctx, name, MinWait, work)
}

// loop is Loop with the interval at which it polls for a replica.
func (e Env) loop(ctx context.Context, name string, poll time.Duration, work func(context.Context, *Replica) error) {
	for ctx.Err() == nil {
		r, err := e.Replica()
		if err != nil {
			Sleep(ctx, poll)
			continue
		}
		if err := e.Guard.Recover(name, func() error { return work(ctx, r) }); err != nil && ctx.Err() == nil {
			e.Log.Warn("task failed, retrying", "task", name, "err", err)
			Sleep(ctx, retryDelay)
		}
	}
}

// Mutex is a lock that may be held during a commit. A simulation's clock stands still while
// a goroutine waits for a sync.Mutex, so the commit would never end.
type Mutex chan struct{}

// NewMutex returns an unlocked Mutex.
func NewMutex() Mutex { return make(Mutex, 1) }

// Lock waits for the lock.
func (m Mutex) Lock() { m <- struct{}{} }

// Await is Lock for a caller that may give up.
func (m Mutex) Await(ctx context.Context) error {
	select {
	case m <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Unlock releases the lock.
func (m Mutex) Unlock() { <-m }

// NewID returns a random proposal ID.
func NewID() (id command.ID) {
	_, _ = rand.Read(id[:]) // never fails
	return id
}

// Sleep waits for d or until ctx is done.
func Sleep(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// AwaitApplied waits until m has applied an entry of the log, or until ctx is done.
func AwaitApplied(ctx context.Context, m *machine.Machine, index uint64) {
	for m.Applied().Index < index && ctx.Err() == nil {
		Sleep(ctx, 2*time.Millisecond)
	}
}

// Beat returns the time until the next round of a periodic check. See package beat.
func Beat(interval time.Duration) time.Duration { return beat.Until(interval) }
