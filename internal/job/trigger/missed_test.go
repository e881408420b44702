package trigger_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/job/work"
)

func TestMissedStartsBeyondTheLimitAreReported(t *testing.T) {
	now, start := trigger.Now{Time: time.Date(2027, 1, 29, 12, 0, 30, 0, time.UTC), Running: true}, futago.JobStart{Unit: "u"}
	events, err := trigger.New(futago.Trigger{Name: "e", Start: start, Event: &futago.TriggerEvent{}, Alone: true}, nil)
	if err != nil {
		t.Fatal(err)
	}
	reported := func(s trigger.Step) bool { return fact.Find(fact.All(s.Facts...), workfact.Unrecorded) != nil }
	var step trigger.Step
	for i := range uint64(work.MaxSkipped + 2) {
		step = events.OnEvent(step.State, i, now.Time, map[string]string{}, now)
		if (len(step.Missed) == 1) != (i < work.MaxSkipped) || reported(step) != (i == work.MaxSkipped) {
			t.Fatalf("event %d: got %+v", i, step)
		}
	}
	if !reported(events.Tell(step.State, trigger.Now{Time: now.Add(time.Hour)})) {
		t.Error("the total does not say that some have no record")
	}

	minutes, err := trigger.New(futago.Trigger{Name: "m", Start: start, Schedule: &futago.Schedule{Cron: "* * * * *"}, Late: futago.Duration(time.Second)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, count := range []int{work.MaxMissed, work.MaxMissed + 1} {
		step = minutes.Due(futago.TriggerState{Seen: now.Add(-time.Duration(count) * time.Minute)}, now)
		if len(step.Missed) != work.MaxMissed || reported(step) != (count > work.MaxMissed) {
			t.Errorf("%d due times: got %d records and %q", count, len(step.Missed), step.Reports)
		}
	}
}
