package enddates_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/access/server/enddates"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// expectAfter lets some days pass, and compares the open alerts of a name.
func expectAfter(s *tasktest.Sim, days int, name string, want ...string) {
	s.Helper()
	s.Outage(time.Duration(days) * retention.Day)
	time.Sleep(30 * time.Second)
	var got []string
	for _, a := range s.Alerts(alert.Query{Name: name}) {
		got = append(got, a.Key+" "+string(a.Priority))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		s.Errorf("on %s: got %q, want %q", time.Now().Format(time.DateOnly), got, want)
	}
}

func TestSimCalendars(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		set := func(name, fields string) {
			doc := fmt.Appendf(nil, `{"name":%q,"time_zone":"UTC","rules":[{}],%s}`, name, fields)
			_, err := s.Services().Objects.ChangeObjects(s.Context(), tasktest.Actor(), kinds.Calendars, resource.Change{Set: []json.RawMessage{doc}})
			s.Must(err)
		}
		for _, name := range []string{"unused", "maintenance", "holidays"} {
			set(name, `"until":"2027-02-20"`)
		}
		set("duty", `"until":"2027-02-20","holidays":["holidays"]`)
		ops := s.Channel("ops")
		s.Set(alert.Routes, `{"name":"all","channels":["ops"],"calendar":"duty","priorities":["critical"]}`)
		s.Set(alert.Silences, `{"name":"works","alerts":["ping"],"calendar":"maintenance"}`)
		expectAfter(s, 0, alert.CalendarExpiry)
		next, err := enddates.Next(s.Context(), s.Records())
		if err != nil || len(next) != 2 {
			s.Errorf("the status lists %v (%v), want duty and holidays", next, err)
		}
		expectAfter(s, 20, alert.CalendarExpiry, "duty warning", "holidays warning")
		set("next-year", `"from":"2027-02-21"`)
		set("duty", `"until":"2027-02-20","holidays":["holidays","next-year"]`)
		expectAfter(s, 30, alert.CalendarExpiry, "duty critical")
		ops.Await(alert.CalendarExpiry, alert.Critical)
		set("duty", `"until":"2030-01-01"`)
		ops.Await(alert.CalendarExpiry, alert.OK)
	})
}

func TestSimTokens(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		for id, days := range map[string]int{"used": 40, "unused": 40, "brief": 1} {
			token := futago.Token{ID: id, Name: id, Role: futago.RoleViewer, SecretHash: "x", CreatedAt: time.Now(), ExpiresAt: time.Now().AddDate(0, 0, days)}
			s.Must(s.Propose(&command.PutToken{Token: token}))
			if id != "unused" {
				s.Services().Accounts.NoteToken(s.Context(), token)
			}
		}
		expectAfter(s, 29, "token-expiry")
		expectAfter(s, 2, "token-expiry", "used warning")
		expectAfter(s, 100, "token-expiry", "used critical")
		s.Must(s.Propose(&command.DeleteToken{TokenID: "used"}))
		expectAfter(s, 0, "token-expiry")
	})
}
