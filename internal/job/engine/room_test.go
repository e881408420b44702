package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// Sessions that ended long before their deadlines leave nothing behind.
func TestEngine_OldAlarms(t *testing.T) {
	e := New(nil)
	now := time.Unix(1_800_000_000, 0).UTC()
	u := futago.JobUnit{Job: futago.Job{ID: "u", Deadlines: []futago.JobDeadline{{Must: "end", Elapsed: futago.MaxJobWait}}, Jobs: []futago.Job{
		{ID: "a", Approval: &futago.JobApproval{Question: "?"}},
	}}}
	for i := range 5000 {
		s := futago.JobSession{ID: fmt.Sprint("s", i), Unit: u, StartedAt: now}
		if _, err := e.Start(now, s); err != nil {
			t.Fatal(err)
		}
		if _, err := e.Operate(now, futago.JobOperation{Session: s.ID, Job: "a", Verb: futago.JobVerbApprove}); err != nil {
			t.Fatal(err)
		}
	}
	if len(e.sessions) > 0 || len(e.alarms) > 1000 {
		t.Errorf("%d sessions and %d alarms are left", len(e.sessions), len(e.alarms))
	}
}
