package history

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/replica/samples"
	"github.com/futago/futago/internal/resource/retention"
)

// expire deletes sealed batches, and at most a few blocks, so that a corrected policy applies soon.
func (w *compaction) expire(ctx context.Context, limits retention.MetricLimits) error {
	backlog, err := w.dropBatches(ctx, limits.MaxMiB<<20/2)
	for i := 0; err == nil && i < summaryBlocks; i++ {
		head, blocks, failure := w.log.State(ctx)
		b, found := expiredBlock(blocks, limits, backlog, w.Env.Expiry().UnixMilli())
		switch {
		case failure != nil:
			return failure
		case !found:
			return w.pruneSeries(ctx, head, blocks)
		case b.Ready && !b.Summary && b.Through > w.doc.Summarised && !w.Recorder.paused.Load():
			err = w.summarise(ctx, 1)
		default:
			err = w.expireBlock(ctx, b, limits)
		}
	}
	return err
}

// dropBatches keeps batches for destinations that lag, within a quota. It returns the bytes that are left.
func (w *compaction) dropBatches(ctx context.Context, quota int64) (int64, error) {
	for {
		backlog, err1 := w.log.Backlog(ctx)
		through, err2 := w.Forwarded(ctx, w.log.Records)
		if excess := backlog.Bytes - quota; excess > 0 {
			through = max(through, backlog.First+(backlog.Last-backlog.First)*uint64(excess)/uint64(backlog.Bytes))
		}
		through = min(through, w.doc.Sealed)
		if err := errors.Join(err1, err2); err != nil || backlog.First == 0 || backlog.First > through {
			return backlog.Bytes, err
		}
		if err := w.write(ctx, samples.Change{DropBatches: through}); err != nil {
			return 0, err
		}
	}
}

// expiredBlock picks the next block to delete. Over the size limit, summaries keep a quarter of it.
func expiredBlock(blocks []samples.Block, limits retention.MetricLimits, backlog, now int64) (samples.Block, bool) {
	var raw, summaries int64
	for _, b := range blocks {
		if b.Summary {
			summaries += b.Bytes
		} else {
			raw += b.Bytes
		}
		if !b.Ready || tooOld(b, limits, now) {
			return b, true
		}
	}
	limit := limits.MaxMiB << 20
	summary := summaries > limit/4 || raw == 0
	if i := slices.IndexFunc(blocks, func(b samples.Block) bool { return b.Summary == summary }); i >= 0 && raw+summaries+backlog > limit {
		return blocks[i], true
	}
	return samples.Block{}, false
}

func tooOld(b samples.Block, limits retention.MetricLimits, now int64) bool {
	days := limits.Days
	if b.Summary {
		days = max(limits.SummaryDays, days)
	}
	return b.Last < now-days*timeseries.Day
}

// expireBlock moves the horizon past a block, and deletes it. One that is not ready has nothing that readers see.
func (w *compaction) expireBlock(ctx context.Context, b samples.Block, limits retention.MetricLimits) error {
	d := retention.Deletion{History: retention.Samples, Through: time.UnixMilli(b.Last), BySize: !tooOld(b, limits, w.Env.Expiry().UnixMilli())}
	if b.Summary {
		d.History = retention.Summaries
	}
	if b.Ready {
		if err := w.log.announce(ctx, d); err != nil {
			return err
		}
	}
	return w.dropBlock(ctx, b)
}

func (w *compaction) dropBlock(ctx context.Context, b samples.Block) error {
	b.Ready = false
	for {
		if err := w.write(ctx, samples.Change{Block: b, DropBlock: b.ID}); err != nil {
			return err
		}
		_, blocks, err := w.log.State(ctx)
		if err != nil || !slices.Contains(blocks, b) {
			return err
		}
	}
}

// pruneSeries deletes the series that ended before the oldest stored sample.
func (w *compaction) pruneSeries(ctx context.Context, head timeseries.Head, blocks []samples.Block) error {
	oldest := w.Env.Expiry().UnixMilli()
	if head.Samples > 0 {
		oldest = min(oldest, head.First)
	}
	for _, b := range blocks {
		oldest = min(oldest, b.First)
	}
	before := oldest/timeseries.Day - 1
	if before == w.prunedDay {
		return nil
	}
	var ended []uint32
	err := w.log.Series(ctx, samples.Filter{}, func(s samples.Series) error {
		if s.Day < before {
			ended = append(ended, s.ID)
		}
		return nil
	})
	for part := range slices.Chunk(ended, samples.MaxRows) {
		if err == nil {
			err = w.write(ctx, samples.Change{DropSeries: part, DropBefore: before})
		}
	}
	w.prunedDay = before
	return err
}
