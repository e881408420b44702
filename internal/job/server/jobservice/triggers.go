package jobservice

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/calendar"
	"github.com/futago/futago/internal/calendar/sitezone"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/filecheck"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/trigger"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/manager/serve"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// surroundings are what triggers refer to, as of the last commit.
type surroundings struct {
	calendars   map[string]*calendar.Calendar
	definitions []futago.Calendar
	units       []futago.JobUnit
	nodes       *node.Index
	zone        sitezone.Zone
}

// surroundings returns those of all triggers.
func (s Service) surroundings(ctx context.Context) (w surroundings, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return w, err
	}
	if w, err = s.surroundingsOf(ctx, nil); err != nil {
		return w, err
	}
	w.units, err = replica.Store.JobUnits(ctx)
	return w, err
}

// surroundingsOf returns surroundings that have only the units of some triggers.
func (s Service) surroundingsOf(ctx context.Context, set []futago.Trigger) (w surroundings, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return w, err
	}
	if w.nodes, err = replica.Repository(ctx); err != nil {
		return w, err
	}
	if w.zone, err = replica.Zone(ctx); err != nil {
		return w, err
	}
	seen := map[futago.JobID]bool{}
	for _, t := range set {
		if seen[t.Start.Unit] {
			continue
		}
		seen[t.Start.Unit] = true
		u, err := replica.Store.JobUnit(ctx, t.Start.Unit)
		if err == nil {
			w.units = append(w.units, u)
		} else if futago.CodeOf(err) != futago.CodeNotFound {
			return w, err
		}
	}
	list, err := replica.ZonedCalendars(ctx)
	if err != nil {
		return w, err
	}
	w.definitions = list
	w.calendars, err = calendar.Compile(list)
	return w, err
}

// fit makes a trigger ready, and checks it against its unit.
func (w *surroundings) fit(t futago.Trigger) (*trigger.Trigger, error) {
	x, _, err := fitTrigger(w.zone.Trigger(t), w.calendars, w.units)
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

func (s Service) Triggers(ctx context.Context, within record.Range) (list []futago.TriggerStatus, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	all, err := resource.Selected(ctx, catalog.Of(replica, nil), kinds.Triggers, within)
	if len(all) == 0 || err != nil {
		return nil, err
	}
	w, err := s.surroundingsOf(ctx, all)
	if err != nil {
		return nil, err
	}
	unitOf := make(map[futago.JobID][]futago.JobUnit, len(w.units))
	for i := range w.units {
		unitOf[w.units[i].ID] = w.units[i : i+1]
	}
	waiting, err := ledger.Ledger{Replica: replica}.Waiting(ctx)
	if err != nil {
		return nil, err
	}
	files := map[string]int{}
	for i := range waiting {
		files[waiting[i].Cause.By]++
	}
	pauses, err := s.pauses(ctx)
	if err != nil {
		return nil, err
	}
	secrets := secretNamesOf(w.units)
	old := s.oldAgents(ctx, all)
	for _, t := range all {
		st := futago.TriggerStatus{Trigger: t, Waiting: files[t.Name]}
		st.Start = secrets.mask(t.Start)
		state, _, err := replica.Store.TriggerState(ctx, t.Name)
		if err != nil {
			return nil, err
		}
		state.Trigger, w.units = t.Name, unitOf[t.Start.Unit]
		st.Session, st.LeftOut, st.Problem = state.Session, state.LeftOut, state.Problem
		x, err := w.arm(t)
		if err != nil {
			st.Problem = err.Error()
		}
		if x != nil {
			st.Next, st.Warnings = x.Outlook(state, s.Env.Now())
			st.Warnings = append(st.Warnings, texts(w.mistakes(t, s.Env.Now()))...)
		}
		st.Problem = cmp.Or(st.Problem, w.ended(t, cmp.Or(st.Next, s.Env.Now())))
		st.Warnings = append(w.warnings(st, s.Env.Now()), st.Warnings...)
		pause := pauses.OfTrigger(&t).At(s.Env.Now())
		if pause != nil {
			st.PausedUntil = pause.Until
			st.Warnings = append(st.Warnings, pauseText(pauses, &t, s.Env.Now().UTC()))
		}
		if t.File != nil {
			unchecked := old.Warning(w.nodes.Nodes(t.File.On)...)
			if unchecked != nil {
				st.Warnings = append(st.Warnings, fact.Text(unchecked))
			}
		}
		list = append(list, st)
	}
	return list, nil
}

// oldAgents asks the leader only if a trigger watches files. The triggers are also listed while no manager leads.
func (s Service) oldAgents(ctx context.Context, all []futago.Trigger) filecheck.OldAgents {
	if !slices.ContainsFunc(all, func(t futago.Trigger) bool { return t.File != nil }) {
		return nil
	}
	agents, _ := s.AgentList(ctx)
	return filecheck.FindOld(agents)
}

// scheduleDoubts names the changed runs of the stored schedules that some units no longer fit.
func (s Service) scheduleDoubts(ctx context.Context, units []futago.JobUnit) (list []string, _ error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return nil, err
	}
	all, err := kinds.TriggersOf(ctx, catalog.Of(replica, nil), units)
	if len(all) == 0 {
		return nil, err
	}
	names := make([]string, len(all))
	for i := range all {
		names[i] = all[i].Name
	}
	states, errStates := replica.Store.StatesOfTriggers(ctx, names...)
	for _, t := range all {
		i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit })
		if t.Schedule != nil && i >= 0 {
			list = append(list, unfitRuns(&units[i], &t, triggerState(states, t.Name))...)
		}
	}
	return list, cmp.Or(err, errStates)
}

