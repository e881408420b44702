package jobalerts_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
)

func sessionsOf(s *tasktest.Sim, unit futago.JobID) []futago.SessionHead {
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: unit, Limit: 100})
	s.Must(err)
	return page.Sessions
}

func TestSimBusinessDayRunsOnce(t *testing.T) {
	const dated = "load {{session.day}}"
	for name, c := range map[string]struct {
		command string
		first   string // added to the first trigger after its run
		second  string // the name of the trigger with the later time
		want    int
	}{
		"edited while paused": {dated, ", disabled: true", "early", 1},
		"replaced":            {dated, ", disabled: true", "late", 1},
		"two schedules":       {dated, "", "late", 2},
		"no use of the day":   {"load", ", disabled: true", "late", 2},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := s.RouteAll()
				s.AddNodes("n1")
				setUnit(s, fmt.Sprintf("{id: u, jobs: [{id: a, on: n1, run: {command: '%s'}}]}", c.command))
				due := time.Now().UTC().Truncate(time.Minute).Add(2 * time.Minute)
				set := func(name string, at time.Time, more string) {
					setTrigger(s, fmt.Sprintf("{name: %s, start: {unit: u}, schedule: {cron: '%d %d * * *'}%s}", name, at.Minute(), at.Hour(), more))
				}
				set("early", due, "")
				time.Sleep(time.Until(due) + 2*time.Second)
				play(s, sessionsOf(s, "u")[0].ID)
				set("early", due, c.first)
				later := due.Add(2 * time.Minute)
				set(c.second, later, "")
				time.Sleep(time.Until(later) + 2*time.Second)
				if got := len(sessionsOf(s, "u")); got != c.want {
					s.Fatalf("the day has %d sessions, want %d", got, c.want)
				}
				wantNotices(s, ops, "job-not-started", "")
				if c.want > 1 {
					return
				}
				tomorrow := later.AddDate(0, 0, 1)
				s.Outage(time.Until(tomorrow) - 20*time.Second)
				time.Sleep(time.Until(tomorrow) + 2*time.Second)
				if got := len(sessionsOf(s, "u")); got != 2 {
					s.Fatalf("two days have %d sessions", got)
				}
			})
		})
	}
}

func TestSimSlowPollSkipsItsTurnQuietly(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := s.RouteAll()
		s.AddNodes("n1")
		setUnit(s, "{id: poll, jobs: [{id: a"+onN1+"]}")
		setTrigger(s, "{name: poll, start: {unit: poll}, schedule: {cron: '* * * * *'}}")
		time.Sleep(3*time.Minute + 2*time.Second)
		started := sessionsOf(s, "poll")
		if len(started) != 1 {
			s.Fatalf("%d sessions have started beside each other", len(started))
		}
		play(s, started[0].ID)
		time.Sleep(time.Minute)
		if got := len(sessionsOf(s, "poll")); got != 2 {
			s.Fatalf("got %d sessions, want one more after the first has ended", got)
		}
		wantNotices(s, ops, "job-not-started", "")
	})
}
