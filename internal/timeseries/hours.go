package timeseries

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/samples"
)

// Hourly reads long periods cheaply: first as hourly summaries, then the samples of chosen hours.
type Hourly struct{ v *view }

// Hourly prepares to read some series in the hours that overlap a range of milliseconds.
func (s Source) Hourly(ctx context.Context, series []samples.Series, from, to int64) (Hourly, error) {
	v, err := s.DB.view(ctx, series, Floor(from, Hour), Floor(to, Hour)+Hour-1)
	return Hourly{v}, err
}

// Hours returns the summaries of the hours that have samples, in order.
func (h Hourly) Hours(ctx context.Context, series uint32) ([]Summary, error) {
	return h.v.hours(ctx, series)
}

// Points returns at least the remaining samples of some hours, given by their sorted starts.
func (h Hourly) Points(ctx context.Context, series uint32, hours []int64) ([]Point, error) {
	var blocks []uint32
	for _, b := range h.v.blocks {
		if i, _ := slices.BinarySearch(hours, Floor(b.First, Hour)); b.Ready && !b.Summary && i < len(hours) && hours[i] <= b.Last {
			blocks = append(blocks, b.ID)
		}
	}
	return h.v.read(ctx, blocks, series)
}
