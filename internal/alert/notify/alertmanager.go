package notify

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/lazy"
)

// Alertmanager posts alerts to the v2 API of a Prometheus Alertmanager at its base URL.
type Alertmanager struct{ Endpoint }

func (a *Alertmanager) send(ctx context.Context, _ *Sender, l *letter) error {
	type postable struct {
		Labels      map[string]string `json:"labels"`
		Annotations map[string]string `json:"annotations"`
		StartsAt    time.Time         `json:"startsAt"`
		EndsAt      time.Time         `json:"endsAt"`
		Link        string            `json:"generatorURL,omitempty"`
	}
	var list []postable
	for _, n := range l.Alerts {
		add := func(p alert.Priority, end time.Time) {
			notes := map[string]string{
				"summary": n.Title(), "description": n.Message, "futago_alert": fmt.Sprint(n.ID),
				"detail": n.Detail, "about": n.Description, "runbook": n.Runbook, "node_name": n.NodeName, "address": n.Address,
			}
			maps.DeleteFunc(notes, func(_, value string) bool { return value == "" })
			copyEscaped(notes, n.Annotations)
			list = append(list, postable{
				amLabels(n, p),
				notes, n.Since, n.Since.Add(max(end.Sub(n.Since), time.Millisecond)), n.Link,
			})
		}
		// The severity is part of an alert's identity there, so a change ends the old one.
		ends := n.Priority.Closes() || !maps.Equal(amLabels(n, n.Previous), amLabels(n, n.Priority))
		if n.Previous != "" && ends {
			add(n.Previous, cmp.Or(n.EndedAt, l.At))
		}
		if !n.Priority.Closes() { // an open alert is sent again before ValidUntil, and info is not
			add(n.Priority, cmp.Or(l.ValidUntil, l.At.AddDate(1, 0, 0)))
		}
	}
	const path = "/api/v2/alerts"
	url := strings.TrimSuffix(strings.TrimSuffix(string(a.URL), "/"), path) + path
	return post(ctx, Endpoint{resource.Secret(url), a.Headers}, l, list)
}

// amLabels returns an alert's identity at an Alertmanager. Prometheus's own labels win, except in an
// alert from before cluster version 5, which Alertmanager already knows without them.
func amLabels(n alert.Notice, p alert.Priority) map[string]string {
	labels := map[string]string{}
	copyEscaped(labels, n.MoreLabels)
	maps.Copy(labels, map[string]string{"alertname": n.Name, "instance": n.Node, "key": n.Key, "source": string(n.Source), "severity": string(p)})
	if n.Host != "" {
		labels["host"] = n.Host
	}
	if n.Work != "" {
		labels["work"] = n.Work
	}
	if n.Beside {
		labels[alert.LabelConcern] = string(n.Concern)
	}
	if n.Annotations != nil {
		copyEscaped(labels, n.Labels)
	}
	return labels
}

var notInName = lazy.MustCompile(`^[0-9]|\W`)

// copyEscaped puts underscores in the names that Alertmanager refuses before 0.27.
func copyEscaped(to, from map[string]string) {
	for _, name := range slices.Sorted(maps.Keys(from)) {
		to[cmp.Or(notInName().ReplaceAllString(name, "_"), "_")] = from[name]
	}
}
