package compiled

import (
	"hash/crc32"
	"slices"
)

// A search costs the pattern's steps times the length of the text, which is an upper bound of its work.
const (
	// objectSteps is what one rule or trigger may spend on one event, and eventSteps what all may together.
	objectSteps = 40_000_000
	eventSteps  = 200_000_000
	// unorderedSteps is what an event may spend before its searches are ordered by cost.
	unorderedSteps = 3_000_000
)

// Allowance keeps costly rules or triggers from holding up the others, which see the same events
// one after the other. Only the event and the patterns decide what is searched, never the clock.
// It is for one goroutine, and the zero value is ready.
type Allowance struct {
	event   event
	skipped []string

	costliest string
	most      int64
}

// event is the state of [Allowance.Event].
type event struct {
	open  bool
	spent int64
	first []outcome // of the first round, which is usually the only one
	prefilter

	// A later round runs the searches that cost up to level. The cheapest of the others costs next.
	level, next int64
	known       map[searchKey]*result // nil in the first round
	spentBy     map[string]int64
	summed      string // the last text of keyOf
	sum         uint32
}

type outcome struct {
	name    string
	pattern *Pattern
	text    string
	result
}

type result struct {
	found          []int
	cost           int64 // 0 if a quick test has ruled out a match
	done, complete bool
}

type searchKey struct {
	name    string
	pattern *Pattern
	// These tell apart the forms of an event, without keeping each rule's own text.
	length int
	sum    uint32
}

// Event limits the steps of the searches that match makes with Find, and spends them on the
// cheapest first. For that it may call match several times, and only the last call's results count.
func (a *Allowance) Event(match func()) {
	e, skipped := &a.event, len(a.skipped)
	e.open = true
	match()
	if e.next > 0 {
		e.known, e.spentBy = map[searchKey]*result{}, map[string]int64{}
		for _, o := range e.first {
			e.known[e.keyOf(o.name, o.pattern, o.text)] = &o.result
			e.spentBy[o.name] += o.cost
		}
	}
	for e.next > 0 {
		e.level, e.next = 2*e.next, 0
		a.skipped = a.skipped[:skipped]
		match()
	}
	clear(e.first)
	*e = event{first: e.first[:0]}
}

// Find searches a text for the named object. It returns the positions of the match and its
// groups. If the search was skipped, complete is false. Outside [Allowance.Event] there is no limit.
func (a *Allowance) Find(name string, p *Pattern, text string) (found []int, complete bool) {
	if work := p.work(text); work > a.most {
		a.most, a.costliest = work, name
	}
	var r result
	switch e := &a.event; {
	case !e.open:
		return p.FindStringSubmatchIndex(text), true
	case e.known == nil:
		r = e.findInOrder(name, p, text)
	default:
		r = e.findByCost(name, p, text)
	}
	if !r.complete {
		a.Skip(name)
	}
	return r.found, r.complete
}

// findInOrder runs a search of the first round, unless the event turns out to be costly.
func (e *event) findInOrder(name string, p *Pattern, text string) result {
	if e.next > 0 || e.spent+p.work(text) > unorderedSteps {
		e.next = 1
		return result{}
	}
	r := e.prepare(p, text)
	if !r.done {
		e.run(&r, p, text)
	}
	e.first = append(e.first, outcome{name, p, text, r})
	return r
}

// findByCost recalls a search, runs it, skips it, or leaves it for a later round.
func (e *event) findByCost(name string, p *Pattern, text string) result {
	key := e.keyOf(name, p, text)
	if e.known[key] == nil {
		e.known[key] = new(e.prepare(p, text))
	}
	r := e.known[key]
	switch {
	case r.done:
	case e.spent+r.cost > eventSteps || e.spentBy[name]+r.cost > objectSteps:
		r.done = true
	case r.cost <= e.level:
		e.spentBy[name] += r.cost
		e.run(r, p, text)
	case e.next == 0 || r.cost < e.next:
		e.next = r.cost
	}
	return *r
}

// prepare returns a search that is done if a quick test rules it out, and otherwise its cost.
func (e *event) prepare(p *Pattern, text string) result {
	if e.rulesOut(p, text) {
		return result{done: true, complete: true}
	}
	return result{cost: p.work(text)}
}

func (e *event) run(r *result, p *Pattern, text string) {
	e.spent += r.cost
	r.found, r.done, r.complete = p.FindStringSubmatchIndex(text), true, true
}

func (e *event) keyOf(name string, p *Pattern, text string) searchKey {
	if text != e.summed { // usually the same string, which compares at once
		e.summed, e.sum = text, crc32.ChecksumIEEE([]byte(text))
	}
	return searchKey{name, p, len(text), e.sum}
}

// Skip notes that a search of the named object was not completed.
func (a *Allowance) Skip(name string) { a.skipped = append(a.skipped, name) }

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
