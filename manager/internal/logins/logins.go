// Package logins has the leader tasks that watch the services through which users sign in.
package logins

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/manager/internal/task"
)

const directoryFailing, providerFailing = "directory-failing", "oidc-failing"

const (
	roundInterval = 10 * time.Second
	// directoryInterval is the time between two tests of a directory whose settings are unchanged.
	directoryInterval = 5 * time.Minute
	// rejectedInterval applies after a rejected password, so that the tests do not lock the account.
	rejectedInterval = 15 * time.Minute
)

// Runner has the tasks.
type Runner struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
}

// rounds calls round at intervals, and commits its signals.
func (r Runner) rounds(ctx context.Context, replica *task.Replica, name string, round func(*task.Alerts) error) error {
	if !replica.AwaitRecords(ctx) {
		return nil
	}
	alerts, err := replica.Alerts(ctx, r.Alerts, name)
	if err != nil {
		return err
	}
	for {
		select {
		case <-time.After(task.Beat(roundInterval)):
		case <-replica.Closed:
			return nil
		case <-ctx.Done():
			return nil
		}
		if err := alerts.Reread(ctx, replica); err != nil {
			return err
		}
		if err := round(alerts); err != nil {
			return err
		}
		if err := alerts.Commit(ctx); err != nil {
			return err
		}
	}
}

// Directories tests each directory, and keeps an alert open while one fails.
func (r Runner) Directories(ctx context.Context) {
	r.Env.Loop(ctx, "directories", func(ctx context.Context, replica *task.Replica) error {
		due := map[string]time.Time{} // by the revision of a directory
		return r.rounds(ctx, replica, directoryFailing, func(alerts *task.Alerts) error {
			all, err := access.Directories.All(ctx, replica.Records())
			if err != nil {
				return err
			}
			next := map[string]time.Time{}
			for _, d := range all {
				revision := d.Revision()
				next[revision] = due[revision]
				if time.Now().After(next[revision]) {
					wait := r.testDirectory(ctx, d, alerts)
					next[revision] = time.Now().Add(wait)
				}
			}
			due = next
			alerts.RetireGone(directoryFailing, alertfact.DirectoryRemoved.New(), func(name string) bool {
				return slices.ContainsFunc(all, func(d access.Directory) bool { return d.Name == name })
			})
			return ctx.Err()
		})
	})
}

// testDirectory returns the time until the next test.
func (r Runner) testDirectory(ctx context.Context, d access.Directory, alerts *task.Alerts) time.Duration {
	var h access.Health
	h.Failure = resource.Open(&d, r.Keys)
	if h.Failure == nil {
		h = d.Health(ctx)
	}
	s := alert.System(directoryFailing, d.Name, alert.Warning, nil)
	switch {
	case h.Rejected:
		alerts.Update(s.Saying(alertfact.DirectoryRejects.New(d.Name, d.BindDN)))
		return rejectedInterval
	case h.Failure != nil:
		alerts.Update(s.Saying(alertfact.DirectoryUnavailable.New(d.Name, fact.Output(h.Failure.Error()))))
	case h.SkippedGroup != "":
		alerts.Update(s.Saying(alertfact.DirectoryGroupSkipped.New(d.Name, h.SkippedGroup)))
	default:
		alerts.Recover(s.Subject, alertfact.DirectoryWorks.New())
	}
	return directoryInterval
}

// Sessions ends the single sign-on sessions that have expired, or that the provider no longer
// confirms. It keeps an alert open while the provider does not answer.
func (r Runner) Sessions(ctx context.Context) {
	r.Env.Loop(ctx, "single sign-on", func(ctx context.Context, replica *task.Replica) error {
		log := r.Env.RecordLog(replica)
		reviewer := sso.Reviewer{Service: sso.Service{
			Records: log, Keys: r.Keys, Now: r.Env.Now,
			Write: func(ctx context.Context, fill func(*record.Batch) error) error { return sso.Write(ctx, log, fill) },
		}}
		return r.rounds(ctx, replica, providerFailing, func(alerts *task.Alerts) error {
			review, err := reviewer.Round(ctx, r.Env.Expiry())
			s := alert.System(providerFailing, "", alert.Warning, nil)
			switch {
			case err != nil:
			case review.Failure != "":
				alerts.Update(s.Saying(alertfact.ProviderUnavailable.New(fact.Output(review.Failure))))
			case review.Answered > 0:
				alerts.Recover(s.Subject, alertfact.ProviderWorks.New())
			case review.Sessions == 0:
				alerts.Retire(s.Subject, alertfact.ProviderUnused.New())
			}
			return err
		})
	})
}
