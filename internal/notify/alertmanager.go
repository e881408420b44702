package notify

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
)

// Alertmanager posts alerts to the v2 API of a Prometheus Alertmanager at its base URL.
type Alertmanager struct{ Endpoint }

func (a *Alertmanager) send(ctx context.Context, _ *Sender, l *letter) error {
	type postable struct {
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
		StartsAt    time.Time         `json:"startsAt"`
		EndsAt      time.Time         `json:"endsAt"`
	}
	var list []postable
	for _, n := range l.Alerts {
		add := func(p alert.Priority, end time.Time) {
			list = append(list, postable{
				map[string]string{"alertname": n.Name, "instance": n.Node, "key": n.Key, "source": string(n.Source), "severity": string(p)},
				map[string]string{"summary": n.Title(), "description": n.Message, "futago_alert": fmt.Sprint(n.ID)},
				n.Since, n.Since.Add(max(end.Sub(n.Since), time.Millisecond)),
			})
		}
		// The severity is part of an alert's identity there, so a change ends the old one.
		if n.Previous != "" && n.Previous != n.Priority {
			add(n.Previous, l.At)
		}
		if !n.Priority.Closes() { // without an end it would resolve after five minutes
			add(n.Priority, l.At.AddDate(1, 0, 0))
		}
	}
	const path = "/api/v2/alerts"
	url := strings.TrimSuffix(strings.TrimSuffix(string(a.URL), "/"), path) + path
	return post(ctx, Endpoint{resource.Secret(url), a.Headers}, l, list)
}
