package diagnosis

import (
	"fmt"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
)

const (
	oldCopy     Pattern = "old-copy"
	unreachable Pattern = "unreachable"
)

// reported returns the sentence of the first finding of one of the kinds, or "".
func (f *Facts) reported(of ...*fact.Kind) string {
	return fact.Text(clusterfact.First(f.Status, of...))
}

// reportedWith returns the sentence of the first finding of a kind that has an argument's value, or "".
func (f *Facts) reportedWith(kind *fact.Kind, arg, value string) string {
	for _, found := range clusterfact.Of(f.Status) {
		if fact.Is(found, kind) && fact.Arg(found, arg) == value {
			return fact.Text(found)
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
	p, peer := f.anew(clusterfact.WithoutAdvice(f.Detail, f.DetailFact)), f.Member.Peer()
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
		p.Decisions = nil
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
