package manager

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/httpapi"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/filecheck"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// surroundings are what triggers refer to, as of the last commit.
type surroundings struct {
	calendars   map[string]*calendar.Calendar
	definitions []futago.Calendar
	units       []futago.JobUnit
	nodes       *node.Index
}

// surroundings returns those of all triggers.
func (s backend) surroundings(ctx context.Context) (w surroundings, err error) {
	ses, err := s.m.session()
	if err != nil {
		return w, err
	}
	if w, err = s.surroundingsOf(ctx, nil); err != nil {
		return w, err
	}
	w.units, err = ses.store.JobUnits(ctx)
	return w, err
}

// surroundingsOf returns surroundings that have only the units of some triggers.
func (s backend) surroundingsOf(ctx context.Context, set []futago.Trigger) (w surroundings, err error) {
	ses, err := s.m.session()
	if err != nil {
		return w, err
	}
	if w.nodes, err = ses.repository(ctx); err != nil {
		return w, err
	}
	seen := map[futago.JobID]bool{}
	for _, t := range set {
		if seen[t.Start.Unit] {
			continue
		}
		seen[t.Start.Unit] = true
		u, err := ses.store.JobUnit(ctx, t.Start.Unit)
		if err == nil {
			w.units = append(w.units, u)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return w, err
		}
	}
	list, err := ses.store.Calendars(ctx)
	if err != nil {
		return w, err
	}
	w.definitions = list
	w.calendars, err = calendar.Compile(list)
	return w, err
}

// fit makes a trigger ready, and checks it against its unit.
func (w *surroundings) fit(t futago.Trigger) (*trigger.Trigger, error) {
	x, _, err := serve.FitTrigger(t, w.calendars, w.units)
	return x, err
}

// arm makes a trigger ready, and says what would keep it from starting anything.
func (w *surroundings) arm(t futago.Trigger) (*trigger.Trigger, error) {
	x, err := w.fit(t)
	if err != nil {
		return x, err
	}
	var nodes []futago.FacilityID
	switch {
	case t.Event != nil:
		nodes = t.Event.From
	case t.File != nil:
		nodes = []futago.FacilityID{t.File.On}
	}
	for _, id := range nodes {
		_, node := w.nodes.Node(id)
		if _, scope := w.nodes.Scope(id); !node && !scope {
			return x, futago.Errorf(futago.CodeInvalid, "there is no node or scope %q", id).WithAction("see futago nodes and futago scopes")
		}
	}
	return x, nil
}

func (s backend) Triggers(ctx context.Context) (list []futago.TriggerStatus, err error) {
	w, err := s.surroundings(ctx)
	if err != nil {
		return nil, err
	}
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	all, err := ses.store.Triggers(ctx)
	if err != nil {
		return nil, err
	}
	waiting, err := ledger.Ledger{Replica: ses.replica}.Waiting(ctx)
	if err != nil {
		return nil, err
	}
	files := map[string]int{}
	for i := range waiting {
		files[waiting[i].Cause.By]++
	}
	states, err := ses.store.TriggerStates(ctx)
	secrets := secretNamesOf(w.units)
	old := s.oldAgents(ctx, all)
	for _, t := range all {
		st := futago.TriggerStatus{Trigger: t, Waiting: files[t.Name]}
		st.Start = secrets.mask(t.Start)
		state := serve.TriggerState(states, t.Name)
		st.Session, st.LeftOut, st.Problem = state.Session, state.LeftOut, state.Problem
		x, err := w.arm(t)
		if err != nil {
			st.Problem = err.Error()
		}
		if x != nil {
			st.Next, st.Warnings = x.Outlook(state, s.m.now())
			st.Warnings = append(st.Warnings, earlyClocks(x, w.units, s.m.now())...)
		}
		st.Problem = cmp.Or(st.Problem, w.ended(t, cmp.Or(st.Next, s.m.now())))
		st.Warnings = append(w.warnings(st, s.m.now()), st.Warnings...)
		if t.File != nil {
			unchecked := old.Warning(w.nodes.Nodes(t.File.On)...)
			if unchecked != nil {
				st.Warnings = append(st.Warnings, fact.Text(unchecked))
			}
		}
		list = append(list, st)
	}
	return list, err
}

