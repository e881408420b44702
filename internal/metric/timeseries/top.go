package timeseries

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/replica/samples"
)

// Latest is a series with its newest sample.
type Latest struct {
	*samples.Series
	Point
}

// Ranked returns the series that have a sample in a range, the highest latest value first. It
// looks back 25 hours at most, which covers the longest interval of a monitor.
func (s Source) Ranked(ctx context.Context, series []samples.Series, from, to time.Time) (list []Latest, _ error) {
	list = make([]Latest, 0, len(series))
	for _, back := range []int64{Hour / 6, Day + Hour} {
		v, err := s.DB.view(ctx, series, max(from.UnixMilli(), to.UnixMilli()-back), to.UnixMilli())
		if err != nil {
			return nil, err
		}
		var rest []samples.Series
		for i, one := range series {
			points, err := v.points(ctx, one.ID)
			if err != nil {
				return nil, err
			}
			if len(points) == 0 {
				rest = append(rest, one)
			} else if last := points[len(points)-1]; !math.IsNaN(last.V) && !math.IsInf(last.V, 0) {
				list = append(list, Latest{&series[i], last})
			}
		}
		series = rest
	}
	slices.SortFunc(list, func(a, b Latest) int {
		if a.V != b.V {
			return cmp.Compare(b.V, a.V)
		}
		return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.ID, b.ID))
	})
	return list, nil
}
