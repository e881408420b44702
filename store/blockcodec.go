package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
)

// A block is a version byte, one length-prefixed zstd frame for each column, and a
// CRC-32C. Numbers are signed varints, and differences wrap around.
const blockVersion = 1

// Columns of a block.
const (
	colShape = iota // ID step, kind, severity, rule, reason, counts, replay time, recipes
	colTimes
	colKeys // keys and sources that the trap does not yield
	colLengths
	colTraps
	blockColumns
)

var errBlock = errors.New("invalid block")

var compressor = sync.OnceValues(func() (*zstd.Encoder, error) {
	return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBetterCompression), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(blockBytes), zstd.WithEncoderCRC(false))
})

func encodeBlock(events []packedEvent) ([]byte, error) {
	var cols [blockColumns][]byte
	put := func(col int, values ...int64) {
		for _, v := range values {
			cols[col] = binary.AppendVarint(cols[col], v)
		}
	}
	prev := &packedEvent{}
	for i := range events {
		e := &events[i]
		source := appendAddr(nil, e.Source)
		at := sourceOffset(e.Trap, source)
		put(colShape, int64(e.ID-prev.ID), int64(e.Kind), int64(e.Severity), e.rule(), int64(e.Reason), e.Replayed,
			int64(e.recipe), int64(len(source)), int64(at))
		put(colTimes, e.At-prev.At)
		for slot, n := range e.Count {
			put(colShape, int64(n), e.Last[slot]-e.First[slot])
			put(colTimes, e.First[slot]-e.At*int64(min(n, 1)))
		}
		if at < 0 {
			cols[colKeys] = append(cols[colKeys], source...)
		}
		if e.recipe == trapblock.KeyStored {
			cols[colKeys] = append(cols[colKeys], e.Key[:]...)
		}
		put(colLengths, int64(len(e.Trap)))
		cols[colTraps] = append(cols[colTraps], e.Trap...)
		prev = e
	}
	z, err := compressor()
	if err != nil {
		return nil, err
	}
	b := []byte{blockVersion}
	for _, col := range cols {
		frame := z.EncodeAll(col, nil)
		b = append(binary.AppendVarint(b, int64(len(frame))), frame...)
	}
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli)), nil
}

// column reads values until the first error, which is sticky.
type column struct {
	rest []byte
	bad  bool
}

func (c *column) number() int64 {
	if len(c.rest) > 0 && c.rest[0] < 0x80 { // most have one byte
		v := int64(c.rest[0])
		c.rest = c.rest[1:]
		return v>>1 ^ -(v & 1)
	}
	v, n := binary.Varint(c.rest)
	c.rest, c.bad = c.rest[max(n, 0):], c.bad || n <= 0
	return v
}

func (c *column) take(n int64) (b []byte) {
	c.bad = c.bad || n < 0 || n > int64(len(c.rest))
	if !c.bad {
		b, c.rest = c.rest[:n:n], c.rest[n:]
	}
	return b
}

// blockDecoder reuses its memory, so its events are valid until it decodes the next block.
type blockDecoder struct {
	columns      [blockColumns][]byte
	heads, traps trapblock.Frame
	receipts     []Receipts
	events       []packedEvent
}

// detach leaves the last block's events and their traps to the caller.
func (d *blockDecoder) detach() {
	d.events, d.columns[colTraps] = nil, nil
	d.traps.Detach()
}

// decode reads a block, or a chunk without its receipts.
func (d *blockDecoder) decode(b []byte) (_ []packedEvent, err error) {
	end := len(b) - crc32.Size
	switch {
	case end < 1 || crc32.Checksum(b[:end], castagnoli) != binary.LittleEndian.Uint32(b[end:]):
		return nil, errBlock
	case b[0] == chunkVersion:
		return d.decodeChunk(b[1:end])
	case b[0] != blockVersion:
		return nil, errBlock
	}
	frames := column{rest: b[1:end]}
	var cols [blockColumns]column
	for i := range cols {
		if d.columns[i], err = trapblock.Expand(d.columns[i], frames.take(frames.number())); err != nil || frames.bad {
			return nil, errors.Join(errBlock, err)
		}
		cols[i].rest = d.columns[i]
	}
	d.events, err = decodeColumns(&cols, d.events[:0])
	return d.events, err
}

// eventShape is what colShape has of one event.
type eventShape struct {
	step, kind, severity, rule int64
	reason, replayed, recipe   int64
	sourceLength, sourceAt     int64
	counts, spans              [2]int64
	// tail is the encoding of the numbers after the severity. Most events repeat it.
	tail []byte
}

// next reads the shape of the next event.
func (s *eventShape) next(c *column) {
	s.step, s.kind, s.severity = c.number(), c.number(), c.number()
	if len(s.tail) > 0 && bytes.HasPrefix(c.rest, s.tail) {
		c.rest = c.rest[len(s.tail):]
		return
	}
	before := c.rest
	s.rule, s.reason = c.number(), c.number()
	s.replayed, s.recipe = c.number(), c.number()
	s.sourceLength, s.sourceAt = c.number(), c.number()
	for slot := range s.counts {
		s.counts[slot], s.spans[slot] = c.number(), c.number()
	}
	s.tail = before[:len(before)-len(c.rest)]
}

func decodeColumns(cols *[blockColumns]column, events []packedEvent) ([]packedEvent, error) {
	shape, times, keys := &cols[colShape], &cols[colTimes], &cols[colKeys]
	events = slices.Grow(events, min(blockEvents, len(cols[colLengths].rest)))
	var e packedEvent
	var s eventShape
	for len(shape.rest) > 0 && len(events) < trapblock.MaxCopies {
		s.next(shape)
		e.ID += uint64(s.step)
		e.At += times.number()
		e.Kind, e.Severity = futago.Kind(s.kind), futago.Severity(s.severity)
		e.Rule, e.Window = uint32(s.rule>>1), s.rule&1 != 0
		e.Reason, e.Replayed, e.recipe = futago.Reason(s.reason), s.replayed, trapblock.Recipe(s.recipe)
		e.Trap = cols[colTraps].take(cols[colLengths].number())
		source := keys
		if s.sourceAt >= 0 {
			source = &column{rest: e.Trap}
			source.take(s.sourceAt)
		}
		var ok bool
		e.Source, ok = parseAddr(source.take(s.sourceLength))
		if !ok || e.recipe >= trapblock.Recipes {
			return nil, errBlock
		}
		for slot := range e.Count {
			e.Count[slot] = uint64(s.counts[slot])
			e.First[slot] = times.number() + e.At*int64(min(e.Count[slot], 1))
			e.Last[slot] = e.First[slot] + s.spans[slot]
		}
		if e.recipe == trapblock.KeyStored {
			copy(e.Key[:], keys.take(int64(len(e.Key))))
		}
		events = append(events, e)
	}
	for _, c := range cols {
		if c.bad || len(c.rest) > 0 || len(events) == 0 {
			return nil, errBlock
		}
	}
	return events, nil
}