// oldAgents asks the leader only if a trigger watches files. The triggers are also listed while no manager leads.
func (s backend) oldAgents(ctx context.Context, all []futago.Trigger) filecheck.OldAgents {
	if !slices.ContainsFunc(all, func(t futago.Trigger) bool { return t.File != nil }) {
		return nil
	}
	agents, _ := s.Agents(ctx)
	return filecheck.FindOld(agents)
}

// earlyClocks warns of the times of day that have passed when a trigger starts its unit, if that is among some.
func earlyClocks(x *trigger.Trigger, units []futago.JobUnit, now time.Time) (list []string) {
	i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == x.Start.Unit })
	if i < 0 {
		return nil
	}
	for _, f := range x.EarlyClocks(&units[i], now) {
		list = append(list, fact.Text(f))
	}
	return list
}

// scheduleDoubts is earlyClocks for all stored schedules.
func (s backend) scheduleDoubts(ctx context.Context, units []futago.JobUnit) (list []string, _ error) {
	ses, err := s.m.session()
	if err != nil {
		return nil, err
	}
	records := ses.store.Records()
	all, errTriggers := kinds.TriggersOf(ctx, records, units)
	if len(all) == 0 {
		return nil, errTriggers
	}
	definitions, errCalendars := ses.store.Calendars(ctx)
	states, errStates := ses.store.TriggerStates(ctx)
	calendars, err := calendar.Compile(definitions)
	for _, t := range all {
		i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit })
		if t.Schedule == nil || i < 0 {
			continue
		}
		list = append(list, unfitRuns(&units[i], &t, serve.TriggerState(states, t.Name))...)
		x, invalid := trigger.New(t, calendars)
		if invalid != nil { // futago triggers reports it
			continue
		}
		for _, text := range earlyClocks(x, units, s.m.now()) {
			list = append(list, "trigger "+t.Name+": "+text)
		}
	}
	return list, cmp.Or(errTriggers, errCalendars, errStates, err)
}

func (s backend) Trigger(ctx context.Context, name string) (t futago.Trigger, err error) {
	ses, err := s.m.session()
	if err != nil {
		return t, err
	}
	if t, err = ses.store.Trigger(ctx, name); err != nil {
		return t, err
	}
	names, err := s.startedSecrets(ctx, nil, t.Start)
	if err != nil {
		return futago.Trigger{}, err
	}
	t.Start = names.mask(t.Start)
	return t, nil
}

func (s backend) PutTrigger(ctx context.Context, a httpapi.Actor, t futago.Trigger) error {
	_, err := s.SetTriggers(ctx, a, []futago.Trigger{t})
	return err
}

// SetTriggers sets triggers, all or none.
func (s backend) SetTriggers(ctx context.Context, a httpapi.Actor, list []futago.Trigger) ([]string, error) {
	var overlaps []string
	err := setObjects(ctx, s, a, kinds.Triggers, func(ctx context.Context) ([]futago.Trigger, error) {
		if err := checkPatterns(ctx, s, kinds.Triggers, list, func(t *futago.Trigger) string { return t.Name }); err != nil {
			return nil, err
		}
		w, err := s.surroundingsOf(ctx, list)
		sealed, names := slices.Clone(list), secretNamesOf(w.units)
		for i := 0; err == nil && i < len(list); i++ {
			if err = s.prepareTrigger(ctx, &w, names, &sealed[i]); err != nil {
				err = fmt.Errorf("trigger %s: %w", list[i].Name, err)
			}
		}
		if err == nil {
			overlaps, err = s.overlapWarnings(ctx, &w, list)
		}
		return sealed, err
	})
	if err == nil {
		request := resource.RequestOf(ctx)
		request.Notes = append(request.Notes, overlaps...)
	}
	return nil, err
}

