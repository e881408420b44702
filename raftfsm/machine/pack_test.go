package machine

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/applyfault"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/private"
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
		if part := res.Part(private.Key{}, i); part.Code != want || part.Index != packed.Index {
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
	m.Skip(private.Key{}, []applyfault.Entry{applyfault.Identify(packed.Index, packed.Data)})
	results := m.apply(packed, l.add(last))
	if results[0].Part(private.Key{}, 0).Code != futago.CodeInternal || results[1].Code != futago.CodeInternal || len(allTopics(t, m)) > 0 {
		t.Errorf("got %+v", results)
	}
}

func TestPack_DoesNotNest(t *testing.T) {
	m, l := newMember(t, 0), &testLog{t: t}
	if _, err := m.Apply(t.Context(), []Entry{l.pack(command.Of(entry.Pack{}))}); futago.CodeOf(err) != futago.CodeCorrupt {
		t.Errorf("got %v", err)
	}
}
