package monitoring

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Sample is one numeric result, as metric history needs it.
type Sample struct {
	Monitor string
	Type    string // of the check
	Node    futago.FacilityID
	Key     string
	Value
	// At is the scheduled time. An agent's samples arrive late after an outage.
	At time.Time
}

// The series monitor_up has [Policy.Up] for every type of check.
const (
	UpType   = "monitor"
	UpMetric = "up"
)

// AgentUpMetric names the series monitor_agent_up. It is 0 while [AgentConnection] fails, and 1 once when that ends.
const AgentUpMetric = "agent_up"

// History stores samples.
type History interface {
	// Add must not block.
	Add(s Sample)
	// AddSeries must not block either. After an error, nothing of the set is stored and Done is not called.
	AddSeries(s SeriesSet) error
	// LastLoss returns when a sample of a metric was last dropped, or the zero time. An empty argument stands for any.
	LastLoss(ctx context.Context, metric string, node futago.FacilityID) (time.Time, error)
	// Throttle waits until there is space for more samples, and Commit until those added are stored.
	Throttle(ctx context.Context) error
	Commit(ctx context.Context) error
	// CatchUp waits briefly until the samples that are over a second old are stored. Call it before a query.
	CatchUp(ctx context.Context)
}

// SharedInterval is how long samples that nothing waits for are collected for one commit.
const SharedInterval = 5 * time.Second

// Rounded removes the digits of a built-in measurement that are only noise, which would
// take most of its storage. Values that a target reports stay exact.
func (t *Type) Rounded(v Value) Value {
	switch {
	case len(t.Metrics) == 0 || v.Metric == "value" || slices.Contains(t.reported, v.Metric) || math.Abs(v.Value) > 1e15:
	case strings.HasSuffix(v.Metric, "_bps"):
		v.Value = math.Round(v.Value)
	default:
		v.Value = math.Round(v.Value*100) / 100
	}
	return v
}
