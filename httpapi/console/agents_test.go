package console

import (
	"math"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestSilentAgentStaysWithItsNode(t *testing.T) {
	r := roster{agents: make([]agentRow, 3), count: [4]int{agentAway: 2, agentIdle: 1}}
	r.agents[0].Name, r.agents[0].MayServe = "host-7", []futago.FacilityID{"web1"}
	r.agents[1].Name, r.agents[1].MayServe = "database", []futago.FacilityID{"db1", "db2"}
	r.agents[2].Name, r.agents[2].MayServe = "connected", []futago.FacilityID{"sw1"}
	for node, want := range map[futago.FacilityID]string{"web1": "host-7", "db1": "database", "database": "", "sw1": ""} {
		got := ""
		for _, a := range r.silentOf(node) {
			got += a.Name
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", node, got, want)
		}
	}
}

func TestClockOffsetNeedsAPoll(t *testing.T) {
	var a agentRow
	if !math.IsNaN(a.clockOffset()) {
		t.Errorf("before the first poll: %v", a.clockOffset())
	}
	a.Since, a.ClockOffset = time.Now(), futago.Duration(-2*time.Second)
	if a.clockOffset() != -2 {
		t.Errorf("after it: %v", a.clockOffset())
	}
}
