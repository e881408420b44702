package expiry

import (
	"context"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

const (
	shortenedAlert    = "history-shortened"
	shortenedInterval = 30 * time.Second
)

// SizeWarnings is the leader task that warns of each size limit that shortens the policy's days.
type SizeWarnings struct {
	Env    task.Env
	Alerts alert.Sink
	// KeepRuns is as in [Runs].
	KeepRuns time.Duration
}

// Run works until ctx is done.
func (w SizeWarnings) Run(ctx context.Context) {
	w.Env.Loop(ctx, "size warnings", func(ctx context.Context, r *task.Replica) error {
		task.Sleep(ctx, shortenedInterval) // a new leader has more urgent work
		alerts, err := r.Alerts(ctx, w.Alerts, shortenedAlert)
		for err == nil && ctx.Err() == nil {
			err = w.review(ctx, r, alerts)
			task.Sleep(ctx, task.Beat(shortenedInterval))
		}
		return err
	})
}

func (w SizeWarnings) review(ctx context.Context, r *task.Replica, alerts *task.Alerts) error {
	if err := alerts.Reread(ctx, r); err != nil {
		return err
	}
	policy, _, err := Policy(ctx, r)
	if err != nil {
		return err
	}
	horizons, err := retention.ReadHorizons(ctx, r.Records())
	if err != nil {
		return err
	}
	var problems []alert.Signal
	for field, f := range horizons.Shortened(policy, w.KeepRuns, w.Env.Now()) {
		about := alert.Subject{Source: alert.FromSystem, Name: shortenedAlert, Key: field}
		problems = append(problems, alert.Signal{Subject: about, Priority: alert.Warning}.Saying(f))
	}
	alerts.Reconcile(shortenedAlert, alertfact.HistoryFits.New(), problems...)
	return alerts.Commit(ctx)
}
