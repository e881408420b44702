package monitors

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/task"
)

type oneAgent struct {
	monitoring.Agents
	presence monitoring.Presence
}

func (a *oneAgent) Presence(futago.FacilityID) monitoring.Presence { return a.presence }

func TestAgentWithoutResults(t *testing.T) {
	const never = 0
	for name, c := range map[string]struct {
		monitor                 string
		connects, resumes       int // seconds
		prodded, shown, alerted int
	}{
		"hung":                   {"cpu: {}", 0, 999, 18, 33, never},
		"polling":                {"cpu: {}", 0, 0, 18, 33, 33},
		"resumed":                {"cpu: {}", 0, 40, 18, 33, 71},
		"late after a failover":  {"cpu: {}", 60, 0, 60, 1, 90},
		"log with its heartbeat": {"log: {path: /x}", 0, 0, 48, 63, 63},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := &definition{Policy: monitoring.NewPolicy(monitoringtest.Parse(t, "every: 1s, timeout: 1s, "+c.monitor))}
			in, agent := newInstance(d, d.Policy, &futago.Node{ID: "n1"}), &oneAgent{}
			e := &Engine{env: task.Env{Now: time.Now}, o: Options{Agents: agent}}
			in.at = time.Now()
			in.state.Observe(in.policy, monitoring.Result{{}})
			first, asked := map[string]int{}, false
			for second := range 200 {
				if second == c.connects {
					agent.presence = monitoring.Presence{Connected: true, Capable: true, Since: time.Now(), Polled: time.Now()}
				}
				prod := map[futago.FacilityID]bool{}
				alerted, status := e.overdue(&config{}, in, time.Now(), time.Time{}, prod), e.status(in)
				for what, is := range map[string]bool{"alerted": alerted, "prodded": prod["n1"], "shown": status.Worst() == alert.Unknown} {
					if is && first[what] == never {
						first[what] = second
					}
				}
				asked = asked || prod["n1"]
				if asked && second >= c.resumes {
					agent.presence.Polled, asked = time.Now().Add(time.Millisecond), false
				}
				time.Sleep(time.Second)
			}
			if first["prodded"] != c.prodded || first["shown"] != c.shown || first["alerted"] != c.alerted {
				t.Errorf("%s: got %v, want %+v", name, first, c)
			}
		})
	}
}
