package engine_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
)

// A session of Friday's that begins on Saturday, since nobody led at midnight, is of Friday still.
func TestPrepare_Late(t *testing.T) {
	friday := time.Date(2027, 1, 29, 23, 50, 0, 0, time.UTC)
	u := futago.JobUnit{TimeZone: "Asia/Tokyo", Job: futago.Job{ID: "u", Calendar: "weekdays", Jobs: []futago.Job{
		{ID: "a", When: &futago.JobCondition{Time: "23:00"}, Approval: &futago.JobApproval{Question: "?"}},
	}}}
	for _, c := range []struct {
		zone   string
		due    time.Time
		day    string
		at     string
		closed int
	}{
		{"", friday, "2027-01-29", "2027-01-29T23:00:00Z", 0},
		{"", time.Time{}, "2027-01-30", "2027-01-30T23:00:00Z", 1},
		{"Asia/Tokyo", friday, "2027-01-30", "2027-01-30T14:00:00Z", 0},
	} {
		u.TimeZone = c.zone
		s, err := engine.Prepare(futago.JobSession{ID: "s", Unit: u, StartedAt: friday.Add(20 * time.Minute), Trigger: futago.JobTrigger{Due: c.due}}, calendars)
		if err != nil {
			t.Fatal(err)
		}
		if at := s.Clock["23:00"].Format(time.RFC3339); s.Day != c.day || at != c.at || len(s.Closed) != c.closed || !s.StartedAt.Equal(friday.Add(20*time.Minute)) {
			t.Errorf("due %s: it is of %s, its times come at %s, closed are %q", c.due, s.Day, at, s.Closed)
		}
	}
}
