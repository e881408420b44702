package monitoring

import (
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
)

// exceededInMessage reads an alert of an older release, which named the metrics only there.
// The form is that release's, whatever messages look like now.
func exceededInMessage(p *Policy, a *alert.Alert) (metrics []string) {
	for metric := range p.ThresholdsOf(a.Key) {
		if strings.Contains("; "+a.Message, "; "+metric+" is ") || a.NoData && a.Priority != alert.Unknown {
			metrics = append(metrics, metric)
		}
	}
	return metrics
}

// adoptedFact returns the fact of an alert that an earlier leader raised. Below cluster version 4,
// only the message says that a part has vanished, and nothing says that it is Futago's own.
func adoptedFact(a *alert.Alert) *futago.Fact {
	if a.Fact == nil && strings.HasPrefix(a.Message, "the device no longer reports this ") {
		return alertfact.SensorVanished.Recorded(a.Message)
	}
	return alert.Said(a.Source, a.Message, a.Fact)
}
