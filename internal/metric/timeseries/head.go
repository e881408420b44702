package timeseries

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
)

// Head holds the samples that are in no block yet, by series.
type Head struct {
	// After and Through delimit its batches.
	After, Through uint64
	// First and Last are the lowest and highest time of a sample.
	First, Last int64
	// Samples counts all, and Longest those of the series that has the most.
	Samples, Longest int
	Bytes            int

	series map[uint32]*run
	count  int // of series, which a copy must not read
}

// SeriesCount counts the series that have samples.
func (h *Head) SeriesCount() int { return h.count }

// SampleBytes is the part of Bytes that grows with the samples.
func (h *Head) SampleBytes() int { return h.Bytes - h.count*runBytes }

// encoded is the samples of a series in the order of their arrival. Its bytes are only
// appended to, so a copy of it stays valid without a lock.
type encoded struct {
	data []byte
	// repeats counts the further samples with the last one's value and interval.
	repeats, count int32
}

// Each record of data starts with a varint whose low two bits say what the rest is.
const (
	recordRepeats = iota // their number
	recordRegular        // the change in hundredths, after the same interval
	recordOther          // the change of the interval; a value follows
)

type run struct {
	encoded
	time, delta, base int64
	bits              uint64 // of the last value
}

// runBytes is the memory of an empty run, with its map entry.
const runBytes = 96

func (r *run) add(p Point) {
	shift, bits := p.T-r.time-r.delta, math.Float64bits(p.V)
	r.time, r.delta, r.count = p.T, p.T-r.time, r.count+1
	if shift == 0 && bits == r.bits {
		r.repeats++
		return
	}
	if cap(r.data)-len(r.data) < 8 && len(r.data) > 32 { // append would double it
		r.data = append(make([]byte, 0, len(r.data)+len(r.data)/4+24), r.data...)
	}
	r.bits = bits
	if r.repeats > 0 {
		r.data, r.repeats = binary.AppendVarint(r.data, int64(r.repeats)<<2+recordRepeats), 0
	}
	if n, exact := scaled(p.V, 100); exact && shift == 0 {
		r.data, r.base = binary.AppendVarint(r.data, (n-r.base)<<2|recordRegular), n
	} else {
		r.data, r.base = appendValue(binary.AppendVarint(r.data, shift<<2|recordOther), p.V, r.base)
	}
}

func (h *Head) add(s Sample) {
	r := h.series[s.Series]
	if r == nil {
		r = &run{}
		h.series[s.Series], h.Bytes, h.count = r, h.Bytes+runBytes, h.count+1
	}
	before := cap(r.data)
	r.add(s.Point)
	if h.Samples == 0 {
		h.First, h.Last = s.T, s.T
	}
	h.First, h.Last = min(h.First, s.T), max(h.Last, s.T)
	h.Samples, h.Longest, h.Bytes = h.Samples+1, max(h.Longest, int(r.count)), h.Bytes+cap(r.data)-before
}

func decodeRun(points []Point, e encoded) []Point {
	return decodeRunRange(points, e, math.MinInt64, math.MaxInt64)
}

// decodeRunRange appends the points of a time range, both ends included.
func decodeRunRange(points []Point, e encoded, from, to int64) []Point {
	var p Point
	var delta, base int64
	points = slices.Grow(points, int(e.count))
	emit := func(n int64) {
		for range n {
			p.T += delta
			if p.T >= from && p.T <= to {
				points = append(points, p)
			}
		}
	}
	for d := (decoder{rest: e.data}); len(d.rest) > 0; {
		switch n := d.varint(); n & 3 {
		case recordRepeats:
			emit(n >> 2)
		case recordRegular:
			base += n >> 2
			p.V = float64(base) / 100
			emit(1)
		default:
			delta += n >> 2
			p.V, base = d.value(base)
			emit(1)
		}
	}
	emit(int64(e.repeats))
	return points
}

// Snapshot is the head at one moment.
type Snapshot struct {
	Head
	runs map[uint32]encoded
}

// Series returns the IDs of its series in ascending order.
func (s *Snapshot) Series() []uint32 { return slices.Sorted(maps.Keys(s.runs)) }

// Points returns the samples of a series, sorted by time.
func (s *Snapshot) Points(series uint32) []Point { return normalise(decodeRun(nil, s.runs[series])) }
