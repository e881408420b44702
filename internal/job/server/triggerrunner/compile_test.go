package triggerrunner

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

func TestTriggersAreCompiledOnce(t *testing.T) {
	s, view := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), watchTriggers()
	s.Must(s.Propose(&command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: "u"}}}))
	put := func(x futago.Trigger) {
		x.Start.Unit = "u"
		s.Must(s.Propose(&command.PutTrigger{Trigger: x}))
	}
	before := map[string]compiled{}
	wantCompiled := func(want string) {
		t.Helper()
		set, err := view.Get(t.Context(), s.Replica())
		s.Must(err)
		got := ""
		for _, c := range set.list {
			s.Must(c.err)
			if before[c.Name].ready != c.ready {
				got += c.Name
			}
			before[c.Name] = c
		}
		if got != want {
			t.Errorf("compiled %q, want %q", got, want)
		}
	}
	put(futago.Trigger{Name: "e", Event: &futago.TriggerEvent{Pattern: "fail"}})
	wantCompiled("e")
	put(futago.Trigger{Name: "s", Schedule: &futago.Schedule{Cron: "* * * * *", TimeZone: "UTC"}})
	wantCompiled("s")
	s.AddNodes("n1")
	wantCompiled("")
	s.Set(kinds.Calendars, `{"name":"c","time_zone":"UTC"}`)
	wantCompiled("s")
	put(futago.Trigger{Name: "e", Event: &futago.TriggerEvent{Pattern: "error"}})
	wantCompiled("e")
}
