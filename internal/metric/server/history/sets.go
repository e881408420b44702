package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/klauspost/compress/s2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/memlimit"
	"github.com/futago/futago/internal/limits/share"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	// setOverhead is the memory of a queued set without its samples.
	setOverhead = 512
	// maxSetStall is how long sets are accepted while nothing is committed.
	maxSetStall = time.Minute
)

// maxSetBytes bounds the queue of sets. It holds some minutes of scrapes of a million series,
// which arrive while their series are created.
func maxSetBytes() int64 { return min(160<<20, memlimit.Capacity()/8) }

func sizeOf(s *monitoring.SeriesSet) int64 { return int64(cap(s.Series)) + setOverhead }

// AddSeries queues a set of labelled samples, compressed. It never blocks.
func (r *Recorder) AddSeries(s monitoring.SeriesSet) error {
	queued := s
	queued.Series = slices.Clone(s2.EncodeBetter(nil, s.Series))
	outcome := r.enqueue(queued)
	if outcome == stored {
		return nil
	}
	count, now := 0, r.env.Now()
	_ = s.Series.Each(func(sample *exposition.Sample) error { // the rest of damaged samples cannot be counted
		count++
		r.lost.add(sample.Name, s.Node, now)
		return nil
	})
	r.counter.WithLabelValues(outcome).Add(float64(count))
	return losses{outcome: count}.err()
}

func (r *Recorder) enqueue(s monitoring.SeriesSet) (outcome string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	holder, size := share.Holder{Source: s.Owner}, sizeOf(&s)
	switch {
	case r.paused.Load():
		return withoutSpace
	case r.setBytes.Total() == 0 && r.added == r.handled:
		r.progressAt = time.Now()
	case !r.setBytes.Accepts(holder, size) || time.Since(r.progressAt) > maxSetStall:
		return overloaded
	}
	r.setBytes.Add(holder, size)
	r.sharing.urgent = r.sharing.urgent || s.Urgent
	r.sets, r.setsAdded = append(r.sets, s), r.setsAdded+1
	return stored
}

// WriteSeries returns once a set is committed, or with the reason why some of it is not.
func (r *Recorder) WriteSeries(ctx context.Context, s monitoring.SeriesSet) error {
	done := make(chan error, 1)
	s.Done = func(dropped error) { done <- dropped }
	if err := r.AddSeries(s); err != nil {
		return err
	}
	r.notify()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	case <-r.ended:
	}
	return futago.Errorf(futago.CodeUnavailable, "the samples may not have been committed").WithAction("retry")
}

// flushSets commits queued sets for about flushInterval, so that a backlog delays no other
// sample. After an error they stay queued; readers ignore duplicates. The first entry begins with
// the plain samples, which require a queued set.
func (r *Recorder) flushSets(ctx context.Context, a *appender, plain []monitoring.Sample) error {
	r.mu.Lock()
	list := r.sets
	r.mu.Unlock()
	for start := time.Now(); len(list) > 0; plain = nil {
		if len(plain) == 0 && time.Since(start) > flushInterval {
			r.notify()
			break
		}
		results, err := a.appendSets(ctx, list, r.env.Now(), plain...)
		if err != nil {
			r.mu.Lock()
			r.backlog.insert(0, plain)
			r.mu.Unlock()
			return err
		}
		for i, dropped := range results {
			if list[i].Done != nil {
				list[i].Done(dropped)
			}
		}
		r.mu.Lock()
		for i := range results {
			r.setBytes.Remove(share.Holder{Source: list[i].Owner}, sizeOf(&list[i]))
		}
		clear(r.sets[:len(results)])
		r.sets, list = r.sets[len(results):], list[len(results):]
		r.handled += uint64(len(plain))
		close(r.progress)
		r.setsHandled, r.progress, r.progressAt = r.setsHandled+uint64(len(results)), make(chan struct{}), time.Now()
		r.mu.Unlock()
	}
	return nil
}

// appendSets commits whole queued sets from the start of the list, and returns what each of them lost.
func (a *appender) appendSets(ctx context.Context, list []monitoring.SeriesSet, now time.Time, plain ...monitoring.Sample) (dropped []error, _ error) {
	d, err := a.begin(ctx, now)
	for i := 0; err == nil && i < len(plain); i++ {
		err = d.addPlain(ctx, &plain[i])
	}
	for first, size := a.step, 0; err == nil && len(dropped) < len(list); {
		w := setWriter{draft: d, set: &list[len(dropped)], lost: losses{}}
		if len(dropped) > 0 && (a.step != first || len(d.batch)+size > batchSamples || len(d.change.Series) > samples.MaxRows/2) {
			break // it would probably not fit, and leave a small entry for its rest
		}
		var series []byte
		if series, err = s2.Decode(nil, w.set.Series); err == nil {
			err = w.write(ctx, series)
		}
		dropped, size = append(dropped, w.lost.err()), len(w.series)
	}
	if err != nil {
		return nil, err
	}
	return dropped, d.commit(ctx)
}

// setWriter adds one set to entries.
type setWriter struct {
	*draft
	set    *monitoring.SeriesSet
	series []uint32 // that have a sample at the set's time
	lost   losses
	count  int
	key    []byte
	// The last labels node and instance whose node was looked up.
	lookedUp [2]string
	node     futago.FacilityID
}

var errTooMany = errors.New("too many samples")

