package alert

import (
	"testing"
	"time"
)

func TestHeartbeatDelaysDoNotAddUp(t *testing.T) {
	due := time.Unix(1000, 0)
	for late, want := range map[time.Duration]time.Duration{time.Second: 10 * time.Second, time.Minute: 70 * time.Second} {
		q := &queue{routine: routine{at: due}}
		s := &State{traits: map[string]Traits{"beat": {Heartbeat: 10 * time.Second}}, outbox: map[string]*queue{"beat": q}}
		s.recordRoutine(due.Add(late), q, Attempt{Channel: "beat"})
		if q.routine.at.Sub(due) != want {
			t.Errorf("%s late: the next is due after %s", late, q.routine.at.Sub(due))
		}
	}
}
