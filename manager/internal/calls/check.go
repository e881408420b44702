package calls

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/manager/internal/task"
)

const (
	// shortestOutage is the least time between two beats that counts as time without a leader.
	shortestOutage = 3 * monitoring.CallBeat
	maxOutages     = 20
	// setupTime is how long a new monitor may lack its URL without an alert.
	setupTime = 10 * time.Minute

	uptimes    record.Class[uptime] = "call uptime"
	uptimeName string               = "cluster"
)

// uptime says when calls could be taken. It is kept while there is a URL.
type uptime struct {
	Beat    time.Time       `json:"beat"`
	Outages []futago.Period `json:"outages,omitempty"`
}

// uptimeAt returns the stored uptime as a beat at this time leaves it.
func uptimeAt(ctx context.Context, r record.Reader, now time.Time) (_ uptime, found bool, _ error) {
	u, found, err := uptimes.Get(ctx, r, uptimeName)
	if found && now.Sub(u.Beat) > shortestOutage {
		u.Outages = append(u.Outages[max(0, len(u.Outages)+1-maxOutages):], futago.Period{From: u.Beat, Until: now})
	}
	u.Beat = now
	return u, found, err
}

func beat(ctx context.Context, r record.Reader, b *record.Batch, now time.Time) error {
	some, err := logs.Scan(ctx, r, record.Range{Limit: 1})
	if err != nil {
		return err
	}
	u, found, err := uptimeAt(ctx, r, now)
	switch {
	case err != nil:
	case len(some) > 0:
		err = uptimes.Put(b, uptimeName, u)
	case found:
		uptimes.Delete(b, uptimeName)
	}
	return err
}

// Checker judges the calls of a monitor on a node.
func Checker(env task.Env, c *monitoring.Call, monitor string, node futago.FacilityID) monitoring.Checker {
	expected, err := c.Expectation()
	if err != nil {
		return monitoring.Constant(err)
	}
	began := time.Now()
	return func(ctx context.Context) monitoring.Result {
		replica, err := env.Replica()
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		now := env.Now().UTC()
		u, _, err := uptimeAt(ctx, replica.Records(), now)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		l, found, err := logs.Get(ctx, replica.Records(), nameOf(monitor, node))
		switch {
		case err != nil:
			return monitoring.Unknown(err.Error())
		case found:
			return monitoring.Result{expected.Judge(&l, u.Outages, now)}
		case time.Since(began) < setupTime:
			return monitoring.Result{monitoring.CallItem(monitoring.Pending, jobfact.CallUnissued.New(monitor))}
		}
		return monitoring.Result{monitoring.CallItem(monitoring.NoData, jobfact.CallUnissued.New(monitor))}
	}
}
