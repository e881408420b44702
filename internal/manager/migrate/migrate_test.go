package migrate_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/manager/migrate"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// counted is a step that counts its runs.
type counted struct {
	runs   atomic.Int32
	broken atomic.Bool
}

func (c *counted) step(name string, v clusterversion.Version) task.Migration {
	return task.Migration{Name: name, Version: v, Run: func(context.Context, task.Migrating) error {
		c.runs.Add(1)
		if c.broken.Load() {
			return errors.New("a record is unreadable")
		}
		return nil
	}}
}

// start runs the steps on the leader, as a new term does, until the test ends or stop is called.
func start(s *tasktest.Sim, steps ...task.Migration) (stop func()) {
	leader := s.Leader()
	runner := migrate.Runner{Env: leader.Env, Alerts: leader.Alerts, Steps: steps}
	ctx, cancel := context.WithCancel(s.Context())
	runner.Prepare(ctx)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		runner.Run(ctx)
	}()
	return func() {
		cancel()
		<-ended
	}
}

func isDone(s *tasktest.Sim, step string) bool {
	done, err := record.Migrated(s.Context(), s.Records(), step)
	s.Must(err)
	return done
}

func TestSimStepsRunOnceAtTheirVersion(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV8, func(s *tasktest.Sim) {
		var old, next counted
		steps := []task.Migration{old.step("old", clusterversion.Floor), next.step("next", clusterversion.Supported)}
		stop := start(s, steps...)
		if !isDone(s, "old") {
			s.Error("the other tasks would start before the old step is done")
		}
		time.Sleep(5 * time.Second)
		if next.runs.Load() != 0 {
			s.Error("a step has run before its version")
		}
		s.RaiseVersion()
		time.Sleep(time.Second)
		stop()
		s.Transfer()
		defer start(s, steps...)()
		time.Sleep(time.Second)
		if old.runs.Load() != 1 || next.runs.Load() != 1 || !isDone(s, "next") {
			s.Errorf("the steps have run %d and %d times, want once", old.runs.Load(), next.runs.Load())
		}
	})
}

func TestSimFailedStepHoldsBackOnlyItself(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		var first, second counted
		first.broken.Store(true)
		defer start(s, first.step("first", clusterversion.Floor), second.step("second", clusterversion.Floor))()
		ops.Await("migration-failed", alert.Critical)
		if isDone(s, "first") || !isDone(s, "second") {
			s.Errorf("done: first %t, second %t", isDone(s, "first"), isDone(s, "second"))
		}
		first.broken.Store(false)
		time.Sleep(time.Minute)
		ops.Await("migration-failed", alert.OK)
		if !isDone(s, "first") {
			s.Error("the repaired step is not done")
		}
	})
}

func TestSimEveryStoredClusterIsMigrated(t *testing.T) {
	for _, stored := range []replicatest.Stored{
		replicatest.StoredV3, replicatest.StoredV4, replicatest.StoredV5, replicatest.StoredV6, replicatest.StoredV7, replicatest.StoredV8,
	} {
		t.Run(string(stored), func(t *testing.T) {
			tasktest.RunStoredFrom(t, stored, func(s *tasktest.Sim) {
				s.RaiseVersion()
				time.Sleep(5 * time.Second)
				for _, step := range migrate.Steps {
					if !isDone(s, step.Name) {
						s.Errorf("step %q is not done", step.Name)
					}
				}
			})
		})
	}
}
