package catalog

import (
	"context"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const (
	unreadableAlert = "secret-unreadable"
	keeperInterval  = 2 * time.Second
	// keeperRepeat is how soon an alert that an operator resolved is raised again.
	keeperRepeat = time.Minute
)

// SecretKeeper is the leader task that raises an alert for secrets that cannot be opened.
type SecretKeeper struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
}

// Run works until ctx is done.
func (k SecretKeeper) Run(ctx context.Context) { k.Env.Loop(ctx, "secrets", k.serve) }

func (k SecretKeeper) serve(ctx context.Context, r *task.Replica) error {
	// No change makes a secret unreadable, so the scan ends once it finds none.
	var readable bool
	var checkedAt stamp
	var checked time.Time
	for {
		at, err := stampOf(ctx, r)
		start := time.Now()
		if err == nil && !readable && (at != checkedAt || time.Since(checked) >= keeperRepeat) {
			readable, err = k.report(ctx, r)
			checkedAt, checked = at, start
		}
		if err != nil {
			return err
		}
		select {
		case <-time.After(max(keeperInterval, scanRest*min(time.Since(start), time.Second))):
		case <-r.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}

// report keeps one alert open for each kind with unreadable secrets.
func (k SecretKeeper) report(ctx context.Context, r *task.Replica) (readable bool, _ error) {
	list, err := FindUnreadable(ctx, r, k.Keys)
	if err != nil {
		return false, err
	}
	problems := make([]alert.Signal, len(list))
	for i, u := range list {
		problems[i] = alert.System(unreadableAlert, u.Kind.Plural, alert.Critical, u.finding())
	}
	alerts, err := r.Alerts(ctx, k.Alerts, unreadableAlert)
	if err != nil {
		return false, err
	}
	for _, s := range alerts.SetAll(unreadableAlert, problems) {
		alerts.Recover(s, alertfact.SecretsReadable.New(s.Key))
	}
	return len(list) == 0, alerts.Commit(ctx)
}
