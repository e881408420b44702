package timeseries

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/samples"
)

// graphPoints is about how many periods a graph has.
const graphPoints = 720

// SeriesOf returns the series of a node, except labelled ones, that had samples since about a time, by monitor, metric and key.
func (s Source) SeriesOf(ctx context.Context, node futago.FacilityID, since time.Time) (list []samples.Series, err error) {
	if !s.sees(node) {
		return nil, nil
	}
	err = s.DB.Series(ctx, samples.Filter{Node: node, Own: true, Since: since.UnixMilli()/Day - 1}, func(series samples.Series) error {
		list = append(list, series)
		if len(list) > maxQuerySeries {
			return ErrTooManySeries
		}
		return nil
	})
	slices.SortFunc(list, func(a, b samples.Series) int {
		return cmp.Or(cmp.Compare(a.Monitor, b.Monitor), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Metric, b.Metric), cmp.Compare(a.Key, b.Key))
	})
	return list, err
}

// Graph summarises series over periods of equal length, in milliseconds. It reads hourly
// summaries if the periods are long enough or the samples have expired.
func (s Source) Graph(ctx context.Context, series []samples.Series, from, to time.Time) (lines [][]Summary, period int64, err error) {
	v, err := s.DB.view(ctx, series, from.UnixMilli(), to.UnixMilli())
	if err != nil {
		return nil, 0, err
	}
	period = max((v.to-v.from)/graphPoints/1000, 1) * 1000
	hourly := v.expired || period >= Hour/2
	if hourly {
		period, v.from = Floor(period+Hour-1, Hour), Floor(v.from, Hour)
	}
	lines = make([][]Summary, len(series))
	for i := 0; i < len(series) && err == nil; i++ {
		if hourly {
			lines[i], err = v.hours(ctx, series[i].ID)
			lines[i] = regroup(lines[i], period)
		} else {
			var points []Point
			points, err = v.points(ctx, series[i].ID)
			lines[i] = Summarise(points, period)
		}
	}
	return lines, period, err
}
