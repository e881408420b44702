package timeseries

import (
	"slices"

	"github.com/prometheus/prometheus/tsdb/chunkenc"

	"github.com/futago/futago/internal/futago"
)

// iterator reads the points of one series, or reports why it has none.
type iterator struct {
	chunkenc.Iterator // has no histograms
	points            []Point
	at                int
	err               error
}

func (it *iterator) Next() chunkenc.ValueType {
	it.at++
	if it.at >= len(it.points) {
		return chunkenc.ValNone
	}
	return chunkenc.ValFloat
}

func (it *iterator) At() (int64, float64) { return it.points[it.at].T, it.points[it.at].V }
func (it *iterator) AtT() int64           { return it.points[it.at].T }
func (it *iterator) AtST() int64          { return 0 }
func (it *iterator) Err() error           { return it.err }

// milliseconds keeps go vet from expecting the Seek of package io.
type milliseconds = int64

func (it *iterator) Seek(t milliseconds) chunkenc.ValueType {
	for it.at = max(it.at, 0); it.at < len(it.points); it.at++ {
		if it.points[it.at].T >= t {
			return chunkenc.ValFloat
		}
	}
	return chunkenc.ValNone
}

// scratchOf returns the memory of an iterator that the engine has handed back.
func scratchOf(done chunkenc.Iterator) []Point {
	previous, reuses := done.(*iterator)
	if !reuses {
		return nil
	}
	return previous.points
}

// open bounds functions such as timestamp, which open all their series at once.
// The engine otherwise hands back the previous iterator.
func (q *querier) open(points []Point, err error, done chunkenc.Iterator) *iterator {
	q.held -= len(scratchOf(done))
	if err == nil && q.held+len(points) > maxPoints {
		err = futago.Errorf(futago.CodeInvalid, "the query reads more than %d samples at once", maxPoints)
	}
	if err == nil {
		q.held, q.read = q.held+len(points), q.read+len(points)
		err = q.reserve()
	}
	switch {
	case err != nil:
		points = nil
	case done == nil: // only its length is reserved
		points = slices.Clone(points)
	}
	return &iterator{Iterator: chunkenc.NewNopIterator(), points: points, at: -1, err: err}
}
