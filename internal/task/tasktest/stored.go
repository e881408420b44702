package tasktest

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/store"
)

// RunStored is [RunStoredFrom] with the oldest stored cluster.
func RunStored(t *testing.T, test func(*Sim)) {
	t.Helper()
	RunStoredFrom(t, replicatest.StoredV3, test)
}

// RunStoredFrom is [Run] on the cluster of a release, a moment after it was stored.
// It stays at [clusterversion.Floor], as beside a manager of that release, until [Sim.RaiseVersion].
// Call s.Channel("ops") first, to receive what its route sends.
func RunStoredFrom(t *testing.T, stored replicatest.Stored, test func(*Sim)) {
	t.Helper()
	t.Parallel()
	run(t, *firstSeed, stored.Write, test)
}

// install gives each member a database, and lets the clock reach the time of its last entry.
func (s *Sim) install(database func(path string) error) {
	for _, m := range s.members {
		s.Must(database(m.path))
	}
	db, err := store.Open(s.Context(), store.Options{Path: s.members[A].path})
	s.Must(err)
	s.base, err = db.Applied(s.Context())
	s.Must(errors.Join(err, db.Close()))
	time.Sleep(time.Until(time.Unix(0, s.base.LogTime).Add(time.Second)))
}

// Backup returns a copy of the leader's database.
func (s *Sim) Backup() []byte {
	s.Helper()
	path := filepath.Join(filepath.Dir(s.members[A].path), "backup.db")
	_ = os.Remove(path) // an earlier one
	_, err := s.Replica().Store.Backup(s.Context(), path)
	s.Must(err)
	data, err := os.ReadFile(path)
	s.Must(err)
	return data
}

// Seize loses the leader, and after a time forces a takeover by a manager that has only an old copy
// of the database. The other members rejoin it.
func (s *Sim) Seize(old []byte, after time.Duration, t groupdef.Takeover) {
	s.Helper()
	s.Note("force a takeover")
	for _, m := range s.members {
		m.stop()
	}
	time.Sleep(after)
	t.At = time.Now().UTC()
	s.takeover.Store(&t)
	s.found(func(path string) error { return os.WriteFile(path, old, 0o600) })
}

// Restore loses all members, and after a time founds a new cluster on a backup.
func (s *Sim) Restore(backup []byte, after time.Duration) {
	s.Helper()
	s.Note("restore a backup")
	for _, m := range s.members {
		m.stop()
	}
	time.Sleep(after)
	s.found(func(path string) error {
		err := os.WriteFile(path, backup, 0o600)
		if err == nil {
			_, err = store.Adopt(s.Context(), store.Options{Path: path, ClusterID: ClusterName}, nil)
		}
		return err
	})
}

// emptyDatabase returns the file of a new store. Copying it is cheaper than creating the schema for each member.
var emptyDatabase = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "futago-test-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path := filepath.Join(dir, "empty.db")
	db, err := store.Open(context.Background(), store.Options{Path: path})
	if err != nil {
		return nil, err
	}
	if err := db.Close(); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
})

// startCodec uses the shared codec of batches outside any bubble. Its channels would belong to the first one.
var startCodec = sync.OnceValue(func() error {
	_, err := timeseries.DecodeBatch(nil, timeseries.CompressBatch(make([]timeseries.Sample, 1000)))
	return err
})
