package rules

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
)

// rig steps a Runner by hand, and is its sink.
type rig struct {
	*replicatest.Solo
	run     *run
	inputs  int
	signals []alert.Signal
}

func newRig(t *testing.T) *rig {
	r := &rig{Solo: replicatest.NewSolo(t, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))}
	r.failover()
	return r
}

func (r *rig) Submit(_ context.Context, in alert.Input) error {
	r.signals, r.inputs = append(r.signals, in.Signals...), r.inputs+1
	r.Write("alerts", func(b *record.Batch) error { b.Writes = in.Writes; return nil })
	return nil
}

func (r *rig) setRule(more string) {
	r.Set(eventrule.Rules, `{"name":"a","event":{"pattern":"fail(?P<key>\\d*)"}%s}`, more)
}

// send delivers messages 100 ms after the previous ones.
func (r *rig) send(messages ...string) {
	r.Clock = r.Clock.Add(100 * time.Millisecond)
	r.Syslog(messages...)
}

func (r *rig) failover() {
	if r.run != nil {
		r.run.feed.Close()
	}
	var err error
	r.run, err = Runner{Env: task.Env{Now: r.Now}, Sink: r}.open(r.Context(), r.Replica())
	r.Must(err)
}

func (r *rig) step(mayCommit bool) {
	r.run.committedAt = time.Now().Add(time.Hour)
	if mayCommit {
		r.run.committedAt = time.Time{}
	}
	_, err := r.run.step(r.Context())
	r.Must(err)
}

func (r *rig) want(signals int) {
	r.Helper()
	r.step(true)
	if len(r.signals) != signals {
		r.Fatalf("got %d signals, want %d", len(r.signals), signals)
	}
}

func TestEachOccurrenceCountsOnce(t *testing.T) {
	const events = 100
	for seed := range uint64(10) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r, rng := newRig(t), rand.New(rand.NewPCG(seed, 0))
			r.setRule(fmt.Sprintf(`,"count":{"events":%d,"within":"1h"}`, events))
			for range events - 1 {
				r.send(fmt.Sprint("fail ", rng.IntN(3)), "noise")
				if n := rng.IntN(8); n == 0 {
					r.failover()
				} else if n < 6 {
					r.step(n == 1)
				}
			}
			r.want(0)
			r.send("fail 0")
			r.want(1)
			r.failover()
			r.want(1)
		})
	}
}

func TestHistoryRaisesNothingButItsRepeatDoes(t *testing.T) {
	r := newRig(t)
	r.send("fail")
	r.send("fail")
	r.setRule("")
	r.want(0)
	r.send("fail")
	r.want(1)
}

func TestFloodIsBatched(t *testing.T) {
	for format, want := range map[string][2]int{"fail %d": {1, 1}, "fail%d": {1000, 7}} {
		r := newRig(t)
		r.setRule("")
		var flood []string
		for i := range 1000 {
			flood = append(flood, fmt.Sprintf(format, i))
		}
		r.send(flood...)
		r.step(false)
		r.want(want[0])
		if r.inputs != want[1] {
			t.Errorf("%q took %d log entries, want %d", format, r.inputs, want[1])
		}
	}
}

func TestManyHitsEndAPage(t *testing.T) {
	const sets, events = 50, pageHits/50 + 20
	r := newRig(t)
	for i := range sets {
		r.Set(eventrule.Rules, `{"name":"r%d","set":"s%[1]d","event":{"pattern":"fail"},"count":{"events":%d,"within":"1h"}}`, i, events)
	}
	var flood []string
	for i := range events {
		flood = append(flood, fmt.Sprint("fail ", i))
	}
	r.send(flood...)
	r.want(0)
	for r.run.cursor.Event+1 < r.Replica().Machine.Applied().NextEvent {
		r.step(true)
	}
	r.want(sets)
}
