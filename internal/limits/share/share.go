// Package share divides a limit among its users, so that the least important data never
// displaces the most important. It is pure and deterministic, and does no locking.
//
// A Pool only counts. Its owner stores the things, and asks before it takes another:
// Admit where a thing can be evicted, such as an alert or a series, and Accepts where it cannot,
// such as a queued message or a started run. No share binds until the pool is full.
package share

import (
	"cmp"
	"slices"
)

// Holder is a source of data at one priority.
type Holder struct {
	// Source is who competes: a monitor, a sender, a channel or a user.
	Source string
	// Priority is higher for more important data.
	Priority int
	// Own marks what has the reserve: Futago's own data, or where there is none, the important part.
	Own bool
}

// Usage is how much a source holds, at all priorities.
type Usage struct {
	Source string
	Amount int64
}

// Pool counts what each holder has of one limit. The zero value is an empty pool with no capacity.
// Limit and Reserve may change at any time.
type Pool struct {
	Limit int64
	// Reserve is the part of Limit that Futago's own data can always have. It may have more.
	Reserve int64

	total, own int64
	held       map[Holder]int64
	// priorities are all that holders have had. They are few, whereas sources can be many.
	priorities []int
}

// Add counts an amount for a holder, whatever the limit.
func (p *Pool) Add(h Holder, amount int64) {
	if p.held == nil {
		p.held = map[Holder]int64{}
	}
	if !slices.Contains(p.priorities, h.Priority) {
		p.priorities = append(p.priorities, h.Priority)
	}
	amount = max(amount, -p.held[h])
	p.held[h] += amount
	if p.held[h] == 0 {
		delete(p.held, h)
	}
	p.total += amount
	if h.Own {
		p.own += amount
	}
}

// Remove frees an amount, or all that the holder has if that is less.
func (p *Pool) Remove(h Holder, amount int64) { p.Add(h, -amount) }

// Total is what all holders have together.
func (p *Pool) Total() int64 { return p.total }

// Held is what one holder has.
func (p *Pool) Held(h Holder) int64 { return p.held[h] }

// Verdict is the answer of Admit.
type Verdict int

// The verdicts.
const (
	// Refused means that the pool is full of data that is at least as important.
	Refused Verdict = iota
	// Fits means that there is free space.
	Fits
	// Displaces means that the victim must give up one thing first.
	Displaces
)

// Admit decides whether a holder gets one more of things that can be evicted. It changes nothing:
// the caller evicts a thing of the victim and calls Remove and Add.
//
// In a full pool, the victim is the largest holder of the lowest priority. It yields to a higher
// priority, and at the same priority to a holder that would still have no more than itself.
// Within the reserve, Futago's own data displaces any other, and yields to none.
func (p *Pool) Admit(h Holder) (_ Verdict, victim Holder) {
	if p.total < p.Limit {
		return Fits, Holder{}
	}
	claimsReserve := h.Own && p.own < p.Reserve
	ownIsProtected := claimsReserve || (!h.Own && p.own <= p.Reserve)
	found := false
	for other := range p.held {
		if other.Own && ownIsProtected {
			continue
		}
		if !found || p.yieldsBefore(other, victim) {
			victim, found = other, true
		}
	}
	overShare := victim.Priority == h.Priority && p.held[victim] > p.held[h]+1
	if found && (claimsReserve || victim.Priority < h.Priority || overShare) {
		return Displaces, victim
	}
	return Refused, Holder{}
}

// yieldsBefore is a total order of holders, so that the victim does not depend on the order of a map.
func (p *Pool) yieldsBefore(a, b Holder) bool {
	order := cmp.Or(cmp.Compare(a.Priority, b.Priority), cmp.Compare(p.held[b], p.held[a]), cmp.Compare(a.Source, b.Source))
	return order < 0 || (order == 0 && b.Own && !a.Own)
}

// headroom is the fraction of a limit in which Accepts applies shares.
const headroom = 10

// Accepts decides whether a holder gets an amount of things that are never evicted. It changes nothing.
//
// What is given cannot be taken back, so the unused reserve stays free, and the pool counts as
// full from the last tenth of the limit. There a source gets more only while it has no more, at this
// priority and above, than is still free. So each flood leaves space for the next source.
func (p *Pool) Accepts(h Holder, amount int64) bool {
	free := p.Limit - p.total
	unusedReserve := max(p.Reserve-p.own, 0)
	if h.Own && amount <= min(free, unusedReserve) {
		return true
	}
	if !h.Own {
		free -= unusedReserve
	}
	if amount > free {
		return false
	}
	if free-amount >= p.Limit/headroom {
		return true
	}
	var has int64
	for _, priority := range p.priorities {
		if priority >= h.Priority {
			has += p.held[Holder{h.Source, priority, h.Own}]
		}
	}
	return has <= free-amount
}

// Top returns all sources, the largest first.
func (p *Pool) Top() []Usage {
	amounts := map[string]int64{}
	for h, held := range p.held {
		amounts[h.Source] += held
	}
	top := make([]Usage, 0, len(amounts))
	for source, amount := range amounts {
		top = append(top, Usage{source, amount})
	}
	slices.SortFunc(top, func(a, b Usage) int {
		return cmp.Or(cmp.Compare(b.Amount, a.Amount), cmp.Compare(a.Source, b.Source))
	})
	return top
}

// Largest returns the source that an alert about the limit should name. It is zero for an empty pool.
func (p *Pool) Largest() Usage {
	top := p.Top()
	if len(top) == 0 {
		return Usage{}
	}
	return top[0]
}
