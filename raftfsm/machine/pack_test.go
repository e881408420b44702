package machine

import (
	"os"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/raftfsm/command"
)

func (l *testLog) pack(parts ...command.Proposal) Entry {
	var pack entry.Pack
	for _, p := range parts {
		data, err := command.Encode(p)
		if err != nil {
			l.t.Fatal(err)
		}
		pack.Parts = append(pack.Parts, data)
	}
	return l.add(command.Of(pack))
}

func (l *testLog) order(name string) command.Proposal {
	return &command.OrderRuns{Meta: l.meta(1), Batch: futago.RunBatch{Name: name, StartBefore: time.Unix(60, 0)}, Nodes: []futago.FacilityID{"x", "y"}}
}

func TestPack_PartsAreIndependent(t *testing.T) {
	m, l := newMember(t, 0), &testLog{t: t}
	first := l.order("a")
	packed := l.pack(first, l.order("a"), l.order("b"), first)
	res := m.apply(packed)[0]
	for i, want := range []futago.Code{"", futago.CodeConflict, "", ""} {
		if part := res.Part(i); part.Code != want || part.Index != packed.Index {
			t.Errorf("part %d: %+v", i, part)
		}
	}
	var ids []uint64
	for _, name := range []string{"a:x", "a:y", "b:x", "b:y"} {
		ids = append(ids, m.runs.get(name).ID)
	}
	if id := futago.RunID(packed.Index, 0); !slices.Equal(ids, []uint64{id, id + 1, id + 2, id + 3}) {
		t.Errorf("run IDs %d", ids)
	}
	m.restart()
	if again := m.apply(l.add(first))[0]; again.Code != "" || again.Index != packed.Index {
		t.Errorf("a part that is proposed again: %+v", again)
	}
}

func TestPack_SkippingRefusesEveryPart(t *testing.T) {
	m, l := newMember(t, 0), &testLog{t: t}
	last := l.order("b")
	packed := l.pack(l.order("a"), last)
	m.Skip([]applyfault.Entry{applyfault.Identify(packed.Index, packed.Data)})
	results := m.apply(packed, l.add(last))
	if results[0].Part(0).Code != futago.CodeInternal || results[1].Code != futago.CodeInternal || len(allTopics(t, m)) > 0 {
		t.Errorf("got %+v", results)
	}
}

func TestPack_RefusesOtherTypes(t *testing.T) {
	for _, part := range []command.Proposal{command.Of(entry.Pack{}), &command.StartSession{}} {
		m, l := newMember(t, 0), &testLog{t: t}
		if _, err := m.Apply(t.Context(), []Entry{l.pack(part)}); futago.CodeOf(err) != futago.CodeCorrupt {
			t.Errorf("%v: got %v", part.EntryType(), err)
		}
	}
}

// Packing all neighbours that may share an entry changes no proposal's result.
func TestPack_Random(t *testing.T) {
	tier.Long(t)
	rapid.Check(t, func(rt *rapid.T) {
		g := &generator{t: rt, rt: rt}
		g.devices = [2]*device{{member: futago.MemberA, now: 1e12}, {member: futago.MemberB, now: 1e12}}
		g.site()
		g.nodes = 1
		for range g.draw("steps", 1, 30) {
			g.step()
			if g.draw("runs", 0, 1) == 1 {
				g.run(g.devices[0])
				g.run(g.devices[0])
			}
		}
		fresh := func() *member {
			dir, err := os.MkdirTemp(t.TempDir(), "") //nolint:usetesting // one for each of rapid's checks
			if err != nil {
				rt.Fatal(err)
			}
			return newMemberIn(rt, dir, 0)
		}
		want, m := fresh().apply(g.entries...), fresh()
		for at := 0; at < len(g.entries); {
			var pack entry.Pack
			for i := at; i < len(g.entries) && slices.Contains(packable, command.Type(g.entries[i].Data[0])); i++ {
				pack.Parts = append(pack.Parts, g.entries[i].Data)
			}
			e := g.entries[at]
			if len(pack.Parts) > 0 {
				e.Data = (&testLog{t: rt}).add(command.Of(pack)).Data
			}
			res := m.apply(e)[0]
			for i := range max(1, len(pack.Parts)) {
				got := res
				if len(pack.Parts) > 0 {
					got = res.Part(i)
				}
				if got.Code != want[at].Code || got.EventID != want[at].EventID {
					rt.Fatalf("entry %d: got %+v, want %+v", at, got, want[at])
				}
				at++
			}
		}
	})
}
