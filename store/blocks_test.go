package store

import (
	"context"
	"fmt"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/internal/litedb"
)

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func amend(t testing.TB, s *Store, f func(*Tx) error) {
	t.Helper()
	a, err := s.Applied(t.Context())
	noError(t, err)
	write(t, s, a, f)
}

func raise(t testing.TB, s *Store) {
	amend(t, s, func(tx *Tx) error {
		return tx.PutState(clusterversion.StateName, clusterversion.Encode(clusterversion.V2))
	})
}

func untilDone(t testing.TB, step func(context.Context) (bool, error)) (steps int) {
	t.Helper()
	for ; ; steps++ {
		more, err := step(t.Context())
		noError(t, err)
		if !more {
			return steps
		}
	}
}

func pack(t testing.TB, s *Store) (blocks int) {
	return untilDone(t, func(ctx context.Context) (bool, error) { return history{s}.Pack(ctx, math.MaxInt64, math.MaxInt64) })
}

func expire(t testing.TB, s *Store, c *retention.Cutoffs) (deleted []uint64) {
	for q := (retention.Query{Cutoffs: c, From: 1}); q.From != 0; {
		sel, err := history{s}.Expired(t.Context(), q)
		noError(t, err)
		amend(t, s, func(tx *Tx) error {
			return expiryTx{tx}.DeleteEvents(sel.Ranges, func(_ futago.Key, id uint64) { deleted = append(deleted, id) })
		})
		q.From = sel.Next
	}
	return deleted
}

// readings is what each kind of reader returns.
type readings struct {
	Digest [32]byte
	Pages  []futago.EventPage
	Found  []futago.Event
	Rows   []EventRow
}

func takeReadings(t *testing.T, s *Store) (r readings) {
	ctx, severe := t.Context(), futago.SeverityCritical
	noError(t, s.Check(ctx))
	var err error
	_, r.Digest, err = s.Digest(ctx)
	noError(t, err)
	some := []uint64{1, 7, 105, 1024, 1025, 2048, 4095, 4096, 4999, 9999}
	for _, q := range []futago.EventQuery{
		{Before: 4150, After: 4050},
		{Kinds: []futago.Kind{futago.KindCustomTrap}},
		{MaxSeverity: &severe, Before: 4200},
		{Source: netip.MustParsePrefix("10.0.0.0/29")},
		{From: time.Unix(0, row(1020).At), To: time.Unix(0, row(1030).At)},
		{Text: "eth3", Host: "host2"},
	} {
		for _, q.Ascending = range []bool{true, false} {
			f, err := NewFilter(q, nil, nil)
			noError(t, err)
			p, err := s.Page(ctx, f)
			noError(t, err)
			r.Pages = append(r.Pages, p)
			noError(t, s.Lookup(ctx, f, some, func(e futago.Event) bool { r.Found = append(r.Found, e); return true }))
			slices.Reverse(some)
		}
	}
	for _, id := range some {
		e, _ := s.Event(ctx, id) // some are missing
		r.Found = append(r.Found, e)
		noError(t, s.Heads(ctx, id, 3, func(e *EventRow) error { r.Rows = append(r.Rows, *e); return nil }))
		noError(t, s.Traps(ctx, id, 3, func(e *EventRow, _ *futago.Trap) error { r.Rows = append(r.Rows, *e); return nil }))
	}
	amend(t, s, func(tx *Tx) error {
		heads, err := tx.Rows(some)
		r.Rows = append(r.Rows, heads...)
		return err
	})
	past, err := OpenPast(ctx, s.Path())
	noError(t, err)
	dir := t.TempDir()
	first, err := past.EventBefore(ctx, 4500, row(4000).At)
	noError(t, err)
	noError(t, past.Excerpt(ctx, filepath.Join(dir, "futago.db"), first))
	noError(t, past.Close())
	for e, err := range open(t, dir).OpenEvents(ctx, 1) {
		noError(t, err)
		r.Rows = append(r.Rows, e)
	}
	return r
}

