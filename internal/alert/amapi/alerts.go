package amapi

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
)

// Alert is an open alert.
type Alert struct {
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
	Fingerprint string            `json:"fingerprint"`
	Receivers   []Receiver        `json:"receivers"`
	StartsAt    time.Time         `json:"startsAt"`
	UpdatedAt   time.Time         `json:"updatedAt"`
	EndsAt      time.Time         `json:"endsAt"`
	Status      AlertStatus       `json:"status"`
}

// Receiver is a channel that has an alert, or is about to get it.
type Receiver struct {
	Name string `json:"name"`
}

// AlertStatus says whether an alert is withheld.
type AlertStatus struct {
	State      string   `json:"state"`
	SilencedBy []string `json:"silencedBy"`
	// InhibitedBy has the reason, where Alertmanager has the fingerprints of other alerts.
	InhibitedBy []string `json:"inhibitedBy"`
}

// AlertQuery selects alerts.
type AlertQuery struct {
	Filter    []string `query:"filter,explode"`
	Receiver  string   `query:"receiver"`
	Active    bool     `query:"active" default:"true"`
	Silenced  bool     `query:"silenced" default:"true"`
	Inhibited bool     `query:"inhibited" default:"true"`
	// Unprocessed is accepted, but every alert has been processed.
	Unprocessed bool `query:"unprocessed"`
	// Muted is accepted, but no group is muted as a whole.
	Muted bool `query:"muted"`
}

// each calls f with the open alerts that the query selects, while it reads them.
func (q *AlertQuery) each(ctx context.Context, list alert.Lister, now time.Time, f func(*Alert) error) error {
	filter, err := parseFilter(q.Filter)
	if err != nil {
		return err
	}
	receiver := alert.NewCondition(alert.OpMatch, q.Receiver)
	if err := (alert.Matchers{"receiver": receiver}).Validate("query"); err != nil {
		return err
	}
	var m alert.Matcher
	for page, err := range list.Pages(ctx, alert.Query{Cursor: math.MaxUint64, Label: requiredLabel(filter)}) {
		if err != nil {
			return err
		}
		for i := range page.Alerts {
			labels := labelsOf(&page.Alerts[i])
			if slices.ContainsFunc(filter, func(f alert.Match) bool { return !m.Holds(f.Condition, labels[f.Label]) }) {
				continue
			}
			a := alertOf(&page.Alerts[i], now)
			received := q.Receiver == "" || slices.ContainsFunc(a.Receivers, func(r Receiver) bool { return m.Holds(receiver, r.Name) })
			if !received || !q.shows(a.Status) {
				continue
			}
			if err := f(&a); err != nil {
				return err
			}
		}
	}
	return nil
}

// requiredLabel returns a label without which no alert passes a filter, if there is one.
func requiredLabel(filter []alert.Match) alert.Label {
	for _, f := range filter {
		op, value := f.Condition.Parts()
		if op == alert.OpEqual && value != "" {
			return alert.Label{Name: f.Label, Value: value}
		}
	}
	return alert.Label{}
}

// WriteAlerts writes the open alerts that the query selects as a JSON array, while it reads them.
// It refuses a wrong query before it writes.
func (q *AlertQuery) WriteAlerts(ctx context.Context, w io.Writer, list alert.Lister, now time.Time) error {
	out := bufio.NewWriterSize(w, chunkBytes)
	_ = out.WriteByte('[') // the writer keeps its first error
	encoder, separator := json.NewEncoder(out), ""
	err := q.each(ctx, list, now, func(a *Alert) error {
		_, _ = out.WriteString(separator)
		separator = ","
		return encoder.Encode(a)
	})
	if err != nil {
		return err
	}
	_, _ = out.WriteString("]\n")
	return out.Flush()
}

// chunkBytes is how much of a list is gathered before it is sent.
const chunkBytes = 32 << 10

func labelsOf(a *alert.Alert) map[string]string {
	if a.Labels == nil { // the reader's role does not see the node's variables
		return map[string]string{alert.LabelName: a.Name}
	}
	return a.Labels
}

func (q *AlertQuery) shows(s AlertStatus) bool {
	switch {
	case len(s.SilencedBy) > 0:
		return q.Silenced
	case len(s.InhibitedBy) > 0:
		return q.Inhibited
	}
	return q.Active
}

// openLife is how far ahead the end of an alert lies that does not expire. Clients take a past one for resolved.
const openLife = 5 * time.Minute

func alertOf(a *alert.Alert, now time.Time) Alert {
	out := Alert{
		Labels: labelsOf(a), Annotations: map[string]string{"summary": a.Message, "futago_alert": fmt.Sprint(a.ID)},
		Fingerprint: fmt.Sprintf("%016x", a.ID), Receivers: []Receiver{},
		StartsAt: a.Since, UpdatedAt: a.ChangedAt, EndsAt: a.ExpiresAt,
		Status: AlertStatus{State: "active", SilencedBy: []string{}, InhibitedBy: []string{}},
	}
	maps.Copy(out.Annotations, a.Annotations)
	if out.EndsAt.IsZero() {
		out.EndsAt = now.Add(openLife)
	}
	channels := slices.Concat(a.Pending, a.WithheldFrom)
	for _, o := range a.Outcomes {
		channels = append(channels, o.Channel)
	}
	slices.Sort(channels)
	for _, name := range slices.Compact(channels) {
		out.Receivers = append(out.Receivers, Receiver{name})
	}
	switch {
	case a.Silenced():
		out.Status.State, out.Status.SilencedBy = "suppressed", []string{a.WithheldBy}
	case a.Withheld != "" && a.WithheldFrom != nil:
		out.Status.State, out.Status.InhibitedBy = "suppressed", []string{a.Withheld}
	}
	return out
}
