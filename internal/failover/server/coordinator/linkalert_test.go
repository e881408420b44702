package coordinator

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

func TestUnlinkedNeedsBothHostsToReport(t *testing.T) {
	now := time.Now()
	for silence, want := range map[time.Duration]bool{time.Second: true, time.Minute: false} {
		g := futago.GroupStatus{State: futago.GroupState{Host: "a"}, On: []futago.GroupOnHostStatus{
			{Host: "a", HeardAt: now, Unlinked: "timeout"},
			{Host: "b", HeardAt: now.Add(-silence)},
		}}
		got := Unlinked([]futago.GroupStatus{g})["a"]
		if fact.Is(got, groupfact.Unlinked) != want {
			t.Errorf("host b has been silent for %s: got %q", silence, fact.Text(got))
		}
	}
}
