package search

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func commit(t testing.TB, s *store.Store, f func(*store.Tx) error) {
	tx, err := s.Begin(t.Context())
	noError(t, err)
	defer tx.Rollback()
	noError(t, f(tx))
	noError(t, tx.Commit(store.Applied{}))
}

func deleteZone(t testing.TB, s *store.Store, zone uint64) {
	commit(t, s, func(tx *store.Tx) error {
		return tx.Expiry().DeleteEvents([][2]uint64{{zone * 2048, zone*2048 + 2047}}, func(futago.Key, uint64) {})
	})
}

func TestIndex_FollowsRetention(t *testing.T) {
	const last, kept = 4*segSize + 1000, 2*segSize + 2048
	s := openStore(t, t.TempDir())
	fill(t, s, 1, last)
	x := openIndex(t, s)
	index(t, x, at(last))
	q := futago.EventQuery{Kinds: []futago.Kind{futago.KindSyslog}, Limit: 1000}
	want, _ := all(t, x, q)
	want = slices.DeleteFunc(want, func(id uint64) bool { return id < kept })
	for zone := range uint64(kept / 2048) {
		deleteZone(t, s, zone)
	}
	_, err := x.step(t.Context())
	noError(t, err)
	noError(t, x.Close())
	x = openIndex(t, s)
	if parts, err := x.db.segments(t.Context()); len(parts) == 0 || parts[0].seg != 2 || x.Indexed() < at(4*segSize-1) {
		t.Errorf("after a restart, %d events are indexed in %v (%v)", x.Indexed(), parts, err)
	}
	if got, _ := all(t, x, q); len(got) == 0 || !slices.Equal(got, want) {
		t.Errorf("found %d events, want %d", len(got), len(want))
	}
}

var packedEvents = flag.Uint64("packed-events", 300_000, "history size of BenchmarkPacked")

// syntheticEvent is a syslog line of one of 200 hosts, received by both managers.
func syntheticEvent(r *rand.Rand, id uint64) (e store.EventRow, raw int) {
	at, host := 1_763_800_000e9+int64(id)*1e7+r.Int64N(1e7), r.IntN(200)
	text := [...]string{
		fmt.Sprintf("sshd[%d]: Accepted publickey for user%d from 10.1.%d.%d port %d ssh2", r.IntN(32768), r.IntN(50), r.IntN(4), r.IntN(256), 32768+r.IntN(28000)),
		fmt.Sprintf("kernel: Line protocol on Interface GigabitEthernet0/%d, changed state to down after carrier loss", r.IntN(48)),
		fmt.Sprintf("nginx[%d]: GET /api/orders/%d HTTP/1.1 status 200 upstream responded in %d ms", 900+host, r.IntN(5000), r.IntN(300)),
		fmt.Sprintf("systemd[1]: Finished Daily cleanup of temporary directories and expired sessions of user%d.", r.IntN(50)),
	}[r.IntN(4)]
	in := futago.Received{
		At: at, Source: netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, 0, byte(host)}), 514),
		Raw: fmt.Appendf(nil, "<30>%s host%03d %s", time.Unix(0, at).UTC().Format(time.Stamp), host, text),
	}
	trap, key := syslog.Decode(&in, &futago.IntakeSettings{})
	seen := [2]int64{at, at + r.Int64N(200_000)}
	return store.EventRow{
		ID: id, At: at, Kind: trap.Kind, Severity: trap.Severity, Source: in.Source.Addr(), Key: key,
		Reason: futago.ReasonPaired, Count: [2]uint64{1, 1}, First: seen, Last: seen, Trap: command.AppendTrap(nil, &trap),
	}, len(in.Raw)
}

// BenchmarkPacked measures the size of a packed history, searches and deletion.
func BenchmarkPacked(b *testing.B) {
	s, r := openStore(b, b.TempDir()), rand.New(rand.NewPCG(1, 1))
	x, h := openIndex(b, s), s.History()
	x.maxTerms = maxTerms
	commit(b, s, func(tx *store.Tx) error {
		return tx.PutState(clusterversion.StateName, clusterversion.Encode(clusterversion.V2))
	})
	var id uint64
	for raw := 0; id < *packedEvents; {
		rows := make([]store.EventRow, 2048)
		for i := range rows {
			id++
			e, n := syntheticEvent(r, id)
			rows[i], raw = e, raw+n
		}
		commit(b, s, func(tx *store.Tx) error { return tx.InsertEvents(rows) })
		index(b, x, id)
		for range 2 {
			_, err := h.Pack(b.Context(), id, math.MaxInt64)
			noError(b, err)
		}
		if id >= *packedEvents {
			noError(b, x.db.writer.Script("PRAGMA wal_checkpoint"))
			used, err := h.Used(b.Context())
			noError(b, err)
			fi, err := os.Stat(x.o.Path)
			noError(b, err)
			b.Logf("bytes per event: %.1f raw, %.1f stored, %.1f index", float64(raw)/float64(id), float64(used)/float64(id), float64(fi.Size())/float64(id))
		}
	}
	for _, text := range []string{"publickey", "orders 4711", "publickey user17", "status 4711", "absent"} {
		b.Run(text, func(b *testing.B) {
			for b.Loop() {
				_, err := x.Events(b.Context(), futago.EventQuery{Text: text})
				noError(b, err)
			}
		})
	}
	const zones = 40
	start := time.Now()
	for zone := range uint64(zones) {
		deleteZone(b, s, zone)
	}
	b.Logf("deleting 2,048 events: %s", time.Since(start)/zones)
}
