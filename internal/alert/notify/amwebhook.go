package notify

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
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

// byGroup splits alerts into their groups. One that has none stands alone.
func byGroup(alerts []alert.Notice) (groups [][]alert.Notice) {
	for _, n := range alerts {
		i := slices.IndexFunc(groups, func(g []alert.Notice) bool { return n.Group != "" && g[0].Group == n.Group })
		if i < 0 {
			groups = append(groups, []alert.Notice{n})
		} else {
			groups[i] = append(groups[i], n)
		}
	}
	return groups
}

// amMessageOf converts one group of a message. It has only the alerts with news, where Alertmanager
// repeats the whole group. The others count as truncated, and keep the group firing.
func amMessageOf(m *alert.Message, group []alert.Notice) amMessage {
	out := amMessage{Version: "4", Status: alert.Resolved, Receiver: m.Channel}
	out.GroupKey = group[0].Group
	out.TruncatedAlerts = m.Groups.Others[out.GroupKey]
	if out.TruncatedAlerts > 0 {
		out.Status = alert.Firing
	}
	for i, n := range group {
		a := amAlert{
			Status: alert.Firing, Labels: map[string]string{alert.LabelName: n.Name}, StartsAt: n.Since, GeneratorURL: n.Link,
			Annotations: map[string]string{"summary": n.Title(), "description": n.Message}, Fingerprint: dedupKey(n.Identity())[:16],
		}
		maps.Copy(a.Labels, n.Labels)
		if n.Runbook != "" {
			a.Annotations["runbook_url"] = n.Runbook
		}
		maps.Copy(a.Annotations, n.Annotations)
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
	}
	out.GroupLabels = maps.Clone(out.CommonLabels)
	if out.GroupKey == "" {
		sum := sha256.Sum256([]byte(out.Alerts[0].Fingerprint))
		out.GroupKey = hex.EncodeToString(sum[:8])
	} else {
		maps.DeleteFunc(out.GroupLabels, func(name, _ string) bool { return !slices.Contains(m.Groups.By, name) })
	}
	return out
}
