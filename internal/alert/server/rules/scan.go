package rules

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/event/origin"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/store"
)

const (
	page = 2000 // events per read
	// pageHits also ends a page, because one event can hit a rule of every set.
	pageHits = 10_000
	// A page ends after pageTime. If its event is then older than maxLag, the rules are too slow.
	pageTime = time.Second
	maxLag   = time.Minute
	// maxRescan bounds the events that a new leader reads again.
	maxRescan = 100_000
	// maxRepeating bounds the repeated events whose counts are followed.
	maxRepeating = 2000
	// maxSkip is the largest gap between IDs that is cheaper to read than to seek over.
	maxSkip = 16
)

// cursor says which occurrences the rules have handled.
type cursor struct {
	Event uint64 `json:"event"`
	// Floor is the first event whose repeats are followed. Counts are the handled counts
	// above 1 of matching events from there on.
	Floor  uint64            `json:"floor"`
	Counts map[uint64]uint64 `json:"counts,omitempty"`
	// Provisional is from [eventrule.State.Provisional].
	Provisional []uint64 `json:"provisional,omitzero"`
}

const (
	classCursor record.Class[cursor] = "event rule cursor"
	cursorName  string               = "cursor"
)

func (c *cursor) raiseFloor(to uint64) {
	if len(c.Counts) > maxRepeating {
		to = max(to, slices.Sorted(maps.Keys(c.Counts))[len(c.Counts)-maxRepeating])
	}
	if to > c.Floor {
		c.Floor = to
		maps.DeleteFunc(c.Counts, func(id, _ uint64) bool { return id < to })
	}
}

func occurrence(row *store.EventRow, t *futago.Trap) eventrule.Occurrence {
	o := eventrule.Occurrence{Event: row.ID, Trap: t, At: time.Unix(0, row.At), Count: 1}
	if n := slices.Max(row.Count[:]); n > 1 && !row.Window && row.Replayed == 0 {
		o.Count, o.At = n, time.Unix(0, slices.Max(row.Last[:]))
	}
	for slot, n := range row.Count {
		switch {
		case o.Count == 1 && n > 0:
			o.Arrivals.First[slot], o.Arrivals.Last[slot] = row.First[slot], row.First[slot]
		case n == o.Count:
			o.Arrivals.First[slot], o.Arrivals.Last[slot] = row.First[slot], row.Last[slot]
		}
	}
	o.Arrivals.Creator = max(0, slices.Index(row.First[:], row.At))
	return o
}

// match is an occurrence with hits.
type match struct {
	eventrule.Occurrence
	hits []eventrule.Hit
}

// scan handles the repeats of earlier events, then one page of new events.
func (x *run) scan(ctx context.Context, n news) error {
	c := &x.cursor
	// Before the first rule's start, only recent refused traps matter.
	c.Event = max(c.Event, min(x.first, n.next-min(n.next-1, maxRescan))-1)
	c.raiseFloor(c.Event - min(c.Event, maxRescan))
	if len(x.risen) > 0 {
		n.repeated, x.risen = slices.Sorted(slices.Values(append(x.risen, n.repeated...))), nil
	}
	x.allowance.TakeCostliest()
	prepare := x.scanRepeats
	if x.set.Empty() {
		prepare = x.skipToTraps
	}
	if err := prepare(ctx, n); err != nil {
		return err
	}
	if err := x.scanNew(ctx, min(n.next-1, c.Event+page)); err != nil {
		return err
	}
	if len(x.risen) == 0 {
		c.raiseFloor(min(n.horizon, c.Event+1))
	}
	return nil
}

// skipToTraps is for a site without rules, where only a refused trap can raise an alert. It saves decoding every syslog line.
func (x *run) skipToTraps(ctx context.Context, n news) error {
	if x.cursor.Event+1 >= n.next {
		return nil
	}
	next, err := x.replica.Store.SkipToKind(ctx, futago.KindSNMPTrap, x.cursor.Event+1, n.next-1)
	if err == nil {
		x.cursor.Event = next - 1
	}
	return err
}

