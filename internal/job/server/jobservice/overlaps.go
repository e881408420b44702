package jobservice

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
)

// checkSkipping refuses if_busy: skip for a unit that needs each of its due times.
func (w *surroundings) checkSkipping(t *futago.Trigger) error {
	if t.IfBusy != batch.SkipIfBusy {
		return nil
	}
	for i := range w.units {
		everyRun, _ := work.Counting(&w.units[i])
		if w.units[i].ID == t.Start.Unit && everyRun && !t.Disabled {
			return futago.Errorf(futago.CodeInvalid, "if_busy: skip would lose work, because every run of unit %s counts", t.Start.Unit).
				WithAction("let the start wait instead, or set latest_only on the unit")
		}
	}
	return nil
}
