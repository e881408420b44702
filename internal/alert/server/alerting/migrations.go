package alerting

import (
	"context"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/task"
)

// CompleteAlerts gives live alerts and queued messages the fields that releases up to 0.3.0 kept only in their texts.
var CompleteAlerts = task.Migration{Name: "fields of alerts", Version: clusterversion.Floor, Run: func(ctx context.Context, m task.Migrating) error {
	return m.Rewrite(ctx, alert.Sequence, alert.CompletedFromText)
}}
