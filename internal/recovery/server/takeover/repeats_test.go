package takeover_test

import (
	"maps"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/notify"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimJobChannelHoldsWhatMayHaveRun(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: repair, jobs: [{id: ask, approval: {question: q}}]}")}))
		s.Set(notify.Channels, `{"name":"repair","job":{"unit":"repair"}}`)
		s.Set(alert.Routes, `{"name":"r","alerts":["port"],"channels":["repair"],"group_wait":"5s"}`)
		signal := func(key string, p alert.Priority, onset time.Time) {
			subject := alert.Subject{Source: alert.FromSystem, Name: "port", Key: key}
			s.Must(s.Leader().Alerts.Submit(s.Context(), alert.Input{Signals: []alert.Signal{{Subject: subject, Priority: p, Onset: onset}}}))
		}
		want := func(held map[string]bool, decision bool) {
			s.Helper()
			time.Sleep(15 * time.Second)
			page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Open: true})
			s.Must(err)
			got := map[string]bool{}
			for _, session := range page.Sessions {
				got[session.Trigger.Values["key"]] = session.Whole.Held
			}
			list, err := takeover.Decisions(s.Context(), s.Replica())
			s.Must(err)
			shown := fact.Find(fact.All(list...), clusterfact.LostSessions) != nil
			if !maps.Equal(got, held) || shown != decision {
				s.Errorf("held: %v, in the status: %t; want %v, %t", got, shown, held, decision)
			}
		}
		signal("unsent", alert.Critical, time.Now())
		s.Restore(s.Backup(), time.Minute)
		want(map[string]bool{"unsent": true}, true)
		signal("unsent", alert.OK, time.Time{})
		want(nil, false)

		time.Sleep(2 * time.Minute) // the leader notes that no decision is left
		signal("undated", alert.Critical, time.Time{})
		signal("new", alert.Critical, time.Now())
		want(map[string]bool{"undated": true, "new": false}, true)

		s.Outage(15 * time.Minute)
		signal("late", alert.Critical, time.Time{})
		want(map[string]bool{"undated": true, "new": false, "late": false}, true)
	})
}
