package monitoring

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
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

// isReleasedRunbook reports whether a stored runbook is one that a shipped monitor came with. [Monitor.Advice] says the same, in both languages.
func isReleasedRunbook(text string) bool {
	return slices.Contains([]string{
		"No data for oldest_seconds means that the user cannot see other sessions: GRANT pg_monitor TO the user.",
		"No data on a standby means that it does not stream from its primary, or that the user lacks pg_monitor.",
		"No data means that the user sees no database: GRANT REFERENCES ON *.* TO the user, which gives no access to rows.",
	}, text)
}

// concernOfUndivided returns the problem that an alert from below cluster version 7 continues as.
// That is the one with its priority, so that the upgrade sends no message.
func (x *problem) concernOfUndivided(f finding) alert.Concern {
	ofThreshold := x.priority == f.limits.Priority || len(x.exceeded) > 0
	if ofThreshold && x.priority != f.outcome.Priority {
		return alert.Threshold
	}
	return alert.Failure
}
