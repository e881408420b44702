package trigger

import (
	"fmt"
	"time"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
)

func (s *Step) miss(x *Trigger, values map[string]string, due time.Time, obstacle *futago.Fact) {
	s.Missed = append(s.Missed, work.Miss{Cause: x.Cause(values, due), Obstacle: obstacle})
}

// missDue notes the latest of count due times.
func (s *Step) missDue(x *Trigger, latest []time.Time, count int, obstacle *futago.Fact) {
	for _, due := range latest {
		s.miss(x, x.dueValues(due), due, obstacle)
	}
	if count > len(latest) {
		s.Add(workfact.Unrecorded.New(x.Name, obstacle))
	}
}

func appendLatest(list []time.Time, t time.Time) []time.Time {
	return append(list[max(0, len(list)+1-work.MaxMissed):], t)
}

// Restored is the first step of a schedule after a restore. Its Missed are the runs that were due
// since the time that the backup knows: the lost cluster may or may not have started them.
func (x *Trigger) Restored(s futago.TriggerState, known time.Time, now Now) Step {
	if x.File != nil { // one record stands for whatever has arrived
		step := Step{State: s}
		step.miss(x, map[string]string{"name": x.Name}, time.Time{}, nil)
		return step
	}
	if s.Seen.IsZero() {
		s.Seen = now.Time
	}
	var unknown period
	var latest []time.Time
	for t := range x.schedule.Due(known.Add(1), s.Seen.Add(1)) {
		i := batch.IndexOf(s.Changes, t)
		changed := i >= 0 && (s.Changes[i].Cancel || s.Changes[i].Done || s.Changes[i].At.After(s.Seen))
		if !changed && !done(s.Done, t) {
			unknown.add(t)
			latest = appendLatest(latest, t)
		}
	}
	step := Step{State: s}
	if unknown.count > 0 {
		step.State.Problem = fmt.Sprintf("it was due %s, between a backup and its restore, and may or may not have run", unknown)
		step.report(x, "%s", step.State.Problem)
		step.missDue(x, latest, unknown.count, nil)
	}
	return step
}
