package story

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimLimitTakesItsMetricsDirection(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		tenDays := monitoring.Result{monitoring.Item{}.With("certificate_days", 10).With("latency_ms", 10)}
		for limits, want := range map[string]alert.Priority{
			`"certificate_days":{"warning":14}`:                 alert.Warning,
			`"certificate_days":{"warning":7}`:                  alert.OK,
			`"certificate_days":{"warning":30,"critical":14}`:   alert.Critical,
			`"certificate_days":{"warning":400,"critical":800}`: alert.OK,
			`"certificate_days":{"warning":14,"below":false}`:   alert.OK,
			`"latency_ms":{"warning":14}`:                       alert.OK,
		} {
			s.Set(monitoring.Monitors, `{"name":"tls","on":"n1","disabled":true,"tcp":{"port":443,"tls":true},"thresholds":{%s}}`, limits)
			stored, _, err := monitoring.Monitors.Records().Get(s.Context(), s.Replica().Records(), "tls")
			s.Must(err)
			warning := monitoring.Monitors.Warn(&stored)
			if (warning != "") != strings.Contains(limits, "800") {
				s.Errorf("%s: got the warning %q, want one only for rising limits", limits, warning)
			}
			got := monitoring.NewPolicy(&stored).Judge(tenDays)[0]
			if got.Priority != want || stored.InferDirections() != nil {
				s.Errorf("%s: got %+v, want %s", limits, got, want)
			}
		}

		old := monitoring.Monitor{Name: "old", On: "n1", Check: monitoring.Check{Disk: &monitoring.Disk{}}, Thresholds: monitoring.Thresholds{"free_bytes": {Warning: new(1e9)}}}
		s.Write(record.Configuration, func(b *record.Batch) error { return monitoring.Monitors.Records().Put(b, old.Name, old) })
		var status futago.ClusterStatus
		new(catalog.InvertedLimits).Report(s.Context(), s.Replica(), &status)
		if len(status.Advice) != 1 || !strings.Contains(status.Advice[0], "free_bytes") {
			s.Errorf("the advice is %q", status.Advice)
		}
	})
}
