package notify

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"time"

	"github.com/futago/futago/internal/alert"
)

// amPreset sends what the webhooks of Alertmanager get, so that their receivers keep working.
const amPreset = "alertmanager"

type amMessage struct {
	Version           string            `json:"version"`
	GroupKey          string            `json:"groupKey"`
	TruncatedAlerts   int               `json:"truncatedAlerts"`
	Status            string            `json:"status"`
	Receiver          string            `json:"receiver"`
	GroupLabels       map[string]string `json:"groupLabels"`
	CommonLabels      map[string]string `json:"commonLabels"`
	CommonAnnotations map[string]string `json:"commonAnnotations"`
	ExternalURL       string            `json:"externalURL"`
	Alerts            []amAlert         `json:"alerts"`
}

type amAlert struct {
	Status       string            `json:"status"`
	Labels       map[string]string `json:"labels"`
	Annotations  map[string]string `json:"annotations"`
	StartsAt     time.Time         `json:"startsAt"`
	EndsAt       time.Time         `json:"endsAt"`
	GeneratorURL string            `json:"generatorURL"`
	Fingerprint  string            `json:"fingerprint"`
}

// amMessageOf converts a message. It has only the alerts that have news, where Alertmanager repeats
// a whole group. So the group's key names those alerts, lest one recovery close the others' incident.
func amMessageOf(m *alert.Message) amMessage {
	out := amMessage{Version: "4", Status: alert.Resolved, Receiver: m.Channel}
	group := sha256.New()
	for i, n := range m.Alerts {
		a := amAlert{
			Status: alert.Firing, Labels: map[string]string{alert.LabelName: n.Name}, StartsAt: n.Since, GeneratorURL: n.Link,
			Annotations: map[string]string{"summary": n.Title(), "description": n.Message}, Fingerprint: dedupKey(n.Subject)[:16],
		}
		maps.Copy(a.Labels, n.Labels)
		if n.Runbook != "" {
			a.Annotations["runbook_url"] = n.Runbook
		}
		if n.Priority.Closes() {
			a.Status, a.EndsAt = alert.Resolved, n.At()
		} else {
			out.Status = alert.Firing
		}
		if i == 0 {
			out.CommonLabels, out.CommonAnnotations = maps.Clone(a.Labels), maps.Clone(a.Annotations)
		}
		maps.DeleteFunc(out.CommonLabels, func(name, value string) bool { return a.Labels[name] != value })
		maps.DeleteFunc(out.CommonAnnotations, func(name, value string) bool { return a.Annotations[name] != value })
		out.Alerts = append(out.Alerts, a)
		group.Write([]byte(a.Fingerprint))
	}
	out.GroupKey, out.GroupLabels = fmt.Sprintf("%x", group.Sum(nil)[:8]), out.CommonLabels
	return out
}