func (s Service) Trigger(ctx context.Context, name string) (t futago.Trigger, err error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return t, err
	}
	if t, err = replica.Store.Trigger(ctx, name); err != nil {
		return t, err
	}
	names, err := s.startedSecrets(ctx, nil, t.Start)
	if err != nil {
		return futago.Trigger{}, err
	}
	t.Start = names.mask(t.Start)
	return t, nil
}

// SetTriggers sets triggers, all or none.
func (s Service) SetTriggers(ctx context.Context, a service.Actor, list []futago.Trigger) ([]string, error) {
	var stored []futago.Trigger
	err := serve.SetObjects(ctx, s.Host, a, kinds.Triggers, func(ctx context.Context) ([]futago.Trigger, error) {
		if err := checkPatterns(ctx, s, kinds.Triggers, list, func(t *futago.Trigger) string { return t.Name }); err != nil {
			return nil, err
		}
		w, err := s.surroundingsOf(ctx, list)
		sealed, names := slices.Clone(list), secretNamesOf(w.units)
		for i := 0; err == nil && i < len(list); i++ {
			if err = s.prepareTrigger(ctx, a.Request, &w, names, &sealed[i]); err != nil {
				err = fmt.Errorf("trigger %s: %w", list[i].Name, err)
			}
		}
		if err == nil {
			stored, err = s.storedTriggers(ctx, list)
		}
		return sealed, err
	})
	if err == nil && stored != nil { // a repeated request changes nothing
		s.followEdits(ctx, a, stored, list)
	}
	return nil, err
}

// prepareTrigger seals a trigger's secrets and validates it.
func (s Service) prepareTrigger(ctx context.Context, request *resource.Request, w *surroundings, names secretNames, t *futago.Trigger) (err error) {
	if t.Start, err = s.sealTrigger(ctx, names, *t); err != nil {
		return err
	}
	before, _ := s.Trigger(ctx, t.Name) // a new one has none
	if err := cmp.Or(s.keepPause(request, &before, t), w.checkSkipping(t)); err != nil {
		return err
	}
	// One can be disabled also when it fits its unit no more.
	job := resource.Target{Class: resource.ClassJob, Name: string(t.Start.Unit + "/" + t.Start.Job)}
	assumed := request.Assumes(kinds.FittingUnit(t.Start.Unit)) || request.Assumes(job)
	if x, err := w.fit(*t); err != nil && (x == nil || !t.Disabled && !assumed) {
		return err
	}
	before.Disabled = false // enabling it changes no definition
	_, err = refuseNew(w.mistakes(*t, s.Env.Now()), w.mistakes(before, s.Env.Now()))
	return err
}

func (s Service) DeleteTrigger(ctx context.Context, a service.Actor, name string) error {
	return s.RemoveObject(ctx, a, kinds.Triggers, name)
}

// maxPlan bounds a part of a plan.
const maxPlan = 1000

