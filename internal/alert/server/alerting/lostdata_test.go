package alerting_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimWarningWithoutDataReachesARouteForUnknown(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, pager := s.RouteAll(), s.Channel("pager")
		s.Set(alert.Routes, `{"name":"pager","channels":["pager"],"priorities":["unknown"],"group_wait":"0s"}`)
		for _, p := range []alert.Priority{alert.Critical, alert.Warning} {
			measured := problem("1", p)
			measured.Message = "slow"
			raise(s, measured)
			ops.Await("port", p)
		}
		time.Sleep(time.Minute)
		if len(pager.Notices("port")) != 0 {
			s.Errorf("paged with data: %+v", pager.Notices("port"))
		}
		lost := problem("1", alert.Unknown)
		lost.NoData, lost.Message = true, "no such file"
		raise(s, lost)
		n := pager.Await("port", alert.Warning)
		time.Sleep(time.Minute)
		if a := s.Alerts(alert.Query{Name: "port"})[0]; !n.NoData || a.Status() != "notified, no data now" || a.Worst != alert.Critical {
			s.Errorf("%+v; %s, was %s", n, a.Status(), a.Worst)
		}
		raise(s, problem("1", alert.OK))
		pager.Await("port", alert.OK)
		time.Sleep(time.Minute)
		if got := s.Alerts(alert.Query{Name: "port", Resolved: true})[0].LastProblem(); got.Message != "slow" {
			s.Errorf("the resolved problem is %+v", got)
		}
	})
}
