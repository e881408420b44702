package store

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"net/netip"
	"slices"

	"github.com/futago/futago/internal/event/trapblock"
	"github.com/futago/futago/internal/futago"
)

// A chunk is a block with the events of one log entry: a version byte, the first ID, a
// length-prefixed frame of head columns, the entry's frame of traps, and a CRC-32C.
// Its IDs are consecutive. Its receipts change, so they are stored apart.
const chunkVersion = 2

// Head columns of a chunk.
const (
	headShape   = iota // step in the frame, kind, severity, rule, recipe, length of a new source
	headTimes          // step from the event before
	headSources        // those that differ from the one before
	headKeys           // those without a recipe
	headCount
)

// chunkHeads encodes the part of events that never changes.
type chunkHeads struct {
	columns [headCount][]byte
	at      int64
	part    int
	source  netip.Addr
}

func (h *chunkHeads) add(e *EventRow, part int, recipe trapblock.Recipe) {
	c := &h.columns
	known := len(c[headSources])
	if e.Source != h.source {
		c[headSources] = appendAddr(c[headSources], e.Source)
	}
	for _, v := range [...]int64{int64(part - h.part), int64(e.Kind), int64(e.Severity), e.rule(), int64(recipe), int64(len(c[headSources]) - known)} {
		c[headShape] = binary.AppendVarint(c[headShape], v)
	}
	c[headTimes] = binary.AppendVarint(c[headTimes], e.At-h.at)
	if recipe == trapblock.KeyStored {
		c[headKeys] = append(c[headKeys], e.Key[:]...)
	}
	h.at, h.part, h.source = e.At, part, e.Source
}

func encodeChunk(first uint64, h *chunkHeads, traps []byte) []byte {
	heads := trapblock.AppendFrame(nil, h.columns[:])
	b := append(make([]byte, 0, len(heads)+len(traps)+32), chunkVersion)
	b = binary.AppendVarint(binary.AppendVarint(b, int64(first)), int64(len(heads)))
	b = append(append(b, heads...), traps...)
	return binary.LittleEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

func (d *blockDecoder) decodeChunk(b []byte) ([]packedEvent, error) {
	frames := column{rest: b}
	e := packedEvent{ID: uint64(frames.number())}
	err := d.heads.Read(frames.take(frames.number()))
	if err = errors.Join(err, d.traps.Read(frames.rest)); err != nil || len(d.heads.Parts) != headCount {
		return nil, errors.Join(errBlock, err)
	}
	var cols [headCount]column
	for i := range cols {
		cols[i].rest = d.heads.Parts[i]
	}
	shape, part, ok := &cols[headShape], int64(0), true
	for d.events = slices.Grow(d.events[:0], len(d.traps.Parts)); len(shape.rest) > 0 && !shape.bad; e.ID++ {
		part += shape.number()
		e.Kind, e.Severity = futago.Kind(shape.number()), futago.Severity(shape.number())
		rule := shape.number()
		e.Rule, e.Window, e.recipe = uint32(rule>>1), rule&1 != 0, trapblock.Recipe(shape.number())
		if n := shape.number(); n != 0 {
			e.Source, ok = parseAddr(cols[headSources].take(n))
		}
		e.At += cols[headTimes].number()
		if e.recipe == trapblock.KeyStored {
			copy(e.Key[:], cols[headKeys].take(int64(len(e.Key))))
		}
		if !ok || part < 0 || part >= int64(len(d.traps.Parts)) || e.recipe >= trapblock.Recipes || len(d.events) == trapblock.MaxCopies {
			return nil, errBlock
		}
		e.Trap = d.traps.Parts[part]
		d.events = append(d.events, e)
	}
	if len(d.events) == 0 || slices.ContainsFunc(cols[:], func(c column) bool { return c.bad || len(c.rest) > 0 }) {
		return nil, errBlock
	}
	return d.events, nil
}

// The receipts of an event begin with a tag: its reason, shifted by reasonShift, and which of
// the parts below follow. They differ from those of the event before; most events have none.
// A CRC-32C, which covers the first ID, ends the column.
const (
	tagFirst    = 1 << iota // one step, for slot 0
	tagFirstB               // the same for slot 1
	tagCounts               // for each slot: the count, and the time from first to last; the replay time
	reasonShift = iota
)

func appendReceipts(b []byte, list []Receipts) []byte {
	previous := &Receipts{}
	for i := range list {
		r, tag := &list[i], len(b)
		b = append(b, byte(r.Reason)<<reasonShift)
		for slot := range r.First {
			if step := r.First[slot] - previous.First[slot]; step != 0 {
				b[tag] |= tagFirst << slot
				b = binary.AppendVarint(b, step)
			}
		}
		if r.Count != previous.Count || r.spans() != previous.spans() || r.Replayed != previous.Replayed {
			b[tag] |= tagCounts
			for slot, span := range r.spans() {
				b = binary.AppendVarint(binary.AppendVarint(b, int64(r.Count[slot])), span)
			}
			b = binary.AppendVarint(b, r.Replayed)
		}
		previous = r
	}
	return binary.LittleEndian.AppendUint32(b, stateSum(list[0].ID, b))
}

func (r *Receipts) spans() [futago.Slots]int64 {
	return [...]int64{r.Last[0] - r.First[0], r.Last[1] - r.First[1]}
}

// parseReceipts returns nil unless b has the receipts of the IDs first to last.
func parseReceipts(list []Receipts, first, last uint64, b []byte) []Receipts {
	end := len(b) - crc32.Size
	if end < 1 || stateSum(first, b[:end]) != binary.LittleEndian.Uint32(b[end:]) || last-first >= trapblock.MaxCopies {
		return nil
	}
	c, spans := column{rest: b[:end]}, [futago.Slots]int64{}
	list = slices.Grow(list[:0], int(last-first+1))
	for r := (Receipts{ID: first}); len(c.rest) > 0 && !c.bad && r.ID <= last; r.ID++ {
		tag := c.take(1)[0]
		for slot := range r.First {
			if tag&(tagFirst<<slot) != 0 {
				r.First[slot] += c.number()
			}
		}
		r.Reason = futago.Reason(tag >> reasonShift)
		if tag&tagCounts != 0 {
			for slot := range spans {
				r.Count[slot], spans[slot] = uint64(c.number()), c.number()
			}
			r.Replayed = c.number()
		}
		r.Last = [...]int64{r.First[0] + spans[0], r.First[1] + spans[1]}
		list = append(list, r)
	}
	if c.bad || len(c.rest) > 0 || uint64(len(list)) != last-first+1 {
		return nil
	}
	return list
}
