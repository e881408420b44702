package host

import (
	"testing"

	"github.com/futago/futago"
)

// Without the report of the completed stop, the other host would have to wait for the lease.
func TestLeavingHostWaitsUntilItsStopIsHeard(t *testing.T) {
	for phase, want := range map[futago.GroupPhase]bool{futago.GroupStopping: false, futago.GroupStopped: true} {
		var h Host
		report := futago.GroupReport{Leaving: true, Groups: []futago.GroupOnHost{{Group: "files", Phase: phase}}}
		h.finish(&report, &futago.GroupOrders{})
		if h.final.gone != want {
			t.Errorf("the leader has heard %s: may exit %t, want %t", phase, h.final.gone, want)
		}
	}
}