func (w *setWriter) write(ctx context.Context, series exposition.Packed) error {
	if err := w.addScrape(ctx, series); err != nil || w.set.Source == "" {
		return err
	}
	before, found := w.reported[w.set.Source], len(w.series)
	slices.Sort(w.series)
	w.series = slices.Compact(w.series)
	if len(w.series) < found {
		n := found - len(w.series)
		w.lost[duplicate], w.outcomes[duplicate], w.outcomes[stored] = n, w.outcomes[duplicate]+n, w.outcomes[stored]-n
	}
	w.count = 0
	if w.set.Report != nil {
		if err := w.addAll(ctx, w.set.Report(len(missing(w.series, before)))); err != nil {
			return err
		}
		slices.Sort(w.series)
	}
	at := w.set.At.UnixMilli()
	if w.overloaded || at < w.oldest || at > w.newest { // nothing was stored, so nothing has vanished
		return nil
	}
	ended := missing(before, w.series)
	if before == nil && w.set.Target != nil {
		ended, _ = w.droppedInFailover(ctx) // without markers they end after 5 minutes
	}
	for _, id := range ended {
		w.batch = append(w.batch, timeseries.Sample{Series: id, T: at, V: exposition.Stale()})
		if err := w.makeSpace(ctx); err != nil {
			return err
		}
	}
	if len(w.series) == 0 {
		delete(w.reported, w.set.Source)
	} else if !slices.Equal(before, w.series) {
		w.reported[w.set.Source] = slices.Clone(w.series)
	}
	return nil
}

func (w *setWriter) makeSpace(ctx context.Context) error {
	if !w.full() {
		return nil
	}
	return w.commit(ctx)
}

// missing returns the elements of one sorted list that another lacks.
func missing(list, other []uint32) (absent []uint32) {
	for _, id := range list {
		for len(other) > 0 && other[0] < id {
			other = other[1:]
		}
		if len(other) == 0 || other[0] != id {
			absent = append(absent, id)
		}
	}
	return absent
}

func (w *setWriter) addAll(ctx context.Context, p exposition.Packed) error {
	err := p.Each(func(s *exposition.Sample) error { return w.addSample(ctx, s) })
	if errors.Is(err, exposition.ErrDamaged) || errors.Is(err, errTooMany) {
		w.lost[unreadable]++
		return nil
	}
	return err
}

func (w *setWriter) addSample(ctx context.Context, s *exposition.Sample) error {
	w.count++
	if w.count > exposition.MaxSamples {
		return errTooMany
	}
	s.Labels = s.Labels.Merge(w.set.Target, w.set.Honor)
	s.Labels = s.Labels.Without("")
	w.key = s.Labels.Append(w.key[:0])
	key := seriesKey{Node: w.nodeOf(s.Labels), Monitor: w.set.Owner, Metric: s.Name, more: w.key, labels: s.Labels, scraped: w.set.Report != nil}
	if !s.Timed {
		s.Time = w.set.At.UnixMilli()
	}
	switch id, outcome, err := w.add(ctx, key, timeseries.Point{T: s.Time, V: s.Value}); {
	case err != nil:
		return err
	case outcome != stored:
		w.lost[outcome]++
	case !s.Timed: // as in Prometheus, a series with its own times is never marked stale
		w.series = append(w.series, id)
	}
	return w.makeSpace(ctx)
}

func (w *setWriter) nodeOf(labels exposition.Labels) futago.FacilityID {
	if w.set.Node != "" || w.set.NodeOf == nil {
		return w.set.Node
	}
	named := [2]string{labels.Get(exposition.Node), labels.Get(exposition.Instance)}
	if named != w.lookedUp {
		w.lookedUp, w.node = named, w.set.NodeOf(labels)
	}
	return w.node
}

// losses counts the dropped samples of a set by outcome.
type losses map[string]int

// unreadable is a loss that cannot be counted.
const unreadable = "unreadable"

var lossReasons = map[string]string{
	overLimit:    "their source has its share of metrics.max_series in the retention policy",
	outOfRange:   "their time is before the retention period or more than 10 minutes ahead",
	overloaded:   "the metric history is overloaded",
	withoutSpace: "the disk is nearly full",
	duplicate:    "their series occur twice",
}

// lossReasonsOfOne has those that differ for a single sample.
var lossReasonsOfOne = map[string]string{
	overLimit:  "its source has its share of metrics.max_series in the retention policy",
	outOfRange: "its time is before the retention period or more than 10 minutes ahead",
	duplicate:  "its series occurs twice",
}

// err is nil if nothing was lost. Its code says whether a retry can help.
func (l losses) err() error {
	var parts []string
	code := futago.CodeInvalid
	for _, outcome := range slices.Sorted(maps.Keys(l)) {
		switch outcome {
		case unreadable:
			parts = append(parts, fmt.Sprintf("samples were dropped because they are damaged or more than %d", exposition.MaxSamples))
			continue
		case overloaded:
			code = futago.CodeUnavailable
		case withoutSpace:
			code = futago.CodeStorageFull
		}
		if l[outcome] == 1 {
			parts = append(parts, "1 sample was dropped because "+cmp.Or(lossReasonsOfOne[outcome], lossReasons[outcome]))
			continue
		}
		parts = append(parts, fmt.Sprintf("%d samples were dropped because %s", l[outcome], lossReasons[outcome]))
	}
	if parts == nil {
		return nil
	}
	return futago.Errorf(code, "%s", strings.Join(parts, "; "))
}
