package manager

import (
	"cmp"
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/alert/server/alerting"
)

// sessionKeyPurpose derives the key of the console's sessions, which also signs the links in messages.
const sessionKeyPurpose = "console sessions"

func (m *Manager) courier() alerting.Courier {
	return alerting.Courier{Keys: m.dir.Keys(), Sender: m.sender(), Replica: m.taskEnv().Replica, LinkKey: m.dir.Keys().Derive(sessionKeyPurpose), Now: m.now, Console: func() string {
		outside := clusterService{m}.Endpoint(context.Background()).LinkBase()
		return cmp.Or(outside, consoleURL(&m.cfg, m.dir.Node().Members[m.node.Member].API, m.acting()))
	}}
}

func (m *Manager) alertGauge(name, help string, read func(*alerting.Engine) int64) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "futago", Name: name, Help: help}, func() float64 {
		if l := m.leadership.Load(); l != nil {
			return float64(read(l.Alerts))
		}
		return 0
	})
}
