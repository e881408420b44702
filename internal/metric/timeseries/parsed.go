package timeseries

import (
	"context"
	"slices"
	"sync"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago/internal/replica/samples"
)

const (
	// maxParsedBytes bounds the series that are kept, and maxParsedAtOnce the selection that adds to them.
	maxParsedBytes  = 12 << 20
	maxParsedAtOnce = 20_000
	parsedStep      = 1024
)

// visitor receives a series with its own labels.
type visitor = func(samples.Series, labels.Labels) error

// parsing returns a visitor of rows.
func parsing(visit visitor) func(samples.Series) error {
	return func(s samples.Series) error { return visit(s, labelsOf(&s)) }
}

type labelledSeries struct {
	samples.Series
	labels labels.Labels
}

// parsedSeries keeps the rows that queries have lately selected, until any stored series changes.
type parsedSeries struct {
	mu      sync.Mutex
	version uint64
	byID    map[uint32]*labelledSeries
	bytes   int
}

// find returns the series that are kept, and the IDs of the others.
func (p *parsedSeries) find(version uint64, ids []uint32) (found []*labelledSeries, missing []uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if version > p.version || p.bytes > maxParsedBytes {
		p.version = max(version, p.version)
		p.byID, p.bytes = map[uint32]*labelledSeries{}, 0
	}
	found = make([]*labelledSeries, 0, len(ids))
	for _, id := range ids {
		s := p.byID[id]
		if s == nil {
			missing = append(missing, id)
		} else {
			found = append(found, s)
		}
	}
	return found, missing
}

func (p *parsedSeries) keep(version uint64, s *labelledSeries) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if version == p.version && p.bytes <= maxParsedBytes {
		p.byID[s.ID] = s
		p.bytes += 2 * rowBytes(&s.Series)
	}
}

// eachByID visits those of some series that exist and have had a sample since a day, in no particular order.
func (db *DB) eachByID(ctx context.Context, ids []uint32, since int64, visit visitor) error {
	if len(ids) > maxParsedAtOnce {
		return db.SeriesByID(ctx, ids, since, parsing(visit))
	}
	for part := range slices.Chunk(ids, parsedStep) {
		version := db.Changes().Series
		found, missing := db.parsed.find(version, part)
		for _, s := range found {
			if s.Day < since {
				continue
			}
			if err := visit(s.Series, s.labels); err != nil {
				return err
			}
		}
		err := db.SeriesByID(ctx, missing, since, parsing(func(s samples.Series, own labels.Labels) error {
			db.parsed.keep(version, &labelledSeries{s, own})
			return visit(s, own)
		}))
		if err != nil {
			return err
		}
	}
	return nil
}
