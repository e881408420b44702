package monitoring_test

import (
	"testing"

	"github.com/futago/futago/internal/fact/japanese"
	"github.com/futago/futago/internal/monitoring"
)

func TestMessagesInBothLanguages(t *testing.T) {
	above := func(metric string, limit float64) monitoring.Thresholds {
		return monitoring.Thresholds{metric: {Warning: &limit}}
	}
	for _, c := range []struct {
		monitor           monitoring.Monitor
		item              monitoring.Item
		english, japanese string
	}{
		{
			monitoring.Monitor{Disk: &monitoring.Disk{}, Thresholds: above("used_percent", 90)},
			monitoring.Item{Key: "/data"}.With("used_percent", 94),
			"Disk /data is 94% full (above 90%)", "ディスク /data の使用率が 94% です（しきい値 90% 超過）",
		},
		{
			monitoring.Monitor{CPU: &monitoring.NoOptions{}, Thresholds: above("used_percent", 90)},
			monitoring.Item{}.With("used_percent", 97),
			"CPU usage is 97% (above 90%)", "CPU 使用率: 97%（しきい値 90% 超過）",
		},
		{
			monitoring.Monitor{SNMP: &monitoring.SNMP{Table: "sensors"}, Thresholds: above("celsius", 70)},
			monitoring.Item{Key: "inlet"}.With("celsius", 81),
			"Temperature is 81 °C (above 70 °C)", "温度: 81 °C（しきい値 70 °C 超過）",
		},
		{
			monitoring.Monitor{Command: &monitoring.Command{}},
			monitoring.Item{Outcome: monitoring.Failed, Message: "CRITICAL: 3 of 5 workers failed"},
			"CRITICAL: 3 of 5 workers failed", "CRITICAL: 3 of 5 workers failed",
		},
		{
			monitoring.Monitor{Command: &monitoring.Command{}, Thresholds: above("status", 1)},
			monitoring.Item{Message: "try again"}.With("status", 2),
			"status is 2 (above 1); try again", "status: 2（しきい値 1 超過）。try again",
		},
		{
			monitoring.Monitor{Command: &monitoring.Command{}},
			monitoring.Unknown("not checked yet")[0],
			"not checked yet", japanese.Sentence("not checked yet"),
		},
		{
			monitoring.Monitor{Command: &monitoring.Command{}},
			monitoring.Item{Outcome: monitoring.Failed, Message: "exit code 4: try again", Author: monitoring.ByFutago},
			"exit code 4: try again", "終了コード 4: try again",
		},
		{
			monitoring.Monitor{SNMP: &monitoring.SNMP{}},
			monitoring.Item{Outcome: monitoring.Failed, Message: "try again", Author: monitoring.ByTarget},
			"try again", "try again",
		},
	} {
		var s monitoring.State
		changes := s.Observe(monitoring.NewPolicy(&c.monitor), monitoring.Result{c.item})
		if len(changes) != 1 {
			t.Fatalf("%s: got %+v, want one change", c.english, changes)
		}
		if got := japanese.Language.Text(changes[0].Said()); changes[0].Message != c.english || got != c.japanese {
			t.Errorf("got %q and %q, want %q and %q", changes[0].Message, got, c.english, c.japanese)
		}
	}
}
