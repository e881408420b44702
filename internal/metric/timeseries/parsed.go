package timeseries

import (
	"context"
	"slices"
	"strings"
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
	// byFilter has all rows of a filter. Newer series may follow them.
	byFilter map[samples.Filter][]*labelledSeries
	bytes    int
}

// expire forgets everything after a change, and when it is full. The caller holds mu.
func (p *parsedSeries) expire(version uint64) {
	if version > p.version || p.bytes > maxParsedBytes || p.byID == nil {
		p.version = max(version, p.version)
		p.byID, p.byFilter, p.bytes = map[uint32]*labelledSeries{}, map[samples.Filter][]*labelledSeries{}, 0
	}
}

func (p *parsedSeries) matching(version uint64, f samples.Filter) []*labelledSeries {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expire(version)
	return p.byFilter[f]
}

// keepMatching stores a filter's rows, unless they would displace others. Queries in turn would then keep nothing.
func (p *parsedSeries) keepMatching(version uint64, f samples.Filter, list []*labelledSeries, addedBytes int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, text := range []*string{&f.Name, &f.Monitor, &f.Label, &f.NodeOrLabel} {
		*text = strings.Clone(*text) // it may be part of a long query
		addedBytes += len(*text)
	}
	if version == p.version && p.bytes+addedBytes <= maxParsedBytes {
		p.byFilter[f] = list
		p.bytes += addedBytes
	}
}

// find returns the series that are kept, and the IDs of the others.
func (p *parsedSeries) find(version uint64, ids []uint32) (found []*labelledSeries, missing []uint32) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expire(version)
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

// eachByFilter visits the series of a filter. For one that was used lately, it reads only the series that are new since.
func (db *DB) eachByFilter(ctx context.Context, f samples.Filter, visit visitor) error {
	version := db.Changes().Series
	list, rest := slices.Clip(db.parsed.matching(version, f)), f
	for _, s := range list {
		rest.After = max(rest.After, s.ID)
		if err := visit(s.Series, s.labels); err != nil {
			return err
		}
	}
	added := 0 // bytes
	err := db.Series(ctx, rest, parsing(func(s samples.Series, own labels.Labels) error {
		added += 2 * rowBytes(&s)
		if added <= maxParsedBytes {
			list = append(list, &labelledSeries{s, own})
		}
		return visit(s, own)
	}))
	if err == nil && added > 0 {
		db.parsed.keepMatching(version, f, list, added)
	}
	return err
}
