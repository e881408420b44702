package machine

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"runtime/debug"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/event/pairing"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/search"
)

// streamLog returns a log in which both managers deliver the same distinct lines, 50,000 a second.
func streamLog(b *testing.B, lines int) []Entry {
	l, compactor := &testLog{t: b}, forward.NewCompactor(forward.DefaultCompactorBytes)
	raise := command.Of(entry.RaiseVersion{To: clusterversion.Supported})
	*raise.Header() = l.meta(1)
	l.add(raise)
	r := rand.New(rand.NewPCG(1, 2))
	for first := 0; first < lines; first += forward.DefaultMaxCopies {
		batch := testBatch(futago.MemberA, uint64(first+1))
		for n := first; n < min(first+forward.DefaultMaxCopies, lines); n++ {
			at := sentAt(float64(n) / 50_000)
			raw := fmt.Appendf(nil, "<29>%s bench gen[77]: line-%08d", at.Format(time.Stamp), n)
			for range 1 + r.IntN(20) {
				raw = fmt.Appendf(raw, " word%d", r.IntN(64))
			}
			trap, key := syslog.Decode(&futago.Received{At: at.UnixNano(), Source: netip.AddrPortFrom(source, 514), Raw: raw}, nil)
			batch.Copies = append(batch.Copies, command.Copy{Body: uint32(len(batch.Bodies)), At: at.UnixNano()})
			batch.Bodies = append(batch.Bodies, command.Body{Key: key, Kind: trap.Kind, Source: source, Severity: trap.Severity, Trap: command.AppendTrap(nil, &trap)})
			batch.Watermark, batch.ProposedAt = at.UnixNano(), at.UnixNano()
		}
		pairing.AddClaims(batch)
		for _, member := range []futago.MemberID{futago.MemberA, futago.MemberB} {
			own := testBatch(member, batch.First)
			own.Copies, own.Watermark, own.ProposedAt = batch.Copies, batch.Watermark, batch.ProposedAt
			own.Bodies, own.Block.Claims = append(own.Bodies, batch.Bodies...), append(own.Block.Claims, batch.Block.Claims...)
			compactor.Compact(1, own)
			pairing.Frame(own)
			l.add(own)
		}
	}
	return l.entries
}

// BenchmarkStream measures what a line that both managers receive costs each of them: apply,
// and then the search index. Give it a count, such as -benchtime 300000x.
func BenchmarkStream(b *testing.B) {
	m, entries := newMember(b, 0), streamLog(b, b.N)
	x, err := search.Open(b.Context(), search.Options{Path: filepath.Join(b.TempDir(), "search.db"), Store: m.s, Rate: math.MaxInt32})
	if err != nil {
		b.Fatal(err)
	}
	defer x.Close()
	defer debug.SetGCPercent(debug.SetGCPercent(50)) // as in a manager
	b.ReportAllocs()
	b.ResetTimer()
	for ; len(entries) > 0; entries = entries[min(4, len(entries)):] {
		m.apply(entries[:min(4, len(entries))]...)
	}
	if got := m.Stats().Paired; got != uint64(b.N) {
		b.Fatalf("%d copies paired", got)
	}
	ctx, stop := context.WithCancel(b.Context())
	var wg sync.WaitGroup
	wg.Go(func() { _ = x.Run(ctx) }) // it returns nil
	for x.Indexed() < m.Applied().NextEvent-1 {
		time.Sleep(time.Millisecond)
	}
	stop()
	wg.Wait()
}
