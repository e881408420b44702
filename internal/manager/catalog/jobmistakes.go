package catalog

import (
	"cmp"
	"context"
	"time"

	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/jobtext"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/task"
)

// JobMistakes reports the stored units and triggers that would be refused if they were new. It scans the
// configuration only after a change. The zero value is ready.
type JobMistakes struct{ scan cachedScan[[]*futago.Fact] }

// Report adds its advice to the status.
func (m *JobMistakes) Report(ctx context.Context, r *task.Replica, status *futago.ClusterStatus) {
	facts, _ := m.scan.get(ctx, r, jobMistakes) // the scan of references reports unreadable objects
	clusterfact.Advise(status, facts...)
}

func jobMistakes(ctx context.Context, r *task.Replica) (facts []*futago.Fact, _ error) {
	units, errUnits := r.Store.JobUnits(ctx)
	triggers, errTriggers := r.Store.Triggers(ctx)
	definitions, errCalendars := r.ZonedCalendars(ctx)
	site, errSite := r.Zone(ctx)
	calendars, err := calendar.Compile(definitions)
	if err := cmp.Or(errUnits, errTriggers, errCalendars, errSite, err); err != nil {
		return nil, err
	}
	add := func(kind resource.Info, name string, mistakes []*futago.Fact) {
		if len(mistakes) > 0 && len(facts) < maxReported {
			facts = append(facts, jobfact.Mistake.New(kind.Name, name, mistakes[0]))
		}
	}
	byID := map[futago.JobID]futago.JobUnit{}
	for _, u := range units {
		byID[u.ID] = u
		add(kinds.JobUnits.Info, string(u.ID), jobtext.Mistakes(&u, jobtext.LacksShell(r.Machine.Index())))
	}
	for _, t := range triggers {
		if t.Schedule == nil {
			continue
		}
		if x, invalid := trigger.New(site.Trigger(t), calendars); invalid == nil {
			add(kinds.Triggers.Info, t.Name, x.Mistakes(&t, byID[t.Start.Unit], site, time.Now()))
		}
	}
	return facts, nil
}
