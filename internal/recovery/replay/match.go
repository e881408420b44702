package replay

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/dedup"
	"github.com/futago/futago/store"
)

// finder looks for the other history's events in the cluster. It reads the
// cluster's events by their time of arrival, each once, a little ahead of the
// events that it is asked for.
type finder struct {
	c        Cluster
	settings futago.IntakeSettings
	reach    int64 // how far apart two copies of one occurrence may be
	until    int64 // what arrived before is in m
	slice    int64 // how much time is read at once
	m        *dedup.Matcher
}

// A slice is made shorter or longer until it holds about so many events.
const (
	sliceLeast = 1000
	sliceMost  = 10_000
)

// newFinder returns one for events that arrived from a time on.
func newFinder(ctx context.Context, c Cluster, from int64) (*finder, error) {
	f := &finder{c: c, slice: int64(time.Minute), m: dedup.NewMatcher()}
	if err := c.Get(ctx, settingsPath, nil, &f.settings); err != nil {
		return nil, err
	}
	reach := futago.DefaultDedupRule().Span()
	for _, r := range f.settings.Dedup {
		reach = max(reach, r.Span())
	}
	for _, s := range f.settings.Sources {
		if s.Dedup != nil {
			reach = max(reach, s.Dedup.Span())
		}
	}
	f.reach = int64(reach)
	f.until = from - f.reach
	return f, nil
}

// load reads what an event may be the same as.
func (f *finder) load(ctx context.Context, at int64) error {
	for f.until <= at+f.reach {
		n, err := f.read(ctx, f.until, f.until+f.slice)
		if err != nil {
			return err
		}
		f.until += f.slice
		switch {
		case n < sliceLeast:
			f.slice *= 2
		case n > sliceMost:
			f.slice = max(f.slice/2, int64(time.Millisecond))
		}
	}
	return nil
}

// read adds the events that arrived in a span of time, and returns how many.
func (f *finder) read(ctx context.Context, from, to int64) (n int, err error) {
	q := futago.EventQuery{From: time.Unix(0, from), To: time.Unix(0, to), Ascending: true, Limit: futago.MaxPage}
	for {
		p, err := f.c.Events(ctx, q)
		if err != nil {
			return n, err
		}
		for i := range p.Events {
			e := &p.Events[i]
			f.m.Add(groupOf(e), f.rule(e))
		}
		n += len(p.Events)
		if p.Next == 0 {
			return n, nil
		}
		q.After = p.Next
	}
}

// rule is the zero one for Futago's own reports: they are the same as themselves
// alone.
func (f *finder) rule(e *futago.Event) futago.DedupRule {
	if e.Trap.Kind == futago.KindInternal || e.Reason == futago.ReasonInternal {
		return futago.DedupRule{}
	}
	return f.settings.Rule(e.Trap.Kind, e.Trap.Source.Addr())
}

func groupOf(e *futago.Event) dedup.Group {
	g := dedup.Group{ID: e.ID, Key: e.Key, At: e.At.UnixNano()}
	for _, r := range e.Receipts {
		if slot, ok := r.Member.Slot(); ok {
			g.Count[slot], g.First[slot], g.Last[slot] = r.Count, r.First.UnixNano(), r.Last.UnixNano()
		}
	}
	return reported(g)
}

// reported gives an event that nobody received, a report of the third vote, one
// copy to be known by.
func reported(g dedup.Group) dedup.Group {
	if g.Count == ([futago.Slots]uint64{}) {
		g.Count[0], g.First[0], g.Last[0] = 1, g.At, g.At
	}
	return g
}

// find returns what is to be done for an event of the other history; none when
// the cluster has it with all its copies. No later one arrived before early.
func (f *finder) find(ctx context.Context, e *store.EventRow, early int64) (r futago.ReplayedEvent, none bool, err error) {
	if err := f.load(ctx, e.At); err != nil {
		return r, false, err
	}
	f.m.Pass(early - f.reach)
	g := reported(dedup.Group{ID: e.ID, Key: e.Key, At: e.At, Count: e.Count, First: e.First, Last: e.Last})
	id, ok := f.m.Match(&g)
	if ok {
		r = futago.ReplayedEvent{Into: id, Key: e.Key, Copies: copiesOf(&g.Count, &g.First, &g.Last)}
		return r, len(r.Copies) == 0, nil
	}
	return futago.ReplayedEvent{
		Key: e.Key, Kind: e.Kind, Severity: e.Severity, Source: e.Source, At: time.Unix(0, e.At).UTC(), Once: e.Window, Trap: e.Trap,
		Copies: copiesOf(&e.Count, &e.First, &e.Last),
	}, false, nil
}

func copiesOf(count *[futago.Slots]uint64, first, last *[futago.Slots]int64) (out []futago.Copies) {
	for slot, n := range count {
		if n > 0 {
			out = append(out, futago.Copies{
				Member: futago.MemberOfSlot(slot), Count: n, First: time.Unix(0, first[slot]).UTC(), Last: time.Unix(0, last[slot]).UTC(),
			})
		}
	}
	return out
}
