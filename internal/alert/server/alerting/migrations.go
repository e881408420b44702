package alerting

import (
	"context"
	"errors"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

// CompleteAlerts gives live alerts and queued messages the fields that releases up to 0.3.0 kept only in their texts.
var CompleteAlerts = task.Migration{Name: "fields of alerts", Version: clusterversion.Floor, Run: func(ctx context.Context, m task.Migrating) error {
	return m.Rewrite(ctx, alert.Sequence, alert.CompletedFromText)
}}

// ResendAbandoned queues the open alerts again whose messages an earlier release has abandoned, although the
// receiver may only have been over its quota.
var ResendAbandoned = task.Migration{Name: "abandoned messages", Version: clusterversion.V9, Run: func(ctx context.Context, m task.Migrating) error {
	return m.Rewrite(ctx, resendSequence, func(ctx context.Context, r record.Reader) ([]record.Doc, error) {
		open, err := alert.Live.Scan(ctx, r, record.Range{Containing: `"lost":`})
		channels := map[string]bool{}
		for i := range open {
			for _, n := range open[i].Notified {
				if n.Lost != nil && open[i].Open() {
					channels[n.Channel] = true
				}
			}
		}
		var b record.Batch
		for channel := range channels {
			request := alert.Request{ID: "resend " + channel, At: m.Env.Now().UTC(), Channel: channel}
			err = errors.Join(err, alert.Requests.Put(&b, request.DocName(), request))
		}
		return b.Writes, err
	})
}}

const resendSequence = "migration"
