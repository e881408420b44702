package machine

import (
	"math"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
)

// Open events may be in memory, spilled or packed when they expire or get a late copy.
func TestExpire_OpenEvents(t *testing.T) {
	l := testLog{t: t}
	add := func(p command.Proposal) Entry {
		*p.Header() = l.meta(1)
		return l.add(p)
	}
	expire := func(ranges ...[2]uint64) Entry {
		return add(command.Of(entry.Expire{Events: ranges}))
	}
	copies := func(m futago.MemberID) (list []Entry) {
		for first := 0; first < 2400; first += 800 {
			messages := make([]int, 800)
			for i := range messages {
				messages[i] = first + i
			}
			b := testBatch(m, uint64(first+1), messages...)
			b.Watermark /= 1000 // milliseconds apart, so that all stay open
			for i := range b.Copies {
				b.Copies[i].At /= 1000
			}
			list = append(list, l.add(b))
		}
		return list
	}
	log := []Entry{add(command.Of(entry.RaiseVersion{To: clusterversion.V2}))}
	log = append(log, copies(futago.MemberA)...)
	log = append(log, expire([2]uint64{1, 10}, [2]uint64{1500, 1509}), expire([2]uint64{2390, 2399}))
	log = append(log, copies(futago.MemberB)...)

	inMemory, spilled, restarted := newMember(t, 0), newMember(t, 64), newMember(t, 64)
	inMemory.apply(log...)
	for _, e := range log {
		spilled.apply(e)
		restarted.apply(e)
		if _, err := restarted.store.History().Pack(t.Context(), math.MaxInt64, math.MaxInt64); err != nil {
			t.Fatal(err)
		}
		restarted.restart()
	}
	same(t, inMemory, spilled)
	same(t, inMemory, restarted)
	if next := inMemory.Applied().NextEvent; next != 2431 {
		t.Errorf("the next event is %d: each copy of a deleted event must create one", next)
	}
	for _, r := range [][2]uint64{{0, 1}, {5, 4}, {1, 2100}, {2430, 2430}} {
		if code := inMemory.apply(expire(r))[0].Code; code != futago.CodeInvalid {
			t.Errorf("range %v: %q", r, code)
		}
	}
}
