package history

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	batchSamples = 20_000
	// maxAhead is how far a sample's time may be in the future.
	maxAhead = 10 * time.Minute
	// inactiveFactor times the series limit bounds all series, with those that have ended.
	inactiveFactor = 5
	// These stop a head that the compactor cannot keep up with, so that it fits in memory
	// and each of its chunks in a log entry.
	maxHeadFill = 2
	maxHeadRun  = 10 * sealRun
	// entrySeriesBytes of names and labels end an entry.
	entrySeriesBytes = 512 << 10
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

// fingerprint stands for an identity, in a fraction of its memory. Collisions of 128 bits with
// secret seeds can be ignored.
type fingerprint [2]uint64

// appender turns samples into log entries. After an error it must be replaced.
type appender struct {
	*sequence[appended]
	counter *prometheus.CounterVec
	seeds   [2]maphash.Seed
	scratch []byte
	// active are the series with samples today or yesterday. They are loaded with the first sample.
	active map[fingerprint]activeSeries
	// ended has the sorted starts of the other fingerprints, so that a new series rarely costs a query.
	ended []uint32
	total int64
	today int64
	// refused names a series that was over the limit.
	refused string
	// reported has the sorted series of each source's last set.
	reported map[string][]uint32
	// inherited stands in for reported until a target's first scrape.
	inherited *inheritance
}

func newAppender(ctx context.Context, l sampleLog, counter *prometheus.CounterVec) (*appender, error) {
	s, err := openSequence(ctx, l, classAppended, "samples")
	return &appender{sequence: s, counter: counter, seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}, reported: map[string][]uint32{}}, err
}

// fingerprint hashes an identity whose Key continues with more.
func (a *appender) fingerprint(of *samples.Identity, more []byte) fingerprint {
	b := a.scratch[:0]
	for _, text := range [...]string{string(of.Node), of.Monitor, of.Type, of.Metric} {
		b = append(append(b, text...), 0xff)
	}
	a.scratch = append(append(b, of.Key...), more...)
	return fingerprint{maphash.Bytes(a.seeds[0], a.scratch), maphash.Bytes(a.seeds[1], a.scratch)}
}

func (a *appender) load(ctx context.Context, today int64) error {
	if a.active != nil && a.today == today {
		return nil
	}
	a.active, a.ended, a.total, a.today = map[fingerprint]activeSeries{}, nil, 0, today
	first := a.inherited == nil
	if first {
		a.inherited = newInheritance()
		defer a.inherited.finish()
	}
	err := a.log.Series(ctx, samples.Filter{}, func(s samples.Series) error {
		f := a.fingerprint(&s.Identity, nil)
		a.total++
		if s.Day >= today-1 {
			a.active[f] = activeSeries{s.ID, int32(s.Day)}
			if first {
				a.inherited.add(&s)
			}
		} else {
			a.ended = append(a.ended, uint32(f[0]))
		}
		return nil
	})
	slices.Sort(a.ended)
	return err
}

// draft is the next entry.
type draft struct {
	*appender
	limit, oldest, newest int64
	// overloaded says that the head has no space.
	overloaded bool

	change   samples.Change
	bytes    int // of its series
	batch    []timeseries.Sample
	outcomes map[string]int
}

func (a *appender) begin(ctx context.Context, now time.Time) (*draft, error) {
	limits, err1 := a.log.limits(ctx)
	head, _, err2 := a.log.State(ctx)
	return &draft{
		appender: a, limit: limits.MaxSeries, oldest: now.UnixMilli() - limits.Days*timeseries.Day, newest: now.Add(maxAhead).UnixMilli(),
		overloaded: fill(&head) > maxHeadFill || head.Longest > maxHeadRun, outcomes: map[string]int{},
	}, errors.Join(err1, err2, a.load(ctx, now.UnixMilli()/timeseries.Day))
}

func (d *draft) full() bool {
	return len(d.batch) >= batchSamples || len(d.change.Series) >= samples.MaxRows || d.bytes >= entrySeriesBytes
}

// resolve returns the ID of a series whose Key continues with more, or 0 if it is over the limit.
func (d *draft) resolve(ctx context.Context, of samples.Identity, more []byte) (_ uint32, err error) {
	f := d.fingerprint(&of, more)
	s, found := d.active[f]
	switch {
	case found && int64(s.day) >= d.today:
		return s.id, nil
	case !found && int64(len(d.active)) >= d.limit:
		return 0, nil
	}
	of.Key += string(more)
	name := timeseries.Name(of)
	if _, ended := slices.BinarySearch(d.ended, uint32(f[0])); !found && ended {
		if s.id, err = d.log.Find(ctx, name, of); err != nil {
			return 0, err
		}
	}
	if s.id == 0 && d.total >= inactiveFactor*d.limit {
		return 0, nil
	} else if s.id == 0 {
		d.doc.Series++
		s.id, d.total = d.doc.Series, d.total+1
	}
	d.active[f] = activeSeries{s.id, int32(d.today)}
	d.change.Series, d.bytes = append(d.change.Series, samples.Series{ID: s.id, Identity: of, Name: name, Day: d.today}), d.bytes+len(of.Key)+2*len(name)+len(of.Node)
	return s.id, nil
}

// add returns the series of a sample if it is stored, and its outcome.
func (d *draft) add(ctx context.Context, of samples.Identity, more []byte, p timeseries.Point) (id uint32, outcome string, err error) {
	switch {
	case d.overloaded:
		outcome = overloaded
	case p.T < d.oldest || p.T > d.newest:
		outcome = outOfRange
	default:
		id, err = d.resolve(ctx, of, more)
		if id != 0 {
			d.batch = append(d.batch, timeseries.Sample{Series: id, Point: p})
			return id, stored, nil
		}
		outcome = overLimit
		if d.refused == "" {
			d.refused = describe(of)
		}
	}
	d.outcomes[outcome]++
	return 0, outcome, err
}

func describe(of samples.Identity) string {
	text := fmt.Sprintf("%.200s", timeseries.Name(of))
	if of.Monitor != "" {
		text += " of " + of.Monitor
	}
	if of.Node != "" {
		text += " on " + string(of.Node)
	}
	return text
}

// commit writes the entry, and starts the next.
func (d *draft) commit(ctx context.Context) error {
	d.outcomes[stored] += len(d.batch)
	if len(d.batch) > 0 {
		d.doc.Batch++
		d.change.Batch = samples.Batch{Number: d.doc.Batch, Data: timeseries.EncodeBatch(d.batch)}
		if err := d.write(ctx, d.change); err != nil {
			return err
		}
	}
	for outcome, count := range d.outcomes {
		d.counter.WithLabelValues(outcome).Add(float64(max(count, 0)))
	}
	clear(d.outcomes)
	d.change, d.bytes, d.batch = samples.Change{}, 0, d.batch[:0]
	return nil
}

// append writes one entry, and returns how many samples from the start of the list it has handled.
func (a *appender) append(ctx context.Context, list []monitoring.Sample, now time.Time) (n int, _ error) {
	d, err := a.begin(ctx, now)
	for ; err == nil && n < len(list) && !d.full(); n++ {
		s := &list[n]
		of := samples.Identity{Node: s.Node, Monitor: s.Monitor, Type: s.Type, Metric: s.Metric, Key: s.Key}
		_, _, err = d.add(ctx, of, nil, timeseries.Point{T: s.At.UnixMilli(), V: s.Value.Value})
	}
	if err != nil {
		return 0, err
	}
	return n, d.commit(ctx)
}
