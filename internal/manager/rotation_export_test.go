package manager

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/futago/futago/internal/alert/notify"
)

// StoredConfiguration returns nodes, units, triggers, channels and settings with their sealed secrets.
func (m *Manager) StoredConfiguration(ctx context.Context) (string, error) {
	ses, err := m.session()
	if err != nil {
		return "", err
	}
	x, err := ses.repository(ctx)
	if err != nil {
		return "", err
	}
	units, errUnits := ses.store.JobUnits(ctx)
	triggers, errTriggers := ses.store.Triggers(ctx)
	channels, errChannels := notify.Channels.All(ctx, ses.replica.Records())
	settings, errSettings := m.allServices().Events.IntakeSettings(ctx)
	text, err := json.Marshal([]any{x.Repository(), units, triggers, channels, settings})
	return string(text), errors.Join(err, errUnits, errTriggers, errChannels, errSettings)
}
