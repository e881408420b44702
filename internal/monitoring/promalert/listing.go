package promalert

import (
	"cmp"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// ListedGroup is the rules that run on one node, as Prometheus's API lists them.
type ListedGroup struct {
	Name     futago.FacilityID `json:"name"`
	File     string            `json:"file"`
	Interval float64           `json:"interval"`
	Rules    []ListedRule      `json:"rules"`
}

// ListedRule is a PromQL monitor and its last result on one node.
type ListedRule struct {
	Type           string            `json:"type"`
	Name           string            `json:"name"`
	Query          string            `json:"query"`
	Duration       float64           `json:"duration"`
	Labels         map[string]string `json:"labels,omitempty"`
	Annotations    map[string]string `json:"annotations,omitempty"`
	State          string            `json:"state,omitempty"`
	Alerts         []listedAlert     `json:"alerts,omitzero"`
	Health         string            `json:"health"`
	LastError      string            `json:"lastError,omitempty"`
	LastEvaluation time.Time         `json:"lastEvaluation"`
}

type listedAlert struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	State       string            `json:"state"`
}

const firing = "firing"

// Listed describes a PromQL monitor.
func Listed(m *monitoring.Monitor, status *monitoring.Status) ListedRule {
	c := m.PromQL
	r := ListedRule{Type: "recording", Name: c.Record, Query: c.Query, Labels: c.Labels, Health: "ok", LastEvaluation: status.At}
	if status.At.IsZero() {
		r.Health = "unknown"
	}
	if c.Record == "" {
		r.Type = "alerting"
		r.Name = cmp.Or(c.DefaultLabels[alert.LabelName], m.Name)
		r.Duration = c.For.D().Seconds()
		r.Annotations = c.Annotations
		r.State = "inactive"
		r.Alerts = []listedAlert{}
	}
	for _, v := range status.Items {
		fails := v.Priority.Rank() > 0
		switch {
		case v.NoData && v.Labels != nil: // it is in the result, and awaits for
			r.add(v, "pending")
		case v.NoData, fails && c.Record != "":
			r.Health, r.LastError = "err", v.Message
		case fails:
			r.add(v, firing)
		}
	}
	return r
}

func (r *ListedRule) add(v monitoring.Verdict, state string) {
	a := listedAlert{Labels: v.Labels, Annotations: v.Annotations, State: state}
	if a.Labels == nil {
		a.Labels = map[string]string{alert.LabelName: r.Name, "key": v.Key}
	}
	if a.Annotations == nil {
		a.Annotations = map[string]string{"summary": v.Message}
	}
	r.Alerts = append(r.Alerts, a)
	if r.State != firing {
		r.State = state
	}
}
