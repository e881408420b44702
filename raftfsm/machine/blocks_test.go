package machine

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// bothPaths gives the same copies to a member that stays at cluster version 2, which stores
// rows, and to two that store blocks. One of those restarts and packs; the other applies many
// entries at once.
type bothPaths struct {
	*testing.T
	random             *rand.Rand
	old, busy, calm    *member
	oldLog, newLog     testLog
	applied            int // by calm
	compactor          *forward.Compactor
	raised             bool
	waiting            [futago.Slots][]futago.Received
	sent               [futago.Slots]uint64
	now                time.Time
	messages, framed   int
	largest, restartIn int
}

var senders = []netip.Addr{source, source.Next(), netip.MustParseAddr("2001:db8::1"), netip.MustParseAddr("198.51.100.1"), netip.MustParseAddr("198.51.100.2")}

func (x *bothPaths) applyNew(e command.Entry) Result {
	return x.busy.apply(x.newLog.add(e))[0]
}

func (x *bothPaths) propose(p command.Proposal) {
	*p.Header() = x.oldLog.meta(x.now.UnixNano())
	if a, b := x.old.apply(x.oldLog.add(p))[0], x.applyNew(p); a.Code != "" || b.Code != "" {
		x.Fatalf("%v: %+v, %+v", p.EntryType(), a, b)
	}
}

func (x *bothPaths) raise(to clusterversion.Version) command.Proposal {
	p := command.Of(entry.RaiseVersion{To: to})
	*p.Header() = x.oldLog.meta(x.now.UnixNano())
	return p
}

// receive adds messages to both spools: distinct, repeated and flapping ones, some lost on the way.
func (x *bothPaths) receive(n int) {
	from, kinds := senders[x.random.IntN(len(senders))], []int{1 << 30, 1 << 30, 40, 2}[x.random.IntN(4)]
	for range n {
		x.messages++
		x.now = x.now.Add(time.Duration(x.random.IntN(300)) * time.Microsecond)
		text := fmt.Sprintf([]string{
			"<%d>" + x.now.Format(time.Stamp) + " sw9 port: %d down",
			"<%d>1 " + x.now.Format(time.RFC3339Nano) + " web app - - - \u6e29\u5ea6 %d",
			"<%d>\x83\x47 bare %d",
		}[x.messages/500%3], 10+x.messages/700%2, x.random.IntN(kinds))
		for slot := range x.waiting {
			if x.random.IntN(50) > 0 {
				at := x.now.UnixNano() + int64(slot*x.random.IntN(200))
				x.waiting[slot] = append(x.waiting[slot], futago.Received{Kind: futago.KindSyslog, At: at, Source: netip.AddrPortFrom(from, 514), Raw: []byte(text)})
			}
		}
	}
}

func (x *bothPaths) batch(slot int, list []futago.Received, first uint64) *command.TrapBatch {
	b, known := testBatch(futago.MemberOfSlot(slot), first), map[string]uint32{}
	for i := range list {
		r := &list[i]
		same := fmt.Sprint(r.Source, string(r.Raw))
		if _, ok := known[same]; !ok {
			trap, key := syslog.Decode(r, nil)
			known[same] = uint32(len(b.Bodies))
			b.Bodies = append(b.Bodies, command.Body{Key: key, Kind: trap.Kind, Source: r.Source.Addr(), Severity: trap.Severity, Trap: command.AppendTrap(nil, &trap)})
		}
		b.Copies, b.Watermark, b.ProposedAt = append(b.Copies, command.Copy{Body: known[same], At: r.At}), r.At, r.At
	}
	return b
}

