package timeseries

import (
	"context"
	"slices"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/futago/futago/internal/replica/samples"
)

// window is the time in which a selected series must have a sample, both ends included.
// The row of a series has only the day on which its last sample arrived.
type window struct{ from, to int64 }

// eachSampled is [Source.each] for a selector with a window. It collects the IDs first, because
// a visitor of rows must not read the store.
func (s Source) eachSampled(ctx context.Context, sel selector, visit visitor) error {
	var ids []uint32
	err := s.DB.eachCandidate(ctx, sel, s.matching(ctx, sel, func(series samples.Series, _ labels.Labels) error {
		ids = append(ids, series.ID)
		return nil
	}))
	if err != nil {
		return err
	}
	return s.DB.eachInWindow(ctx, ids, sel, visit)
}

// eachInWindow visits those of some series that are within a selector's time.
func (db *DB) eachInWindow(ctx context.Context, ids []uint32, sel selector, visit visitor) error {
	if sel.window == nil {
		return db.eachByID(ctx, ids, sel.filter.Since, visit)
	}
	for part := range slices.Chunk(ids, parsedStep) {
		kept, err := db.sampled(ctx, part, *sel.window, sel.summary != "")
		if err != nil {
			return err
		}
		if err := db.eachByID(ctx, kept, sel.filter.Since, visit); err != nil {
			return err
		}
	}
	return nil
}

// sampled returns the series with a sample in a window. A summary counts where the samples have
// expired, and for a reader of hourly values.
func (db *DB) sampled(ctx context.Context, ids []uint32, w window, hourly bool) ([]uint32, error) {
	if hourly {
		w.to = Floor(w.to, Hour) + Hour - 1
	}
	v, err := db.viewOf(ctx, ids, w.from, w.to)
	if err != nil {
		return nil, err
	}
	search := sampleSearch{db: db}
	var points []Point
	for _, id := range ids {
		points = decodeRunRange(points[:0], v.head.runs[id], w.from, w.to)
		search.record(id, len(points) > 0)
	}
	err = search.in(ctx, v.raw, func(chunk []byte) (found bool, err error) {
		if startsBy(chunk, w.to) && !startsBy(chunk, w.from-1) {
			return true, nil
		}
		points, err = decodeRange(points[:0], chunk, w.from, w.to)
		return len(points) > 0, err
	})
	if err == nil && (hourly || v.expired) {
		overlaps := func(s Summary) bool { return s.T+Hour > w.from && s.T <= w.to }
		err = search.in(ctx, v.summaries, func(chunk []byte) (bool, error) {
			hours, err := decodeSummaries(nil, chunk)
			return slices.ContainsFunc(hours, overlaps), err
		})
	}
	return search.found, err
}

// sampleSearch looks for one sample of each series.
type sampleSearch struct {
	db             *DB
	found, missing []uint32
}

func (s *sampleSearch) record(id uint32, found bool) {
	if found {
		s.found = append(s.found, id)
	} else {
		s.missing = append(s.missing, id)
	}
}

// in tests the chunks of the missing series, the newest block first.
func (s *sampleSearch) in(ctx context.Context, blocks []uint32, test func(chunk []byte) (bool, error)) error {
	for _, block := range slices.Backward(blocks) {
		if len(s.missing) == 0 {
			break
		}
		asked, found := s.missing, map[uint32]bool{}
		err := s.db.ChunksOf(ctx, []uint32{block}, asked, func(id uint32, chunk []byte) (err error) {
			found[id], err = test(chunk)
			return err
		})
		if err != nil {
			return err
		}
		s.missing = nil
		for _, id := range asked {
			s.record(id, found[id])
		}
	}
	return nil
}