func (x *run) match(o eventrule.Occurrence) []eventrule.Hit {
	if x.set.Empty() {
		return nil
	}
	hits := x.set.Match(o, &x.allowance)
	x.state.Settle(o.Event, &x.allowance)
	if len(hits) > 0 && x.gate != nil {
		sender := alert.AcceptedOrigin
		if !x.gate.Accepts(o.Trap) {
			sender = alert.Origin(origin.Sender(o.Trap).String())
		}
		for i := range hits {
			hits[i].Origin = sender
		}
	}
	return hits
}

// reportLag is called when a page has run out of time at an occurrence.
func (x *run) reportLag(o eventrule.Occurrence) {
	if lag := x.Env.Now().Sub(o.At); lag > maxLag {
		message := fmt.Sprintf("rules are %s behind the events", lag.Round(time.Second))
		if name := x.allowance.TakeCostliest(); name != "" {
			message += "; the costliest is " + name
		}
		x.state.Overloaded("behind", message)
	}
}

func (x *run) scanNew(ctx context.Context, last uint64) error {
	if last <= x.cursor.Event {
		return nil
	}
	var matches []match
	start, held := time.Now(), 0
	err := x.replica.Store.Follow(ctx, x.cursor.Event+1, int(last-x.cursor.Event), func(row *store.EventRow, t *futago.Trap) error {
		if row.ID > last || row.Reason == futago.ReasonReplayed {
			return nil
		}
		o := occurrence(row, t)
		x.state.WatchRefusals(x.set, o, x.Env.Now)
		if hits := x.match(o); hits != nil {
			matches, held = append(matches, match{o, hits}), held+len(hits)
		}
		if held > pageHits || time.Since(start) > pageTime { // lets the alerts so far out, and changed rules in
			last = row.ID
			x.reportLag(o)
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = x.apply(ctx, matches)
	x.cursor.Event = last
	return err
}

// spans groups the handled events whose counts may have risen into ranges of IDs.
func (c *cursor) spans(n news) (spans [][2]uint64) {
	if n.gap && c.Floor <= c.Event {
		return [][2]uint64{{c.Floor, c.Event}}
	}
	for _, id := range n.repeated {
		switch last := len(spans) - 1; {
		case id < c.Floor || id > c.Event:
		case last >= 0 && id-spans[last][1] <= maxSkip:
			spans[last][1] = id
		default:
			spans = append(spans, [2]uint64{id, id})
		}
	}
	return spans
}

func (x *run) scanRepeats(ctx context.Context, n news) error {
	var risen []eventrule.Occurrence
	for _, span := range x.cursor.spans(n) {
		err := x.replica.Store.Heads(ctx, span[0], int(span[1]-span[0]+1), func(row *store.EventRow) error {
			o := occurrence(row, nil)
			o.At = x.Env.Clock.Arrival(o.At)
			o.Seen = max(x.cursor.Counts[row.ID], 1)
			if o.Count > o.Seen && row.ID <= span[1] {
				risen = append(risen, o)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	slices.SortStableFunc(risen, func(a, b eventrule.Occurrence) int { return a.At.Compare(b.At) })
	start := time.Now()
	for i, o := range risen {
		if time.Since(start) > pageTime { // new events get their turn
			for _, later := range risen[i:] {
				x.risen = append(x.risen, later.Event)
			}
			x.reportLag(o)
			break
		}
		e, err := x.replica.Store.Event(ctx, o.Event)
		if futago.CodeOf(err) == futago.CodeNotFound { // pruned meanwhile
			continue
		} else if err != nil {
			return err
		}
		o.Trap = &e.Trap
		if hits := x.match(o); hits != nil {
			if err := x.apply(ctx, []match{{o, hits}}); err != nil {
				return err
			}
		}
	}
	return nil
}

// apply moves the state and the cursor together, so that it can commit after any match.
func (x *run) apply(ctx context.Context, matches []match) error {
	if x.cursor.Counts == nil {
		x.cursor.Counts = map[uint64]uint64{}
	}
	for _, m := range matches {
		for _, h := range m.hits {
			x.state.Apply(h)
		}
		x.cursor.Event = max(x.cursor.Event, m.Event)
		if m.Count > 1 {
			x.cursor.Counts[m.Event] = m.Count
		}
		if x.state.Full() {
			if err := x.commit(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}
