package accountservice_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/site/timeline"
	"github.com/futago/futago/internal/task/tasktest"
)

// A restore gives the IDs of lost entries to new ones.
func TestSimAuditIndexFollowsARestore(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		change := func(who, node string) {
			trail := access.NewTrail(tasktest.A)
			trail.Add(access.Entry{At: s.Now(), Who: who, Outcome: access.Done, Changes: []access.Change{{Object: "nodes/" + node, After: json.RawMessage("{}")}}})
			s.Must(trail.Flush(s.Context(), s.Services().Accounts.Env.RecordLog(s.Replica()), s.Now()))
			time.Sleep(time.Second) // for the standby
		}
		expect := func(want ...string) {
			for _, services := range []*tasktest.Services{s.Services(), s.StandbyServices()} {
				accounts := services.Accounts
				accounts.FlushTrail = func(context.Context) {}
				page, err := accounts.AuditTrail(s.Context(), access.Query{About: []string{timeline.PlaceSubject("web")}})
				s.Must(err)
				var got []string
				for _, e := range page.Entries {
					got = append(got, e.Who)
				}
				if !slices.Equal(got, want) {
					s.Errorf("got %q, want %q", got, want)
				}
			}
		}
		change("first", "web")
		backup := s.Backup()
		change("lost", "db")
		change("lost", "web")
		expect("lost", "first")
		s.Restore(backup, 10*time.Second)
		change("later", "web")
		change("later", "db")
		expect("later", "first")
	})
}
