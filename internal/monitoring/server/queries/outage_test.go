package queries_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
)

// After an outage of nearly its range, a rate has one old and one new sample. It has no value
// from when the old one leaves the range until the next scrape, which is no recovery.
func TestSimOutageOfNearlyARangePagesOnce(t *testing.T) {
	for outage := 45 * time.Second; outage <= 50*time.Second; outage += time.Second {
		t.Run(outage.String(), func(t *testing.T) {
			tasktest.Run(t, func(sim *tasktest.Sim) {
				s := &site{Sim: sim, ops: sim.RouteAll(), pages: map[futago.FacilityID]func() string{}}
				s.OnCheck(s.scrape)
				s.serve("shop", "orders_total 7\nerrors_total 0\n")
				s.start("shop")
				s.Set(monitoring.Monitors, `{"name":"orders","on":"rules","every":"15s","allow_empty":true,"promql":{"all_nodes":true,"record":"job:orders:rate1m","query":"sum by (job) (rate(orders_total[1m]))"}}`)
				s.rule("Recorded", "job:orders:rate1m < 3", `,"for":"1m"`)
				s.rule("Pending", "rate(orders_total[1m]) < 3", `,"for":"1m"`)
				s.rule("Errors", "rate(errors_total[1m]) > 1", "")
				s.expect(55*time.Second, "Pending", "")

				began := time.Now()
				s.serveFunc("shop", func() string {
					return fmt.Sprintf("orders_total 7\nerrors_total %f\n", 10*time.Since(began).Seconds())
				})
				s.Outage(outage)
				s.expect(75*time.Second, "Recorded", "critical")
				s.expect(0, "Pending", "shop:critical")
				s.expect(0, "Errors", "shop:critical")

				s.serve("shop", "errors_total 0\n")
				s.expect(90*time.Second, "Errors", "shop:critical shop:ok")
			})
		})
	}
}
