package monitors

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
)

// installSilence returns the name of the silence that the console gives a host without an agent yet, if it is in effect.
func (e *Engine) installSilence(ctx context.Context, r record.Reader, node futago.FacilityID) (name string, _ error) {
	const prefix, maxName = "install-", 64
	name = prefix + string(node[max(0, len(prefix)+len(node)-maxName):])
	s, found, err := alert.Silences.Records().Get(ctx, r, name)
	onlyAgent := slices.Equal(s.On, []futago.FacilityID{node}) && slices.Equal(s.Alerts, []string{monitoring.AgentConnection})
	inEffect := !e.env.Now().Before(s.From) && e.env.Now().Before(s.Until)
	if !found || !onlyAgent || !inEffect {
		return "", err
	}
	return name, err
}

// installing reports whether a node has that silence.
func (e *Engine) installing(ctx context.Context, node futago.FacilityID) bool {
	name, err := e.installSilence(ctx, e.config.Load().records, node)
	return err == nil && name != ""
}

// endingInstallation adds to the check of an agent that its first connection removes that silence, so that its loss is notified.
func (e *Engine) endingInstallation(node futago.FacilityID, check monitoring.Checker) monitoring.Checker {
	ended := false
	return func(ctx context.Context) monitoring.Result {
		if !ended && e.o.Agents.Presence(node).Connected {
			ended = e.endInstallation(ctx, node) == nil // otherwise the next check tries again
		}
		return check(ctx)
	}
}

func (e *Engine) endInstallation(ctx context.Context, node futago.FacilityID) error {
	log := e.config.Load().log
	b, err := record.Begin(ctx, log, record.Configuration)
	if err != nil {
		return err
	}
	name, err := e.installSilence(ctx, log, node)
	if name == "" || err != nil {
		return err
	}
	alert.Silences.Records().Delete(&b, name)
	if err := report.Journal(ctx, log, &b, clusterversion.Floor, e.env.Now(), nil); err != nil { // no version differs for a silence
		return err
	}
	return log.Write(ctx, b)
}
