package pairing

import (
	"encoding/binary"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/futago"
)

const (
	stateName      = "pairing"
	occurrenceSize = 74
	cellSize       = 50 // occurrences; a cell fits in one database page
)

type header struct {
	Next uint64 // sequence number of the next occurrence
	Open uint64 // first occurrence whose event accepts repeats
	// FirstEvent is the first event in the ledger, or 0. Earlier events and those of mode
	// window belong to dedup.Judge, which is rebuilt from JudgeHorizon on.
	FirstEvent, JudgeHorizon uint64
}

func cellName(n uint64) string { return stateName + "-" + strconv.FormatUint(n, 10) }

func (l *Ledger) touch(seq uint64) { l.dirty[seq%ringSize/cellSize] = true }

// Save writes what has changed. An empty ledger writes nothing. Packed cells need cluster version 3.
// A value is valid only during the call of put.
func (l *Ledger) Save(put func(name string, value []byte) error, pack bool) error {
	save := l.saveCells
	if pack {
		save = l.savePacked
	}
	if err := save(put); err != nil {
		return err
	}
	clear(l.dirty[:])
	if l.Next == 0 || l.header == l.saved {
		return nil
	}
	l.saved = l.header
	b, err := binary.Append(nil, order, l.header)
	if err != nil {
		return err
	}
	return put(stateName, b)
}

func (l *Ledger) saveCells(put func(name string, value []byte) error) error {
	for n := uint64(0); n*cellSize < uint64(len(l.ring)); n++ {
		if !l.dirty[n] {
			continue
		}
		b := make([]byte, 0, cellSize*occurrenceSize)
		for i := n * cellSize; i < min((n+1)*cellSize, l.Next); i++ {
			b = l.ring[i].append(b)
		}
		if err := put(cellName(n), b); err != nil {
			return err
		}
	}
	return nil
}

// Load reads what Save wrote.
func Load(get func(name string) ([]byte, error)) (*Ledger, error) {
	l := &Ledger{
		queues: map[queueKey][]uint64{}, single: map[queueKey]uint64{}, latest: map[uint64]uint64{}, storms: map[futago.Key]uint64{},
		buckets: map[Bucket]bool{},
	}
	b, err := get(stateName)
	if err != nil || len(b) == 0 {
		return l, err
	}
	if _, err := binary.Decode(b, order, &l.header); err != nil {
		return nil, damaged(stateName)
	}
	l.saved = l.header
	size := min(l.Next, ringSize)
	if err := l.loadPacked(get, size); err != nil {
		return nil, err
	}
	for n := uint64(0); !l.packed && n*cellSize < size; n++ {
		if b, err = get(cellName(n)); err != nil {
			return nil, err
		}
		if uint64(len(b)) != min(cellSize, size-n*cellSize)*occurrenceSize {
			return nil, damaged(cellName(n))
		}
		for part := range slices.Chunk(b, occurrenceSize) {
			l.ring = append(l.ring, readOccurrence(part))
		}
	}
	for seq := l.Next - size; seq < l.Next; seq++ {
		l.index(seq)
		l.enqueue(seq)
	}
	return l, nil
}

func damaged(name string) error {
	return futago.Errorf(futago.CodeCorrupt, "deduplication state %q is damaged", name).
		WithAction("remove this member's database; it is restored from the other manager")
}

func (o *occurrence) append(b []byte) []byte {
	b = append(b, o.identity[:]...)
	for _, v := range [...]uint64{o.sender, o.event, uint64(o.stamp), uint64(o.at), uint64(o.eventStamp), uint64(o.foldUntil)} {
		b = order.AppendUint64(b, v)
	}
	b = append(order.AppendUint32(order.AppendUint32(b, o.unpaired), o.lead), o.slot, 0)
	if o.wide {
		b[len(b)-1] = 1
	}
	return b
}

func readOccurrence(b []byte) occurrence {
	u := order.Uint64
	return occurrence{
		identity: futago.Key(b), sender: u(b[16:]), event: u(b[24:]), stamp: int64(u(b[32:])), at: int64(u(b[40:])),
		eventStamp: int64(u(b[48:])), foldUntil: int64(u(b[56:])), unpaired: order.Uint32(b[64:]),
		lead: order.Uint32(b[68:]), slot: b[72], wide: b[73] != 0,
	}
}
