package kinds

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/limits"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

// JobQueues declares job queues.
var JobQueues = resource.Declare(resource.Declaration[futago.JobQueue]{
	Name: "job queue", Plural: "job-queues", Class: "job queue", Write: futago.RoleOperator, Limit: resource.Unlimited, OwnRoutes: true,
})

// JobSecretPrefix precedes the plain text of what is sealed for jobs. An order opens nothing else.
const JobSecretPrefix = "job: "

// JobUnits declares job units. The manager validates them before it seals their secrets.
var JobUnits = resource.Declare(resource.Declaration[futago.JobUnit]{
	Name: "job unit", Plural: "jobs", Class: resource.ClassJobUnit, Write: futago.RoleOperator, Limit: resource.Unlimited,
	Alias: resource.ClassJob, OwnRoutes: true, Key: "id", SealPrefix: JobSecretPrefix,
	Estimate: estimateUnit, Patterns: unitPatterns,
	Parts: func(u *futago.JobUnit) (names []string) {
		eachJob(&u.Job, func(j *futago.Job) { names = append(names, string(u.ID+"/"+j.ID)) })
		return names
	},
	References: func(u *futago.JobUnit) (refs []resource.Ref) {
		eachJob(&u.Job, func(j *futago.Job) {
			for _, r := range jobRefs(j) {
				if !strings.Contains(r.Name, "{{") { // a variable's value is known only in a session
					r.Field = fmt.Sprintf("job %s: %s", j.ID, r.Field)
					refs = append(refs, r)
				}
			}
		})
		return refs
	},
	Check: func(_ context.Context, _ record.Reader, old, next *futago.JobUnit) error {
		return checkRevision(old, next, func(u *futago.JobUnit) uint64 { return u.Revision })
	},
})

func eachJob(j *futago.Job, visit func(*futago.Job)) {
	visit(j)
	for i := range j.Jobs {
		eachJob(&j.Jobs[i], visit)
	}
}

// jobRefs requires only queues and calendars. Units may name each other, and nodes may
// register later; the manager warns of those together with the state of their agents.
func jobRefs(j *futago.Job) []resource.Ref {
	refs := []resource.Ref{
		{Field: "queue", Class: JobQueues.Class, Name: j.Queue, Create: "futago jobs queue " + j.Queue + " SLOTS"},
		{Field: "calendar", Class: resource.ClassCalendar, Name: j.Calendar},
		{Field: "on", Class: resource.ClassFacility, Name: j.On, Optional: true, Quiet: true},
		{Field: "lb", Class: Groups.Alias, Name: cmp.Or(j.Balancer.Drain, j.Balancer.Enable), Optional: true},
	}
	if j.Transfer != nil {
		refs = append(refs, resource.Ref{Field: "transfer.from", Class: resource.ClassFacility, Name: string(j.Transfer.From), Optional: true, Quiet: true})
	}
	if j.Monitor != nil {
		refs = append(refs, resource.Ref{Field: "monitor", Class: monitoring.Monitors.Class, Name: j.Monitor.Name, Optional: true})
	}
	if j.Start != nil {
		refs = append(refs, unitRefs("start", j.Start.Unit, j.Start.Job)...)
	}
	return append(refs, conditionRefs(j.When)...)
}

func unitRefs(field string, unit, job futago.JobID) []resource.Ref {
	return resource.JobRefs(resource.Ref{Field: field, Class: resource.ClassJobUnit, Name: string(unit), Optional: true}, job)
}

func conditionRefs(c *futago.JobCondition) (refs []resource.Ref) {
	if c == nil {
		return nil
	}
	if c.Unit != "" {
		refs = unitRefs("when", c.Unit, c.Job)
	}
	for _, list := range [][]futago.JobCondition{c.All, c.Any} {
		for i := range list {
			refs = append(refs, conditionRefs(&list[i])...)
		}
	}
	return refs
}

// Triggers declares triggers. The manager checks that one fits its unit.
var Triggers = resource.Declare(resource.Declaration[futago.Trigger]{
	Name: "trigger", Plural: "triggers", Class: "trigger", Write: futago.RoleOperator, Limit: limits.Triggers, OwnRoutes: true,
	Estimate: estimateTrigger, Patterns: triggerPatterns,
	// Apply stores no trigger without its unit and calendar.
	References: func(t *futago.Trigger) []resource.Ref {
		refs := resource.JobRefs(resource.Ref{Field: "start", Class: resource.ClassJobUnit, Name: string(t.Start.Unit), Detach: resource.Remove}, t.Start.Job)
		for _, id := range t.OnlyOn { // an emptied list would mean every node
			refs = append(refs, resource.Ref{Field: "only_on", Class: resource.ClassFacility, Name: string(id), Optional: t.Disabled, Detach: resource.Disable(&t.Disabled)})
		}
		place := resource.Ref{Class: resource.ClassFacility, Optional: t.Disabled, Detach: resource.Disable(&t.Disabled)}
		switch {
		case t.Schedule != nil:
			refs = append(refs, resource.Ref{Field: "schedule.calendar", Class: resource.ClassCalendar, Name: t.Schedule.Calendar, Detach: func() resource.Effect {
				t.Schedule.Calendar, t.Disabled = "", true
				return resource.Disabled
			}})
		case t.Event != nil:
			place.Field = "event.from"
			refs = append(refs, resource.Each(place, &t.Event.From)...)
		case t.File != nil:
			place.Field, place.Name = "file.on", string(t.File.On)
			refs = append(refs, place)
		}
		return refs
	},
	Check: func(_ context.Context, _ record.Reader, old, next *futago.Trigger) error {
		return checkRevision(old, next, func(t *futago.Trigger) uint64 { return t.Revision })
	},
})

// FittingUnit is what a trigger lacks if its unit exists, but no longer takes its variables.
func FittingUnit(id futago.JobID) resource.Target {
	return resource.Target{Class: "fitting job unit", Name: string(id)}
}

// checkRevision refuses a change that was made from another revision. Revision 0 replaces any.
func checkRevision[T any](old, next *T, revision func(*T) uint64) error {
	if next == nil || revision(next) == 0 {
		return nil
	}
	var stored uint64
	if old != nil {
		stored = revision(old)
	}
	if revision(next) == stored {
		return nil
	}
	return futago.Errorf(futago.CodeConflict, "it is at revision %d, and the change was made from revision %d", stored, revision(next)).
		WithAction("read it again and repeat the change, or leave the revision out to replace what is there")
}

// TriggersOf returns the stored triggers that start one of some units.
func TriggersOf(ctx context.Context, c resource.Catalog, units []futago.JobUnit) ([]futago.Trigger, error) {
	ids := make([]futago.JobID, len(units))
	for i := range units {
		ids[i] = units[i].ID
	}
	return resource.Selected(ctx, c, Triggers, resource.Referring(resource.ClassJobUnit, ids...))
}
