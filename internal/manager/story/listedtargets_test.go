package story

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimStatusNamesWhatMissesListedTargets(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("targets", "host", "n1")
		const scrape = `{"name":%q,"on":%q,"disabled":true,"scrape":{"targets":{"files":["/absent/*.json"]}}}`
		s.Set(monitoring.Monitors, scrape, "nodes", "targets")
		s.Set(monitoring.Monitors, scrape, "apps", "host")
		s.Set(monitoring.Monitors, `{"name":"ping","on":"host","disabled":true,"ping":{}}`)

		const query = `{"name":%q,"on":%q,"disabled":true,"promql":{"query":%q,"all_nodes":%t}}`
		s.Set(monitoring.Monitors, query, "by-node", "n1", `monitor_up{node="targets"} == 0`, true)
		s.Set(monitoring.Monitors, query, "by-choice", "n1", `min_over_time(monitor_up{node=~"n1|host",monitor="apps"}[5m]) == 0`, true)
		s.Set(monitoring.Monitors, query, "confined", "targets", `monitor_up == 0`, false)
		s.Set(monitoring.Monitors, query, "ok-all-nodes", "targets", `monitor_up{monitor="nodes"} == 0`, true)
		s.Set(monitoring.Monitors, query, "ok-other-metric", "n1", `up{node="targets"} == 0`, true)
		s.Set(monitoring.Monitors, query, "ok-real-host", "n1", `monitor_up{node="host"} == 0`, true)
		s.Set(dashboard.Dashboards, `{"name":"panel","panels":[{"metric":"monitor_up","on":"targets"}]}`)
		s.Set(dashboard.Dashboards, `{"name":"ok-panel","panels":[{"query":"monitor_up{node=~\".+\"}"}]}`)
		s.Set(alert.Dependencies, `{"name":"parent","on":["n1"],"parents":["host"],"alerts":["apps"]}`)
		s.Set(alert.Dependencies, `{"name":"ok-parent","on":["n1"],"parents":["host"]}`)
		s.Set(display.Displays, `{"name":"page","services":[{"name":"Fleet","on":"targets"}]}`)
		s.Set(display.Displays, `{"name":"ok-page","services":[{"name":"Host","on":"host","monitor":"ping"}]}`)

		var status futago.ClusterStatus
		new(catalog.Reviews).Report(s.Context(), s.Replica(), &status)
		var got []string
		for _, f := range status.AdviceFacts {
			got = append(got, f.Args["kind"]+" "+f.Args["name"]+" "+f.Args["monitor"])
		}
		want := []string{
			"monitor by-choice apps", "monitor by-node nodes", "monitor confined nodes",
			"dashboard panel nodes", "dependency parent apps", "display page nodes",
		}
		if !slices.Equal(got, want) {
			s.Errorf("got %q, want %q", got, want)
		}
	})
}