func TestPack_ChangesNothingForReaders(t *testing.T) {
	tier.Long(t)
	plain, packed := open(t, t.TempDir()), open(t, t.TempDir())
	both := func(what string, change func(*Store)) {
		change(plain)
		change(packed)
		if !reflect.DeepEqual(takeReadings(t, plain), takeReadings(t, packed)) {
			t.Fatalf("the stores differ after %s", what)
		}
	}
	both("packing", func(s *Store) {
		insert(t, s, 1, 5000)
		if pack(t, s) != 0 {
			t.Fatal("packed before the cluster version was raised")
		}
		raise(t, s)
		if s == packed && pack(t, s) != 4 {
			t.Fatal("two zones did not become four blocks")
		}
	})
	both("late copies", func(s *Store) {
		amend(t, s, func(tx *Tx) error {
			return tx.UpdateReceipts([]Receipts{
				{ID: 2048, Count: [2]uint64{math.MaxUint64, 2}, First: [2]int64{math.MinInt64, 5}, Last: [2]int64{math.MaxInt64, 9}},
				{ID: 1, Replayed: base},
				{ID: 4999, Reason: futago.ReasonPaired},
			})
		})
	})
	both("deleting one severity", func(s *Store) {
		got := expire(t, s, retention.EventClass{Severities: []string{"debug"}}.Before(row(4800).At))
		if len(got) != 600 || slices.ContainsFunc(got, func(id uint64) bool { return id%8 != 7 }) {
			t.Fatalf("deleted %v", got)
		}
	})
	both("deleting all but the newest", func(s *Store) {
		if n := len(expire(t, s, retention.EventClass{}.Before(math.MaxInt64))); n != 4399 {
			t.Fatalf("deleted %d", n)
		}
	})
}

func TestPack_ReportsDamage(t *testing.T) {
	s := open(t, t.TempDir())
	insert(t, s, 1, 2100)
	raise(t, s)
	pack(t, s)
	noError(t, s.gen.writer.Script("UPDATE event_blocks SET data = substr(data, 1, 500) WHERE first = 1"))
	_, err := s.Event(t.Context(), 5)
	wantCode(t, err, futago.CodeCorrupt)
	wantCode(t, s.Check(t.Context()), futago.CodeCorrupt)
}

func TestReclaim(t *testing.T) {
	for _, firstRelease := range []bool{false, true} {
		t.Run(fmt.Sprint("file of the first release: ", firstRelease), func(t *testing.T) {
			dir := t.TempDir()
			if firstRelease { // an existing file does not get auto_vacuum
				noError(t, os.WriteFile(filepath.Join(dir, "futago.db"), nil, 0o600))
			}
			s := open(t, dir)
			allocated := func() int64 {
				untilDone(t, history{s}.Reclaim)
				noError(t, s.Checkpoint(t.Context()))
				var st syscall.Stat_t
				noError(t, syscall.Stat(s.Path(), &st))
				return st.Blocks * 512
			}
			insert(t, s, 1, 25_000)
			full := allocated()
			noError(t, s.read(t.Context(), func(ctx context.Context, c *litedb.Conn) error {
				return consistently(c, func() error { // an older snapshot keeps its pages
					_, err := newestEvent(ctx, c)
					noError(t, err)
					expire(t, s, retention.EventClass{}.Before(row(24_000).At))
					allocated()
					return eventsFrom(1).each(ctx, c, func(*EventRow) error { return nil })
				})
			}))
			if left := allocated(); left > full/3 {
				t.Errorf("%d of %d bytes are still allocated", left, full)
			}
			insert(t, s, 25_001, 5000)
			noError(t, s.Check(t.Context()))
		})
	}
}

func syslogEvents() (events []packedEvent) {
	for i, line := range []string{
		"<30>Nov  2 03:04:05 web1 sshd[7]: session opened\n",
		"<30>1 2026-11-22T03:04:05.5Z web1 app 7 - - started",
		`<30>1 2026-11-22T03:04:05Z web1 app - ID1 [a@1 b="c d"] started`,
		"no header",
	} {
		r := futago.Received{At: base, Source: netip.MustParseAddrPort("192.0.2.1:514"), Raw: []byte(line)}
		trap, key := syslog.Decode(&r, &futago.IntakeSettings{})
		e := EventRow{ID: uint64(i + 1), At: base, Kind: trap.Kind, Source: r.Source.Addr(), Key: key, Trap: command.AppendTrap(nil, &trap)}
		events = append(events, packedEvent{e, recipeOf(&e)})
	}
	return events
}

