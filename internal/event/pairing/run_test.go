package pairing

import (
	"bytes"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// memoryBacklog has the rows of each identity in the order of their insertion.
type memoryBacklog map[futago.Key][]Row

func (memoryBacklog) Create() error                  { return nil }
func (memoryBacklog) Has(Bucket) (bool, error)       { return true, nil }
func (memoryBacklog) Prune(int64, uint64, int) error { return nil }

func (b memoryBacklog) Insert(r Row) error {
	b[r.Identity] = append(b[r.Identity], r)
	return nil
}

func (b memoryBacklog) Take(bucket Bucket, identity futago.Key, stamps, arrivals Range) (uint64, error) {
	for i, r := range b[identity] {
		if r.Bucket == bucket && r.Unpaired > 0 && stamps.has(r.Stamp) && arrivals.has(r.At) {
			b[identity][i].Unpaired--
			return r.Event, nil
		}
	}
	return 0, nil
}

// decider gives copies to a ledger as apply does. A plain one has every occurrence in a queue.
type decider struct {
	*Ledger
	plain   bool
	backlog memoryBacklog
	events  uint64
}

func newDecider(t *testing.T, plain bool) *decider {
	l, err := Load(state{}.get)
	must(t, err)
	return &decider{Ledger: l, plain: plain, backlog: memoryBacklog{}}
}

func (d *decider) decide(t *testing.T, c *Copy) (event uint64, paired bool) {
	event, err := d.Pair(c, d.backlog)
	if err == nil && event != 0 {
		return event, true
	}
	event = d.Repeated(c)
	if event == 0 {
		d.events++
		event = d.events
	}
	if err == nil {
		err = d.Add(c, event, d.backlog)
	}
	if err != nil {
		t.Fatal(err)
	}
	if d.plain {
		d.endRun()
	}
	return event, false
}

// comparison gives the same copies to a ledger with runs and a plain one.
type comparison struct {
	*testing.T
	runs, plain *decider
	inRun       int // copies that shortened a run
}

func newComparison(t *testing.T) *comparison {
	return &comparison{T: t, runs: newDecider(t, false), plain: newDecider(t, true)}
}

func (x *comparison) deliver(copies ...*Copy) {
	for _, c := range copies {
		before := x.runs.run
		got, paired := x.runs.decide(x.T, c)
		want, wantPaired := x.plain.decide(x.T, c)
		if got != want || paired != wantPaired {
			x.Fatalf("%+v: event %d, paired %t; the plain rule has %d, %t", c, got, paired, want, wantPaired)
		}
		if r := x.runs.run; paired && r.from == before.from+1 && r.from < r.to {
			x.inRun++
		}
	}
}

// compareStates saves what has changed, so it also compares which cells were marked as changed.
func (x *comparison) compareStates() {
	got, want := state{}, state{}
	must(x.T, x.runs.Save(got.put, true))
	must(x.T, x.plain.Save(want.put, true))
	if !maps.EqualFunc(got, want, bytes.Equal) || !maps.EqualFunc(x.runs.backlog, x.plain.backlog, slices.Equal) {
		x.Fatal("the saved states differ")
	}
}

func TestRun_DecidesAsThePlainRule(t *testing.T) {
	inRun := 0
	for seed := range uint64(200) {
		r, x := rand.New(rand.NewPCG(seed, 1)), newComparison(t)
		pick := func(list ...int) int { return list[r.IntN(len(list))] }
		messages, faultIn, fold := pick(2, 7, 60_000), pick(5, 50, 5000), pick(0, int(time.Second))
		step, within := time.Duration(pick(1, 1e6, 1e9)), pick(1e7, int(time.Minute))
		var spools [futago.Slots][]*Copy
		var now time.Duration
		for range 30 {
			for range r.IntN(40) {
				now += step * time.Duration(r.IntN(3))
				message := r.IntN(messages)
				for slot := range spools {
					c := copyOf(message, slot, now.Truncate(time.Second), now)
					c.Fold, c.Within, c.unique = int64(fold), int64(within), message%2 == 0
					switch r.IntN(4 * faultIn) {
					case 0: // lost
						continue
					case 1:
						c.At += r.Int64N(4*c.Within) - 2*c.Within
					case 2:
						c.stamp += int64(pick(-1, 1, 4)) * int64(time.Second)
					case 3:
						c.stamp = 0
					}
					spools[slot] = append(spools[slot], c)
				}
			}
			slot := r.IntN(futago.Slots)
			n := r.IntN(len(spools[slot]) + 1)
			x.deliver(spools[slot][:n]...)
			spools[slot] = spools[slot][n:]
			x.compareStates()
		}
		inRun += x.inRun
	}
	if inRun < 5000 {
		t.Errorf("only %d copies paired in a run", inRun)
	}
}

// The ring overflows while one manager is away. Its copies then pair in the backlog, in the
// queues and in the run.
func TestRun_LongerThanTheRing(t *testing.T) {
	const messages = ringSize + 300
	x := newComparison(t)
	for slot := range futago.Slots {
		for n := range messages {
			at := time.Duration(n) * time.Millisecond
			x.deliver(copyOf(n, slot, at, at))
		}
		x.compareStates()
	}
	if x.runs.events != messages || x.inRun == 0 {
		t.Errorf("%d events, of which %d paired in a run", x.runs.events, x.inRun)
	}
}
