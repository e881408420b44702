package history

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
)

// BenchmarkNewSeries creates 200,000 series, and then queries one other series ten times.
func BenchmarkNewSeries(b *testing.B) {
	const query = `other{pod="1"}`
	r := newRig(b)
	r.add(labelled("other", `pod="1"`, r.Clock, 1))
	r.expect(query, 1)
	list := make([]monitoring.Sample, 200_000)
	for i := range list {
		list[i] = labelled("x", fmt.Sprintf(`instance="host%d",item="%d",job="node"`, i/1000, i%1000), r.Clock, 1)
	}
	began := time.Now()
	r.add(list...)
	b.ReportMetric(float64(len(list))/time.Since(began).Seconds(), "series/s")
	var times []float64
	for range 10 {
		began = time.Now()
		r.expect(query, 1)
		times = append(times, 1000*time.Since(began).Seconds())
	}
	slices.Sort(times)
	b.ReportMetric(times[len(times)/2], "median-query-ms")
	b.ReportMetric(slices.Max(times), "slowest-query-ms")
	b.ReportMetric(0, "ns/op")
	r.expect(`count({job="node"})`, float64(len(list)))
}

func TestRepeatedQueryFindsNewSeries(t *testing.T) {
	r := newRig(t)
	for i := range 3 {
		r.add(labelled("x", fmt.Sprintf(`pod="%d"`, i), r.Clock, 1), labelled("y", fmt.Sprintf(`pod="%d"`, i), r.Clock, 1))
		r.expect(`count(x)`, float64(i+1))
		r.expect(`count(x)`, float64(i+1))
	}
	r.Clock = r.Clock.Add(72 * time.Hour)
	r.add(labelled("x", `pod="2"`, r.Clock, 1))
	r.expect(`count(x)`, 1)
	r.add(labelled("x", `pod="0"`, r.Clock, 1)) // an old series returns
	r.expect(`count(x)`, 2)
}
