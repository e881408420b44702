package timeseries

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/cpuqueue"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

// maxPoints bounds the samples of one series that a query holds in memory.
const maxPoints = 3_000_000

// Progress says how far batches and blocks have been rewritten. Every change of a block writes it.
type Progress struct {
	// Sealed is the last batch that is in a block, and Summarised the last in a summary.
	Sealed     uint64    `json:"sealed"`
	Summarised uint64    `json:"summarised"`
	SealedAt   time.Time `json:"sealed_at"`
	LastBlock  uint32    `json:"last_block"`
	// DefaultMiB is the size limit unless the retention policy sets one.
	DefaultMiB int64 `json:"default_mib"`
}

// The stored Progress, whose name is also that of its sequence.
const (
	Progresses   record.Class[Progress] = "sample progress"
	ProgressName string                 = "sample blocks"
)

// DB reads the metric history of one replica. It is safe for concurrent use.
type DB struct {
	samples.Reader
	Records record.Reader
	memory  func(bytes int)
	index   *labelIndex
	parsed  parsedSeries

	lock      *semaphore.Weighted // guards the rest
	head      Head
	blocks    []samples.Block
	step      uint64 // of the sequence, when blocks was read
	refreshed uint64 // the store's count of changes, when head was read

	selections selections
}

// NewDB returns a reader that loads recent samples into memory when they are first needed.
// It reports the size of those to memory.
func NewDB(r samples.Reader, records record.Reader, memory func(bytes int)) *DB {
	return &DB{Reader: r, Records: records, memory: memory, index: newLabelIndex(), lock: semaphore.NewWeighted(1), head: Head{series: map[uint32]*run{}}}
}

// refresh reads the batches before the blocks. A batch that is sealed meanwhile is then
// found twice, and never missed.
func (db *DB) refresh(ctx context.Context) error {
	progress, _, err := Progresses.Get(ctx, db.Records, ProgressName)
	if err != nil {
		return err
	}
	h := &db.head
	if h.After != progress.Sealed {
		*h = Head{After: progress.Sealed, Through: progress.Sealed, series: map[uint32]*run{}}
	}
	const page = 1 << 20
	var list []Sample
	for size := page; size >= page; {
		batches, err := db.Batches(ctx, h.Through, page)
		if err != nil {
			return err
		}
		size = 0
		for _, b := range batches {
			if list, err = DecodeBatch(list[:0], b.Data); err != nil {
				return err
			}
			for _, s := range list {
				h.add(s)
			}
			h.Through, size = b.Number, size+len(b.Data)
		}
	}
	db.memory(h.Bytes)
	at, _, err := record.Positions.Get(ctx, db.Records, ProgressName)
	if err != nil || at.Step == db.step {
		return err
	}
	blocks, err := db.Blocks(ctx)
	if err == nil {
		db.blocks, db.step = blocks, at.Step
	}
	return err
}

func (db *DB) refreshIfChanged(ctx context.Context) error {
	changes := db.Changes().All
	if changes == db.refreshed {
		return nil
	}
	err := db.refresh(ctx)
	if err == nil {
		db.refreshed = changes
	}
	return err
}

// current calls f with the committed state locked.
func (db *DB) current(ctx context.Context, f func()) error {
	if err := db.lock.Acquire(ctx, 1); err != nil {
		return err
	}
	defer db.lock.Release(1)
	err := db.refreshIfChanged(cpuqueue.MarkReader(ctx, false)) // the leader's tasks may wait for the lock
	if err == nil {
		f()
	}
	return err
}

// State returns the head's figures and the blocks, which the caller must not change.
func (db *DB) State(ctx context.Context) (h Head, blocks []samples.Block, err error) {
	db.index.follow(ctx, db.Reader) // the leader asks before each entry of samples
	err = db.current(ctx, func() { h, blocks = db.head, db.blocks })
	return h, blocks, err
}

func (db *DB) snapshot(series []uint32) Snapshot {
	s := Snapshot{db.head, make(map[uint32]encoded, len(series))}
	for _, id := range series {
		if r := db.head.series[id]; r != nil {
			s.runs[id] = r.encoded
		}
	}
	return s
}

// Snapshot returns the whole head.
func (db *DB) Snapshot(ctx context.Context) (s Snapshot, err error) {
	err = db.current(ctx, func() { s = db.snapshot(slices.Collect(maps.Keys(db.head.series))) })
	return s, err
}

// view reads some series within a time range, both ends included.
type view struct {
	db       samples.Reader
	from, to int64
	head     Snapshot
	blocks   []samples.Block // all, also outside the range
	// raw and summaries are the blocks that overlap the range; recent are the raw ones
	// that are in no summary yet.
	raw, recent, summaries []uint32
	// expired says that only summaries are left of the start of the range.
	expired bool
	ahead   readAhead
}

