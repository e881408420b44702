package monitors

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

type proddedAgent struct {
	monitoring.Agents
	presence monitoring.Presence
	prods    int
}

func (a *proddedAgent) Presence(futago.FacilityID) monitoring.Presence { return a.presence }
func (a *proddedAgent) Prod(...futago.FacilityID)                      { a.prods++ }

func TestAgentCheckNeedsASignOfLife(t *testing.T) {
	agent := &proddedAgent{presence: monitoring.Presence{Connected: true, Capable: true, Doubt: "silent", Polled: time.Now()}}
	e := &Engine{o: Options{Agents: agent}}
	e.config.Store(&config{})
	check := e.agentChecker(&instance{node: "n1"}, true, false)
	if r := check(t.Context()); r[0].Outcome != monitoring.Pending || agent.prods != 0 {
		t.Errorf("with a poll from before the failover: %+v after %d requests", r, agent.prods)
	}
	agent.presence.Doubt, agent.presence.Polled = "", time.Now().Add(-quietAgent)
	if r := check(t.Context()); r[0].Outcome != "" || agent.prods != 1 {
		t.Errorf("with an old poll: %+v after %d requests", r, agent.prods)
	}
}
