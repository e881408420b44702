package timeseries

import (
	"encoding/binary"
	"maps"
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
}

// run is the samples of a series in the order of their arrival, about three bytes each.
// Its bytes are only appended to, so a copy of it stays valid without a lock.
type run struct {
	data              []byte
	time, delta, base int64
	count             int
}

// runBytes is the memory of an empty run, with its map entry.
const runBytes = 96

func (h *Head) add(s Sample) {
	r := h.series[s.Series]
	if r == nil {
		r = &run{}
		h.series[s.Series], h.Bytes = r, h.Bytes+runBytes
	}
	before := cap(r.data)
	r.data, r.base = appendValue(binary.AppendVarint(r.data, s.T-r.time-r.delta), s.V, r.base)
	r.time, r.delta, r.count = s.T, s.T-r.time, r.count+1
	if h.Samples == 0 {
		h.First, h.Last = s.T, s.T
	}
	h.First, h.Last = min(h.First, s.T), max(h.Last, s.T)
	h.Samples, h.Longest, h.Bytes = h.Samples+1, max(h.Longest, r.count), h.Bytes+cap(r.data)-before
}

func decodeRun(points []Point, data []byte) []Point {
	var p Point
	var delta, base int64
	for d := (decoder{rest: data}); len(d.rest) > 0; {
		delta += d.varint()
		p.T += delta
		p.V, base = d.value(base)
		points = append(points, p)
	}
	return points
}

// Snapshot is the head at one moment.
type Snapshot struct {
	Head
	runs map[uint32][]byte
}

// Series returns the IDs of its series in ascending order.
func (s *Snapshot) Series() []uint32 { return slices.Sorted(maps.Keys(s.runs)) }

// Points returns the samples of a series, sorted by time.
func (s *Snapshot) Points(series uint32) []Point { return normalise(decodeRun(nil, s.runs[series])) }
