package compiled

import (
	"maps"
	"slices"
	"time"
)

const (
	// cheapSteps is the largest pattern that is never barred.
	cheapSteps = 16
	// byteTime is what a search may take for each byte. An object owes what it takes beyond that.
	byteTime = 500 * time.Nanosecond
	// maxDebt is divided among the objects that are barred and the next one, down to minDebt.
	maxDebt = time.Second
	minDebt = 20 * time.Millisecond
	// A debt falls by one part in repayment of the time that passes.
	repayment = 100
	// barTime is how long an object that has exceeded its debt gets only short searches.
	barTime = time.Minute
)

// Allowance keeps one rule or trigger from using the time of the others, which see the same
// events one after the other. It is for one goroutine. Without Now there is no limit.
type Allowance struct {
	Now func() time.Time
	// Waiting reports whether a newer event waits for this one. It is optional.
	Waiting func() bool

	debts   map[string]debt
	barred  map[string]time.Time // until when
	pruned  time.Time
	skipped []string

	event event

	costliest string
	most      int64
}

type debt struct {
	amount time.Duration
	at     time.Time
}

func (d debt) left(now time.Time) time.Duration { return max(0, d.amount-now.Sub(d.at)/repayment) }

// Find searches a text for the named object. It returns the positions of the match and its
// groups. If the search was skipped or stopped, complete is false.
func (a *Allowance) Find(name string, p *Pattern, text string) (found []int, complete bool) {
	work := p.work(text)
	if work > a.most {
		a.most, a.costliest = work, name
	}
	if a.event.open {
		found, complete = a.schedule(name, p, text)
	} else {
		found, complete = a.search(name, p, text)
	}
	if !complete {
		a.Skip(name)
	}
	return found, complete
}

// Skip notes that a search of the named object was not completed.
func (a *Allowance) Skip(name string) { a.skipped = append(a.skipped, name) }

// search applies the object's own limit.
func (a *Allowance) search(name string, p *Pattern, text string) (found []int, complete bool) {
	if p.work(text) <= freeWork || p.steps <= cheapSteps || a.Now == nil || p.excludes(text) {
		return p.FindStringSubmatchIndex(text), true
	}
	start := a.Now()
	a.prune(start)
	if !start.Before(a.barred[name]) {
		owed, free := a.debts[name].left(start), time.Duration(len(text))*byteTime
		limit := max(maxDebt/time.Duration(len(a.barred)+1), minDebt)
		found, complete = p.find(text, func() bool { return a.Now().Sub(start) < free+max(limit-owed, 0) })
		end := a.Now()
		excess := max(0, end.Sub(start)-free)
		a.debts[name] = (debt{owed + excess, end})
		if !complete || excess > 0 && owed+excess >= limit {
			a.barred[name] = end.Add(barTime)
		}
	}
	return found, complete
}

func (a *Allowance) prune(now time.Time) {
	if a.debts == nil {
		a.debts, a.barred = map[string]debt{}, map[string]time.Time{}
	}
	if now.Sub(a.pruned) >= time.Second {
		a.pruned = now
		maps.DeleteFunc(a.debts, func(_ string, d debt) bool { return d.left(now) == 0 })
		maps.DeleteFunc(a.barred, func(_ string, until time.Time) bool { return !now.Before(until) })
	}
}

// TakeSkipped returns the objects with an incomplete search since the last call.
func (a *Allowance) TakeSkipped() (names []string) {
	names, a.skipped = a.skipped, nil
	slices.Sort(names)
	return slices.Compact(names)
}

// TakeCostliest returns the object with the largest search since the last call, or "".
func (a *Allowance) TakeCostliest() (name string) {
	name, a.costliest, a.most = a.costliest, "", 0
	return name
}
