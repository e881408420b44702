// Package tasktest simulates a cluster for the tests of leader tasks. Three hashicorp/raft
// nodes with the real store and state machine run in one testing/synctest bubble, and the
// manager that leads runs the real tasks. A simulated minute takes a fraction of a second.
//
// The links between members, the network, the checks, the disks' free space and the cluster's
// status are simulated. The test plays agents and the hosts of failover groups. Requests call the
// real [Sim.Services]. There is no HTTP API, snapshot, fencing of a manager or remote shell.
//
// A seed fixes the test's choices. It does not fix the order of goroutines or Raft's election
// timeouts, so a failure may need several runs of its seed.
package tasktest

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/migrate"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

var (
	seedCount = flag.Int("seeds", 0, "how many seeds each seeded simulation runs (default: the test's own number)")
	firstSeed = flag.Uint64("first-seed", 1, "the first seed of seeded simulations")
)

// Simulations are short-lived and small, so they trade memory for speed.
var collectLess = sync.OnceFunc(func() { debug.SetGCPercent(800) })

// Epoch is when a simulation starts, a Monday.
var Epoch = time.Date(2027, 1, 4, 0, 0, 0, 0, time.UTC)

const (
	// patience is how long Await waits, in simulated time.
	patience = 2 * time.Minute
	poll     = 100 * time.Millisecond
)

// Sim is one simulated cluster. Its methods belong to the test's goroutine.
type Sim struct {
	*replicatest.Client
	// Rand is the source of all the test's choices.
	Rand *rand.Rand

	empty []byte // see emptyDatabase

	founding sync.RWMutex // guards members against other goroutines while a restore replaces them

	members map[futago.MemberID]*member
	base    store.Applied // of the database that the members began with
	network network
	checker atomic.Pointer[CheckFunc]
	sweeper atomic.Pointer[SweepFunc]
	fencer  atomic.Pointer[FenceFunc]
	backup  atomic.Pointer[BackupFunc]
	agents  atomic.Pointer[monitoring.Agents]
	prompt  atomic.Bool // see AnnounceCommitsPromptly
	logs    logBuffer
	log     *slog.Logger

	takeover atomic.Pointer[groupdef.Takeover] // of manager a, until the log has it

	tasks     context.Context // ends before the replicas are compared
	stopTasks context.CancelFunc

	mu   sync.Mutex // guards dice
	dice *rand.Rand // for the choices of other goroutines
}

// Run runs a test on a new cluster, in which manager a leads. Afterwards it repairs all faults
// and compares the replicas. A failed test prints the members' logs.
func Run(t *testing.T, test func(*Sim)) {
	t.Helper()
	t.Parallel()
	run(t, *firstSeed, nil, upgraded(test))
}

// Seeds is Run for each of count seeds. The flags -seeds and -first-seed select others.
func Seeds(t *testing.T, count int, test func(*Sim)) {
	t.Helper()
	eachSeed(t, count, func(t *testing.T, seed uint64) { run(t, seed, nil, upgraded(test)) })
}

// RunWithFiles is Run for a test with real files. The kernel stamps those with the real time, which
// must be the simulation's past. It therefore starts a whole number of weeks after [Epoch], if need be.
func RunWithFiles(t *testing.T, test func(*Sim)) {
	t.Helper()
	t.Parallel()
	runAt(t, afterRealTime(), *firstSeed, nil, upgraded(test))
}

// SeedsWithFiles is Seeds likewise.
func SeedsWithFiles(t *testing.T, count int, test func(*Sim)) {
	t.Helper()
	eachSeed(t, count, func(t *testing.T, seed uint64) { runAt(t, afterRealTime(), seed, nil, upgraded(test)) })
}

func afterRealTime() time.Time {
	start := Epoch
	for time.Until(start) < 24*time.Hour {
		start = start.AddDate(0, 0, 7)
	}
	return start
}

// Twins is Seeds for a test that plays each seed twice, on new clusters, and compares the outcomes.
func Twins[T any](t *testing.T, count int, play func(s *Sim, disturbed bool) T, compare func(s *Sim, calm, disturbed T)) {
	t.Helper()
	eachSeed(t, count, func(t *testing.T, seed uint64) {
		var calm T
		run(t, seed, nil, upgraded(func(s *Sim) { calm = play(s, false) }))
		run(t, seed, nil, upgraded(func(s *Sim) { compare(s, calm, play(s, true)) }))
	})
}

