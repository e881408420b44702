package trigger

import (
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/job/work"
)

// withhold records a start as missed if its reason, or the present, lies in a pause. It reports whether that is so.
// Beyond the limit of records, only the loss of a run that counts raises an alert.
func (s *Step) withhold(x *Trigger, now Now, reason time.Time, values map[string]string) bool {
	if now.Pauses.At(reason, now.Time) == nil {
		return false
	}
	limit := uint64(work.MaxSkipped)
	covered := x.Schedule != nil && !now.EveryRun // by its next run
	if covered {
		limit = work.MaxMissed
	}
	why := workfact.WasPaused.New(x.Name)
	s.Left = true
	s.State.Withheld++
	if s.State.Withheld <= limit {
		s.miss(x, values, s.Due, why)
	} else if s.State.Withheld == limit+1 && !covered {
		s.Add(workfact.Unrecorded.New(x.Name, why))
	}
	return true
}
