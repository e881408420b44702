package store

import (
	"encoding/binary"
	"hash/crc32"
	"net/netip"
	"reflect"
	"slices"
	"testing"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
)

func sampleChunk() (rows []EventRow, data, receipts []byte) {
	traps := [][]byte{[]byte("first"), []byte("unused"), []byte("third")}
	rows = []EventRow{
		{ID: 7, At: 100, Kind: 1, Severity: 3, Source: netip.MustParseAddr("192.0.2.1"), Key: futago.Key{1}, Reason: 1, Count: [2]uint64{1}, First: [2]int64{100}, Last: [2]int64{100}, Trap: traps[2]},
		{ID: 8, At: 90, Kind: 2, Window: true, Rule: 4, Source: netip.MustParseAddr("2001:db8::1"), Key: futago.Key{2}, Reason: 4, Count: [2]uint64{2, 3}, First: [2]int64{90, -5}, Last: [2]int64{95, 7}, Replayed: 9, Trap: traps[0]},
		{ID: 9, At: 90, Kind: 1, Key: futago.Key{3}, Reason: 2, Count: [2]uint64{1, 1}, First: [2]int64{90, 91}, Last: [2]int64{90, 91}, Trap: traps[0]},
	}
	var heads chunkHeads
	var list []Receipts
	for i, part := range []int{2, 0, 0} {
		heads.add(&rows[i], part, trapblock.KeyStored)
		list = append(list, rows[i].receipts())
	}
	return rows, encodeChunk(7, &heads, trapblock.AppendFrame(nil, traps)), appendReceipts(nil, list)
}

func TestChunk_RoundTripAndDamage(t *testing.T) {
	want, data, receipts := sampleChunk()
	events, err := eventRange{}.readBlock(7, 9, data, receipts)
	if err != nil || !slices.EqualFunc(events, want, func(p packedEvent, e EventRow) bool { return reflect.DeepEqual(p.EventRow, e) }) {
		t.Fatalf("got %+v, %v", events, err)
	}
	for _, b := range [][]byte{data, receipts} {
		for i := range b {
			b[i] ^= 4
			if _, err := (eventRange{}).readBlock(7, 9, data, receipts); err == nil {
				t.Errorf("damage at byte %d of %d goes unnoticed", i, len(b))
			}
			b[i] ^= 4
		}
	}
	for _, span := range [][2]uint64{{7, 8}, {7, 10}, {6, 9}, {7, 0}} {
		if _, err := (eventRange{}).readBlock(span[0], span[1], data, receipts); err == nil {
			t.Errorf("it is read as %v", span)
		}
	}
}

// FuzzChunk gives the decoders what has a valid checksum.
func FuzzChunk(f *testing.F) {
	_, data, receipts := sampleChunk()
	f.Add(data[:len(data)-4], receipts[:len(receipts)-4])
	f.Fuzz(func(t *testing.T, data, receipts []byte) {
		data = binary.LittleEndian.AppendUint32(slices.Clone(data), crc32.Checksum(data, castagnoli))
		receipts = binary.LittleEndian.AppendUint32(slices.Clone(receipts), stateSum(7, receipts))
		if events, err := (eventRange{}).readBlock(7, 9, data, receipts); err == nil && (events[0].ID != 7 || events[len(events)-1].ID != 9) {
			t.Fatalf("got %+v", events)
		}
	})
}
