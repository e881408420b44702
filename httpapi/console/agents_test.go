package console

import (
	"testing"

	"github.com/futago/futago"
)

func TestSilentAgentStaysWithItsNode(t *testing.T) {
	r := roster{agents: make([]agentRow, 3), count: [4]int{agentAway: 3}}
	r.agents[0].Name, r.agents[0].Facilities = "host-7", []futago.FacilityID{"web1"}
	r.agents[1].Name, r.agents[1].KnownAs = "database", []string{"DB1"}
	r.agents[2].Name, r.agents[2].KnownAs, r.agents[2].Facilities = "sw1", []string{"sw1"}, []futago.FacilityID{"other"}
	for node, want := range map[futago.FacilityID]string{"web1": "host-7", "db1": "database", "database": "", "sw1": ""} {
		got := ""
		for _, a := range r.silentOf(&futago.Node{ID: node}) {
			got += a.Name
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", node, got, want)
		}
	}
}
