package agents

import (
	"maps"
	"slices"
)

// Prune ends the polls of the agents that are no longer enrolled, as after a removal at the other manager.
func (l *List) Prune(enrolled func(id string) bool) {
	l.mu.Lock()
	ids := slices.Collect(maps.Keys(l.all))
	l.mu.Unlock()
	for _, id := range slices.DeleteFunc(ids, enrolled) {
		l.Remove(id)
	}
}

// succeed takes the nodes from the disconnected former identity of a host that was enrolled again. The caller holds mu.
func (l *List) succeed(s *session) {
	for _, n := range s.serves {
		for _, o := range slices.Clone(l.serving[n]) {
			if o.left != "" && o.from == s.from && o.agent.Name == s.agent.Name {
				o.missed, o.left = true, leftSucceeded // without an event, because the host is there
				l.assign(o, nil, "")
			}
		}
	}
}
