package machine

import (
	"context"

	"github.com/futago/futago/internal/resource/tzdata"
)

// publishZones hands the stored time zone rules to the schedulers. Apply never uses them.
func (m *Machine) publishZones(ctx context.Context) error {
	stored, err := m.store.Records().Get(ctx, tzdata.Releases.Class, tzdata.Name)
	if err == nil {
		tzdata.Use(stored)
	}
	return err
}
