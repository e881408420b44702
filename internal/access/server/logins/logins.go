// Package logins has the leader tasks that watch the services through which users sign in.
package logins

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/host/peer"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/task"
)

const directoryFailing, providerFailing = "directory-failing", "oidc-failing"

const (
	roundInterval = 10 * time.Second
	// directoryInterval is the time between two tests of a directory whose settings are unchanged.
	directoryInterval   = 5 * time.Minute
	unreachableInterval = time.Minute
	// rejectedInterval applies after a rejected password, so that the tests do not lock the account.
	rejectedInterval = 15 * time.Minute
)

// Runner has the tasks.
type Runner struct {
	Env    task.Env
	Keys   resource.Keys
	Alerts alert.Sink
	// Dial, if set, replaces the network.
	Dial peer.DialFunc
	// Audit, if set, adds an entry to the audit trail.
	Audit func(access.Entry)
}

// rounds calls round at intervals, and commits its signals.
func (r Runner) rounds(ctx context.Context, replica *task.Replica, name string, round func(*task.Alerts) error) error {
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
	r.Env.Loop(peer.WithDial(ctx, r.Dial), "directories", func(ctx context.Context, replica *task.Replica) error {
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
			return access.ForgetMembers(ctx, r.Env.RecordLog(replica), r.Env.Expiry())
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
		return unreachableInterval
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
	r.Env.Loop(peer.WithDial(ctx, r.Dial), "single sign-on", func(ctx context.Context, replica *task.Replica) error {
		log := r.Env.RecordLog(replica)
		reviewer := sso.Reviewer{
			Records: log, Keys: r.Keys, Now: r.Env.Now,
			Write: func(ctx context.Context, fill func(*record.Batch) error) error { return sso.Write(ctx, log, fill) },
		}
		reviewer.Ended = r.auditEnd
		var test providerTest
		return r.rounds(ctx, replica, providerFailing, func(alerts *task.Alerts) error {
			review, err := reviewer.Round(ctx, r.Env.Expiry())
			if err != nil {
				return err
			}
			p, err := reviewer.Provider(ctx)
			if err != nil {
				return err
			}
			tested := p != nil && !p.SkipTest
			if tested {
				test.repeat(ctx, *p, r.Keys)
			}
			s := alert.System(providerFailing, "", alert.Warning, nil)
			switch {
			case tested && test.outcome == peer.CredentialRefused:
				alerts.Update(s.Saying(alertfact.ProviderRefusesClient.New(p.ClientID, fact.Output(test.cause))))
			case tested && test.outcome != peer.Works:
				alerts.Update(s.Saying(alertfact.ProviderUnavailable.New(fact.Output(test.cause))))
			case review.Failure != "":
				alerts.Update(s.Saying(alertfact.ProviderUnavailable.New(fact.Output(review.Failure))))
			case tested || review.Answered > 0:
				alerts.Recover(s.Subject, alertfact.ProviderWorks.New())
			case review.Sessions == 0:
				alerts.Retire(s.Subject, alertfact.ProviderUnused.New())
			}
			return ctx.Err()
		})
	})
}

func (r Runner) auditEnd(user, reason string) {
	if r.Audit != nil {
		r.Audit(access.Entry{At: r.Env.Now().UTC(), Who: user, Request: "session review", Outcome: access.Refused, Detail: reason})
	}
}

// providerTest is the last test of the provider, which finds an expired secret while nobody is signed in.
type providerTest struct {
	settings sso.Provider
	at       time.Time
	outcome  peer.Outcome
	cause    string
}

// repeat tests again if that is due, or the settings have changed.
func (t *providerTest) repeat(ctx context.Context, p sso.Provider, keys resource.Keys) {
	if time.Since(t.at) < directoryInterval && reflect.DeepEqual(p, t.settings) {
		return
	}
	*t = providerTest{settings: p, at: time.Now()}
	if err := resource.Open(&p, keys); err != nil {
		t.outcome = peer.Silent
		t.cause = err.Error()
		return
	}
	t.outcome, t.cause = p.Health(ctx)
}
