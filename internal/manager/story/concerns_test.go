package story

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// The stored cluster has the outage of a port, and the warning of a slow page.
func TestSimOpenAlertsLearnTheirConcernWithoutAMessage(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV6, func(s *tasktest.Sim) {
		var pageFails atomic.Bool
		s.OnCheck(func(_ context.Context, c *monitoring.Check, _ *futago.Node) monitoring.Result {
			if c.HTTP == nil || pageFails.Load() {
				return monitoring.Result{down}
			}
			return monitoring.Result{latency(5)}
		})
		ops := s.Channel("ops")
		time.Sleep(time.Minute)
		sent := len(ops.Notices("closed")) + len(ops.Notices("slow"))
		s.RaiseVersion()
		time.Sleep(time.Minute)
		for name, concern := range map[string]alert.Concern{"closed": alert.Failure, "slow": alert.Threshold} {
			open := s.Alerts(alert.Query{Name: name})
			if len(open) != 1 || open[0].Concern != concern || open[0].Beside || time.Since(open[0].Since) < 2*time.Minute {
				s.Errorf("%s has the alerts %+v, want the stored one as a %s", name, open, concern)
			}
		}
		if len(ops.Notices("closed"))+len(ops.Notices("slow")) != sent {
			s.Errorf("the upgrade has sent a message: %+v, %+v", ops.Notices("closed"), ops.Notices("slow"))
		}
		pageFails.Store(true)
		outage := ops.Await("slow", alert.Critical)
		if !outage.Beside || time.Since(outage.Since) > time.Minute {
			s.Errorf("got %+v, want an outage with its own start", outage)
		}
	})
}