// prepareTrigger seals a trigger's secrets and validates it.
func (s backend) prepareTrigger(ctx context.Context, w *surroundings, names secretNames, t *futago.Trigger) (err error) {
	if t.Start, err = s.sealTrigger(ctx, names, *t); err != nil {
		return err
	}
	if err := w.checkSkipping(t); err != nil {
		return err
	}
	// One can be disabled also when it fits its unit no more.
	assumed := slices.ContainsFunc(resource.RequestOf(ctx).Assumed, func(a resource.Target) bool {
		return a == kinds.FittingUnit(t.Start.Unit) || a == resource.Target{Class: resource.ClassJob, Name: string(t.Start.Unit + "/" + t.Start.Job)}
	})
	if x, err := w.fit(*t); err != nil && (x == nil || !t.Disabled && !assumed) {
		return err
	}
	before, _ := s.Trigger(ctx, t.Name) // a new one has none
	w.warnOfEdit(ctx, before, *t, s.m.now())
	if t.Schedule != nil && usesQuartzSyntax(t.Schedule.Cron) {
		return s.m.services.RequireVersion(ctx, clusterversion.V2)
	}
	return nil
}

func (s backend) DeleteTrigger(ctx context.Context, a httpapi.Actor, name string) error {
	return removeObject(ctx, s, a, kinds.Triggers, name)
}

// maxPlan bounds a part of a plan.
const maxPlan = 1000

func (s backend) PlanTriggers(ctx context.Context, from, until time.Time) (p futago.TriggerPlan, err error) {
	w, err := s.surroundings(ctx)
	if err != nil {
		return p, err
	}
	ses, err := s.m.session()
	if err != nil {
		return p, err
	}
	all, err := ses.store.Triggers(ctx)
	if err != nil {
		return p, err
	}
	states, err := ses.store.TriggerStates(ctx)
	if err != nil {
		return p, err
	}
	limit, limited := batch.PlanLimitOf(ctx)
	all = slices.DeleteFunc(all, func(t futago.Trigger) bool { return limited && !slices.Contains(limit.Triggers, t.Name) })
	for _, t := range all {
		x, problem := w.arm(t)
		if x == nil {
			continue // it starts nothing, and futago triggers says why
		}
		state := serve.TriggerState(states, t.Name)
		for _, start := range x.Starts(state, from, until, cmp.Or(limit.Each, maxPlan+1)) {
			at := cmp.Or(start.Due, start.At)
			if problem != nil {
				start.Problem = problem.Error()
			} else {
				start.Problem = cmp.Or(start.Problem, w.unfitChange(t.Start, state, at), w.skipped(t.Start, at), w.ended(t, at))
			}
			p.Starts = append(p.Starts, start)
		}
	}
	slices.SortStableFunc(p.Starts, func(a, b futago.PlannedStart) int { return a.At.Compare(b.At) })
	if limited {
		return p, nil
	}
	// What is due at the same time stays together, so that Next can be asked for.
	n := min(maxPlan, len(p.Starts))
	for n > 0 && n < len(p.Starts) && p.Starts[n].At.Equal(p.Starts[n-1].At) {
		n++
	}
	if n < len(p.Starts) {
		p.Next = p.Starts[n].At
	}
	p.Starts = p.Starts[:n]
	return p, nil
}

// skipped says whether a unit goes by a calendar that does not operate then.
func (w *surroundings) skipped(start futago.JobStart, at time.Time) string {
	i := slices.IndexFunc(w.units, func(u futago.JobUnit) bool { return u.ID == start.Unit })
	if name := w.units[i].Calendar; start.Job == "" && name != "" {
		if c := w.calendars[name]; c == nil || !c.Operates(at) {
			return "the unit is skipped: calendar " + name + " does not operate then"
		}
	}
	return ""
}

// warnOfEdit tells the client what a trigger's new schedule does to its days.
func (w *surroundings) warnOfEdit(ctx context.Context, before, next futago.Trigger, now time.Time) {
	old, _ := trigger.New(before, w.calendars) // nil if it was not valid
	x, u, _ := serve.FitTrigger(next, w.calendars, w.units)
	if u == nil {
		return
	}
	for _, text := range x.Warnings(old, u, now) {
		request := resource.RequestOf(ctx)
		request.Notes = append(request.Notes, "trigger "+next.Name+": "+text)
	}
}
