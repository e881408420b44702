package alerting_test

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimOperationsReportTheirEffect(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.SetFree(tasktest.B, 300<<20)
		ops.Await("disk-space", alert.Critical)
		id := s.Alerts(alert.Query{Name: "disk-space"})[0].ID
		operate := func(op alert.Operation) (int, error) {
			op.IDs = []uint64{id}
			return s.Services().Alerts.OperateAlerts(s.Context(), tasktest.Actor(), op)
		}
		after := func(op alert.Operation, want int) alert.Alert {
			changed, err := operate(op)
			if err != nil || changed != want {
				s.Fatalf("%s changed %d alerts, want %d: %v", op.Action, changed, want, err)
			}
			a, err := s.Services().Alerts.Alert(s.Context(), id)
			s.Must(err)
			return a
		}
		after(alert.Operation{Action: alert.ActionUnsilence}, 0)
		a := after(alert.Operation{Action: alert.ActionUnack}, 0)
		if slices.ContainsFunc(a.History, func(e alert.Entry) bool { return e.By != "" }) {
			s.Errorf("actions without an effect are in the history: %+v", a.History)
		}
		a = after(alert.Operation{Action: alert.ActionAck, Owner: "kim"}, 1)
		if a.Ack == nil || a.Ack.Owner != "kim" || a.Ack.Author() != tasktest.Actor().Name {
			s.Errorf("got the acknowledgement %+v", a.Ack)
		}

		s.SetFree(tasktest.B, 500<<30)
		ops.Await("disk-space", alert.OK)
		time.Sleep(alert.CommentPeriod / 2) // it is archived by then
		a = after(alert.Operation{Action: alert.ActionComment, Comment: "old logs"}, 1)
		if a.Open() || a.Note == nil || a.Note.Text != "old logs" {
			s.Errorf("got %+v, want it resolved and with the comment", a)
		}
		time.Sleep(alert.CommentPeriod)
		_, err := operate(alert.Operation{Action: alert.ActionComment, Comment: "too late"})
		if futago.CodeOf(err) != futago.CodeConflict {
			s.Errorf("a late comment got %v", err)
		}
	})
}
