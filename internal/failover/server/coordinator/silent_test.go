package coordinator_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/server/coordinator"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimSilentHostIsNotShownAsRunning(t *testing.T) {
	tasktest.RunStored(t, func(s *tasktest.Sim) {
		count := func(phase futago.GroupPhase) (n int) {
			list, err := coordinator.List(s.Context(), s.Replica(), s.Leader().Groups.Status)
			s.Must(err)
			for i := range list {
				if list[i].Whole() == phase {
					n++
				}
			}
			return n
		}
		report(s, 10*time.Second, repaired)
		running := count(futago.GroupRunning)
		time.Sleep(2 * tasktest.GroupLease)
		if running == 0 || count(futago.GroupUnheard) != running {
			s.Errorf("%d groups ran, and %d are unheard", running, count(futago.GroupUnheard))
		}
		report(s, 2*time.Second, repaired)
		if got := count(futago.GroupRunning); got != running {
			s.Errorf("%d groups run after the host's return, want %d", got, running)
		}
	})
}
