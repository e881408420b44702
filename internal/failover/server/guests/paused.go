package guests

import (
	"context"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/task"
)

const (
	pausedAlert   = "guest-paused"
	alertInterval = 5 * time.Second
)

// Run raises an alert for each paused guest, until ctx is done.
func (r *Registry) Run(ctx context.Context) { r.env.Loop(ctx, "guest alerts", r.followPauses) }

func (r *Registry) followPauses(ctx context.Context, replica *task.Replica) error {
	alerts, err := replica.Alerts(ctx, r.sink, pausedAlert)
	for err == nil {
		select {
		case <-time.After(task.Beat(alertInterval)):
			err = r.alertPauses(ctx, replica, alerts)
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
	return err
}

// alertPauses ends an alert only when its guest answers again, or is removed.
func (r *Registry) alertPauses(ctx context.Context, replica *task.Replica, alerts *task.Alerts) error {
	reported := r.reported()
	if len(reported)+len(alerts.Open(pausedAlert)) == 0 {
		return nil
	}
	c, err := r.config.Get(ctx, replica)
	if err != nil {
		return err
	}
	if err := alerts.Reread(ctx, replica); err != nil {
		return err
	}
	defined := func(name string) bool { return c.guests[name].name != "" }
	for name, s := range reported {
		signal := alert.System(pausedAlert, name, alert.Warning, nil)
		signal.Node = name
		if s.State == guest.Paused && defined(name) {
			alerts.Set(signal.Saying(alertfact.GuestPaused.New(name, s.Host)))
		} else if s.State == guest.Running {
			alerts.Recover(signal.Subject, alertfact.GuestResumed.New())
		}
	}
	alerts.RetireGone(pausedAlert, alertfact.GuestRemoved.New(), defined)
	return alerts.Commit(ctx)
}
