package alerting_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/manager/internal/task/tasktest"
)

func TestSimNetNotifiesOnlyItsOwnFailure(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const other = "{id: other, on: n1, run: {command: x}}"
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: u, jobs: ["+other+", {id: net, notify: [failure], decided_by: [last], jobs: [{id: tolerated, on: n1, run: {command: x}}, "+
			"{id: last, on: n1, when: {job: tolerated, ended: any}, run: {command: x}}]}]}")
		time.Sleep(time.Second)
		runUnit(s, "u", "other n1", "tolerated n1")
		wantNotices(s, ops, "job-result", "")
		id := runUnit(s, "u", "other n1", "last n1")
		s.Transfer()
		wantNotices(s, ops, "job-result", "critical")
		if n := ops.Notices("job-result")[0]; n.Key != "u/net" || n.Session() != id || !strings.Contains(n.Message, "job last of u failed") || strings.Contains(n.Message, "other") {
			s.Errorf("got %+v", n)
		}
		runUnit(s, "u", "last n1")
		runUnit(s, "u", "other n1")
		wantNotices(s, ops, "job-result", "critical critical ok")
		runUnit(s, "u", "last n1")
		setUnit(s, "{id: u, jobs: ["+other+"]}")
		wantNotices(s, ops, "job-result", "critical critical ok critical removed")
	})
}