func (s Service) PlanTriggers(ctx context.Context, from, until time.Time, limit batch.PlanLimit) (p futago.TriggerPlan, err error) {
	w, err := s.surroundings(ctx)
	if err != nil {
		return p, err
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return p, err
	}
	all, err := replica.Store.Triggers(ctx)
	if err != nil {
		return p, err
	}
	states, err := replica.Store.TriggerStates(ctx)
	if err != nil {
		return p, err
	}
	pauses, err := s.pauses(ctx)
	if err != nil {
		return p, err
	}
	limited := limit.Each > 0
	all = slices.DeleteFunc(all, func(t futago.Trigger) bool { return limited && !slices.Contains(limit.Triggers, t.Name) })
	for _, t := range all {
		x, problem := w.arm(t)
		if x == nil {
			continue // it starts nothing, and futago triggers says why
		}
		state := triggerState(states, t.Name)
		for _, start := range x.Starts(state, from, until, cmp.Or(limit.Each, maxPlan+1)) {
			at := cmp.Or(start.Due, start.At)
			if problem != nil {
				start.Problem = problem.Error()
			} else {
				start.Problem = cmp.Or(start.Problem, pauseText(pauses, &t, start.At), w.unfitChange(t.Start, state, at), w.skipped(t.Start, at), w.ended(t, at))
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

// ChangePlannedRun commits a change as a transition of the trigger, so it cannot race with the run's start.
func (s Service) ChangePlannedRun(ctx context.Context, a service.Actor, name string, op batch.PlanOperation) (run futago.PlannedStart, _ error) {
	if first, repeated := service.FirstReply[futago.PlannedStart](a); repeated {
		return first, nil
	}
	replica, err := s.Env.Replica()
	if err != nil {
		return run, err
	}
	states, errStates := replica.Store.StatesOfTriggers(ctx, name) // first, so that a later change of the trigger is a conflict
	t, errTrigger := replica.Store.Trigger(ctx, name)
	units, errUnits := resource.Selected(ctx, catalog.Of(replica, nil), kinds.JobUnits, record.Range{Names: []string{string(t.Start.Unit)}})
	site, errSite := replica.Zone(ctx)
	definitions, err := replica.ZonedCalendars(ctx)
	if err := cmp.Or(errStates, errTrigger, errUnits, errSite, err); err != nil {
		return run, err
	}
	calendars, err := calendar.Compile(definitions)
	if err != nil {
		return run, err
	}
	t = site.Trigger(t)
	x, u, err := fitTrigger(t, calendars, units)
	if err != nil {
		return run, err
	}
	u.TimeZone = site.Or(u.TimeZone)
	if op.Verb != "release" {
		err = batch.CheckMarks(u, t.Start.Job, batch.Change{Skip: []futago.JobID{op.Job}})
	}
	if op.Verb == "skip" {
		err = cmp.Or(err, access.CheckApprover(u, a.Name, "skip a job of a planned run"))
	}
	if err != nil {
		return run, err
	}
	step, run, err := x.Operate(triggerState(states, name), op, a.Name, s.Env.Now())
	if err == nil && (op.Verb == "restore" || op.Verb == "move") {
		err = scheduler.CheckRevived(ctx, replica, u, &t, cmp.Or(run.Due, run.At))
	}
	if err != nil {
		return run, err
	}
	step.State.Step++
	err = s.Propose(ctx, &command.StepTrigger{State: step.State, Reports: step.Reports, Facts: step.Facts}, service.Replying(a, run))
	if futago.CodeOf(err) == futago.CodeConflict {
		err = futago.Errorf(futago.CodeConflict, "the plan was not changed").Wrap(err).WithAction("check futago trigger plan, and try again")
	}
	return run, err
}

// triggerState returns the state of a trigger, which is empty before its first transition.
func triggerState(states []futago.TriggerState, name string) futago.TriggerState {
	if i := slices.IndexFunc(states, func(s futago.TriggerState) bool { return s.Trigger == name }); i >= 0 {
		return states[i]
	}
	return futago.TriggerState{Trigger: name}
}

// fitTrigger compiles a trigger, and checks it against its unit, which it also returns.
func fitTrigger(t futago.Trigger, calendars map[string]*calendar.Calendar, units []futago.JobUnit) (*trigger.Trigger, *futago.JobUnit, error) {
	x, err := trigger.New(t, calendars)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(units, func(u futago.JobUnit) bool { return u.ID == t.Start.Unit })
	if i < 0 {
		return x, nil, futago.Errorf(futago.CodeInvalid, "start: unit %q does not exist", t.Start.Unit).WithAction("create it first (futago jobs set)")
	}
	return x, &units[i], x.Fits(units[i])
}
