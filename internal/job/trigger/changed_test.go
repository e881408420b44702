package trigger_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
)

func TestCancelledRunKeepsItsSkipsFor31Days(t *testing.T) {
	p := &played{t: t, state: futago.TriggerState{Seen: noon}, x: ready(t, futago.Trigger{Schedule: &futago.Schedule{Cron: "0 13 * * *"}})}
	due := noon.Add(time.Hour)
	for _, op := range []batch.PlanOperation{{Verb: "skip", Job: "mail", At: due}, {Verb: "cancel", At: due}} {
		step, _, err := p.x.Operate(p.state, op, "admin", noon)
		if err != nil {
			t.Fatal(err)
		}
		p.keep(step)
	}
	for day := range 33 {
		p.at(due.AddDate(0, 0, day), true)
		if kept := batch.IndexOf(p.state.Changes, due) >= 0; kept != (day < 31) || len(p.started) != day {
			t.Fatalf("day %d: %d starts, and changes %+v", day, len(p.started), p.state.Changes)
		}
	}
}
