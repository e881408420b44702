package agents

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/run/capability"
)

// Monitored returns the agents as monitors see them.
func (l *List) Monitored() monitoring.Agents { return monitored{l} }

// planner is implemented by a [Runs] that has monitors. It answers from memory.
type planner interface {
	PlanRevision(nodes []futago.FacilityID) (revision string, known bool)
}

// planTopics tells an agent that its monitoring plan is outdated. The caller holds mu.
func (l *List) planTopics(s *session) []futago.Topic {
	if p, ok := l.o.Runs.(planner); ok && s.monitors() {
		if revision, known := p.PlanRevision(s.serves); known && !l.hasPlan(s, revision) {
			return []futago.Topic{monitoring.PlanTopic(revision)}
		}
	}
	return nil
}

func (s *session) monitors() bool { return slices.Contains(s.poll.Capabilities, capability.Monitors) }

type monitored struct{ *List }

func (l monitored) Presence(node futago.FacilityID) monitoring.Presence {
	l.mu.Lock()
	defer l.mu.Unlock()
	if list := l.serving[node]; len(list) > 0 {
		doubt := list[0].doubt()
		if slices.ContainsFunc(list, func(s *session) bool { return s.doubt() == "" }) {
			doubt = ""
		}
		var announced shutdown
		if len(list) == 1 { // otherwise another host serves the node
			announced = list[0].announced()
		}
		return monitoring.Presence{
			Shutdown: announced.how, ShutdownAt: announced.at,
			Connected: true, Doubt: doubt, Capable: list[0].monitors(), Relays: canRelay(list), Since: list[0].since, Polled: list[0].last,
			ChecksFiles: slices.Contains(list[0].poll.Capabilities, capability.FileCheck),
			WatchesHost: slices.Contains(list[0].poll.Capabilities, capability.HostFaults),
			Surveys:     slices.Contains(list[0].poll.Capabilities, capability.Services),
		}
	}
	gone := l.absences[node]
	return monitoring.Presence{
		Expected: !l.counted && !l.lost[node], Mismatch: l.mismatch(node), Unmatched: l.mismatched().idle,
		Departure: gone.departure, Heard: cmp.Or(gone.heard, l.began),
		Shutdown: gone.shutdown.how, ShutdownAt: gone.shutdown.at,
	}
}

// absence is how and when the agent of a node has gone.
type absence struct {
	departure monitoring.Departure
	heard     time.Time
	shutdown  shutdown
}

// shutdown is what an agent has said of its host when it stopped.
type shutdown struct {
	how monitoring.Shutdown
	at  time.Time
}

// announced returns the shutdown of the session's current process, if it has announced one.
func (s *session) announced() shutdown {
	if s.stopped != s.poll.Instance {
		return shutdown{}
	}
	return s.shutdown
}

// noteAbsence is called when an agent is missed, before it loses its nodes. The caller holds mu.
func (l *List) noteAbsence(s *session) {
	gone := absence{monitoring.Silent, s.last, s.announced()}
	if s.reported.After(s.last) {
		gone.heard = s.reported
	}
	switch {
	case s.stopped == s.poll.Instance:
		gone.departure = monitoring.Stopped
	case s.left == leftClosed:
		gone.departure = monitoring.Closed
	}
	if gone.departure != monitoring.Silent && s.replied.After(gone.heard) { // a reply to a silent host was no contact
		gone.heard = s.replied
	}
	for _, n := range s.serves {
		l.absences[n] = gone
	}
}

func (l monitored) Prod(nodes ...futago.FacilityID) {
	l.mu.Lock()
	for _, n := range nodes {
		for _, s := range l.serving[n] {
			s.told = false
		}
	}
	l.mu.Unlock()
	l.News(nodes...)
}

func (l monitored) Served(a futago.Agent) (current, former []futago.FacilityID, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.all[a.ID]
	switch {
	case !l.leads:
		return nil, nil, ErrNotLeading
	case s == nil || s.missed:
		return nil, nil, clusterfact.PollFirst.Error(futago.CodeUnavailable)
	}
	s.reported = time.Now()
	return s.serves, slices.Concat(s.served, a.Facilities), nil
}

// hasPlan reports whether an agent has the plan of a revision. One without its secrets is outdated once the agent can relay.
func (l *List) hasPlan(s *session, revision string) bool {
	refuses := func(node futago.FacilityID) bool { return !canRelay(l.serving[node]) }
	return s.poll.Monitoring == revision || s.poll.Monitoring == revision+monitoring.WithoutSecrets && slices.ContainsFunc(s.serves, refuses)
}

// canRelay reports whether all agents of a node can relay, because each of them gets its plan.
func canRelay(list []*session) bool {
	return !slices.ContainsFunc(list, func(s *session) bool { return !slices.Contains(s.poll.Capabilities, capability.Relay) })
}
