package agents

import (
	"fmt"

	"github.com/futago/futago/internal/futago"
)

func specific(p futago.Platform) bool {
	return p == futago.PlatformLinux || p == futago.PlatformWindows
}

// Unclassified returns the nodes of a polling agent that should take its platform.
func (l *List) Unclassified(a futago.Agent, p futago.AgentPoll) (nodes []futago.FacilityID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.leads || p.Trial || !specific(p.Platform) {
		return nil
	}
	var served []futago.FacilityID
	if s := l.all[a.ID]; s != nil && len(s.serves) > 0 {
		served = s.serves
	} else if checkPoll(&p) == nil {
		served, _ = l.mayServe(a, p)
	}
	for _, id := range served {
		if n, _ := l.o.Index.Node(id); n.Platform == futago.PlatformOther {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// wrongPlatform describes a node that is declared as another system than its agent's. The caller holds mu.
func (l *List) wrongPlatform(s *session) string {
	for _, id := range s.serves {
		if n, _ := l.o.Index.Node(id); specific(n.Platform) && specific(s.poll.Platform) && n.Platform != s.poll.Platform {
			return fmt.Sprintf("node %s has the platform %s (futago node set %[1]s --platform %[3]s)", id, n.Platform, s.poll.Platform)
		}
	}
	return ""
}
