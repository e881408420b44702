package rules

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/eventrule"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/manager/internal/task"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/machine"
	"github.com/futago/futago/repository"
	"github.com/futago/futago/store"
)

// rig is a real state machine without Raft, on a simulated clock.
type rig struct {
	*testing.T
	replica *task.Replica
	run     *run
	now     time.Time
	sent    uint64
	inputs  int
	signals []alert.Signal
}

func (r *rig) must(err error) {
	if r.Helper(); err != nil {
		r.Fatal(err)
	}
}

func newRig(t *testing.T) *rig {
	r := &rig{T: t, now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}
	db, err := store.Open(t.Context(), store.Options{Path: filepath.Join(t.TempDir(), "state.db"), ClusterID: "test"})
	r.must(err)
	t.Cleanup(func() { r.must(db.Close()) })
	m, err := machine.Open(t.Context(), db, machine.Options{})
	r.must(err)
	r.replica = &task.Replica{Store: db, Machine: m, Repository: func(context.Context) (*repository.Index, error) { return repository.New(nil, nil), nil }}
	r.apply(command.Of(entry.RaiseVersion{To: clusterversion.V2}))
	r.failover()
	return r
}

func (r *rig) apply(e command.Entry) {
	if p, ok := e.(command.Proposal); ok {
		*p.Header() = command.Meta{ID: task.NewID(), At: r.now, By: "a"}
	}
	data, err := command.Encode(e)
	r.must(err)
	_, err = r.replica.Machine.Apply(r.Context(), []machine.Entry{{Index: r.replica.Machine.Applied().Index + 1, Term: 1, Data: data}})
	r.must(err)
}

func (r *rig) Submit(ctx context.Context, in alert.Input) error {
	b, err := record.Begin(ctx, r.replica.Records(), "alerts")
	b.Writes, r.signals, r.inputs = in.Writes, append(r.signals, in.Signals...), r.inputs+1
	r.apply(command.Of(entry.WriteRecords(b)))
	return err
}

func (r *rig) setRule(count *eventrule.Count) {
	b, err := record.Begin(r.Context(), r.replica.Records(), record.Configuration)
	r.must(err)
	r.must(eventrule.Rules.Records().Put(&b, "a", eventrule.Rule{Name: "a", Event: eventrule.Match{Pattern: `fail(?P<key>\d*)`}, Count: count}))
	r.must(eventrule.Complete(r.Context(), r.replica.Records(), &b, eventrule.Start{Event: r.replica.Machine.Applied().NextEvent, Changed: r.now}))
	r.apply(command.Of(entry.WriteRecords(b)))
}

// send delivers messages to both managers, 100 ms after the previous ones.
func (r *rig) send(messages ...string) {
	r.now = r.now.Add(100 * time.Millisecond)
	at, from := r.now.UnixNano(), netip.MustParseAddrPort("192.0.2.1:1")
	b := command.TrapBatch{Spool: command.ID{1}, First: r.sent + 1, Watermark: at, ProposedAt: at}
	for i, text := range messages {
		t := futago.Trap{Kind: futago.KindSyslog, Transport: futago.TransportUDP, Source: from, Message: text}
		b.Bodies = append(b.Bodies, command.Body{Key: futago.NewKey(t.Kind, from.Addr(), []byte(text)), Kind: t.Kind, Source: from.Addr(), Trap: command.AppendTrap(nil, &t)})
		b.Copies = append(b.Copies, command.Copy{Body: uint32(i), At: at})
	}
	r.sent += uint64(len(messages))
	for _, b.Member = range []futago.MemberID{futago.MemberA, futago.MemberB} {
		r.apply(&b)
	}
}

func (r *rig) failover() {
	if r.run != nil {
		r.run.feed.Close()
	}
	var err error
	r.run, err = Runner{Env: task.Env{Now: func() time.Time { return r.now }}, Sink: r}.open(r.Context(), r.replica)
	r.must(err)
}

func (r *rig) step(mayCommit bool) {
	if r.run.committedAt = time.Now().Add(time.Hour); mayCommit {
		r.run.committedAt = time.Time{}
	}
	_, err := r.run.step(r.Context())
	r.must(err)
}

func (r *rig) want(signals int) {
	r.Helper()
	if r.step(true); len(r.signals) != signals {
		r.Fatalf("got %d signals, want %d", len(r.signals), signals)
	}
}

func TestEachOccurrenceCountsOnce(t *testing.T) {
	const events = 100
	for seed := range uint64(10) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r, rng := newRig(t), rand.New(rand.NewPCG(seed, 0))
			r.setRule(&eventrule.Count{Events: events, Within: futago.Duration(time.Hour)})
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
	r.setRule(nil)
	r.want(0)
	r.send("fail")
	r.want(1)
}

func TestFloodIsBatched(t *testing.T) {
	for format, want := range map[string][2]int{"fail %d": {1, 1}, "fail%d": {1000, 7}} {
		r := newRig(t)
		r.setRule(nil)
		var flood []string
		for i := range 1000 {
			flood = append(flood, fmt.Sprintf(format, i))
		}
		r.send(flood...)
		r.step(false)
		if r.want(want[0]); r.inputs != want[1] {
			t.Errorf("%q took %d log entries, want %d", format, r.inputs, want[1])
		}
	}
}