// forward sends the start of a spool, as the leader logs it.
func (x *bothPaths) forward(slot, n int) {
	list, first := x.waiting[slot][:min(n, len(x.waiting[slot]))], x.sent[slot]+1
	if len(list) == 0 {
		return
	}
	x.waiting[slot], x.sent[slot] = x.waiting[slot][len(list):], x.sent[slot]+uint64(len(list))
	for applied := first - 1; applied < x.sent[slot]; {
		old, b := x.batch(slot, list[applied+1-first:], applied+1), x.batch(slot, list[applied+1-first:], applied+1)
		if x.raised {
			pairing.AddClaims(b)
			x.compactor.Compact(1, b)
			for i := range b.Bodies {
				if b.Bodies[i].Trap == nil {
					old.Bodies[i].Trap = pairing.Stub(old.Bodies[i].Trap)
				}
			}
			pairing.Frame(b)
			x.framed += min(len(b.Block.Frame), 1)
		}
		want, got := x.old.apply(x.oldLog.add(old))[0].Batch, x.applyNew(b).Batch
		applied = got.Applied
		if got != want {
			x.Fatalf("got %+v, want %+v", got, want)
		}
	}
}

func (x *bothPaths) step() {
	next := x.old.Applied().NextEvent
	switch choice := x.random.IntN(20); {
	case choice < 6:
		x.receive(1 + x.random.IntN(x.largest))
	case choice < 15:
		x.forward(x.random.IntN(2), []int{3, 100, x.largest, x.largest}[x.random.IntN(4)])
	case choice == 15:
		x.propose(&command.Report{Member: futago.MemberA, Topic: "test", Message: "between batches"})
	case choice == 16 && next > 200:
		first := 1 + x.random.Uint64N(next-150)
		x.propose(command.Of(entry.Expire{Events: [][2]uint64{{first, first + x.random.Uint64N(140)}}}))
	case choice == 17:
		for more := true; more && x.random.IntN(4) > 0; {
			var err error
			if more, err = x.busy.s.History().Pack(x.Context(), math.MaxInt64, math.MaxInt64); err != nil {
				x.Fatal(err)
			}
		}
	case choice == 18:
		x.now = x.now.Add(time.Duration(x.random.IntN(3000)) * time.Millisecond)
		x.calm.apply(x.newLog.entries[x.applied:]...)
		x.applied = len(x.newLog.entries)
	case x.random.IntN(x.restartIn) == 0:
		x.busy.restart()
	}
}

func rowsOf(t *testing.T, m *member, read func(from uint64, visit func(*store.EventRow, *futago.Trap) error) error) (rows []store.EventRow) {
	t.Helper()
	for from := uint64(1); from < m.Applied().NextEvent; from = rows[len(rows)-1].ID + 1 {
		if err := read(from, func(e *store.EventRow, _ *futago.Trap) error { rows = append(rows, *e); return nil }); err != nil {
			t.Fatal(err)
		}
	}
	return rows
}

