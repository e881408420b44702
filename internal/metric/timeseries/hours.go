package timeseries

import (
	"context"
	"errors"
	"slices"

	"github.com/futago/futago/internal/replica/samples"
)

// Hourly reads long periods cheaply: first as hourly summaries, then the samples of chosen hours.
type Hourly struct {
	v, before *view
	last      *recentPoints
}

// recentPoints are the samples of one series that are in no summary yet.
type recentPoints struct {
	series uint32
	points []Point
}

// Hourly prepares to read some series in the hours that overlap a range of milliseconds.
func (s Source) Hourly(ctx context.Context, series []samples.Series, from, to int64) (Hourly, error) {
	v, err := s.DB.view(ctx, series, Floor(from, Hour), Floor(to, Hour)+Hour-1)
	if err != nil {
		return Hourly{}, err
	}
	before, err := s.DB.view(ctx, nil, 0, v.from-1)
	return Hourly{v, before, new(recentPoints)}, err
}

// InOrder announces that the series, which were given by rising ID, are read in that order.
func (h Hourly) InOrder() {
	h.v.db = &batchedReader{Reader: h.v.db, series: h.v.ahead.order}
}

// Hours returns the summaries of the hours that have samples, in order.
func (h Hourly) Hours(ctx context.Context, series uint32) ([]Summary, error) {
	points, err := h.v.read(ctx, h.last.points, h.v.recent, series)
	if err != nil {
		return nil, err
	}
	*h.last = recentPoints{series, points}
	return h.v.hoursWith(ctx, series, points)
}

// Points returns at least the remaining samples of some hours, given by their sorted starts.
// They are valid until the next call of Hours.
func (h Hourly) Points(ctx context.Context, series uint32, hours []int64) ([]Point, error) {
	var blocks []uint32
	for _, b := range h.v.blocks {
		if i, _ := slices.BinarySearch(hours, Floor(b.First, Hour)); b.Ready && !b.Summary && i < len(hours) && hours[i] <= b.Last {
			blocks = append(blocks, b.ID)
		}
	}
	summarised := func(block uint32) bool { return !slices.Contains(h.v.recent, block) }
	if h.last.series == series && !slices.ContainsFunc(blocks, summarised) {
		return h.last.points, nil
	}
	return h.v.read(ctx, nil, blocks, series)
}

var errFound = errors.New("found")

// Earlier reports whether a series has a sample from before the hours.
func (h Hourly) Earlier(ctx context.Context, series uint32) (bool, error) {
	v := h.v
	early := func(p Point) bool { return p.T < v.from }
	if v.head.First < v.from && slices.ContainsFunc(decodeRun(nil, v.head.runs[series]), early) {
		return true, nil
	}
	err := v.db.Chunks(ctx, h.before.summaries, series, func(data []byte) error {
		list, err := decodeSummaries(nil, data)
		if len(list) > 0 && list[0].T < v.from {
			return errFound
		}
		return err
	})
	if errors.Is(err, errFound) {
		return true, nil
	} else if err != nil {
		return false, err
	}
	points, err := appendPoints(ctx, v.db, nil, h.before.recent, series, maxPoints)
	return slices.ContainsFunc(points, early), err
}
