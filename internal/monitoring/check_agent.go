package monitoring

import (
	"cmp"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
)

var _ = declare(Type{
	Name:         "agent",
	OnLeader:     true,
	Metrics:      []string{"connected"},
	passive:      true,
	chooseAdvice: func(_ *Monitor, p Problem) string { return agentAdvice(p.Fact) },
})

// agentAdvice sends the reader to the host if that has gone, and otherwise to the agent.
func agentAdvice(f *futago.Fact) string {
	hostIsUp := fact.Find(f, alertfact.HostAnswers) != nil
	hostIsGone := cmp.Or(fact.Find(f, alertfact.HostFailsToo), fact.Find(f, alertfact.AgentSilent, alertfact.HostShutDown, alertfact.HostRebooting)) != nil
	if hostIsGone && !hostIsUp {
		return "host-down"
	}
	return "agent-down"
}
