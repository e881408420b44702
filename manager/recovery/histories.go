package recovery

import (
	"fmt"
	"strings"
)

const (
	oldCopy     Pattern = "old-copy"
	unreachable Pattern = "unreachable"
)

// reported returns the first finding of the status that contains phrase, or "".
func (f *Facts) reported(phrase string) string {
	for _, s := range f.Status.Findings {
		if strings.Contains(s, phrase) {
			return s
		}
	}
	return ""
}

// reverted plans for a manager that lacks committed entries while nobody leads.
func (f *Facts) reverted(found string) Plan {
	p := Plan{Pattern: oldCopy, Found: sentence(found)}
	peer := member(f.Status, f.Member.Peer())
	if f.Lost && !peer.Reachable {
		return f.seize(p)
	}
	p.Person = fmt.Sprintf("Start manager %s with its current disk, and this one catches up. If no current disk is left, stop manager %[1]s and run futago recover --lost here.", peer.Member)
	return p
}

// twoHistories plans for a manager that has applied entries which the leader lacks.
// It keeps the leader's history, unless the operator has stopped the leader and passed --lost.
func (f *Facts) twoHistories() Plan {
	p, peer := f.anew(f.Detail), f.Member.Peer()
	if !f.Vote.Register || f.Vote.Isolation {
		return p
	}
	if f.Lost && !f.Other.Answers && f.Status != nil {
		p = f.seize(Plan{Pattern: p.Pattern, Found: p.Found})
		if p.Steps != nil {
			p.Loss = fmt.Sprintf("what manager %s has recorded alone; start it afterwards and run futago recover there, which keeps that for futago replay", peer)
		}
		return p
	}
	if f.Lost {
		p.Steps, p.Loss, p.Person = nil, "", fmt.Sprintf("Manager %s still answers, so --lost changes nothing.", peer)
	}
	if p.Steps != nil {
		p.Loss = fmt.Sprintf("the changes that only this manager has: manager %s leads, and has all %d entries of the other history; this one is kept, and futago replay imports its events", peer, f.Other.Applied)
		if f.Spooled > 0 {
			p.Loss += fmt.Sprintf("; the traps that wait on this host (%d) are recorded afterwards", f.Spooled)
		}
	}
	p.Found += fmt.Sprintf(" To keep this manager's history, stop manager %s and run futago recover --lost here.", peer)
	return p
}
