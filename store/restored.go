package store

import (
	"context"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
)

// noteRestored stores up to when a backup knows what a schedule has started.
func (tx *Tx) noteRestored(state futago.TriggerState, backup time.Time) error {
	t, _, err := tx.Trigger(state.Trigger)
	if err != nil || t.Schedule == nil || t.Disabled {
		return err
	}
	_, noted, err := getDoc[time.Time](context.Background(), tx.c, string(work.Restored), t.Name)
	if err != nil || noted { // the backup is of a cluster that had just been restored
		return err
	}
	known := backup.Add(-time.Minute) // a start may have been on its way
	if state.Seen.After(known) {
		known = state.Seen
	}
	return putDoc(tx.c, string(work.Restored), t.Name, known)
}
