package rules_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimAbsenceOutlastsOfficeHours(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		office, err := yamljson.ReadOne[futago.Calendar]([]byte("{name: office, time_zone: UTC, rules: [{days: business day, hours: 09:00-17:30}]}"))
		s.Must(err)
		s.Must(s.Propose(&command.PutCalendar{Calendar: office}))
		s.Set(eventrule.Rules, `{"name":"backup","event":{"pattern":"finished"},"absent":"25h","calendar":"office"}`)
		friday := tasktest.Epoch.AddDate(0, 0, 4)
		for i, hour := range []int{10, 20, 72 + 10, 72 + 12} {
			s.Outage(time.Until(friday.Add(time.Duration(hour) * time.Hour)))
			time.Sleep(70 * time.Second)
			if len(ops.Notices("backup")) != i/3 {
				s.Fatalf("hour %d: got %+v, want an alert only at noon on Monday", hour, ops.Notices("backup"))
			}
		}
	})
}
