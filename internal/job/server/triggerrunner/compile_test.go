package triggerrunner

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

func TestTriggersAreCompiledOnce(t *testing.T) {
	s, view := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)), task.CompiledTriggers.New()
	s.Must(s.Propose(&command.PutJobUnit{Unit: futago.JobUnit{Job: futago.Job{ID: "u"}}}))
	put := func(x futago.Trigger) {
		x.Start.Unit = "u"
		s.Must(s.Propose(&command.PutTrigger{Trigger: x}))
	}
	before := map[string]*trigger.Trigger{}
	wantCompiled := func(want string) {
		t.Helper()
		set, err := view.Get(t.Context(), s.Replica())
		s.Must(err)
		got := ""
		for _, c := range set.List {
			s.Must(c.Invalid)
			if before[c.Name] != c.Ready {
				got += c.Name
			}
			before[c.Name] = c.Ready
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
	wantCompiled("")
	put(futago.Trigger{Name: "w", Schedule: &futago.Schedule{Cron: "* * * * *", Calendar: "c"}})
	wantCompiled("w")
	s.Set(kinds.Calendars, `{"name":"c","time_zone":"Asia/Tokyo"}`)
	wantCompiled("w")
	s.Set(kinds.Sites, `{"name":"default","time_zone":"Asia/Tokyo"}`)
	wantCompiled("sw")
	put(futago.Trigger{Name: "e", Event: &futago.TriggerEvent{Pattern: "error"}})
	wantCompiled("e")
}

// describe has what a runner evaluates.
func describe(r *Runner) (lines []string) {
	for _, a := range r.sorted {
		doc, _ := json.Marshal([]any{a.Trigger.Trigger, a.state.Step, a.next})
		lines = append(lines, fmt.Sprint(string(doc), r.active[a.Name] == a, slices.Contains(r.listening, a)))
		for _, origins := range a.origins {
			lines = append(lines, fmt.Sprint(*origins))
		}
	}
	return append(lines, fmt.Sprint(len(r.active), *r.watches.Load(), slices.Sorted(maps.Keys(r.paused)), slices.Sorted(maps.Keys(r.disabled))))
}

func TestFollowingEqualsFullLoad(t *testing.T) {
	for seed := range uint64(3) {
		s := replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))
		newRunner := func() *Runner {
			return New(task.Env{Now: s.Now, Log: slog.New(slog.DiscardHandler)}, nil, func(...futago.FacilityID) {})
		}
		edits, following := replicatest.NewEdits(s, seed), newRunner()
		for step := range 150 {
			did, whole := edits.Step(), newRunner()
			s.Must(following.load(t.Context(), s.Replica()))
			s.Must(whole.load(t.Context(), replicatest.Forgetful(s.Replica())))
			if got, want := describe(following), describe(whole); !slices.Equal(got, want) {
				t.Fatalf("seed %d, step %d, after %s:\n got %q\nwant %q", seed, step, did, got, want)
			}
		}
	}
}
