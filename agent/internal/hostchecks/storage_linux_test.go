package hostchecks

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/templates"
)

// BenchmarkStoredSize checks this host with the template linux-host once a second, and
// encodes the results as one block of samples that are a minute apart.
func BenchmarkStoredSize(b *testing.B) {
	const rounds, rowOverhead = 120, 18
	template, err := templates.Find(templates.All(nil), "linux-host")
	if err != nil {
		b.Fatal(err)
	}
	monitors, err := template.Render("n1", nil)
	if err != nil {
		b.Fatal(err)
	}
	checkers := make([]monitoring.Checker, len(monitors))
	for i := range monitors {
		checkers[i] = New(&monitors[i].Check, "", nil)
	}
	series, start := map[[3]string][]timeseries.Point{}, time.Now().UnixMilli()
	for round := range int64(rounds) {
		for i := range monitors {
			policy := monitoring.NewPolicy(&monitors[i])
			for _, item := range policy.Select(checkers[i].Run(b.Context(), time.Minute)) {
				for _, v := range item.Values {
					id := [3]string{policy.Name, item.Key, v.Metric}
					series[id] = append(series[id], timeseries.Point{T: start + round*60_000, V: policy.Kind.Rounded(v).Value})
				}
			}
		}
		time.Sleep(time.Second)
	}
	var bytes, count float64
	for id, points := range series {
		size := len(timeseries.EncodeChunk(points)) + rowOverhead
		bytes, count = bytes+float64(size), count+float64(len(points))
		b.Logf("%s: %d bytes", id, size)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(len(series)), "series")
	b.ReportMetric(bytes/count, "bytes/sample")
	if bytes > 2*count {
		b.Errorf("%.2f bytes a sample; the target is 2", bytes/count)
	}
}
