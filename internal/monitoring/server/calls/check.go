package calls

import (
	"context"
	"time"

	"github.com/futago/futago/internal/cluster/server/outages"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	// setupTime is how long a new monitor may lack its URL without an alert.
	setupTime = 10 * time.Minute

	uptimes    record.Class[uptime] = "call uptime"
	uptimeName string               = "cluster"
)

// uptime is written while there is a URL. An outage begins with the last entry in the log, so that
// of an idle cluster would otherwise extend a call's grace by far too much.
type uptime struct {
	Beat time.Time `json:"beat"`
}

func beat(ctx context.Context, r record.Reader, b *record.Batch, now time.Time) error {
	some, err := logs.Scan(ctx, r, record.Range{Limit: 1})
	if err != nil {
		return err
	}
	if len(some) > 0 {
		return uptimes.Put(b, uptimeName, uptime{Beat: now})
	}
	_, found, err := uptimes.Get(ctx, r, uptimeName)
	if found {
		uptimes.Delete(b, uptimeName)
	}
	return err
}

// Checker judges the calls of a monitor on a node.
func Checker(env task.Env, watch *outages.Watch, c *monitoring.Call, monitor string, node futago.FacilityID) monitoring.Checker {
	began := time.Now()
	return func(ctx context.Context) monitoring.Result {
		expected, err := expectation(ctx, env, *c)
		if err != nil {
			return monitoring.Constant(err)(ctx)
		}
		replica, err := env.Replica()
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		now := env.Now().UTC()
		unavailable, err := watch.List(ctx, replica)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		losses, err := work.ReadLosses(ctx, replica.Records())
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		l, found, err := logs.Get(ctx, replica.Records(), nameOf(monitor, node))
		switch {
		case err != nil:
			return monitoring.Unknown(err.Error())
		case found:
			return monitoring.Result{expected.JudgeAfterLoss(&l, unavailable, losses.Periods(), now)}
		case time.Since(began) < setupTime:
			return monitoring.Result{monitoring.CallItem(monitoring.Pending, jobfact.CallUnissued.New(monitor))}
		}
		return monitoring.Result{monitoring.CallItem(monitoring.NoData, jobfact.CallUnissued.New(monitor))}
	}
}

// expectation returns when a monitor's calls are due, in the site's time zone unless it names one.
func expectation(ctx context.Context, env task.Env, c monitoring.Call) (none monitoring.Expectation, _ error) {
	replica, err := env.Replica()
	if err != nil {
		return none, err
	}
	site, err := replica.Zone(ctx)
	if err != nil {
		return none, err
	}
	c.TimeZone = site.Or(c.TimeZone)
	return c.Expectation()
}
