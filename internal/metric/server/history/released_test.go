package history

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

func TestDisplacedSeriesStayUncounted(t *testing.T) {
	r := newRig(t)
	r.setLimits(retention.MetricLimits{MaxSeries: 100})
	r.Must(r.store("first", "n1", churn(0, 100)))
	for name, recount := range map[string]func(){
		"a failover": r.lead,
		"a deletion": func() { r.Must(r.appender.delete(t.Context(), nil)) },
		"midnight":   func() { r.Clock = r.Clock.Add(24 * time.Hour) },
	} {
		_ = r.store("second", "n2", churn(0, 100)) // half of it is refused
		recount()
		r.Clock = r.Clock.Add(time.Minute)
		_ = r.store("first", "n1", churn(0, 100))
		_ = r.store("second", "n2", churn(0, 100))
		r.expect("count(last_over_time(requests[30s]))", 100)
		if got := r.appender.census.counted.Total(); got != 100 {
			t.Errorf("%d series count after %s", got, name)
		}
	}

	r.Clock = r.Clock.Add(48 * time.Hour)
	r.Must(r.store("first", "n1", churn(0, 1)))
	pages, err := classReleased.Scan(t.Context(), r.Records(), record.Range{})
	if err != nil || len(pages) > 0 {
		t.Errorf("ended series have left %d pages: %v", len(pages), err)
	}
}
