package history

import (
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/futago/futago/internal/limits/share"
	"github.com/futago/futago/internal/metric/exposition"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

const (
	batchSamples = 20_000
	// maxAhead is how far a sample's time may be in the future.
	maxAhead = 10 * time.Minute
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

// fingerprint stands for an identity, in a fraction of its memory. Collisions of 128 bits with
// secret seeds can be ignored.
type fingerprint [2]uint64

// appender turns samples into log entries. After an error it must be replaced.
type appender struct {
	*sequence[appended]
	counter *prometheus.CounterVec
	seeds   [2]maphash.Seed
	scratch []byte
	values  []float64
	spare   []timeseries.Sample // the memory of the last batch
	// census is loaded with the first sample of each day.
	census *census
	today  int64
	lost   *lostSamples
	// reported has the sorted series of each source's last set.
	reported map[string][]uint32
	// inherited stands in for reported until a target's first scrape.
	inherited *inheritance
}

func newAppender(ctx context.Context, l sampleLog, counter *prometheus.CounterVec) (*appender, error) {
	s, err := openSequence(ctx, l, classAppended, "samples")
	return &appender{
		sequence: s, counter: counter, seeds: [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()}, reported: map[string][]uint32{},
		lost: &lostSamples{},
	}, err
}

// fingerprint hashes an identity whose Key continues with more. A labelled series stays the same
// whichever source reports it.
func (a *appender) fingerprint(of *samples.Identity, more []byte) fingerprint {
	b, monitor := a.scratch[:0], of.Monitor
	if of.Labelled() {
		monitor = ""
	}
	for _, text := range [...]string{string(of.Node), monitor, of.Type, of.Metric} {
		b = append(append(b, text...), 0xff)
	}
	a.scratch = append(append(b, of.Key...), more...)
	return fingerprint{maphash.Bytes(a.seeds[0], a.scratch), maphash.Bytes(a.seeds[1], a.scratch)}
}

func (a *appender) load(ctx context.Context, today int64) error {
	if a.census != nil && a.today == today {
		return nil
	}
	c := newCensus()
	a.census, a.today = c, today
	first := a.inherited == nil
	if first {
		a.inherited = newInheritance()
		defer a.inherited.finish()
	}
	released, err1 := readReleasedSeries(ctx, a.log.Records)
	err2 := a.log.Series(ctx, samples.Filter{}, func(s samples.Series) error {
		f, h := a.fingerprint(&s.Identity, nil), holderOf(&s.Identity)
		c.stored.Add(h, 1)
		if s.Day < today-1 {
			c.ended = append(c.ended, uint32(f[0]))
			return nil
		}
		if released.has(s.ID) {
			c.ended = append(c.ended, uint32(f[0]))
			c.uncounted.set(s.ID, true)
		} else {
			c.activate(f, s.ID, h, int32(s.Day*minutesPerDay))
		}
		if first {
			a.inherited.add(&s)
		}
		return nil
	})
	slices.Sort(c.ended)
	c.uncounted.replace(released)
	return errors.Join(err1, err2)
}

// draft is the next entry.
type draft struct {
	*appender
	now            time.Time
	oldest, newest int64
	minute         int32
	// refused are the holders that get no further series, which would be costly to find out for each.
	refused map[share.Holder]bool
	// overloaded says that the head has no space.
	overloaded bool

	change   samples.Change
	bytes    int // of its series
	batch    []timeseries.Sample
	outcomes map[string]int
	// oldestResult is the time of the oldest sample that says whether a check was up, or 0.
	oldestResult int64
}

func (a *appender) begin(ctx context.Context, now time.Time) (*draft, error) {
	limits, err1 := a.log.limits(ctx)
	head, _, err2 := a.log.State(ctx)
	err3 := a.load(ctx, now.UnixMilli()/timeseries.Day)
	a.census.setLimit(limits.MaxSeries)
	return &draft{
		appender: a, batch: a.spare, now: now, oldest: now.UnixMilli() - limits.Days*timeseries.Day, newest: now.Add(maxAhead).UnixMilli(), minute: int32(now.UnixMilli() / minute),
		overloaded: fill(&head) > maxHeadFill || head.Longest > maxHeadRun, outcomes: map[string]int{}, refused: map[share.Holder]bool{},
	}, errors.Join(err1, err2, err3)
}

func (d *draft) full() bool {
	return len(d.batch) >= batchSamples || len(d.change.Series) >= samples.MaxRows || d.bytes >= entrySeriesBytes
}

// seriesKey is an identity whose Key continues with more, which saves a string for each sample.
type seriesKey struct {
	samples.Identity
	more []byte
	// labels and scraped say how an earlier release may have stored a labelled series with a source.
	labels  exposition.Labels
	scraped bool
}

// resolve returns the ID of a series, or 0 if it is over the limit.
func (d *draft) resolve(ctx context.Context, key seriesKey) (_ uint32, err error) {
	c, f := d.census, d.fingerprint(&key.Identity, key.more)
	s, active := c.active[f]
	getsSource := active && key.Monitor != "" && c.holders[s.holder].Source == ""
	if active && s.day() >= d.today && !getsSource {
		if s.minute < d.minute {
			s.minute = d.minute
			c.active[f] = s
		}
		return s.id, nil
	}
	of, h := key.Identity, holderOf(&key.Identity)
	of.Key += string(key.more)
	if !active {
		s.id, err = d.admit(ctx, f, of, key)
		if s.id == 0 {
			return 0, err
		}
	}
	c.activate(f, s.id, h, d.minute)
	name := timeseries.Name(of)
	d.change.Series = append(d.change.Series, samples.Series{ID: s.id, Identity: of, Name: name, Day: d.today})
	d.bytes += len(of.Key) + 2*len(name) + len(of.Node) + len(of.Monitor)
	return s.id, nil
}

// admit returns the ID for a series that is not active, or 0 if it is over the limit.
func (d *draft) admit(ctx context.Context, f fingerprint, of samples.Identity, key seriesKey) (id uint32, err error) {
	c, h, forms := d.census, holderOf(&of), []samples.Identity{of}
	if of.Labelled() && of.Monitor != "" {
		forms = append(forms, sourcelessForms(of, key.labels, key.scraped)...)
	}
	for _, form := range forms[1:] {
		old := d.fingerprint(&form, nil)
		if s, active := c.active[old]; active && c.holders[s.holder].Source == "" {
			c.release(old)
			return s.id, nil
		}
	}
	if d.refused[h] || !c.makeSpace(h, d.minute) {
		d.refused[h] = true
		return 0, nil
	}
	for _, form := range forms {
		if !c.mayBeStored(d.fingerprint(&form, nil)) {
			continue
		}
		if id, err = d.log.Find(ctx, timeseries.Name(of), form); id != 0 || err != nil {
			return id, err
		}
	}
	if h != verdicts && !c.stored.Accepts(h, 1) {
		c.crowded, d.refused[h] = true, true
		return 0, nil
	}
	c.stored.Add(h, 1)
	d.doc.Series++
	return d.doc.Series, nil
}

// add returns the series of a sample if it is stored, and its outcome.
func (d *draft) add(ctx context.Context, key seriesKey, p timeseries.Point) (id uint32, outcome string, err error) {
	switch {
	case d.overloaded:
		outcome = overloaded
	case p.T < d.oldest || p.T > d.newest:
		outcome = outOfRange
	default:
		id, err = d.resolve(ctx, key)
		if id != 0 {
			d.batch = append(d.batch, timeseries.Sample{Series: id, Point: p})
			if key.Type == monitoring.UpType {
				d.oldestResult = min(cmp.Or(d.oldestResult, p.T), p.T)
			}
			return id, stored, nil
		}
		outcome = overLimit
	}
	if outcome != outOfRange {
		d.lost.add(timeseries.Name(key.Identity), key.Node, d.now)
	}
	d.outcomes[outcome]++
	return 0, outcome, err
}

// commit writes the entry, and starts the next.
func (d *draft) commit(ctx context.Context) error {
	d.outcomes[stored] += len(d.batch)
	var with record.Batch
	if err := errors.Join(d.census.uncounted.save(&with), d.lost.save(&with, d.now)); err != nil {
		return err
	}
	if d.oldestResult != 0 {
		if err := report.NoteResults(ctx, d.log.Records, &with, time.UnixMilli(d.oldestResult), d.now); err != nil {
			return err
		}
		d.oldestResult = 0
	}
	if len(d.batch) > 0 {
		d.doc.Batch++
		d.change.Batch = samples.Batch{Number: d.doc.Batch, Data: timeseries.CompressBatch(d.batch)}
	}
	if len(d.batch)+len(with.Writes) > 0 {
		if err := d.write(ctx, d.change, with.Writes...); err != nil {
			return err
		}
	}
	for outcome, count := range d.outcomes {
		d.counter.WithLabelValues(outcome).Add(float64(max(count, 0)))
	}
	clear(d.outcomes)
	d.change, d.bytes, d.batch = samples.Change{}, 0, d.batch[:0]
	d.spare = d.batch
	return nil
}

// append writes one entry, and returns how many samples from the start of the list it has handled.
func (a *appender) append(ctx context.Context, list []monitoring.Sample, now time.Time) (n int, _ error) {
	d, err := a.begin(ctx, now)
	for ; err == nil && n < len(list) && !d.full(); n++ {
		err = d.addPlain(ctx, &list[n])
	}
	if err != nil {
		return 0, err
	}
	return n, d.commit(ctx)
}

// addPlain adds a sample that is not part of a set.
func (d *draft) addPlain(ctx context.Context, s *monitoring.Sample) error {
	of := samples.Identity{Node: s.Node, Monitor: s.Monitor, Type: s.Type, Metric: s.Metric, Key: s.Key}
	_, _, err := d.add(ctx, seriesKey{Identity: of}, timeseries.Point{T: s.At.UnixMilli(), V: s.Value.Value})
	return err
}
