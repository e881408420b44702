package history

import (
	"context"
	"hash/maphash"
	"slices"
	"strconv"

	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
)

// maxLayoutSeries bounds the IDs in [layouts].
const maxLayoutSeries = 2_000_000

// layouts has the series of recent scrapes, so that a scrape with the same names and labels needs
// no lookup for each sample. The census drops them when a series stops counting. They last for one
// minute, because that is how exactly it knows the last sample of each series.
type layouts struct {
	minute int32
	series map[fingerprint][]uint32
	count  int
}

// addScrape is [setWriter.addAll] for the first samples of a set.
func (w *setWriter) addScrape(ctx context.Context, p exposition.Packed) error {
	key, repeatable := w.layoutOf(p)
	if !repeatable {
		return w.addAll(ctx, p)
	}
	l := &w.census.layouts
	if l.minute != w.minute || l.series == nil {
		*l = layouts{minute: w.minute, series: map[fingerprint][]uint32{}}
	}
	known, found := l.series[key]
	if found {
		return w.addValues(ctx, known)
	}
	err := w.addAll(ctx, p)
	allActive := err == nil && len(w.lost) == 0 && l.series != nil
	if allActive && l.count < maxLayoutSeries {
		l.series[key] = slices.Clone(w.series)
		l.count += len(w.series)
	}
	return err
}

// layoutOf hashes all that decides on the series of a scrape, and leaves its values in w.values.
func (w *setWriter) layoutOf(p exposition.Packed) (_ fingerprint, repeatable bool) {
	s := w.set
	at := s.At.UnixMilli()
	stores := !w.overloaded && at >= w.oldest && at <= w.newest
	if !stores || s.Report == nil || s.NodeOf != nil {
		return fingerprint{}, false
	}
	b := strconv.AppendQuote(w.scratch[:0], s.Owner)
	b = strconv.AppendQuote(b, string(s.Node))
	b = strconv.AppendBool(s.Target.Append(b), s.Honor)
	w.scratch, w.values, repeatable = p.Split(b, w.values[:0])
	return fingerprint{maphash.Bytes(w.seeds[0], w.scratch), maphash.Bytes(w.seeds[1], w.scratch)}, repeatable
}

func (w *setWriter) addValues(ctx context.Context, series []uint32) error {
	w.series = append(w.series, series...)
	at := w.set.At.UnixMilli()
	for i, id := range series {
		w.batch = append(w.batch, timeseries.Sample{Series: id, T: at, V: w.values[i]})
		if err := w.makeSpace(ctx); err != nil {
			return err
		}
	}
	return nil
}
