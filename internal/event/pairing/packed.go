package pairing

import (
	"encoding/binary"
	"math"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/futago"
)

// From cluster version 3 on, a cell has packedSize occurrences as differences from the one
// before, and only a flag for each that is spent.
const packedSize = 10 * cellSize

// The flags that begin an occurrence. The lowest bit is its slot.
const (
	packedWide = 2 << iota
	packedSender
	packedSpent
)

func packedName(n uint64) string { return stateName + "-packed-" + strconv.FormatUint(n, 10) }

// spent reports whether an occurrence can affect no decision: it has paired, its event is the
// newest of its message and accepts no repeats, and its sender has sent a later one.
func (l *Ledger) spent(seq uint64) bool {
	o := l.at(seq)
	return o.forgotten || seq < l.Open && o.unpaired == 0 && o.foldUntil != math.MinInt64 && l.latest[o.sender] != seq
}

// numbers returns the fields that are stored as differences.
func (o *occurrence) numbers() [7]int64 {
	return [...]int64{int64(o.event), o.stamp, o.at, o.eventStamp - o.stamp, o.foldUntil - o.at, int64(o.unpaired), int64(o.lead)}
}

func (l *Ledger) savePacked(put func(name string, value []byte) error) error {
	const parts = packedSize / cellSize
	size := uint64(len(l.ring))
	for n := uint64(0); !l.packed && n*cellSize < size; n++ {
		if err := put(cellName(n), nil); err != nil {
			return err
		}
	}
	for n := uint64(0); n*packedSize < size; n++ {
		if !l.packed || slices.Contains(l.dirty[n*parts:(n+1)*parts], true) {
			if err := put(packedName(n), l.pack(n*packedSize, min((n+1)*packedSize, size))); err != nil {
				return err
			}
		}
	}
	l.packed = size > 0
	return nil
}

// pack returns a cell, which is valid until the next call.
func (l *Ledger) pack(from, to uint64) []byte {
	b, previous := l.cell[:0], &occurrence{}
	for i := from; i < to; i++ {
		o := &l.ring[i]
		if l.spent(l.Next - 1 - (l.Next-1-i)%ringSize) {
			b = append(b, packedSpent)
			continue
		}
		flags := len(b)
		b = append(append(b, o.slot), o.identity[:]...)
		if o.wide {
			b[flags] |= packedWide
		}
		if o.sender != previous.sender {
			b[flags] |= packedSender
			b = order.AppendUint64(b, o.sender)
		}
		before := previous.numbers()
		for k, v := range o.numbers() {
			b = binary.AppendVarint(b, v-before[k])
		}
		previous = o
	}
	l.cell = b
	return b
}

// loadPacked reads the ring if its cells are packed.
func (l *Ledger) loadPacked(get func(name string) ([]byte, error), size uint64) error {
	for n := uint64(0); n*packedSize < size; n++ {
		b, err := get(packedName(n))
		if err != nil || n == 0 && len(b) == 0 {
			return err
		}
		l.packed = true
		if !l.unpack(b) || uint64(len(l.ring)) != min((n+1)*packedSize, size) {
			return damaged(packedName(n))
		}
	}
	return nil
}

func (l *Ledger) unpack(b []byte) bool {
	var sender uint64
	var v [7]int64
	for len(b) > 0 {
		flags := b[0]
		b = b[1:]
		if flags == packedSpent {
			l.ring = append(l.ring, occurrence{forgotten: true})
			continue
		}
		if len(b) < 16 || flags&packedSender != 0 && len(b) < 24 {
			return false
		}
		identity := futago.Key(b)
		b = b[16:]
		if flags&packedSender != 0 {
			sender, b = order.Uint64(b), b[8:]
		}
		for k := range v {
			step, n := binary.Varint(b)
			if n <= 0 {
				return false
			}
			v[k], b = v[k]+step, b[n:]
		}
		l.ring = append(l.ring, occurrence{
			identity: identity, sender: sender, event: uint64(v[0]), stamp: v[1], at: v[2], eventStamp: v[1] + v[3], foldUntil: v[2] + v[4],
			unpaired: uint32(v[5]), lead: uint32(v[6]), slot: flags & 1, wide: flags&packedWide != 0,
		})
	}
	return true
}
