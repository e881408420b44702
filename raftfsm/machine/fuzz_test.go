package machine

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// fuzzLogs checks two members against sequences of valid entries, with the cluster version
// raised at any point.
func fuzzLogs(f *testing.F, check func(rt *rapid.T, log []Entry, a, b *member)) {
	f.Helper()
	for seed := range byte(12) {
		data := make([]byte, 32<<10)
		_, _ = rand.NewChaCha8([32]byte{seed}).Read(data)
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		rapid.MakeFuzz(func(rt *rapid.T) {
			g := &generator{t: rt, rt: rt, nodes: 1}
			g.devices = [2]*device{{member: futago.MemberA, now: 1e12}, {member: futago.MemberB, now: 1e12}}
			g.site()
			raiseAt := g.draw("raise", 0, 30)
			for i := range g.draw("steps", 30, 80) {
				if i == raiseAt {
					raise := command.Of(entry.RaiseVersion{To: clusterversion.Supported})
					*raise.Header() = g.meta(1)
					g.add(raise)
				}
				g.step()
			}
			a, b := newMember(t, 0), newMember(t, 2)
			check(rt, g.entries, a, b)
			same(rt, a, b)
		})(t, data)
	})
}

func FuzzApply(f *testing.F) {
	fuzzLogs(f, func(rt *rapid.T, log []Entry, a, b *member) {
		a.apply(log...)
		for part := range slices.Chunk(log, rapid.IntRange(5, 30).Draw(rt, "entries between restarts")) {
			b.apply(part...)
			b.restart()
		}
	})
}

// Any entry can panic and be skipped. Only member a ever executes it.
func FuzzSkip(f *testing.F) {
	fuzzLogs(f, func(rt *rapid.T, log []Entry, a, b *member) {
		data := log[len(log)/2].Data
		at := slices.IndexFunc(log, func(e Entry) bool { return bytes.Equal(e.Data, data) })
		applyfault.Hook.Store(new(func(d []byte) {
			if bytes.Equal(d, data) {
				panic("injected")
			}
		}))
		results, err := a.Apply(rt.Context(), log)
		applyfault.Hook.Store(nil)
		p, ok := errors.AsType[*applyfault.PanicError](err)
		if !ok || p.Index != log[at].Index || len(results) != at {
			rt.Fatalf("entry %d panicked, got %d results and %v", log[at].Index, len(results), err)
		}
		b.apply(log[:at]...)
		same(rt, a, b)
		for _, m := range []*member{a, b} {
			m.skipped = []applyfault.Entry{p.Entry}
			if res := m.apply(log[at:]...)[0]; res.Code != futago.CodeInternal {
				rt.Fatalf("not skipped: %+v", res)
			}
		}
	})
}
