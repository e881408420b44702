package timeseries

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/replica/samples"
)

const (
	// A smaller selection is cheap to read again.
	minSelected = 500
	// maxSelected bounds all selections to about 20 MB.
	maxSelected = 100_000
)

// selections keeps the series of the filters that reports and rankings repeat.
type selections struct {
	version seriesVersion
	lists   map[samples.Filter][]samples.Series
	size    int
}

// seriesVersion changes when a series gets its first sample since the last block, and with
// each change of the blocks. So a cached Day is at most one block behind.
type seriesVersion struct {
	step, sealed uint64
	inHead       int
}

// cachedSeries is Series for a filter that is likely to be repeated.
func (db *DB) cachedSeries(ctx context.Context, f samples.Filter, visit func(samples.Series) error) error {
	var list []samples.Series
	var version seriesVersion
	err := db.current(ctx, func() {
		version = (seriesVersion{db.step, db.head.After, db.head.count})
		if version != db.selections.version {
			db.selections = selections{version: version}
		}
		list = db.selections.lists[f]
	})
	for i := 0; err == nil && i < len(list); i++ {
		err = visit(list[i])
	}
	if err != nil || list != nil {
		return err
	}
	err = db.Series(ctx, f, func(s samples.Series) error {
		if len(list) <= maxSelected {
			list = appendDoubling(list, s)
		}
		return visit(s)
	})
	if err != nil || len(list) < minSelected || len(list) > maxSelected {
		return err
	}
	return db.current(ctx, func() { db.selections.add(version, f, slices.Clone(list)) })
}

func (c *selections) add(version seriesVersion, f samples.Filter, list []samples.Series) {
	if version != c.version {
		return
	}
	if c.lists == nil || c.size+len(list) > maxSelected {
		c.lists, c.size = map[samples.Filter][]samples.Series{}, 0
	}
	c.lists[f], c.size = list, c.size+len(list)
}

// appendDoubling copies less than append, which grows a long list in small steps.
func appendDoubling(list []samples.Series, s samples.Series) []samples.Series {
	if len(list) == cap(list) {
		list = slices.Grow(list, len(list))
	}
	return append(list, s)
}
