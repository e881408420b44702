package situation

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

func (s *Site) readJobs(ctx context.Context, from Source) error {
	within := record.Range{Names: s.names}
	if s.kind == Jobs && s.names != nil {
		within = resource.Referring(resource.ClassJobUnit, s.names...)
	}
	triggers, err := listWithin(ctx, from.Triggers, within)
	if err != nil {
		return err
	}
	waits, err := readWaits(ctx, from)
	if err != nil {
		return err
	}
	s.triggers = make(map[string]*futago.TriggerStatus, len(triggers))
	started := map[futago.JobID]bool{}
	for i := range triggers {
		t := &triggers[i]
		s.triggers[t.Name] = t
		started[t.Start.Unit] = started[t.Start.Unit] || !t.Disabled
	}
	if s.kind == Jobs {
		for _, w := range waits {
			s.hold(string(w.unit), w.Condition)
		}
	}
	for i := range triggers {
		s.addTrigger(&triggers[i], waits, started[triggers[i].Start.Unit])
	}
	if s.names != nil {
		return s.readSilencesOfUnits(ctx, from)
	}
	if err := s.readSilences(ctx, from, nil); err != nil || len(s.silences.byPlace) == 0 {
		return err
	}
	return s.readUnitNodes(ctx, from, record.Range{})
}

// readSilencesOfUnits reads those that can cover the named units, or the units of the named triggers.
func (s *Site) readSilencesOfUnits(ctx context.Context, from Source) error {
	units := s.names
	if s.kind == Triggers {
		units = []string{}
		for _, t := range s.triggers {
			units = append(units, string(t.Start.Unit))
		}
	}
	if err := s.readUnitNodes(ctx, from, record.Range{Names: units}); err != nil {
		return err
	}
	return s.readSilences(ctx, from, slices.Concat(slices.Collect(maps.Values(s.unitNodes))...))
}

// addTrigger gives a trigger's conditions to it, or to its unit. others says that the unit has an active trigger.
func (s *Site) addTrigger(t *futago.TriggerStatus, waits []wait, others bool) {
	name := t.Name
	if s.kind == Jobs {
		name = string(t.Start.Unit)
	}
	switch {
	case t.Disabled:
		s.hold(name, Condition{Is: Paused, Partly: s.kind == Jobs && others, Object: string(Triggers) + "/" + t.Name})
	case t.Problem != "":
		s.hold(name, Condition{Is: Failing, Problem: fact.Sentence(t.Problem)})
	}
	for _, w := range waits {
		if s.kind == Triggers && w.session == t.Session {
			s.hold(name, w.Condition)
		}
	}
	if s.kind == Triggers {
		s.states[name] = triggerState(s.held[name])
	}
}

// Active is the state of a trigger that nothing keeps from starting its unit.
const Active = "active"

func triggerState(held []Condition) string {
	if len(held) == 0 {
		return Active
	}
	return string(held[0].Is)
}

// wait is an open session in which nothing has begun, because an agent is missing.
type wait struct {
	Condition
	unit    futago.JobID
	session string
}

// readWaits returns the newest of each unit.
func readWaits(ctx context.Context, from Source) (waits []wait, _ error) {
	if from.Sessions == nil {
		return nil, nil
	}
	open, err := from.Sessions(ctx, futago.SessionQuery{Open: true, Limit: futago.MaxPage})
	if err != nil {
		return nil, err
	}
	seen := map[futago.JobID]bool{}
	for i := range open.Sessions {
		head := &open.Sessions[i]
		if !head.AwaitsAgent || seen[head.Unit] {
			continue
		}
		session, err := from.Session(ctx, head.ID)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return nil, err
		}
		if found := AgentWait(ctx, from, &session.Whole); found != nil {
			waits, seen[head.Unit] = append(waits, wait{*found, head.Unit, head.ID}), true
		}
	}
	return waits, nil
}

// AgentWait returns the first wait for an agent in a job or those within it, or nil.
func AgentWait(ctx context.Context, from Source, job *futago.SessionTree) *Condition {
	for _, w := range job.Waits {
		if !w.Agent {
			continue
		}
		c := &Condition{Is: Waiting, Agent: w.Node, Since: job.StartedAt}
		if from.Run != nil {
			run, _ := from.Run(ctx, w.Detail) // a reader who may not see it gets no end
			c.Until = run.Batch.StartBefore
		}
		return c
	}
	for i := range job.Jobs {
		if c := AgentWait(ctx, from, &job.Jobs[i]); c != nil {
			return c
		}
	}
	return nil
}

func (s *Site) readUnitNodes(ctx context.Context, from Source, within record.Range) error {
	heads, err := listWithin(ctx, from.Units, within)
	s.unitNodes = make(map[futago.JobID][]futago.FacilityID, len(heads))
	for _, head := range heads {
		unit, err := from.Unit(ctx, head.ID)
		if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return err
		}
		s.unitNodes[head.ID] = slices.Compact(slices.Sorted(slices.Values(s.nodesOf(&unit.Job))))
	}
	return err
}

// nodesOf has an empty ID for a target that is only known when the job runs.
func (s *Site) nodesOf(job *futago.Job) (nodes []futago.FacilityID) {
	if job.On != "" {
		nodes = slices.Clone(s.nodes.Nodes(futago.FacilityID(job.On)))
		if len(nodes) == 0 {
			nodes = []futago.FacilityID{""}
		}
	}
	for i := range job.Jobs {
		nodes = append(nodes, s.nodesOf(&job.Jobs[i])...)
	}
	return nodes
}

func jobAlerts() []string {
	return slices.DeleteFunc(slices.Clone(alert.BuiltIn), func(name string) bool { return !strings.HasPrefix(name, "job-") })
}

// unitSilences counts a silence of nodes as partial, because some alerts of a unit have no node.
func (s *Site) unitSilences(unit futago.JobID) []Condition {
	var found coverers
	possible := alert.Possible{Names: jobAlerts(), Unit: string(unit)}
	for _, x := range s.silences.unplaced {
		found.add(x, x.Coverage(s.nodes, possible))
	}
	for _, node := range s.unitNodes[unit] {
		possible.Node = node
		for _, x := range s.silences.placedOn(s.nodes, node) {
			found.add(x, min(alert.CoversSome, x.Coverage(s.nodes, possible)))
		}
	}
	return found.conditions(found.whole, func(x *silence) []string { return x.besides(x.Units, string(unit)) })
}