func (x *bothPaths) compare() {
	ctx := x.Context()
	stored := func(m *member) []store.EventRow {
		return rowsOf(x.T, m, func(from uint64, visit func(*store.EventRow, *futago.Trap) error) error {
			return m.s.Traps(ctx, from, 777, visit)
		})
	}
	want := stored(x.old)
	skimmed := func() []store.EventRow {
		rows := rowsOf(x.T, x.busy, func(from uint64, visit func(*store.EventRow, *futago.Trap) error) error {
			return x.busy.s.Skim(ctx, from, 777, func(e *store.EventRow, t *futago.Trap) error {
				row := *e
				row.Trap = command.AppendTrap(nil, t)
				return visit(&row, t)
			})
		})
		for i := range min(len(rows), len(want)) {
			rows[i].Key = want[i].Key
		}
		return rows
	}
	skimmedFirst := skimmed()
	followed := rowsOf(x.T, x.busy, func(from uint64, visit func(*store.EventRow, *futago.Trap) error) error {
		return x.busy.s.Follow(ctx, from, 777, visit)
	})
	for i := range min(len(followed), len(want)) {
		followed[i].Key = want[i].Key
	}
	page, err1 := x.old.s.Events(ctx, futago.EventQuery{Ascending: true, Limit: futago.MaxPage})
	if got, err2 := x.busy.s.FollowPage(ctx, 0); err1 != nil || err2 != nil || !reflect.DeepEqual(got, page) {
		x.Fatalf("a destination gets other events (%v, %v)", err1, err2)
	}
	for name, got := range map[string][]store.EventRow{
		"stored": stored(x.busy), "followed": followed, "skimmed": skimmedFirst, "skimmed after a follower": skimmed(),
	} {
		if len(got) != len(want) {
			x.Fatalf("%s: %d events, want %d", name, len(got), len(want))
		}
		for i := range got {
			if !reflect.DeepEqual(got[i], want[i]) {
				x.Fatalf("%s:\ngot  %+v\nwant %+v", name, got[i], want[i])
			}
		}
	}
	for range 10 {
		q := futago.EventQuery{Before: x.random.Uint64N(x.old.Applied().NextEvent), Limit: 300, Text: []string{"", "down"}[x.random.IntN(2)]}
		ids := make([]uint64, 100)
		for i := range ids {
			ids[i] = q.Before + uint64(i*(1+int(q.Before%9)))
		}
		slices.Reverse(ids)
		var pages [2][]futago.Event
		for i, m := range []*member{x.old, x.busy} {
			page, err := m.s.Events(ctx, q)
			f, _ := store.NewFilter(futago.EventQuery{Text: q.Text}, nil, nil)
			pages[i] = page.Events
			if err == nil {
				err = m.s.Lookup(ctx, f, ids, func(e futago.Event) bool { pages[i] = append(pages[i], e); return true })
			}
			if err != nil {
				x.Fatal(err)
			}
		}
		if !reflect.DeepEqual(pages[0], pages[1]) {
			x.Fatalf("%+v: %d events, want %d", q, len(pages[1]), len(pages[0]))
		}
	}
	x.calm.apply(x.newLog.entries[x.applied:]...)
	same(x.T, x.busy, x.calm)
	if err := x.busy.s.Check(ctx); err != nil || x.framed == 0 {
		x.Fatalf("%d frames; %v", x.framed, err)
	}
}

func runBothPaths(t *testing.T, seed uint64, messages, largest, restartIn int) {
	x := &bothPaths{
		T: t, random: rand.New(rand.NewPCG(seed, 0)), old: newMember(t, 0), busy: newMember(t, 50), calm: newMember(t, 0),
		oldLog: testLog{t: t}, newLog: testLog{t: t}, compactor: forward.NewCompactor(1 << 20), now: sentAt(0), largest: largest, restartIn: restartIn,
	}
	x.propose(x.raise(clusterversion.V2))
	x.propose(&command.ChangeRepository{Change: futago.RepositoryChange{Nodes: []futago.Node{{ID: "r1", Addresses: senders[3:]}}}})
	settings, window := futago.IntakeSettings{}, futago.DefaultDedupRule()
	window.Mode, settings.Revision = futago.ModeWindow, x.old.Settings().Revision+1
	settings.Sources = []futago.SourceRule{{Source: netip.PrefixFrom(senders[1], 32), Dedup: &window}}
	x.propose(&command.PutIntakeSettings{Settings: settings})
	for from := int(seed%2) * messages / 4; x.messages < messages; x.step() {
		if !x.raised && x.messages >= from {
			x.applyNew(x.raise(clusterversion.V3))
			x.raised = true
		}
	}
	for len(x.waiting[0])+len(x.waiting[1]) > 0 {
		x.forward(x.random.IntN(2), largest)
	}
	x.compare()
}

func TestBlocks_SameEventsAsRows(t *testing.T) {
	tier.Long(t)
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { runBothPaths(t, seed, 6000, 400, 1) })
	}
}

// The ledger's ring wraps, so that spent occurrences are replaced and others reach the backlog.
func TestBlocks_SameEventsAsRowsBeyondTheRing(t *testing.T) {
	tier.Lab(t)
	runBothPaths(t, 5, 250_000, 2000, 4)
}
