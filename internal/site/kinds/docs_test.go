package kinds_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/access/sso"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/metric/dashboard"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/device"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/display"
	"github.com/futago/futago/internal/site/kinds"
)

// examples validates a kind's help example, and the manual's blocks that begin with
// "# futago KIND set".
func examples[T any](t *testing.T, d *resource.Declaration[T]) []T {
	pages, _ := filepath.Glob("../../../docs/*/*.md")
	text := d.Example
	for _, page := range pages {
		b, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile("(?s)```yaml\n# futago "+d.Name+" set\n(.*?)```").FindAllSubmatch(b, -1) {
			text += "\n---\n" + string(m[1])
		}
	}
	list, err := yamljson.Read[T]([]byte(text))
	if err != nil || len(list) < 2 {
		t.Errorf("%s: %d examples, %v", d.Name, len(list), err)
	}
	for i := range list {
		if d.Infer != nil {
			d.Infer(&list[i])
		}
		if err := d.Validate(&list[i]); err != nil {
			t.Errorf("%s example %d: %v", d.Name, i, err)
		}
	}
	return list
}

// Each threshold in an example of a monitor accepts a healthy value, and reports a bad one.
func TestVerdictsOfExamples(t *testing.T) {
	samples := map[string][2]float64{"free_bytes": {63 << 30, 1 << 20}, "used_percent": {40, 99}, "latency_ms": {20, 9000}, "certificate_days": {80, 2}}
	for _, m := range examples(t, monitoring.Monitors) {
		for metric, threshold := range m.Thresholds {
			one := m
			one.Thresholds = monitoring.Thresholds{metric: threshold}
			for i, value := range samples[metric] { // a metric without samples fails
				got := monitoring.NewPolicy(&one).Judge(monitoring.Result{monitoring.Item{}.With(metric, value)})[0].Priority
				if (got == alert.OK) != (i == 0) {
					t.Errorf("monitor %s: %s of %v is %s", m.Name, metric, value, got)
				}
			}
		}
	}
}

func TestExamples(t *testing.T) {
	examples(t, notify.Channels)
	examples(t, alert.Routes)
	examples(t, access.Roles)
	examples(t, access.Directories)
	examples(t, sso.Providers)
	examples(t, access.Certificates)
	examples(t, access.Endpoints)
	examples(t, alert.Silences)
	examples(t, alert.Dependencies)
	examples(t, kinds.Guests)
	examples(t, retention.BackupSchedules)
	examples(t, fence.Devices)
	examples(t, kinds.Pairs)
	examples(t, device.Profiles)
	examples(t, templates.Templates)
	examples(t, monitoring.Credentials)
	examples(t, discovery.Discoveries)
	examples(t, dashboard.Dashboards)
	examples(t, display.Displays)
}
