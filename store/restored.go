package store

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
)

// notesRestores reports whether the cluster version has the note. Below it, nothing would consume
// the note, and after an upgrade every run since the restore would count as unknown.
func (s *Store) notesRestores(ctx context.Context) (bool, error) {
	encoded, err := s.State(ctx, clusterversion.StateName)
	if err != nil {
		return false, err
	}
	v, err := clusterversion.Decode(encoded)
	return v >= clusterversion.V4, err
}

// noteRestored stores up to when a backup knows what a schedule or file trigger has started.
func (tx *Tx) noteRestored(state futago.TriggerState, backup time.Time) error {
	t, _, err := tx.Trigger(state.Trigger)
	if err != nil || t.Event != nil || t.Disabled {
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

// classFenceDevice is that of the declared kind, whose package is above this one.
const classFenceDevice = "fence device"

// disownFenceDevices marks each device as restored, because it may control a host of the old cluster.
func (tx *Tx) disownFenceDevices(note func(device string)) error {
	devices, err := listDocs[map[string]json.RawMessage](context.Background(), tx.c, classFenceDevice)
	if err != nil {
		return err
	}
	for _, device := range devices {
		var name string
		err = json.Unmarshal(device["name"], &name)
		device["restored"] = json.RawMessage("true")
		err = errors.Join(err, putDoc(tx.c, classFenceDevice, name, device))
		if err != nil {
			return err
		}
		if note != nil {
			note(name)
		}
	}
	return nil
}
