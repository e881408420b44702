package search

import (
	"context"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

func raiseTo(t testing.TB, s *store.Store, v clusterversion.Version) {
	commit(t, s, func(tx *store.Tx) error { return tx.PutState(clusterversion.StateName, clusterversion.Encode(v)) })
}

// packSome packs at most so many blocks.
func packSome(t testing.TB, s *store.Store, blocks int) {
	for more := true; more && blocks > 0; blocks-- {
		var err error
		more, err = s.History().Pack(t.Context(), math.MaxInt64, math.MaxInt64)
		noError(t, err)
	}
}

// addChunk commits rows with consecutive IDs as apply does.
func addChunk(t testing.TB, s *store.Store, rows []store.EventRow) {
	var traps [][]byte
	for i := range rows {
		traps = append(traps, rows[i].Trap)
	}
	commit(t, s, func(tx *store.Tx) error {
		chunk := tx.Chunk(trapblock.AppendFrame(nil, traps), len(traps))
		for i := range rows {
			noError(t, chunk.Add(&rows[i], i, trapblock.KeyStored))
		}
		return nil
	})
}

// burst returns events of which some share a second, and some name an address as their host.
func burst(first uint64, n int) (rows []store.EventRow, docs []doc) {
	for id := first; len(rows) < n; id++ {
		row, trap := event(id)
		row.At = base + int64(id/5*5)*int64(time.Second) + int64(id%5)*int64(300*time.Millisecond)
		if id%7 == 0 {
			trap.Host = []string{"192.0.0.3", "192.0.1.77"}[id%2]
			row.Trap = command.AppendTrap(nil, &trap)
		}
		rows, docs = append(rows, row), append(docs, doc{row, trap})
	}
	return rows, docs
}

// mixedHistory has every form of storage, and events that were deleted after they were indexed.
func mixedHistory(t *testing.T) (x *Index, docs []doc) {
	s := openStore(t, t.TempDir())
	raiseTo(t, s, clusterversion.V2)
	docs = fill(t, s, 1, segSize-2000)
	packSome(t, s, 4) // blocks without outlines
	raiseTo(t, s, clusterversion.V3)
	packSome(t, s, 7)
	for i := range 10 {
		rows, more := burst(docs[len(docs)-1].row.ID+1, 300)
		docs = append(docs, more...)
		if i%3 == 0 {
			commit(t, s, func(tx *store.Tx) error { return tx.InsertEvents(rows) })
		} else {
			addChunk(t, s, rows)
		}
	}
	x = openIndex(t, s)
	index(t, x, math.MaxInt64)
	r := rand.New(rand.NewPCG(3, 4))
	for range 12 {
		from := 1 + r.Uint64N(segSize+900)
		to := min(from+r.Uint64N(100), from|2047)
		commit(t, s, func(tx *store.Tx) error {
			return tx.Expiry().DeleteEvents([][2]uint64{{from, to}}, func(futago.Key, uint64) {})
		})
		docs = slices.DeleteFunc(docs, func(d doc) bool { return from <= d.row.ID && d.row.ID <= to })
	}
	rows, more := burst(docs[len(docs)-1].row.ID+1, 200) // not indexed
	addChunk(t, s, rows)
	return x, append(docs, more...)
}

type point struct {
	id       uint64
	second   int64
	severity futago.Severity
}

// outlinesOf follows all pages of a query, and counts the events that were read in full.
func outlinesOf(ctx context.Context, t rapid.TB, x *Index, q futago.EventQuery) (list []point, read int) {
	for q.Ascending, q.Limit, q.Outline = false, 700, true; ; {
		p, err := x.Events(ctx, q)
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range p.Events {
			list = append(list, point{e.ID, e.At.Unix(), e.Trap.Severity})
			if e.Trap.Message != "" {
				read++
			}
		}
		q.Before = p.Next
		if p.Next == 0 {
			return list, read
		}
	}
}

// genOutlined draws queries that outlines can answer, with periods that cut seconds in two.
func genOutlined(t *rapid.T, docs []doc) (q futago.EventQuery) {
	if rapid.Bool().Draw(t, "timed") {
		from := rapid.IntRange(0, len(docs)-1).Draw(t, "from")
		q.From, q.To = time.Unix(0, docs[len(docs)-1-from].row.At), time.Unix(0, docs[len(docs)-1-rapid.IntRange(0, from).Draw(t, "to")].row.At)
	}
	if rapid.Bool().Draw(t, "severe") {
		q.MaxSeverity = new(futago.Severity(rapid.IntRange(0, 7).Draw(t, "severity")))
	}
	q.Facilities = rapid.SampledFrom([][]futago.FacilityID{{"few"}, {"some"}, nil}).Draw(t, "facilities")
	q.Kinds = rapid.SampledFrom([][]futago.Kind{nil, nil, {futago.KindSyslog}, {futago.KindSNMPTrap}}).Draw(t, "kinds")
	q.Source = rapid.SampledFrom([]netip.Prefix{{}, {}, netip.MustParsePrefix("192.0.1.0/24"), netip.MustParsePrefix("192.0.0.3/32")}).Draw(t, "source")
	q.Host = rapid.SampledFrom([]string{"", "", "", "router3.example"}).Draw(t, "host")
	return q
}

// matchingPoints reads every event.
func matchingPoints(docs []doc, q futago.EventQuery) (list []point) {
	for _, d := range slices.Backward(docs) {
		if (q.From.IsZero() || d.row.At >= q.From.UnixNano() && d.row.At < q.To.UnixNano()) &&
			(q.MaxSeverity == nil || d.row.Severity <= *q.MaxSeverity) && (q.Kinds == nil || d.row.Kind == q.Kinds[0]) &&
			(!q.Source.IsValid() || q.Source.Contains(d.row.Source)) && (q.Host == "" || strings.EqualFold(q.Host, d.trap.Host)) &&
			(q.Facilities == nil || some(d.trap.Origin())) && strings.Contains(d.trap.Message, q.Text) {
			list = append(list, point{d.row.ID, d.row.At / 1e9, d.row.Severity})
		}
	}
	return list
}

func TestOutlines_EqualReadingEveryEvent(t *testing.T) {
	tier.Long(t)
	x, docs := mixedHistory(t)
	compare := func(t rapid.TB, q futago.EventQuery) (read int) {
		got, read := outlinesOf(context.Background(), t, x, q)
		if want := matchingPoints(docs, q); !slices.Equal(got, want) {
			t.Fatalf("%+v: %d events differ from the %d that match", q, len(got), len(want))
		}
		return read
	}
	rapid.Check(t, func(t *rapid.T) { compare(t, genOutlined(t, docs)) })
	compare(t, futago.EventQuery{Facilities: []futago.FacilityID{"few"}, Text: "beta"})

	old := futago.EventQuery{Facilities: []futago.FacilityID{"few"}, To: time.Unix(0, base).Add(6 * time.Hour), From: time.Unix(0, base).Add(-time.Hour)}
	if compare(t, old) == 0 {
		t.Error("the history has no blocks without outlines")
	}
	packSome(t, x.o.Store, math.MaxInt)
	if read := compare(t, old); read > 0 {
		t.Errorf("%d events were read in full after packing", read)
	}
}
