package monitors

import (
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
)

const (
	// incidentLife is how long the alert of an incident stays open, so that the morning's shift sees that of the night.
	incidentLife = 24 * time.Hour
	// outOfMemory is the name of the alert about a process that the kernel has killed.
	outOfMemory = "out-of-memory"
	// maxNamedNodes is how many nodes a finding lists.
	maxNamedNodes = 5
)

// ofAgent words the result of an agent that is too old for the check.
func (e *Engine) ofAgent(in *instance, r monitoring.Result) monitoring.Result {
	if in.policy.WatchesHost() && fromOlderAgent(r) {
		return monitoring.Result{monitoring.Item{Inapplicable: true}.Saying(alertfact.AgentTooOld.New())}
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
	return []*futago.Fact{clusterfact.AgentsOutdated.New(strings.Join(named, ", "), len(nodes))}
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
		excluded := len(in.policy.Select(monitoring.Result{{Key: program}})) == 0
		if !excluded {
			s = alert.System(outOfMemory, program, alert.Warning, said)
			s.Explainers = e.config.Load().explainersOfKill(in.node, incident, e.env.Now())
		}
	}
	s.Node, s.Expire, s.Message = string(in.node), incidentLife, fact.Text(said)
	return s, said != nil
}

// maxProgram is above the kernel's limit for the name of a process.
const maxProgram = 64

// fromOlderAgent reports whether a result is what an agent before 0.7.0 says of a check that it does not know.
// Its outbox outlasts an upgrade, so the version of the connected agent does not tell.
func fromOlderAgent(r monitoring.Result) bool {
	return len(r) == 1 && r[0].Outcome == monitoring.NoData && r[0].Message == "the agent does not know this check; upgrade it"
}
