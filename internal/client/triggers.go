package client

import (
	"context"
	"net/url"
	"time"

	"github.com/futago/futago/internal/futago"
)

// TriggersPath lists the triggers; a single one is below it, by its name.
const TriggersPath = "/api/v1/triggers"

// Trigger returns one trigger.
func (c *Client) Trigger(ctx context.Context, name string) (t futago.Trigger, err error) {
	err = c.Get(ctx, TriggersPath+"/"+url.PathEscape(name), nil, &t)
	return t, err
}

// PlanTriggers returns what schedules will start from one time until before another. Where
// that is much, it goes on from Next.
func (c *Client) PlanTriggers(ctx context.Context, from, until time.Time) (p futago.TriggerPlan, err error) {
	err = c.Get(ctx, "/api/v1/trigger-plan", url.Values{"from": {from.Format(time.RFC3339Nano)}, "until": {until.Format(time.RFC3339Nano)}}, &p)
	return p, err
}