func eachSeed(t *testing.T, count int, test func(t *testing.T, seed uint64)) {
	t.Parallel()
	if *seedCount > 0 {
		count = *seedCount
	}
	for i := range uint64(count) {
		t.Run(fmt.Sprint("seed ", *firstSeed+i), func(t *testing.T) {
			t.Parallel()
			test(t, *firstSeed+i)
		})
	}
}

// upgraded commits what the log of a new cluster begins with, and then runs the test.
func upgraded(test func(*Sim)) func(*Sim) {
	return func(s *Sim) {
		documents, err := catalog.Initial(initialFree)
		s.Must(errors.Join(err, migrate.MarkDone(&documents)))
		s.Await("the first documents", func() error { // unlike a manager's, the simulation's tasks have already started
			at, err := record.Begin(s.Context(), s.Records(), documents.Sequence)
			s.Must(err)
			documents.Step = at.Step
			return s.Propose(command.Of(entry.WriteRecords(documents)))
		})
		s.RaiseVersion()
		test(s)
	}
}

// RaiseVersion raises the cluster version to the newest, as the leader does after an upgrade.
func (s *Sim) RaiseVersion() {
	s.Must(s.Propose(command.Of(entry.RaiseVersion{To: clusterversion.Supported})))
}

func run(t *testing.T, seed uint64, database func(path string) error, test func(*Sim)) {
	runAt(t, Epoch, seed, database, test)
}

func runAt(t *testing.T, start time.Time, seed uint64, database func(path string) error, test func(*Sim)) {
	collectLess()
	empty, err := emptyDatabase()
	if err = errors.Join(err, startCodec()); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		if database == nil {
			time.Sleep(time.Until(start))
		}
		s := &Sim{Rand: rand.New(rand.NewPCG(seed, 0)), dice: rand.New(rand.NewPCG(seed, 1)), members: map[futago.MemberID]*member{}, empty: empty}
		s.log = slog.New(slog.NewTextHandler(&s.logs, nil))
		s.Client = &replicatest.Client{
			TB: t, Commit: s.commit,
			Replica: func() *task.Replica { return s.Leader().Replica },
			Now:     func() time.Time { return s.Leader().Env.Now() },
		}
		s.tasks, s.stopTasks = context.WithCancel(t.Context())
		defer s.close()
		s.found(database)
		test(s)
		s.compare()
	})
}

// Note adds a line to the log that a failed test prints.
func (s *Sim) Note(format string, args ...any) { s.log.Info(fmt.Sprintf(format, args...)) }

// Await waits until check succeeds, for at most two simulated minutes.
func (s *Sim) Await(what string, check func() error) {
	s.Helper()
	for start := time.Now(); ; time.Sleep(max(poll, time.Since(start)/10)) {
		synctest.Wait()
		err := check()
		if err == nil {
			return
		}
		if time.Since(start) > patience {
			s.Fatalf("waited %s for %s: %v", patience, what, err)
		}
	}
}

// Within returns a seeded duration below limit.
func (s *Sim) Within(limit time.Duration) time.Duration {
	return time.Duration(s.Rand.Int64N(int64(limit)))
}

// roll is Rand.IntN for any goroutine.
func (s *Sim) roll(n int) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.dice.IntN(n)
}

// commit repeats an entry until its outcome is known, as a client or a spool does.
func (s *Sim) commit(data []byte) (answer error) {
	s.Helper()
	s.Await("a commit", func() error {
		result, err := s.Leader().process.apply(s.Context(), data)
		answer = result.Err()
		return err
	})
	return answer
}

func (s *Sim) compare() {
	s.Heal()
	s.stopTasks()
	replica := func(id futago.MemberID) *task.Replica { return s.members[id].process.Load().replica }
	s.Await("the replicas to apply the same entries", func() error {
		if a, b, w := replica(A).Machine.Applied(), replica(B).Machine.Applied(), replica(W).Machine.Applied(); a.Index != b.Index || a.Index != w.Index {
			return fmt.Errorf("they are at %d, %d and %d", a.Index, b.Index, w.Index)
		}
		return nil
	})
	s.Must(replicatest.Compare(s.Context(), replica(A), replica(B)))
	s.Must(replicatest.Compare(s.Context(), replica(A), replica(W)))
}

func (s *Sim) close() {
	s.stopTasks()
	for _, m := range s.members {
		m.stop()
	}
	s.network.close()
	if s.Failed() {
		s.Logf("the simulation's log:\n%s", &s.logs.text)
	}
}

// logBuffer keeps the end of the log. The handler serialises its writers.
type logBuffer struct{ text bytes.Buffer }

func (b *logBuffer) Write(line []byte) (int, error) {
	b.text.Next(max(0, b.text.Len()-64<<10))
	return b.text.Write(line)
}
