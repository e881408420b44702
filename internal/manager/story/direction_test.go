package story

import (
	"strings"
	"testing"
	"time"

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
			`"certificate_days":{"warning":14}`:               alert.Warning,
			`"certificate_days":{"warning":7}`:                alert.OK,
			`"certificate_days":{"warning":30,"critical":14}`: alert.Critical,
			`"certificate_days":{"warning":14,"below":false}`: alert.OK,
			`"latency_ms":{"warning":14}`:                     alert.OK,
		} {
			s.Set(monitoring.Monitors, `{"name":"tls","on":"n1","disabled":true,"tcp":{"port":443,"tls":true},"thresholds":{%s}}`, limits)
			stored, _, err := monitoring.Monitors.Records().Get(s.Context(), s.Replica().Records(), "tls")
			s.Must(err)
			got := monitoring.NewPolicy(&stored).Judge(tenDays)[0]
			if got.Priority != want || stored.InferDirections() != nil {
				s.Errorf("%s: got %+v, want %s", limits, got, want)
			}
		}

		old := monitoring.Monitor{Name: "old", On: "n1", Disk: &monitoring.Disk{}, Thresholds: monitoring.Thresholds{"free_bytes": {Warning: new(1e9)}}}
		s.Write(record.Configuration, func(b *record.Batch) error { return monitoring.Monitors.Records().Put(b, old.Name, old) })
		var status futago.ClusterStatus
		new(catalog.Reviews).Report(s.Context(), s.Replica(), &status)
		if len(status.Advice) != 1 || !strings.Contains(status.Advice[0], "free_bytes") {
			s.Errorf("the advice is %q", status.Advice)
		}

		isFaulty := alert.Query{Name: "monitor-faulty"}
		time.Sleep(5 * time.Second)
		s.Transfer()
		time.Sleep(5 * time.Second)
		if open := s.Alerts(isFaulty); len(open) != 1 || open[0].Key != "old" {
			s.Errorf("got %+v, want one alert for the monitor", open)
		}
		s.Set(monitoring.Monitors, `{"name":"old","on":"n1","disk":{},"thresholds":{"free_bytes":{"warning":1e9}}}`)
		time.Sleep(5 * time.Second)
		if open := s.Alerts(isFaulty); len(open) > 0 {
			s.Errorf("after the correction: %+v", open)
		}
	})
}
