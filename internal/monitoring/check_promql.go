package monitoring

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/exposition"
)

var _ = declare(Type{
	Name:       "promql",
	OnLeader:   true,
	Metrics:    []string{"value"},
	validate:   func(c *Check) error { return c.PromQL.validate() },
	passive:    true,
	quotes:     true,
	oneProblem: true,
	missing:    recovered(endUnmatched),
})

const maxAnnotationBytes = 4096

// PromQL evaluates an expression on the metric history.
type PromQL struct {
	Query    string `json:"query" doc:"Without thresholds, each series of the result is a failure."`
	AllNodes bool   `json:"all_nodes,omitempty" doc:"The query sees the series of all nodes, not only those of the monitor's node."`

	For           futago.Duration   `json:"for,omitzero" doc:"A series fails only after it has been in the result for this long."`
	KeepFiringFor futago.Duration   `json:"keep_firing_for,omitzero" doc:"A series fails for this long after it has left the result."`
	Labels        map[string]string `json:"labels,omitzero" doc:"Added to each series. In an alert they are templates, and severity sets the priority."`
	Annotations   map[string]string `json:"annotations,omitzero" doc:"Templates with $labels and $value, which form the alert's message."`
	Record        string            `json:"record,omitzero" doc:"Store the result under this metric name instead of raising alerts."`

	OwnLabels     bool              `json:"own_labels,omitzero" doc:"As in Prometheus, the query sees only the series' own labels, and not their stored node or scope."`
	DefaultLabels map[string]string `json:"default_labels,omitzero" doc:"Labels for the alerts that lack them, such as alertname or Prometheus's external labels. They are not part of the key."`
}

// Alerting reports whether the check is an alerting rule in the manner of Prometheus.
func (p *PromQL) Alerting() bool {
	return p != nil && p.Record == "" && (p.For != 0 || p.KeepFiringFor != 0 || len(p.Labels)+len(p.Annotations)+len(p.DefaultLabels) > 0)
}

func (p *PromQL) validate() error {
	const longest = 30 * 24 * time.Hour
	return cmp.Or(validateLabels("labels", p.Labels, maxLabelBytes), validateLabels("annotations", p.Annotations, maxAnnotationBytes),
		validateLabels("default_labels", p.DefaultLabels, maxLabelBytes),
		require(p.For >= 0 && p.For.D() <= longest && p.KeepFiringFor >= 0 && p.KeepFiringFor.D() <= longest, "for and keep_firing_for: must be between 0 and 30 days"),
		require(p.Record == "" || exposition.PlainName(p.Record) && len(p.Record) <= maxName, "record: is not a valid metric name"),
		require(p.Record == "" || p.For == 0 && p.KeepFiringFor == 0 && len(p.Annotations) == 0, "record: cannot be combined with for, keep_firing_for or annotations"))
}

// validateRule refuses thresholds on a check that stores or judges its series itself.
func (m *Monitor) validateRule() error {
	if m.PromQL == nil || m.PromQL.Record == "" && !m.PromQL.Alerting() {
		return nil
	}
	thresholds := len(m.Thresholds)
	for _, o := range m.Overrides {
		thresholds += len(o.Thresholds)
	}
	return require(thresholds == 0, "thresholds: cannot be combined with record, for, labels or annotations; compare in the query")
}

// QueryValue is the metric of each item of a PromQL monitor.
const QueryValue = "value"

// endUnmatched ends the alert of a series that a query without thresholds no longer returns.
func endUnmatched(p *Policy, end *Verdict) bool {
	if end.Key == "" || len(p.ThresholdsOf(end.Key)) > 0 {
		return false
	}
	end.Message = "the query no longer matches"
	return true
}
