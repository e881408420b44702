package history

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/samples"
	"github.com/futago/futago/internal/timeseries"
)

const (
	batchSamples = 20_000
	// maxAhead is how far a sample's time may be in the future.
	maxAhead = 10 * time.Minute
	// inactiveFactor times the series limit bounds all series, with those that have ended.
	inactiveFactor = 5
	// These stop a head that the compactor cannot keep up with, so that it fits in memory
	// and each of its chunks in a log entry.
	maxHeadSamples = 2 * sealSamples
	maxHeadRun     = 10 * sealRun
)

// appended is written with each batch.
type appended struct {
	Batch  uint64 `json:"batch"`
	Series uint32 `json:"series"`
	// Event is the last one that was searched for custom traps.
	Event uint64 `json:"event"`
}

const classAppended record.Class[appended] = "sample cursor"

type activeSeries struct {
	id  uint32
	day int32
}

// appender turns samples into log entries. After an error it must be replaced.
type appender struct {
	*sequence[appended]
	counter *prometheus.CounterVec
	// active are the series with samples today or yesterday. They are loaded with the first sample.
	active map[samples.Identity]activeSeries
	total  int64
	today  int64
	// refused names a series that was over the limit.
	refused string
}

func newAppender(ctx context.Context, l sampleLog, counter *prometheus.CounterVec) (*appender, error) {
	s, err := openSequence(ctx, l, classAppended, "samples")
	return &appender{sequence: s, counter: counter}, err
}

func (a *appender) load(ctx context.Context, today int64) error {
	if a.active != nil && a.today == today {
		return nil
	}
	a.active, a.total, a.today = map[samples.Identity]activeSeries{}, 0, today
	return a.log.Series(ctx, samples.Filter{}, func(s samples.Series) error {
		if a.total++; s.Day >= today-1 {
			a.active[s.Identity] = activeSeries{s.ID, int32(s.Day)}
		}
		return nil
	})
}

// resolve returns the ID of a series, or 0 if it is over the limit.
func (a *appender) resolve(ctx context.Context, of samples.Identity, limit int64, c *samples.Change) (_ uint32, err error) {
	s, found := a.active[of]
	switch {
	case found && int64(s.day) >= a.today:
		return s.id, nil
	case !found && int64(len(a.active)) >= limit:
		return 0, nil
	}
	name := timeseries.Name(of)
	if !found {
		if s.id, err = a.log.Find(ctx, name, of); err != nil || s.id == 0 && a.total >= inactiveFactor*limit {
			return 0, err
		}
	}
	if s.id == 0 {
		a.doc.Series++
		s.id, a.total = a.doc.Series, a.total+1
	}
	a.active[of] = activeSeries{s.id, int32(a.today)}
	c.Series = append(c.Series, samples.Series{ID: s.id, Identity: of, Name: name, Day: a.today})
	return s.id, nil
}

// append writes one entry, and returns how many samples from the start of the list it has handled.
func (a *appender) append(ctx context.Context, list []monitoring.Sample, now time.Time) (n int, err error) {
	limits, err1 := a.log.limits(ctx)
	head, _, err2 := a.log.State(ctx)
	if err := errors.Join(err1, err2, a.load(ctx, now.UnixMilli()/timeseries.Day)); err != nil {
		return 0, err
	}
	if head.Samples > maxHeadSamples || head.Longest > maxHeadRun {
		a.counter.WithLabelValues(overloaded).Add(float64(len(list)))
		return len(list), nil
	}
	var c samples.Change
	batch, outcomes := make([]timeseries.Sample, 0, min(len(list), batchSamples)), map[string]int{}
	oldest, newest := now.UnixMilli()-limits.Days*timeseries.Day, now.Add(maxAhead).UnixMilli()
	for ; n < min(len(list), batchSamples) && len(c.Series) < samples.MaxRows; n++ {
		s := &list[n]
		at := s.At.UnixMilli()
		if at < oldest || at > newest {
			outcomes[outOfRange]++
			continue
		}
		of := samples.Identity{Node: s.Node, Monitor: s.Monitor, Type: s.Type, Metric: s.Metric, Key: s.Key}
		switch id, err := a.resolve(ctx, of, limits.MaxSeries, &c); {
		case err != nil:
			return 0, err
		case id != 0:
			batch = append(batch, timeseries.Sample{Series: id, Point: timeseries.Point{T: at, V: s.Value.Value}})
		default:
			if outcomes[overLimit]++; a.refused == "" {
				a.refused = fmt.Sprintf("%s of %s on %s", timeseries.Name(of), s.Monitor, s.Node)
			}
		}
	}
	if outcomes[stored] = len(batch); len(batch) > 0 {
		a.doc.Batch++
		c.Batch = samples.Batch{Number: a.doc.Batch, Data: timeseries.EncodeBatch(batch)}
		if err := a.write(ctx, c); err != nil {
			return 0, err
		}
	}
	for outcome, count := range outcomes {
		a.counter.WithLabelValues(outcome).Add(float64(count))
	}
	return n, nil
}
