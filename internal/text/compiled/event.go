package compiled

import (
	"hash/crc32"
	"math"
	"slices"
	"strings"
	"time"
)

const (
	// eventTime is the total for the searches of one event. After an event has exceeded it,
	// the total is strainedTime for barTime.
	eventTime    = 8 * time.Second
	strainedTime = time.Second
	// What searches take beyond slowByte for each byte adds up across objects and events. Above
	// maxSlow, an event has only minSlow for that. It is repaid as fast as sharing single debts.
	slowByte = 250 * time.Nanosecond
	maxSlow  = 2 * time.Second
	minSlow  = 100 * time.Millisecond
	sharing  = 25
	// While newer events wait, hurriedSlow replaces maxSlow, and each event that has skipped slow
	// searches halves minSlow and untimedWork, up to maxOverruns times, until none has for overrunTime.
	hurriedSlow = 250 * time.Millisecond
	maxOverruns = 7
	overrunTime = 2 * time.Second
	// Up to maxStretch times its estimate, a search's delay is put down to the host's load.
	maxStretch = 4
	// untimedWork is what an event may do before its searches are ordered and timed.
	untimedWork = 3_000_000
	// A search's time is estimated from sampleParts of its text.
	sampleParts, partBytes = 8, 32
	// Up to maxFolded texts of an event that are longer than longText are scanned for literals first.
	maxFolded, longText = 8, 512
	// maxOutlined bounds the bytes that outlines read for one event, because they are not timed.
	maxOutlined = 256 << 20
	// maxPaces bounds the remembered paces, which include those of removed objects.
	maxPaces = 20_000
)

// event is the state of [Allowance.Event].
type event struct {
	open   bool
	work   int64     // of the first round
	first  []outcome // of the first round, which is usually the only one
	folded map[string]string

	outlined int64 // bytes

	known    map[searchKey]*result      // nil in the first round
	samples  map[*Pattern]time.Duration // the forms of an event share one
	summed   string                     // the last text of keyOf
	sum      uint32
	deadline time.Time
	slow     time.Duration
	overran  bool
	// A round runs the searches with estimates up to level. The least of the others is next.
	level, next time.Duration

	history
}

type outcome struct {
	name    string
	pattern *Pattern
	text    string
	result
}

type searchKey struct {
	name    string
	pattern *Pattern
	// These tell apart the forms of an event, without keeping each rule's own text.
	length int
	sum    uint32
}

type result struct {
	found                   []int
	done, complete, sampled bool
	estimate                time.Duration
}

// Event limits the total time of the searches that match makes with Find, and spends it on the
// quickest first. For that it may call match several times, and only the last call's results count.
func (a *Allowance) Event(match func()) {
	e, skipped := &a.event, len(a.skipped)
	e.open = a.Now != nil
	if e.overruns > 0 && a.Now().Sub(e.overranAt) > overrunTime {
		e.overruns = 0
	}
	match()
	if e.next > 0 {
		now := a.Now()
		e.deadline = now.Add(eventTime)
		if now.Before(e.strainedUntil) {
			e.deadline = now.Add(strainedTime)
		}
		e.known, e.samples = map[searchKey]*result{}, map[*Pattern]time.Duration{}
		for _, o := range e.first {
			e.known[e.keyOf(o.name, o.pattern, o.text)] = &o.result
		}
	}
	for e.next > 0 {
		e.level, e.next, a.skipped = 2*e.next, 0, a.skipped[:skipped]
		match()
	}
	if e.overran {
		e.overruns, e.overranAt = min(e.overruns+1, maxOverruns), a.Now()
	}
	clear(e.first)
	*e = event{first: e.first[:0], history: e.history}
}

func (e *event) keyOf(name string, p *Pattern, text string) searchKey {
	if text != e.summed { // usually the same string, which compares at once
		e.summed, e.sum = text, crc32.ChecksumIEEE([]byte(text))
	}
	return searchKey{name, p, len(text), e.sum}
}

func (e *event) resultOf(name string, p *Pattern, text string) *result {
	key := e.keyOf(name, p, text)
	if e.known[key] == nil {
		none := e.rulesOut(p, text)
		e.known[key] = &result{done: none, complete: none, estimate: leastTime(p, text)}
	}
	return e.known[key]
}

// rulesOut reports whether a quick test shows that the text has no match.
func (e *event) rulesOut(p *Pattern, text string) bool {
	if e.lacksLiteral(p, text) {
		return true
	}
	e.outlined += int64(len(text))
	return e.outlined <= maxOutlined && p.outline().rulesOut(text)
}

func (e *event) lacksLiteral(p *Pattern, text string) bool {
	if len(text) <= longText || len(p.literals()) == 0 {
		return false
	}
	folded, known := e.folded[text]
	if !known {
		if len(e.folded) == maxFolded {
			return false
		} else if e.folded == nil {
			e.folded = map[string]string{}
		}
		folded = string(AppendFolded(make([]byte, 0, len(text)), text))
		e.folded[text] = folded
	}
	return slices.ContainsFunc(p.literals(), func(s string) bool { return !strings.Contains(folded, s) })
}

