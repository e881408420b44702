package monitors

import (
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/manager/internal/task"
)

type oneAgent struct {
	monitoring.Agents
	presence monitoring.Presence
}

func (a *oneAgent) Presence(futago.FacilityID) monitoring.Presence { return a.presence }

func TestOnlyAPollingAgentIsOverdue(t *testing.T) {
	d := &definition{Policy: monitoring.NewPolicy(monitoringtest.Parse(t, "every: 1s, cpu: {}"))}
	in, agent := newInstance(d, d.Policy, &futago.Node{ID: "n1"}), &oneAgent{}
	e, start := &Engine{env: task.Env{Now: time.Now}, o: Options{Agents: agent}}, in.awaited
	for _, step := range []struct {
		name        string
		now, polled time.Duration
		want        bool
	}{
		{"lost but not missed yet", 10 * time.Minute, time.Second, false},
		{"just reconnected", 11 * time.Minute, 11 * time.Minute, false},
		{"polling without results", 12 * time.Minute, 12 * time.Minute, true},
	} {
		agent.presence = monitoring.Presence{Connected: true, Capable: true, Since: start, Polled: start.Add(step.polled)}
		if got := e.overdue(&config{}, in, start.Add(step.now)); got != step.want {
			t.Errorf("%s: overdue is %t", step.name, got)
		}
	}
}
