// Package logs keeps the whole logs of runs on both managers' disks, outside the Raft log. The leader
// passes each new log to its peer, and a manager that was away fetches those that it lacks.
package logs

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/task"
)

const (
	syncInterval = 30 * time.Second
	// arrivalTime is how long after a run's end a reader waits for its log.
	arrivalTime = 3 * time.Second
	arrivalPoll = 50 * time.Millisecond
)

// Options are what Open needs.
type Options struct {
	Env task.Env
	Dir string
	// Peer reaches the other manager, unless Alone says that it is away.
	Peer  *http.Client
	Alone func() bool
	// Single says that the cluster has no other manager.
	Single func() bool
	// Room fails if the manager cannot spare that much disk space.
	Room func(bytes int64) error
	// Agentless is the agent of the runs that a leader supervises itself.
	Agentless string
}

// Store is safe for concurrent use.
type Store struct {
	o    Options
	disk *disk
	// process tells the peer that the numbers of arrivals have begun again.
	process string
}

// Open reads the list of this manager's logs.
func Open(o Options) (*Store, error) {
	d, err := openDisk(o.Dir)
	return &Store{o: o, disk: d, process: rand.Text()}, err
}

// Receive stores the packed log of a run from its agent.
func (s *Store) Receive(ctx context.Context, run *futago.Run, size int64, packed io.Reader) error {
	k := keyOf(run)
	if err := s.store(ctx, k, size, s.masking(ctx, run, copyOf(packed, size))); err != nil {
		return err
	}
	s.share(ctx, k)
	return nil
}

// Record begins the recording of a run that this manager supervises. The caller ends it with Keep or Discard.
func (s *Store) Record() *Recording {
	dir := filepath.Join(s.o.Dir, recordingDir, rand.Text())
	_ = os.MkdirAll(filepath.Dir(dir), 0o700) // without it, the run has no log
	hasSpace := func(bytes int64) bool { return s.o.Room(bytes) == nil }
	return &Recording{runlog.NewRecorder(dir, hasSpace), s, dir}
}

// Recording is the output of a run in progress.
type Recording struct {
	*runlog.Recorder
	store *Store
	dir   string
}

// Keep stores the recording as the log of a run that has ended.
func (r *Recording) Keep(ctx context.Context, run *futago.Run) error {
	r.Close()
	k := keyOf(run)
	pack := func(w io.Writer) error { return runlog.Pack(r.dir, w) }
	if err := r.store.store(ctx, k, 0, r.store.masking(ctx, run, pack)); err != nil {
		return err
	}
	r.store.share(ctx, k)
	return nil
}

// Discard deletes the recording's own files.
func (r *Recording) Discard() {
	r.Close()
	_ = os.RemoveAll(r.dir) // the next start removes what is left
}

func copyOf(packed io.Reader, size int64) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.CopyN(w, packed, size)
		if err != nil {
			return futago.Errorf(futago.CodeUnavailable, "the log was not stored completely").WithAction("send it again").Wrap(err)
		}
		return nil
	}
}

func (s *Store) store(ctx context.Context, k key, size int64, fill func(io.Writer) error) error {
	if size < 0 || size > runlog.MaxBytes {
		return futago.Errorf(futago.CodeInvalid, "a log must state its size, and have at most %d bytes", runlog.MaxBytes)
	}
	if s.disk.has(k) {
		return nil
	}
	if err := s.o.Room(size); err != nil {
		return err
	}
	if err := s.disk.put(k, fill); err != nil {
		return err
	}
	return s.fit(ctx)
}

func (s *Store) fit(ctx context.Context) error {
	replica, err := s.o.Env.Replica()
	if err != nil {
		return err
	}
	policy, _, err := retention.Policies.Records().Get(ctx, replica.Records(), retention.PolicyName)
	if err != nil {
		return err
	}
	return s.disk.fit(policy.Runs.LogBytes())
}

// openStored returns the packed log of a run as it is stored, or why there is none.
func (s *Store) openStored(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact) {
	k := keyOf(run)
	for began := time.Now(); !s.disk.has(k) && ctx.Err() == nil; task.Sleep(ctx, arrivalPoll) {
		justEnded := s.o.Env.Now().Sub(run.EndedAt) < arrivalTime
		if !justEnded || time.Since(began) > arrivalTime {
			break
		}
	}
	f, errHere := s.disk.open(k)
	if errHere == nil {
		return f, nil
	}
	missing := errors.Is(errHere, fs.ErrNotExist)
	if missing && s.disk.deleted(k) {
		return nil, jobfact.LogDeleted.New()
	}
	errPeer := s.fetch(ctx, k)
	if errPeer == nil {
		f, errHere = s.disk.open(k)
	}
	switch {
	case errHere == nil:
		return f, nil
	case !errors.Is(errHere, fs.ErrNotExist):
		return nil, jobfact.LogDamaged.New(fact.Output(errHere.Error()))
	case s.o.Room(blockBytes) != nil:
		return nil, jobfact.LogNoSpace.New(s.o.Env.Member)
	case futago.CodeOf(errPeer) == futago.CodeUnavailable && !s.o.Single():
		return nil, jobfact.LogOnPeer.New(s.o.Env.Member.Peer())
	case s.precedesRestore(ctx, run):
		return nil, jobfact.LogNotRestored.New()
	case run.Agent == s.o.Agentless:
		return nil, jobfact.LogNotRecorded.New()
	}
	return nil, jobfact.LogNotReceived.New(run.Facility)
}

// precedesRestore reports whether a run is known to have ended before a restored backup.
func (s *Store) precedesRestore(ctx context.Context, run *futago.Run) bool {
	replica, err := s.o.Env.Replica()
	if err != nil {
		return false
	}
	gap, found, _ := lost.Gaps.Get(ctx, replica.Records(), lost.Latest) // it only chooses the explanation
	return found && gap.Restored() && !run.EndedAt.After(gap.From)
}

// Run deletes the logs of expired runs, and fetches missing ones, until ctx is done. Both managers call it.
func (s *Store) Run(ctx context.Context) {
	var seen cursor
	for task.Sleep(ctx, task.Beat(syncInterval)); ctx.Err() == nil; task.Sleep(ctx, task.Beat(syncInterval)) {
		replica, err := s.o.Env.Replica()
		if err != nil {
			continue
		}
		if err := errors.Join(s.prune(ctx, replica), s.fit(ctx)); err != nil {
			s.o.Env.Log.Warn("cannot delete old logs of runs", "err", err)
		}
		err = s.catchUp(ctx, &seen)
		peerIsAway := futago.CodeOf(err) == futago.CodeUnavailable || futago.CodeOf(err) == futago.CodeNotFound
		if err != nil && !peerIsAway {
			s.o.Env.Log.Warn("cannot copy logs of runs from the other manager", "err", err)
		}
	}
}

// prune deletes the oldest logs up to the first whose run is stored, or is ahead of the replica.
func (s *Store) prune(ctx context.Context, replica *task.Replica) error {
	for {
		k, found := s.disk.oldest()
		if !found || k.run/futago.RunsPerEntry > replica.Machine.Applied().Index {
			return nil
		}
		page, err := replica.Store.Runs(ctx, futago.RunQuery{Before: k.run + 1, Limit: 1})
		exists := len(page.Runs) > 0 && page.Runs[0].ID == k.run
		if err != nil || exists {
			return err
		}
		if err := s.disk.remove(k); err != nil {
			return err
		}
	}
}
