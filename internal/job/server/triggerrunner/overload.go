package triggerrunner

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/runfact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/trigger"
)

const (
	// reportInterval is the least time between reports of lag, or of one trigger's skips.
	reportInterval = 10 * time.Second
	maxReports     = 20 // in one round
	maxLag         = 30 * time.Second
)

// skips counts the events that a trigger's pattern was too slow for, since its last report.
type skips struct {
	count       int
	first, last uint64
	reported    time.Time
}

func (s *skips) String() string {
	if s.count == 1 {
		return fmt.Sprintf("event %d", s.first)
	}
	return fmt.Sprintf("%d events from %d to %d", s.count, s.first, s.last)
}

// countSkips is called after all triggers were offered an event.
func (r *Runner) countSkips(event uint64) {
	for _, name := range r.allowance.TakeSkipped() {
		s := r.skips[name]
		if s == nil {
			s = &skips{}
			r.skips[name] = s
		}
		if event <= s.last { // scanned again after an error
			continue
		}
		s.count++
		if s.count == 1 {
			s.first = event
		}
		s.last = event
	}
}

// reportSkips reports a trigger's first skip at once, and later ones together. Each report is a
// commit, so it leaves the rest for later when events and schedules are due their turn.
func (r *Runner) reportSkips(ctx context.Context) (more bool, _ error) {
	names, left := slices.Sorted(maps.Keys(r.skips)), maxReports
	slices.SortStableFunc(names, func(a, b string) int { return r.skips[a].reported.Compare(r.skips[b].reported) })
	for _, name := range names {
		s, a := r.skips[name], r.active[name]
		if time.Since(s.reported) < reportInterval {
			continue
		}
		if s.count == 0 || a == nil {
			delete(r.skips, name)
			continue
		}
		left--
		if left < 0 {
			return true, nil
		}
		why := fmt.Sprintf("its pattern takes too long, so it was not tried on %s; simplify it", s)
		refused := runfact.SessionRefused.New(name, fact.Sentence(why))
		unrecorded := workfact.Unrecorded.New(name, fact.Sentence(why))
		step := trigger.Step{State: a.state, Reports: []string{fact.Text(refused), fact.Text(unrecorded)}, Facts: []*futago.Fact{refused, unrecorded}}
		step.State.Event = max(step.State.Event, s.last)
		if err := r.commit(ctx, a, step, nil); err != nil {
			return false, err
		}
		s.count, s.reported = 0, time.Now()
	}
	return false, nil
}

// reportLag is called when a page has run out of time and events remain.
func (r *Runner) reportLag(ctx context.Context, lag time.Duration) {
	if lag <= maxLag || r.Alerts == nil || time.Since(r.lagReported) < reportInterval {
		return
	}
	r.lagReported = time.Now()
	message := fmt.Sprintf("event triggers are %s behind the events", lag.Round(time.Second))
	if name := r.allowance.TakeCostliest(); name != "" {
		message += "; the costliest pattern is that of trigger " + name
	}
	if err := r.Alerts.Submit(ctx, alert.Input{Signals: []alert.Signal{eventrule.Overload("triggers", message)}}); err != nil {
		r.env.Log.Warn(message, "err", err) // triggers do not depend on alerts
	}
}