// The stored block pins the format, including the recipes and the key hash.
func TestBlock_Version1(t *testing.T) {
	want := syslogEvents()
	data, err := os.ReadFile("testdata/version1.block")
	noError(t, err)
	got, err := new(blockDecoder).decode(data)
	noError(t, err)
	for i, recipe := range []trapblock.Recipe{trapblock.KeyRFC3164, trapblock.KeyRFC5424, trapblock.KeyRFC5424, trapblock.KeyStored} {
		if want[i].recipe != recipe || !reflect.DeepEqual(*got[i].row(), want[i].EventRow) {
			t.Errorf("got %+v, want %+v with recipe %d", got[i], want[i], recipe)
		}
	}
}

func FuzzBlock(f *testing.F) {
	f.Add([]byte{2, 2, 0, 0, 0, 0, 2, 2, 0, 0, 0, 0, 0}, []byte{0, 0, 0}, []byte{}, []byte{2}, []byte{0})
	f.Fuzz(func(t *testing.T, a, b, c, d, e []byte) {
		events, err := decodeColumns(&[blockColumns]column{{rest: a}, {rest: b}, {rest: c}, {rest: d}, {rest: e}}, nil)
		if err != nil {
			return
		}
		data, err := encodeBlock(events)
		noError(t, err)
		again, err := new(blockDecoder).decode(data)
		noError(t, err)
		for i := range events {
			if x, y := events[i].row(), again[i].row(); headSum(x) != headSum(y) || x.receipts() != y.receipts() || !slices.Equal(x.Trap, y.Trap) {
				t.Fatalf("%+v became %+v", x, y)
			}
		}
	})
}

func TestMilestonesExpire(t *testing.T) {
	s := open(t, t.TempDir())
	for i := range int64(3) {
		amend(t, s, func(tx *Tx) error { return tx.PutMilestone(Applied{Index: uint64(i + 1), LogTime: base + i}) })
	}
	through, err := history{s}.OldMilestones(t.Context(), time.Unix(0, base+2))
	noError(t, err)
	amend(t, s, func(tx *Tx) error { return expiryTx{tx}.DeleteMilestones(through) })
	_, err = s.Milestone(t.Context(), 2)
	wantCode(t, err, futago.CodeNotFound)
	_, err = s.Milestone(t.Context(), 3)
	noError(t, err)
}

func TestRunUsage(t *testing.T) {
	s := open(t, t.TempDir())
	insert(t, s, 1, 5000)
	amend(t, s, func(tx *Tx) error {
		noError(t, tx.InsertRuns(futago.RunID(5, 0), batch("one", 1), []futago.FacilityID{"n0", "n1", "n2", "n3", "open"}))
		for i := range int64(4) {
			r, _, err := tx.Run(fmt.Sprint("one:n", i))
			noError(t, err)
			r.State, r.EndedAt = futago.RunStateEnded, time.Unix(10+i, 0)
			r.Result = &futago.RunResult{Stdout: futago.Output{Tail: make([]byte, 50_000)}}
			noError(t, tx.PutRun(&r))
		}
		return nil
	})
	if got, err := (history{s}).Sizes(t.Context()); got.Runs < 200_000 || got.NonEvents > 500_000 {
		t.Errorf("sizes %+v (%v)", got, err)
	}
	if got, err := (history{s}).RunsEnded(t.Context(), 0.4); !got.Equal(time.Unix(11, 1)) {
		t.Errorf("40 %% ended before %s (%v)", got, err)
	}
}

func TestExpired_SkipsSweptZones(t *testing.T) {
	s := open(t, t.TempDir())
	insert(t, s, 1, 5000)
	before := func(id uint64) *retention.Cutoffs { return retention.EventClass{}.Before(row(id).At) }
	for below, want := range map[uint64]uint64{5000: 2048, 2047: 1} {
		sel, err := history{s}.Expired(t.Context(), retention.Query{Cutoffs: before(4000), From: 1, Swept: retention.Swept{Cutoffs: before(3000), Below: below}})
		if err != nil || sel.Ranges[0][0] != want {
			t.Errorf("swept below %d: %v (%v)", below, sel.Ranges, err)
		}
	}
}
