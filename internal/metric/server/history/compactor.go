package history

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/task"
)

const (
	compactInterval = time.Second
	expiryInterval  = 10 * time.Second

	// The head becomes a block at the first of these limits.
	sealAge     = 2 * time.Hour
	sealSamples = 12_000_000
	sealRun     = 20_000 // samples of one series
	// A head of many series grows beyond sealSamples, because short chunks compress badly: until
	// the average series has chunkSamples, or their memory reaches sealBytes.
	chunkSamples = 120
	sealBytes    = 192 << 20
	// summaryBlocks blocks become one summary.
	summaryBlocks = 12

	// entryBytes of chunks end an entry.
	entryBytes = 256 << 10
	// What SQLite stores besides a chunk, and estimates for the batches of the head.
	chunkOverhead = 18
	batchOverhead = 24
	sampleBytes   = 8

	minDefaultMiB = 16
)

// fill is the size of the head, relative to that at which it becomes a block.
func fill(h *timeseries.Head) float64 {
	n := float64(h.Samples)
	return min(n/sealSamples, max(n/float64(chunkSamples*max(h.SeriesCount(), 1)), float64(h.SampleBytes())/sealBytes))
}

// Compactor is the leader task that writes blocks and deletes old ones.
type Compactor struct {
	Env task.Env
	// Free returns the free bytes of the data disk.
	Free func() (uint64, error)
	// Recorder says whether the disks are too full to write blocks.
	Recorder *Recorder
	// Forwarded returns the last batch that all destinations have received.
	Forwarded func(context.Context, record.Reader) (uint64, error)
}

// Run works until ctx is done.
func (c Compactor) Run(ctx context.Context) {
	c.Env.Loop(ctx, "metric compaction", func(ctx context.Context, r *task.Replica) error {
		if err := r.Raft.VerifyRead(ctx); err != nil {
			return err
		}
		w, err := c.on(ctx, logOf(c.Env, r))
		for err == nil && ctx.Err() == nil {
			err = w.step(ctx)
			select {
			case <-time.After(task.Beat(compactInterval)):
			case <-r.Closed:
				return err
			case <-ctx.Done():
			}
		}
		return err
	})
}

// compaction is a Compactor on one replica. After an error it must be replaced.
type compaction struct {
	Compactor
	*sequence[timeseries.Progress]
	expiredAt time.Time
	prunedDay int64
}

func (c Compactor) on(ctx context.Context, l sampleLog) (*compaction, error) {
	s, err := openSequence(ctx, l, timeseries.Progresses, timeseries.ProgressName)
	return &compaction{Compactor: c, sequence: s}, err
}

func (w *compaction) step(ctx context.Context) error {
	head, _, err1 := w.log.State(ctx)
	limits, err2 := w.log.limits(ctx)
	if err := errors.Join(err1, err2); err != nil || head.Through == 0 {
		return err
	}
	now := w.Env.Now()
	if w.doc.DefaultMiB == 0 {
		free, err := w.Free()
		if err != nil {
			return err
		}
		w.doc.DefaultMiB, w.doc.SealedAt = max(int64(free>>20)/10, minDefaultMiB), now.UTC()
		return w.write(ctx, samples.Change{})
	}
	limits.MaxMiB = cmp.Or(limits.MaxMiB, w.doc.DefaultMiB)
	size := int64(head.Samples)*sampleBytes + int64(head.Through-head.After)*batchOverhead
	due := fill(&head) >= 1 || head.Longest >= sealRun || size > limits.MaxMiB<<20/4 || now.Sub(w.doc.SealedAt).Abs() >= sealAge
	if due && head.Samples > 0 && !w.Recorder.paused.Load() {
		if err := w.seal(ctx); err != nil {
			return err
		}
		if err := w.summarise(ctx, summaryBlocks); err != nil {
			return err
		}
	} else if now.Sub(w.expiredAt).Abs() < expiryInterval {
		return nil
	}
	w.expiredAt = now
	return w.expire(ctx, limits)
}

// writeBlock takes several entries. The last makes the block visible, together with what done records.
func (w *compaction) writeBlock(ctx context.Context, b samples.Block, series []uint32, encode func(uint32) ([]byte, error), done func()) error {
	w.doc.LastBlock++
	b.ID = w.doc.LastBlock
	var chunks []samples.Chunk
	size := 0
	for _, id := range series {
		data, err := encode(id)
		if err != nil {
			return err
		} else if len(data) == 0 {
			continue
		}
		if len(chunks) == samples.MaxRows || len(chunks) > 0 && size+len(data) > entryBytes {
			if err := w.write(ctx, samples.Change{Block: b, Chunks: chunks}); err != nil {
				return err
			}
			chunks, size = nil, 0
		}
		chunks, size, b.Bytes = append(chunks, samples.Chunk{Block: b.ID, Series: id, Data: data}), size+len(data), b.Bytes+int64(len(data))+chunkOverhead
	}
	done()
	b.Ready = true
	return w.write(ctx, samples.Change{Block: b, Chunks: chunks})
}

func (w *compaction) seal(ctx context.Context) error {
	head, err := w.log.Snapshot(ctx)
	if err != nil {
		return err
	}
	return w.writeBlock(ctx, samples.Block{First: head.First, Last: head.Last, Through: head.Through}, head.Series(),
		func(id uint32) ([]byte, error) { return timeseries.EncodeChunk(head.Points(id)), nil },
		func() { w.doc.Sealed, w.doc.SealedAt = head.Through, w.Env.Now().UTC() })
}

// summarise writes the next summary if at least so many blocks are in none.
func (w *compaction) summarise(ctx context.Context, least int) error {
	_, blocks, err := w.log.State(ctx)
	summary := samples.Block{Summary: true, First: math.MaxInt64, Last: math.MinInt64}
	var sources, series []uint32
	for _, b := range blocks {
		if b.Ready && !b.Summary && b.Through > w.doc.Summarised && len(sources) < summaryBlocks {
			sources, summary.First, summary.Last, summary.Through = append(sources, b.ID), min(summary.First, b.First), max(summary.Last, b.Last), b.Through
		}
	}
	if err != nil || len(sources) < least {
		return err
	}
	err = w.log.Series(ctx, samples.Filter{Since: summary.First/timeseries.Day - 1}, func(s samples.Series) error {
		series = append(series, s.ID)
		return nil
	})
	if err != nil {
		return err
	}
	slices.Sort(series)
	return w.writeBlock(ctx, summary, series, func(id uint32) ([]byte, error) {
		points, err := w.log.Points(ctx, sources, id, math.MaxInt)
		if len(points) == 0 {
			return nil, err
		}
		return timeseries.EncodeSummaries(points), err
	}, func() { w.doc.Summarised = summary.Through })
}
