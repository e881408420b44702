// Package enddates is the leader task that warns before something that is in use ends on its date.
package enddates

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task"
)

const (
	interval = 15 * time.Second
	// warnAhead is how long before an end its warning opens, and listAhead when the status names it.
	warnAhead = 30 * retention.Day
	listAhead = 60 * retention.Day
	maxListed = 3
)

// ending is an object that is in use, and ends on a date.
type ending struct {
	key  string
	at   time.Time
	says *futago.Fact
	// notice is how long before its end it raises a warning.
	notice time.Duration
	// urgent is how long before its end that becomes critical.
	urgent time.Duration
}

// kind is a kind of object with end dates.
type kind struct {
	alert string
	// list returns the objects that are in use, or whose end is too distant to ask. One without an end has the zero time.
	list           func(*review, context.Context) ([]ending, error)
	renewed, ended *fact.Kind
}

// dated lists the kinds. To add one, add a line.
var dated = []kind{
	{"certificate-expiry", (*review).certificates, alertfact.CertificateReplaced, alertfact.CertificateRemoved},
	{alert.CalendarExpiry, (*review).calendars, alertfact.EndDateMoved, alertfact.EndDateUnused},
	{"token-expiry", (*review).tokens, alertfact.EndDateMoved, alertfact.EndDateUnused},
}

// upcoming has one document: what the status says about the next ends.
const (
	upcoming     record.Class[[]*futago.Fact] = "next end dates"
	upcomingName string                       = "all"
)

// Next returns the next few ends, including those that have passed.
func Next(ctx context.Context, r record.Reader) ([]*futago.Fact, error) {
	list, _, err := upcoming.Get(ctx, r, upcomingName)
	return list, err
}

// Runner is the leader task.
type Runner struct {
	Env    task.Env
	Alerts alert.Sink
}

// review is the state of a Runner on one replica.
type review struct {
	replica *task.Replica
	alerts  *task.Alerts
	now     time.Time
	batch   record.Batch
	// users has the references to calendars as of a step of the configuration.
	users map[string][]resource.Link
	step  uint64
}

// Run works until ctx is done.
func (r Runner) Run(ctx context.Context) {
	var names []string
	for _, k := range dated {
		names = append(names, k.alert)
	}
	r.Env.Loop(ctx, "end dates", func(ctx context.Context, replica *task.Replica) error {
		alerts, err := replica.Alerts(ctx, r.Alerts, names...)
		v := review{replica: replica, alerts: alerts}
		for err == nil {
			revised := replica.Machine.Revised()
			task.Sleep(ctx, task.Beat(time.Second))
			v.now = r.Env.Now()
			err = v.round(ctx)
			select {
			case <-time.After(interval):
			case <-revised:
			case <-replica.Closed:
				return nil
			case <-ctx.Done():
				return nil
			}
		}
		return err
	})
}

func (v *review) round(ctx context.Context) error {
	if err := v.alerts.Reread(ctx, v.replica); err != nil {
		return err
	}
	v.batch = record.Batch{}
	var near []ending
	for _, k := range dated {
		all, err := k.list(v, ctx)
		if err != nil {
			return err
		}
		v.alerts.RetireGone(k.alert, k.ended.New(), func(key string) bool {
			return slices.ContainsFunc(all, func(e ending) bool { return e.key == key })
		})
		all = slices.DeleteFunc(all, func(e ending) bool { return !v.isNear(e.at) })
		v.alerts.Reconcile(k.alert, k.renewed.New(), v.problems(k, all)...)
		near = append(near, all...)
	}
	if err := v.storeNext(ctx, near); err != nil {
		return err
	}
	return v.alerts.Commit(ctx, v.batch.Writes...)
}

func (v *review) isNear(end time.Time) bool { return !end.IsZero() && end.Sub(v.now) <= listAhead }

func (v *review) problems(k kind, near []ending) (list []alert.Signal) {
	for _, e := range near {
		left := e.at.Sub(v.now)
		if left <= e.urgent {
			list = append(list, alert.System(k.alert, e.key, alert.Critical, e.says))
		} else if left <= e.notice {
			list = append(list, alert.System(k.alert, e.key, alert.Warning, e.says))
		}
	}
	return list
}

func (v *review) storeNext(ctx context.Context, near []ending) error {
	slices.SortStableFunc(near, func(a, b ending) int { return a.at.Compare(b.at) })
	var next []*futago.Fact
	for _, e := range near[:min(len(near), maxListed)] {
		next = append(next, e.says)
	}
	stored, err := Next(ctx, v.replica.Records())
	if err != nil || reflect.DeepEqual(next, stored) {
		return err
	}
	return upcoming.Put(&v.batch, upcomingName, next)
}
