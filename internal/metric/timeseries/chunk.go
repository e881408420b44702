package timeseries

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"

	"github.com/prometheus/prometheus/tsdb/chunkenc"
)

// A stored chunk is a list of parts: a number of decimals, a length and a Prometheus XOR
// chunk. Values are multiplied to whole numbers where that is exact, because the binary
// form of decimal fractions takes three times the space.
const (
	partPoints  = 480
	maxDecimals = 6
)

func decimals(points []Point) int {
	for n := range maxDecimals + 1 {
		inexact := func(p Point) bool {
			_, exact := scaled(p.V, math.Pow10(n))
			return !exact && !math.IsNaN(p.V)
		}
		if !slices.ContainsFunc(points, inexact) {
			return n
		}
	}
	return 0
}

// EncodeChunk encodes points that are sorted by time.
func EncodeChunk(points []Point) (b []byte) {
	for part := range slices.Chunk(points, partPoints) {
		n, c := decimals(part), chunkenc.NewXORChunk()
		a, _ := c.Appender() // an empty chunk has nothing to decode
		for _, p := range part {
			if n > 0 && !math.IsNaN(p.V) { // arithmetic would destroy a stale marker
				p.V = math.Round(p.V * math.Pow10(n))
			}
			a.Append(0, p.T, p.V)
		}
		b = append(binary.AppendVarint(binary.AppendVarint(b, int64(n)), int64(len(c.Bytes()))), c.Bytes()...)
	}
	return b
}

func decodeChunk(points []Point, data []byte) ([]Point, error) {
	return decodeRange(points, data, math.MinInt64, math.MaxInt64)
}

// startsBy reports whether a list of parts has a first sample that is not after a time.
func startsBy(parts []byte, t int64) bool {
	d := decoder{rest: parts}
	d.varint()
	part := d.take(d.varint())
	if len(part) <= 2 {
		return false
	}
	first, n := binary.Varint(part[2:]) // after the number of samples
	return n > 0 && first <= t
}

// decodeRange appends the points of a time range, both ends included.
func decodeRange(points []Point, data []byte, from, to int64) ([]Point, error) {
	var c chunkenc.XORChunk
	var it chunkenc.Iterator
	for d := (decoder{rest: data}); len(d.rest) > 0; {
		n := d.varint()
		part := d.take(d.varint())
		if len(part) < 2 || n < 0 || n > maxDecimals {
			return nil, errMalformed
		}
		if startsBy(d.rest, from) {
			continue
		}
		c.Reset(part)
		factor := math.Pow10(int(n))
		for it = c.Iterator(it); it.Next() != chunkenc.ValNone; {
			t, v := it.At()
			if t > to {
				return points, nil
			}
			if t < from {
				continue
			}
			if n > 0 && !math.IsNaN(v) {
				v /= factor
			}
			points = append(points, Point{t, v})
		}
		if it.Err() != nil {
			return nil, errMalformed
		}
	}
	return points, nil
}

// normalise sorts points by time. Of two with the same time, the earlier in the list stays.
func normalise(points []Point) []Point {
	rising := 1
	for rising < len(points) && points[rising-1].T < points[rising].T {
		rising++
	}
	if rising >= len(points) {
		return points
	}
	slices.SortStableFunc(points, func(a, b Point) int { return cmp.Compare(a.T, b.T) })
	return slices.CompactFunc(points, func(a, b Point) bool { return a.T == b.T })
}
