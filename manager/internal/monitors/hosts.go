package monitors

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/finding"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// incidentLife is how long the alert of an incident stays open, so that the morning's shift sees that of the night.
	incidentLife = 24 * time.Hour
	// maxNamedNodes is how many nodes a finding lists.
	maxNamedNodes = 5
)

// findUnitChecks returns the checks of systemd units on each node.
func (c *config) findUnitChecks() map[futago.FacilityID][]*instance {
	checks := map[futago.FacilityID][]*instance{}
	for _, in := range c.instances {
		if in.assignment != nil && (in.namedUnit() != "" || in.policy.SystemdUnits != nil) {
			checks[in.node] = append(checks[in.node], in)
		}
	}
	return checks
}

// namedUnit returns the unit whose faults an agent's check reports, or "".
func (in *instance) namedUnit() string {
	if named := in.assignment.Check.Systemd; named != nil {
		return named.Unit
	}
	return in.assignment.Unit
}

// ofHost adds what only the leader knows to the result of a check that watches a host.
func (e *Engine) ofHost(in *instance, at time.Time, r monitoring.Result) monitoring.Result {
	if !in.policy.WatchesHost() {
		return e.ofOlderAgent(in, r)
	}
	if fromOlderAgent(r) {
		return monitoring.Result{monitoring.Item{Inapplicable: true}.Saying(alertfact.AgentTooOld.New())}
	}
	if in.policy.SystemdUnits == nil {
		return r
	}
	c := e.config.Load()
	for _, other := range c.unitChecks()[in.node] {
		named := other.namedUnit()
		if named == "" || !c.operates(other.policy.Calendar, at) {
			continue
		}
		for i, item := range r {
			if item.OwnedBy(named) {
				r[i] = monitoring.Item{Key: item.Key, Inapplicable: true}.Saying(alertfact.UnitOfMonitor.New(other.monitor))
			}
		}
	}
	return r
}

func (e *Engine) lacksHostChecks(node futago.FacilityID) bool {
	p := e.o.Agents.Presence(node)
	return p.Connected && !p.WatchesHost
}

// Findings has one for all connected agents that are too old for their node's checks.
func (e *Engine) Findings() []*futago.Fact {
	c := e.config.Load()
	if c == nil {
		return nil
	}
	var nodes []string
	for node, plan := range c.plans {
		watched := slices.ContainsFunc(plan.assignments, func(a *monitoring.Assignment) bool { return a.Check.WatchesHost() })
		if watched && e.lacksHostChecks(node) {
			nodes = append(nodes, string(node))
		}
	}
	if nodes == nil {
		return nil
	}
	slices.Sort(nodes)
	named := nodes[:min(len(nodes), maxNamedNodes)]
	if len(named) < len(nodes) {
		named = append(slices.Clip(named), "…")
	}
	return []*futago.Fact{finding.AgentsOutdated.New(strings.Join(named, ", "), len(nodes))}
}

// takeIncidents adds an event for each incident to a batch, queues the alerts, and reports whether there are any.
func (e *Engine) takeIncidents(b *record.Batch, in *instance, incidents []monitoring.Incident) (alerts bool) {
	for _, incident := range incidents[:min(len(incidents), monitoring.MaxIncidents)] {
		s, known := e.signalOf(in, incident)
		if !known {
			continue
		}
		severity := futago.SeverityWarning
		if incident.Kind == monitoring.Rebooted {
			severity = futago.SeverityNotice
		}
		line := &record.Line{Node: in.node, ReadAt: incident.At.UTC()}
		b.Events = append(b.Events, record.Event{Topic: in.monitor, Severity: severity, Message: s.Message, Line: line})
		if s.Name != "" {
			e.mu.Lock()
			e.signals = append(e.signals, s)
			e.mu.Unlock()
			alerts = true
		}
	}
	return alerts
}

// signalOf returns a signal without a name for an incident that is only an event. It reports false for a kind of a later agent.
func (e *Engine) signalOf(in *instance, incident monitoring.Incident) (s alert.Signal, known bool) {
	var said *futago.Fact
	switch incident.Kind {
	case monitoring.Rebooted:
		said = alertfact.HostRebooted.New(incident.At.UTC())
	case monitoring.Crashed:
		said = alertfact.HostCrashed.New(incident.At.UTC())
		s = alert.System("host-crashed", "", alert.Warning, said)
		s.Kind = alert.Again
	case monitoring.OutOfMemory:
		program := monitoring.OneLine(incident.Program, maxProgram)
		said = alertfact.OutOfMemory.New(program)
		toldByUnit := incident.UnitFailed && slices.ContainsFunc(e.config.Load().unitChecks()[in.node], watchesAllUnits)
		excluded := len(in.policy.Select(monitoring.Result{{Key: program}})) == 0
		if !toldByUnit && !excluded {
			s = alert.System("out-of-memory", program, alert.Warning, said)
		}
	}
	s.Node, s.Expire, s.Message = string(in.node), incidentLife, fact.Text(said)
	return s, said != nil
}

// maxProgram is above the kernel's limit for the name of a process.
const maxProgram = 64

func watchesAllUnits(in *instance) bool { return in.policy.SystemdUnits != nil }
