package timeseries

import (
	"context"
	"time"

	"github.com/futago/futago/internal/replica/samples"
)

// LastSampled returns the time of the last sample of some series, up to a time. It is zero if none is stored.
func (db *DB) LastSampled(ctx context.Context, f samples.Filter, until time.Time) (last time.Time, _ error) {
	var series []samples.Series
	err := db.Series(ctx, f, func(s samples.Series) error {
		series = append(series, s)
		return nil
	})
	if err != nil {
		return last, err
	}
	for _, s := range series {
		v, err := db.view(ctx, []samples.Series{s}, (s.Day-1)*Day, until.UnixMilli())
		if err != nil {
			return last, err
		}
		points, err := v.points(ctx, s.ID)
		if err != nil {
			return last, err
		}
		if len(points) > 0 && points[len(points)-1].T > last.UnixMilli() {
			last = time.UnixMilli(points[len(points)-1].T)
		}
	}
	return last, nil
}
