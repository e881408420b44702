package story

import (
	"maps"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/task/tasktest"
)

func TestTwinRun(t *testing.T) {
	play := func(s *tasktest.Sim, disturbed bool) []sighting {
		w := newSite(s)
		time.Sleep(time.Until(tasktest.Epoch.Add(5 * time.Second))) // both runs begin at one time
		w.play(slices.Sorted(maps.Keys(scenes)), "", disturbed)
		w.checkLedger()
		return w.everything()
	}
	tasktest.Twins(t, 2, play, func(s *tasktest.Sim, calm, disturbed []sighting) {
		if diff := gocmp.Diff(calm, disturbed, withinDelay); diff != "" {
			s.Errorf("people see different things (-calm +disturbed):\n%s", diff)
		}
	})
}
