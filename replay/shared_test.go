package replay

import (
	"context"
	"testing"

	"github.com/futago/futago"
)

// prunedCluster has only the milestones from 80 to 95.
type prunedCluster struct{ Cluster }

func (prunedCluster) Milestone(_ context.Context, entry uint64) (futago.Milestone, error) {
	if entry < 80 || entry > 95 {
		return futago.Milestone{}, futago.Errorf(futago.CodeNotFound, "no milestone")
	}
	return futago.Milestone{Entry: entry}, nil
}

func TestShared_AfterRetention(t *testing.T) {
	var list []futago.Milestone
	for entry := range uint64(100) {
		list = append(list, futago.Milestone{Entry: entry + 1})
	}
	if got, err := shared(t.Context(), prunedCluster{}, list); got.Entry != 95 {
		t.Errorf("the last shared entry is %d (%v), want 95", got.Entry, err)
	}
}
