// Package jobalerts is the leader task that raises the built-in alerts of jobs and triggers.
package jobalerts

import (
	"context"
	"errors"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	roundInterval = time.Second
	backlogPause  = 50 * time.Millisecond
	// sweepInterval is how often a round also checks what no event reports.
	sweepInterval = 5 * time.Second

	jobWaiting = "job-waiting"
	cursorName = "cursor"
)

// Runner raises the alerts of jobs and triggers.
type Runner struct {
	Env  task.Env
	Sink alert.Sink
	// Connected reports whether an agent serves a node. It is optional.
	Connected func(futago.FacilityID) bool
	// WatchesFiles reports whether a node has an agent that reports its files. It is optional.
	WatchesFiles func(futago.FacilityID) bool
	// Agents is asked to check the quiet agents of running jobs.
	Agents monitoring.Agents
	// Agentless returns a test for the nodes whose commands the leader runs itself.
	Agentless func(context.Context, task.Env, *node.Index) func(futago.FacilityID) bool
	// Conclude ends what a lost history has left of a piece of work that is over.
	Conclude func(ctx context.Context, replica *task.Replica, work string) error
	// Survives reports whether a process of a session still runs, although the log has given it up.
	Survives func(session string) bool
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) { r.Env.Loop(ctx, "job alerts", r.serve) }

// watch is the state of a Runner on one replica.
type watch struct {
	Runner
	replica *task.Replica
	alerts  *task.Alerts
	events  *task.Reports
	jobs    jobWatch
	records
	stuck
	doubts   doubts
	owedDays mirror[string]
	late     map[alert.Subject]lateJob
}

func (r Runner) serve(ctx context.Context, replica *task.Replica) error {
	w := &watch{Runner: r, replica: replica, late: map[alert.Subject]lateJob{}}
	if err := w.load(ctx); err != nil {
		return err
	}
	for {
		pause := roundInterval
		if w.jobs.backlog {
			pause = backlogPause
		}
		select {
		case <-time.After(pause):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if err := w.alerts.Reread(ctx, replica); err != nil {
			return err
		}
		if err := w.jobAlerts(ctx); err != nil {
			return err
		}
	}
}

func (w *watch) load(ctx context.Context) (err error) {
	w.alerts, err = w.replica.Alerts(ctx, w.Sink, jobWaiting, jobFailed, jobResult, jobLate, jobDelayed, jobNotStarted, jobUnknown)
	if err != nil {
		return err
	}
	for _, a := range w.alerts.Expiring() {
		w.noteLate(&a)
	}
	w.events, err = w.replica.Reports(ctx, task.JobReports)
	if err != nil {
		return err
	}
	if err := errors.Join(w.loadJobs(ctx), w.loadRecords(ctx), w.loadStuck(ctx), w.owedDays.load(ctx, w, work.OwedDays)); err != nil {
		return err
	}
	if err := w.retireUnheld(ctx); err != nil {
		return err
	}
	return w.submit(ctx)
}

// submit commits the pending signals together with the cursor and other documents.
func (w *watch) submit(ctx context.Context, writes ...record.Doc) error {
	if len(w.alerts.Pending())+len(writes) == 0 && !w.events.Due() {
		return nil
	}
	return w.alerts.Commit(ctx, append(writes, w.events.Cursor())...)
}
