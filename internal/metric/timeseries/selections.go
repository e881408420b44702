package timeseries

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	// A smaller selection is cheap to read again.
	minSelected = 500
	// maxSelectedBytes bounds all selections.
	maxSelectedBytes = 24 << 20
)

// selections keeps the series of the filters that reports and rankings repeat.
type selections struct {
	version seriesVersion
	lists   map[samples.Filter][]samples.Series
	size    int
}

// seriesVersion changes when a series gets its first sample since the last block, and with
// each change of the blocks or deletion. So a cached Day is at most one block behind.
type seriesVersion struct {
	step, sealed, deletions uint64
	inHead                  int
}

// cachedSeries is Series for a filter that is likely to be repeated.
func (db *DB) cachedSeries(ctx context.Context, f samples.Filter, visit func(samples.Series) error) error {
	var list []samples.Series
	var version seriesVersion
	deletions, _, err := record.Positions.Get(ctx, db.Records, samples.Deletions)
	if err != nil {
		return err
	}
	err = db.current(ctx, func() {
		version = (seriesVersion{db.step, db.head.After, deletions.Step, db.head.count})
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
	size := 0
	err = db.Series(ctx, f, func(s samples.Series) error {
		size += rowBytes(&s)
		if size <= maxSelectedBytes {
			list = appendDoubling(list, s)
		}
		return visit(s)
	})
	if err != nil || len(list) < minSelected || size > maxSelectedBytes {
		return err
	}
	return db.current(ctx, func() { db.selections.add(version, f, slices.Clone(list), size) })
}

func (c *selections) add(version seriesVersion, f samples.Filter, list []samples.Series, size int) {
	if version != c.version {
		return
	}
	if c.lists == nil || c.size+size > maxSelectedBytes {
		c.lists, c.size = map[samples.Filter][]samples.Series{}, 0
	}
	c.lists[f], c.size = list, c.size+size
}

// appendDoubling copies less than append, which grows a long list in small steps.
func appendDoubling(list []samples.Series, s samples.Series) []samples.Series {
	if len(list) == cap(list) {
		list = slices.Grow(list, len(list))
	}
	return append(list, s)
}

// rowBytes is the memory of a series in a list.
func rowBytes(s *samples.Series) int {
	return 144 + len(s.Node) + len(s.Monitor) + len(s.Type) + len(s.Metric) + len(s.Key) + len(s.Name)
}
