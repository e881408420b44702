// Package migrate is the leader task that converts the records of earlier releases.
// The other tasks and the services read only today's form.
package migrate

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const (
	failedAlert = "migration-failed"
	sequence    = "migration"

	// attempts is how often a step is tried at once, while other writes or the log get in its way.
	attempts     = 10
	attemptPause = 100 * time.Millisecond
	// retryInterval is the time before a failed step is tried again.
	retryInterval = time.Minute
	// versionPoll is how often the task looks whether the cluster version has been raised.
	versionPoll = 200 * time.Millisecond
)

// MarkDone adds to the first batch of a new cluster that it has nothing to convert.
func MarkDone(b *record.Batch) error {
	for _, step := range Steps {
		if err := record.Migrations.Put(b, step.Name, true); err != nil {
			return err
		}
	}
	return nil
}

// Runner runs the steps that are not done.
type Runner struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
	Steps  []task.Migration
}

// Prepare tries each step that the other tasks rely on, and returns. [Runner.Run] repeats one that fails.
func (m Runner) Prepare(ctx context.Context) {
	ctx, finish := context.WithCancel(ctx)
	defer finish()
	m.Env.Loop(ctx, "migration", func(ctx context.Context, r *task.Replica) error {
		defer finish()
		m.runUpTo(ctx, r, clusterversion.Floor)
		return nil
	})
}

// Run works until ctx is done. It runs each step once the cluster has its version.
func (m Runner) Run(ctx context.Context) { m.Env.Loop(ctx, "migration", m.serve) }

func (m Runner) serve(ctx context.Context, r *task.Replica) error {
	alerts, err := r.Alerts(ctx, m.Alerts, failedAlert)
	if err != nil {
		return err
	}
	version := r.Machine.Version()
	failures := m.runUpTo(ctx, r, version)
	if ctx.Err() != nil {
		return nil //nolint:nilerr // the next leader continues
	}
	alerts.Reconcile(failedAlert, clusterfact.Migrated.New(), failures...)
	if err := alerts.Commit(ctx); err != nil {
		return err
	}
	var retry <-chan time.Time
	if len(failures) > 0 {
		retry = time.After(retryInterval)
	}
	for r.Machine.Version() == version {
		var poll <-chan time.Time
		if version < clusterversion.Supported {
			poll = time.After(versionPoll)
		}
		select {
		case <-poll:
		case <-retry:
			return nil
		case <-r.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
	return nil
}

// runUpTo runs the steps that need at most a version. It returns an alert for each that fails.
func (m Runner) runUpTo(ctx context.Context, r *task.Replica, version clusterversion.Version) (failures []alert.Signal) {
	for _, step := range m.Steps {
		if step.Version > version {
			continue
		}
		err := m.attempt(ctx, r, step)
		if err == nil || ctx.Err() != nil {
			continue
		}
		m.Env.Log.Error("a migration has failed", "step", step.Name, "err", err)
		subject := alert.Subject{Source: alert.FromSystem, Name: failedAlert, Key: step.Name}
		failure := alert.Signal{Subject: subject, Priority: alert.Critical}
		failures = append(failures, failure.Saying(clusterfact.MigrationFailed.New(step.Name, fact.Of(err))))
	}
	return failures
}

// passing are the errors that say nothing about a step.
var passing = []futago.Code{futago.CodeConflict, futago.CodeUnavailable, futago.CodeUnknown}

// attempt runs a step unless it is done. A conflict over its mark does not repeat the step.
func (m Runner) attempt(ctx context.Context, r *task.Replica, step task.Migration) error {
	log := m.Env.RecordLog(r)
	done, err := record.Migrated(ctx, log, step.Name)
	if err != nil || done {
		return err
	}
	err = m.persist(ctx, func() error { return step.Run(ctx, task.Migrating{Env: m.Env, Replica: r, Keys: m.Keys}) })
	if err != nil || r.Machine.Version() < step.Until {
		return err
	}
	return m.persist(ctx, func() error { return markDone(ctx, log, step.Name) })
}

// persist repeats f after a passing error.
func (m Runner) persist(ctx context.Context, f func() error) (err error) {
	for range attempts {
		err = m.Env.Guard.Recover("migration", f)
		if !slices.Contains(passing, futago.CodeOf(err)) {
			break
		}
		task.Sleep(ctx, attemptPause)
	}
	return err
}

func markDone(ctx context.Context, log record.Log, step string) error {
	b, err := record.Begin(ctx, log, sequence)
	if err != nil {
		return err
	}
	if err := record.Migrations.Put(&b, step, true); err != nil {
		return err
	}
	return log.Write(ctx, b)
}