func (db *DB) view(ctx context.Context, series []samples.Series, from, to int64) (*view, error) {
	ids := make([]uint32, len(series))
	for i := range series {
		ids[i] = series[i].ID
	}
	return db.viewOf(ctx, ids, from, to)
}

func (db *DB) viewOf(ctx context.Context, ids []uint32, from, to int64) (*view, error) {
	v := &view{db: db, from: from, to: to, ahead: readAhead{order: ids}}
	if err := db.current(ctx, func() { v.head, v.blocks = db.snapshot(ids), db.blocks }); err != nil {
		return nil, err
	}
	var summarised uint64
	firstSample := int64(math.MaxInt64)
	for _, b := range v.blocks {
		switch {
		case b.Ready && b.Summary:
			summarised = b.Through
		case b.Ready:
			firstSample = min(firstSample, b.First)
		}
	}
	for _, b := range v.blocks {
		switch {
		case !b.Ready || b.Last < from || Floor(b.First, Hour) > to:
		case b.Summary:
			v.summaries, v.expired = append(v.summaries, b.ID), v.expired || max(b.First, from) < firstSample
		case b.Through > summarised:
			v.raw, v.recent = append(v.raw, b.ID), append(v.recent, b.ID)
		default:
			v.raw = append(v.raw, b.ID)
		}
	}
	return v, nil
}

// Points returns the samples of a series in some blocks, sorted by time.
func (db *DB) Points(ctx context.Context, blocks []uint32, series uint32, limit int) ([]Point, error) {
	return appendPoints(ctx, db, nil, blocks, series, limit)
}

func appendPoints(ctx context.Context, db samples.Reader, points []Point, blocks []uint32, series uint32, limit int) ([]Point, error) {
	err := db.Chunks(ctx, blocks, series, func(data []byte) (err error) {
		points, err = decodeChunk(points, data)
		if len(points) > limit {
			return errTooManyPoints(limit)
		}
		return err
	})
	return normalise(points), err
}

// read returns the samples of a series in some blocks and the head. It reuses the memory of a list.
func (v *view) read(ctx context.Context, points []Point, blocks []uint32, series uint32) (_ []Point, err error) {
	points = points[:0]
	if len(blocks) > 0 {
		points, err = appendPoints(ctx, v.db, points, blocks, series, maxPoints)
	}
	return normalise(decodeRun(points, v.head.runs[series])), err
}

func errTooManyPoints(limit int) error {
	return futago.Errorf(futago.CodeInvalid, "a series has more than %d samples in this range; shorten it or select hourly summaries", limit)
}

func (v *view) points(ctx context.Context, series uint32) ([]Point, error) {
	return v.pointsInto(ctx, nil, series)
}

// pointsInto returns the samples of a series in the view's range. It reuses the memory of a list.
func (v *view) pointsInto(ctx context.Context, points []Point, series uint32) ([]Point, error) {
	points = points[:0]
	err := v.eachChunk(ctx, series, func(data []byte) (err error) {
		points, err = decodeRange(points, data, v.from, v.to)
		if len(points) > maxPoints {
			return errTooManyPoints(maxPoints)
		}
		return err
	})
	if v.head.First <= v.to && v.head.Last >= v.from {
		points = decodeRunRange(points, v.head.runs[series], v.from, v.to)
	}
	return normalise(points), err
}

// hours returns the stored summaries, and summarises the samples that are in none yet.
func (v *view) hours(ctx context.Context, series uint32) ([]Summary, error) {
	points, err := v.read(ctx, nil, v.recent, series)
	if err != nil {
		return nil, err
	}
	return v.hoursWith(ctx, series, points)
}

// hoursWith is hours for a caller that has read the recent samples.
func (v *view) hoursWith(ctx context.Context, series uint32, points []Point) ([]Summary, error) {
	recent := Summarise(points, Hour)
	list := make([]Summary, 0, 26*len(v.summaries)+len(recent))
	err := v.db.Chunks(ctx, v.summaries, series, func(data []byte) (err error) {
		list, err = decodeSummaries(list, data)
		return err
	})
	return slices.DeleteFunc(regroup(append(list, recent...), Hour), func(s Summary) bool { return s.T < v.from || s.T > v.to }), err
}

// LastPoints returns the last sample of each series that has one in the 5 minutes up to a time.
func (db *DB) LastPoints(ctx context.Context, series []samples.Series, at int64) (map[uint32]Point, error) {
	v, err := db.view(ctx, series, at-Hour/12, at)
	if err != nil {
		return nil, err
	}
	last := map[uint32]Point{}
	for i := range series {
		points, err := v.points(ctx, series[i].ID)
		if err != nil {
			return nil, err
		}
		if len(points) > 0 {
			last[series[i].ID] = points[len(points)-1]
		}
	}
	return last, nil
}
