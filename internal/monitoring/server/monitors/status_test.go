package monitors

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
)

func TestOverdueItemsAreNotHealthy(t *testing.T) {
	healthy := monitoring.Item{Key: "a"}.With("used_percent", 1)
	for _, c := range []struct {
		result      monitoring.Result
		fresh, late string
	}{
		{monitoring.Result{healthy}, "a ok 1 ", " unknown 0 " + stalled},
		{
			monitoring.Result{healthy, {Key: "b", Outcome: monitoring.Failed, Message: "broken"}},
			"a ok 1 |b critical 0 broken", "a unknown 0 no check has completed for more than two intervals|b critical 0 broken",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := &definition{Policy: monitoring.NewPolicy(monitoringtest.Parse(t, "snmp: {table: storage}"))}
			e, in := &Engine{}, newInstance(d, d.Policy, &futago.Node{ID: "n1"})
			expect := func(want string) {
				t.Helper()
				var items []string
				for _, v := range e.status(in).Items {
					items = append(items, fmt.Sprintf("%s %s %d %s", v.Key, v.Priority, len(v.Values), v.Message))
				}
				if got := strings.Join(items, "|"); got != want {
					t.Errorf("got %q, want %q", got, want)
				}
			}
			in.at = time.Now()
			in.state.Observe(in.policy, c.result)
			time.Sleep(in.patience() - time.Second)
			expect(c.fresh)
			time.Sleep(time.Second)
			expect(c.late)
			in.awaited = time.Now() // reading the status has not changed the state
			expect(c.fresh)
		})
	}
}
