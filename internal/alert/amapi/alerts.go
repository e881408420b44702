package amapi

import (
	"context"
	"fmt"
	"maps"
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

// Lister returns a page of Futago's alerts, with all their labels.
type Lister func(context.Context, alert.Query) (alert.Page, error)

// Alerts returns the open alerts that the query selects.
func (q *AlertQuery) Alerts(ctx context.Context, list Lister, now time.Time) ([]Alert, error) {
	filter, err := parseFilter(q.Filter)
	if err != nil {
		return nil, err
	}
	receiver := alert.NewCondition(alert.OpMatch, q.Receiver)
	if err := (alert.Matchers{"receiver": receiver}).Validate("query"); err != nil {
		return nil, err
	}
	page, err := list(ctx, alert.Query{Limit: 2 * alert.MaxLive})
	var m alert.Matcher
	found := []Alert{}
	for i := 0; i < len(page.Alerts) && err == nil; i++ {
		a := alertOf(&page.Alerts[i], now)
		differs := slices.ContainsFunc(filter, func(f alert.Match) bool { return !m.Holds(f.Condition, a.Labels[f.Label]) })
		received := q.Receiver == "" || slices.ContainsFunc(a.Receivers, func(r Receiver) bool { return m.Holds(receiver, r.Name) })
		if !differs && received && q.shows(a.Status) {
			found = append(found, a)
		}
		err = ctx.Err()
	}
	return found, err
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
		Labels: a.Labels, Annotations: map[string]string{"summary": a.Message, "futago_alert": fmt.Sprint(a.ID)},
		Fingerprint: fmt.Sprintf("%016x", a.ID), Receivers: []Receiver{},
		StartsAt: a.Since, UpdatedAt: a.ChangedAt, EndsAt: a.ExpiresAt,
		Status: AlertStatus{State: "active", SilencedBy: []string{}, InhibitedBy: []string{}},
	}
	maps.Copy(out.Annotations, a.Annotations)
	if out.Labels == nil { // the reader's role does not see the node's variables
		out.Labels = map[string]string{alert.LabelName: a.Name}
	}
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