// schedule runs a search, recalls it, or leaves it for a later round.
func (a *Allowance) schedule(name string, p *Pattern, text string) (found []int, complete bool) {
	e := &a.event
	switch {
	case e.known != nil:
		r := e.resultOf(name, p, text)
		if !r.done {
			a.attempt(r, name, p, text)
		}
		return r.found, r.complete
	case e.work+p.work(text) > untimedWork>>e.overruns:
		e.next = 50 * time.Microsecond
		return nil, false
	}
	e.work += p.work(text)
	complete = e.rulesOut(p, text)
	if !complete {
		found, complete = a.search(name, p, text)
	}
	e.first = append(e.first, outcome{name, p, text, result{found: found, done: true, complete: complete}})
	return found, complete
}

// affordable returns the longest estimate for which a text is still searched, and whether newer
// events have shortened it.
func (a *Allowance) affordable(text string, now time.Time) (limit time.Duration, hurried bool) {
	e, free := &a.event, time.Duration(len(text))*slowByte
	owed, share := e.slowDebt.left(now)*sharing, minSlow>>e.overruns
	hurried = owed > hurriedSlow && a.Waiting != nil && a.Waiting()
	switch {
	case owed > maxSlow && e.slow > minSlow:
		return free, hurried
	case hurried && e.slow > share: // a busy host can make an ordinary search seem twice as slow
		return 2 * free, true
	case hurried && e.overruns > 0:
		return 2*free + share, true
	}
	return math.MaxInt64, false
}

// attempt runs a search if it is its turn, and there is time left.
func (a *Allowance) attempt(r *result, name string, p *Pattern, text string) {
	e, start := &a.event, a.Now()
	if start.After(e.deadline) {
		e.strainedUntil = start.Add(barTime)
		return
	}
	limit, hurried := a.affordable(text, start)
	// A sample of a short text would cost as much as the search.
	short := len(text) <= longText
	if short && p.steps > cheapSteps || !short && !r.sampled && hurried {
		r.estimate = e.estimate(name, p, text)
	}
	if !short && !r.sampled && r.estimate <= min(e.level, limit) {
		start = a.assess(r, name, p, text, start)
	}
	switch {
	case r.estimate > limit:
		r.done, e.overran = true, hurried
	case r.estimate <= e.level:
		a.run(r, name, p, text, start)
	case e.next == 0 || r.estimate < e.next:
		e.next = r.estimate
	}
}

// assess samples a long text, and returns when it has finished.
func (a *Allowance) assess(r *result, name string, p *Pattern, text string, start time.Time) time.Time {
	r.estimate, r.sampled = max(r.estimate, a.sample(p, text)), true
	a.event.recordPace(name, p, text, r.estimate)
	end := a.Now()
	if r.estimate > time.Duration(len(text))*slowByte {
		a.event.charge(end.Sub(start), end)
	}
	return end
}

func (a *Allowance) run(r *result, name string, p *Pattern, text string, start time.Time) {
	e, free := &a.event, time.Duration(len(text))*slowByte
	r.found, r.complete = a.search(name, p, text)
	end := a.Now()
	took := end.Sub(start)
	if len(text) <= longText && p.steps > cheapSteps {
		e.recordPace(name, p, text, took)
	}
	if r.estimate <= 2*free { // a busy host delays ordinary searches, which must not get them skipped
		waited := min(max(0, took-r.estimate), maxStretch*r.estimate)
		took, e.deadline = min(took, r.estimate), e.deadline.Add(waited)
	}
	r.done = true
	if r.estimate > free {
		e.charge(max(0, took-free), end)
	}
}

// charge adds to the time of slow searches.
func (e *event) charge(d time.Duration, now time.Time) {
	e.slow, e.slowDebt = e.slow+d, debt{min(e.slowDebt.left(now)+d/sharing, 2*maxSlow/sharing), now}
}

// sample estimates the time of a search. It takes the better of two tries, because one may be preempted.
func (a *Allowance) sample(p *Pattern, text string) time.Duration {
	parts := make([]byte, 0, sampleParts*partBytes)
	for i := range sampleParts {
		parts = append(parts, text[i*len(text)/sampleParts:][:partBytes]...)
	}
	try := func() time.Duration {
		start := a.Now()
		p.FindReaderSubmatchIndex(strings.NewReader(string(parts))) // as for a long text, without backtracking
		return a.Now().Sub(start)
	}
	if a.event.samples[p] == 0 {
		a.event.samples[p] = min(try(), try())
	}
	return a.event.samples[p] * time.Duration(len(text)) / time.Duration(len(parts))
}
