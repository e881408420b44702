package agents

import (
	"net/netip"
	"time"

	"github.com/futago/futago/internal/futago"
)

var errCloned = futago.Errorf(futago.CodeUnavailable, "another process may be using this agent's certificate").
	WithAction("if this host is a clone, enrol it again (futago token agent)")

// suspectClone notes that a second process of an agent may be alive for d more.
// Meanwhile neither process can declare the agent's runs lost. The caller holds mu.
func (l *List) suspectClone(agent string, d time.Duration) {
	if until := time.Now().Add(d); until.After(l.clones[agent]) {
		l.clones[agent] = until
	}
}

// endClone ends a conflict when one of its two hosts connects as a newer agent. If both
// processes still use the old certificate, their next polls raise it again. The caller holds mu.
func (l *List) endClone(newer futago.Agent, from netip.Addr) {
	for id := range l.clones {
		switch s := l.all[id]; {
		case s == nil || !s.twin.IsValid() || !newer.EnrolledAt.After(s.agent.EnrolledAt):
		case from == s.twin:
			s.twin = netip.Addr{}
		case from == s.from && s.here == nil: // the refused process may take over
			s.twin, s.former = netip.Addr{}, ""
		}
	}
}

func (l *List) maybeCloned(agent string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Before(l.clones[agent])
}

// displaced reports whether a suspected clone has taken the place of an instance.
func (l *List) displaced(agent, instance string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.all[agent]
	return s != nil && s.former == instance && time.Now().Before(l.clones[agent])
}

// isOriginal reports whether a returning process should replace the session's current one:
// it serves a node, and the other either serves none or started later. The one at the node's address precedes one that has only its name. Comparing uptimes
// makes the choice independent of the hosts' clocks, and the same on both managers.
func (l *List) isOriginal(s *session, p futago.AgentPoll) bool {
	nodes, _ := l.mayServe(s.agent, p)
	if len(nodes) == 0 || len(s.serves) == 0 {
		return len(nodes) > 0
	}
	if moved := l.hasMoved(p, nodes); moved != l.hasMoved(s.poll, s.serves) {
		return !moved
	}
	current := s.poll.Now.Sub(s.poll.StartedAt) + time.Since(s.last)
	return !p.StartedAt.IsZero() && p.Now.Sub(p.StartedAt) > current
}
