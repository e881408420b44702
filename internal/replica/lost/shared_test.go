package lost

import (
	"context"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// prunedCluster has only the milestones from 80 to 95.
type prunedCluster struct{}

func (prunedCluster) Milestone(_ context.Context, entry uint64) (futago.Milestone, error) {
	if entry < 80 || entry > 95 {
		return futago.Milestone{}, futago.Errorf(futago.CodeNotFound, "no milestone")
	}
	return futago.Milestone{Entry: entry}, nil
}

func TestLastShared_AfterRetention(t *testing.T) {
	for length, want := range map[uint64]uint64{0: 0, 50: 0, 100: 95, 170: 95, 1000: 95} {
		var list []futago.Milestone
		for entry := range length {
			list = append(list, futago.Milestone{Entry: entry + 1})
		}
		got, err := LastShared(t.Context(), prunedCluster{}, list)
		if err != nil || got.Entry != want {
			t.Errorf("the last shared entry of %d is %d (%v), want %d", length, got.Entry, err, want)
		}
	}
}
