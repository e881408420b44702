package store

import (
	"encoding/binary"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
)

func sampleOutline() []byte {
	return outlineOf([]packedEvent{
		{ID: 7, At: -1, Severity: 3},
		{ID: 8, At: 5e9 + 1, Severity: 7},
		{ID: 9, At: 6e9 - 1},
		{ID: 12, At: 5e9, Severity: 200},
		{ID: 13, At: math.MaxInt64, Severity: 1},
	})
}

func TestOutline_RoundTripAndDamage(t *testing.T) {
	var o outline
	b := sampleOutline()
	if !o.parse(7, 13, b) {
		t.Fatal("it cannot be read")
	}
	want := map[uint64][2]int64{7: {-1, 3}, 8: {5, 7}, 9: {5, 0}, 12: {5, otherSeverity}, 13: {math.MaxInt64 / int64(1e9), 1}}
	for id := range uint64(16) {
		second, severity, ok := o.find(id)
		if w, exists := want[id]; ok != exists || w != [2]int64{second, int64(severity)} {
			t.Errorf("event %d: %d, %d, %t", id, second, severity, ok)
		}
	}
	for i := range b {
		b[i] ^= 4
		if o.parse(7, 13, b) {
			t.Errorf("damage at byte %d goes unnoticed", i)
		}
		b[i] ^= 4
	}
	if o.parse(7, 12, b) || o.parse(7, 14, b) || o.parse(6, 12, b) {
		t.Error("it is read as that of another block")
	}
}

// FuzzOutline gives the decoder what has a valid checksum.
func FuzzOutline(f *testing.F) {
	b := sampleOutline()
	f.Add(b[:len(b)-4])
	f.Fuzz(func(t *testing.T, b []byte) {
		var o outline
		if !o.parse(7, 13, binary.LittleEndian.AppendUint32(slices.Clone(b), stateSum(7, b))) {
			return
		}
		for id := range uint64(16) {
			if _, _, ok := o.find(id); ok && (id < 7 || id > 13) || !ok && id == 13 {
				t.Errorf("event %d: %t", id, ok)
			}
		}
	})
}

func TestPack_OutlinesOldBlocks(t *testing.T) {
	s := open(t, t.TempDir())
	raise(t, s)
	amend(t, s, func(tx *Tx) error { return tx.InsertEvents(rows(1, 5000)) })
	blocks := pack(t, s)
	amend(t, s, func(tx *Tx) error {
		return tx.PutState(clusterversion.StateName, clusterversion.Encode(clusterversion.V3))
	})
	before := pagesOf(t, s)
	if n := pack(t, s); n != blocks || n == 0 {
		t.Errorf("%d of %d blocks got an outline", n, blocks)
	}
	if !reflect.DeepEqual(before, pagesOf(t, s)) {
		t.Error("the events changed")
	}
	noError(t, s.Check(t.Context()))
	amend(t, s, func(tx *Tx) error {
		_, err := tx.c.Exec("UPDATE event_spans SET outline = ? WHERE first = 1", sampleOutline())
		return err
	})
	f, err := NewFilter(futago.EventQuery{}, nil, nil)
	noError(t, err)
	for _, err := range []error{s.Check(t.Context()), s.Outlines(t.Context(), f, []uint64{3}, nil)} {
		if futago.CodeOf(err) != futago.CodeCorrupt {
			t.Errorf("with a wrong outline: %v", err)
		}
	}
}

// pagesOf returns all events, and checks that followers get the same pages.
func pagesOf(t *testing.T, s *Store) (pages []futago.EventPage) {
	for after := uint64(0); after > 0 || pages == nil; after = pages[len(pages)-1].Next {
		p, err := s.Events(t.Context(), futago.EventQuery{Ascending: true, After: after, Limit: futago.MaxPage})
		noError(t, err)
		followed, err := s.FollowPage(t.Context(), after)
		noError(t, err)
		if !reflect.DeepEqual(p, followed) {
			t.Errorf("a follower gets another page after %d", after)
		}
		pages = append(pages, p)
	}
	return pages
}
