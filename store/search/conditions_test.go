package search

import (
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// siteEvent is an event like those of the long history in integration/bench: from one of 1,000
// devices, critical once in 500, and with words of a steep distribution.
func siteEvent(r *rand.Rand, words *rand.Zipf, id uint64) store.EventRow {
	at, device, severity := base+int64(id)*int64(200*time.Millisecond), r.IntN(1000), futago.SeverityInfo
	switch n := r.IntN(1000); {
	case n < 2:
		severity = futago.SeverityCritical
	case n < 50:
		severity = futago.SeverityError
	case n < 300:
		severity = futago.SeverityWarning
	}
	raw := fmt.Appendf(nil, "<%d>%s dev%03d daemon[%d]: ", 16*8+int(severity), time.Unix(0, at).UTC().Format(time.Stamp), device, 100+device)
	if r.IntN(2) == 0 {
		raw = append(raw, "interface "...)
	}
	for range 4 + r.IntN(8) {
		raw = fmt.Appendf(raw, "word%d ", words.Uint64())
	}
	source := netip.AddrFrom4([4]byte{10, 1, byte(device / 250), byte(device % 250)})
	trap, key := syslog.Decode(&futago.Received{At: at, Source: netip.AddrPortFrom(source, 514), Raw: fmt.Appendf(raw, "serial %d", id)}, nil)
	return store.EventRow{
		ID: id, At: at, Kind: trap.Kind, Severity: trap.Severity, Source: source, Key: key, Reason: futago.ReasonPaired,
		Count: [2]uint64{1, 1}, First: [2]int64{at, at}, Last: [2]int64{at, at}, Trap: command.AppendTrap(nil, &trap),
	}
}

// packAll commits events, packs them and indexes them.
func packAll(t testing.TB, x *Index, events uint64, event func(id uint64) store.EventRow) {
	t.Helper()
	s := x.o.Store
	raiseTo(t, s, clusterversion.V2)
	for id := uint64(0); id < events; {
		rows := make([]store.EventRow, min(2048, events-id))
		for i := range rows {
			id++
			rows[i] = event(id)
		}
		commit(t, s, func(tx *store.Tx) error { return tx.InsertEvents(rows) })
		packSome(t, s, math.MaxInt)
	}
	index(t, x, events)
}

// The index borrows each trap from memory that the next block overwrites, here with another
// host in the same place.
func TestIndex_KeepsNothingOfATrap(t *testing.T) {
	s := openStore(t, t.TempDir())
	raiseTo(t, s, clusterversion.V3)
	const hosts = 4
	for id := uint64(1); id <= hosts; id++ {
		row, trap := event(1)
		trap.Host = fmt.Sprint("host", id)
		row.ID, row.Trap = id, command.AppendTrap(nil, &trap)
		addChunk(t, s, []store.EventRow{row})
	}
	x := openIndex(t, s)
	index(t, x, hosts)
	for id := uint64(1); id <= hosts; id++ {
		host := fmt.Sprint("host", id)
		for _, q := range []futago.EventQuery{{Host: host}, {Text: host}} {
			found, _ := all(t, x, q)
			if !slices.Equal(found, []uint64{id}) {
				t.Errorf("%+v finds %v", q, found)
			}
		}
	}
}

// BenchmarkConditions measures searches whose results are few and scattered over a packed history.
func BenchmarkConditions(b *testing.B) {
	x, r := openIndex(b, openStore(b, b.TempDir())), rand.New(rand.NewPCG(1, 2))
	words := rand.NewZipf(r, 1.2, 8, 20_000)
	packAll(b, x, *packedEvents, func(id uint64) store.EventRow { return siteEvent(r, words, id) })
	critical := futago.SeverityCritical
	for _, c := range []struct {
		name  string
		query futago.EventQuery
	}{
		{"two-words", futago.EventQuery{Text: "interface word3000"}},
		{"severity-host-word", futago.EventQuery{MaxSeverity: &critical, Host: "dev777", Text: "interface"}},
		{"host", futago.EventQuery{Host: "dev777"}},
		{"common-word", futago.EventQuery{Text: "interface"}},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			benchPage(b, x, c.query)
		})
	}
}
