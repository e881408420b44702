// Package replicatest opens a real store and state machine for a test, and changes them as
// an operator or a device would. It imports no task, so that the tests inside a task's
// package can use it. Package tasktest builds a cluster from it.
package replicatest

import (
	"context"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/store"
)

// Open opens or creates a replica without Raft. The caller closes its store.
func Open(ctx context.Context, path string) (*task.Replica, error) {
	db, err := store.Open(ctx, store.Options{Path: path, Readers: 2})
	if err != nil {
		return nil, err
	}
	m, err := machine.Open(ctx, db, machine.Options{})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	r := &task.Replica{Store: db, Machine: m, Keys: Keys{}, Repository: func(context.Context) (*node.Index, error) { return m.Index(), nil }}
	r.Metrics = timeseries.NewDB(db.Samples(), catalog.Selecting(r), func(int) {})
	r.Archive = r.NewAlertIndex()
	return r, nil
}

// Compare fails unless two replicas have the same running hash and the same content.
func Compare(ctx context.Context, a, b *task.Replica) error {
	appliedA, sumA, errA := a.Store.Digest(ctx)
	appliedB, sumB, errB := b.Store.Digest(ctx)
	if err := errors.Join(errA, errB); err != nil || appliedA == appliedB && sumA == sumB {
		return err
	}
	return futago.Errorf(futago.CodeCorrupt, "the replicas differ: %+v with content %x, and %+v with content %x", appliedA, sumA, appliedB, sumB)
}

// MemoryDir returns a temporary directory, in memory where the system has such a file
// system. A store flushes once a simulated second, which on a disk takes most of a test's time.
func MemoryDir(tb testing.TB) string {
	dir, err := os.MkdirTemp("/dev/shm", "futago-test-") //nolint:usetesting // TempDir is on the disk
	if err != nil {
		return tb.TempDir()
	}
	tb.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// Keys seals secrets without encrypting them.
type Keys struct{}

// Seal implements resource.Keys.
func (Keys) Seal(plain string) (futago.Secret, error) {
	return futago.Secret(futago.SealedPrefix + hex.EncodeToString([]byte(plain))), nil
}

// Open implements resource.Keys.
func (Keys) Open(s futago.Secret) (string, error) {
	if !s.Sealed() {
		return s.Reveal(), nil
	}
	plain, err := hex.DecodeString(strings.TrimPrefix(string(s), futago.SealedPrefix))
	return string(plain), err
}

// Solo is one replica without Raft or tasks, for tests and benchmarks that call the steps of
// a task themselves. It is for one goroutine.
type Solo struct {
	*Client
	// Clock is the time of new entries. Only the test advances it.
	Clock time.Time
	// Entries is the log.
	Entries []machine.Entry

	// index and term are those of the last entry of a stored cluster.
	index, term uint64
}

// NewSolo returns an empty replica at the newest cluster version.
func NewSolo(tb testing.TB, clock time.Time) *Solo {
	return NewSoloAt(tb, clock, clusterversion.Supported)
}

// NewSoloAt is [NewSolo] at a cluster version.
func NewSoloAt(tb testing.TB, clock time.Time, v clusterversion.Version) *Solo {
	s := &Solo{Client: &Client{TB: tb}, Clock: clock}
	r := s.open()
	s.Replica, s.Now, s.Commit = func() *task.Replica { return r }, func() time.Time { return s.Clock }, s.apply
	s.Must(s.Propose(command.Of(entry.RaiseVersion{To: v})))
	return s
}

// NewSoloFrom returns the replica of a stored cluster, at its release's cluster version. It cannot be verified.
func NewSoloFrom(tb testing.TB, stored Stored) *Solo {
	s := &Solo{Client: &Client{TB: tb}}
	path := filepath.Join(MemoryDir(tb), "state.db")
	s.Must(stored.Write(path))
	r := s.openAt(path)
	last, err := r.Store.Applied(s.Context())
	s.Must(err)
	s.index, s.term, s.Clock = last.Index, last.Term, time.Unix(0, last.LogTime)
	s.Replica, s.Now, s.Commit = func() *task.Replica { return r }, func() time.Time { return s.Clock }, s.apply
	return s
}

func (s *Solo) open() *task.Replica { return s.openAt(filepath.Join(s.TempDir(), "state.db")) }

func (s *Solo) openAt(path string) *task.Replica {
	r, err := Open(s.Context(), path)
	s.Must(err)
	s.Cleanup(func() { s.Must(r.Store.Close()) })
	return r
}

func (s *Solo) apply(data []byte) error {
	s.Entries = append(s.Entries, machine.Entry{Index: s.index + uint64(len(s.Entries)+1), Term: s.term + 1, Data: data})
	results, err := s.Replica().Machine.Apply(s.Context(), s.Entries[len(s.Entries)-1:])
	s.Must(err)
	return results[0].Err()
}

// Verify replays the log in one transaction on a second replica, and compares all content.
func (s *Solo) Verify() {
	s.Helper()
	second := s.open()
	_, err := second.Machine.Apply(s.Context(), s.Entries)
	s.Must(errors.Join(err, second.Store.Check(s.Context()), Compare(s.Context(), s.Replica(), second)))
}
