package report

import (
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"math"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/metric/timeseries"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/samples"
)

// The leader stores each check's outcome day by day. Reports add up those rows, and read samples
// only for the last hours. So an edit of a calendar or a monitor changes no earlier day.
const (
	days record.Class[dayRow] = "availability day"
	// settlements and lateResults have one document each, named like the sequence of the rows.
	settlements  record.Class[settlement] = "availability progress"
	lateResults  record.Class[lateResult] = "late check results"
	daysSequence string                   = "availability"

	// shards divide a day's checks by node, so that one node's report reads little.
	shards = 32
	// settleDelay is the age at which an hour is stored. A result that is half as old may come too late for that.
	settleDelay = 20 * time.Minute
)

// settlement says how far the rows go.
type settlement struct {
	// FirstDay has the oldest rows.
	FirstDay int64 `json:"first_day"`
	// Through is the end of what is stored, in milliseconds.
	Through int64 `json:"through"`
	// Late is the last [lateResult] that Through takes into account.
	Late uint64 `json:"late"`
}

// lateResult is the oldest of the results that have arrived late, as from a relay that was cut off.
type lateResult struct {
	Number uint64 `json:"number"`
	At     int64  `json:"at"`
}

func shardOf(node futago.FacilityID) int { return int(crc32.ChecksumIEEE([]byte(node)) % shards) }

func dayName(shard int, day int64) string { return fmt.Sprintf("%02d/%06d", shard, max(day, 0)) }

// readSettlement leaves out the hours since a late result.
func readSettlement(ctx context.Context, r record.Reader) (settlement, error) {
	s, _, errSettled := settlements.Get(ctx, r, daysSequence)
	late, _, errLate := lateResults.Get(ctx, r, daysSequence)
	if late.Number > s.Late {
		s.Through = min(s.Through, timeseries.Floor(late.At, hour)-hour) // the result before it may now last longer
		s.Late = late.Number
	}
	return s, cmp.Or(errSettled, errLate)
}

// NoteResults adds a mark to the batch of some results, if the oldest of them belongs to an hour that may be stored.
func NoteResults(ctx context.Context, r record.Reader, b *record.Batch, oldest, now time.Time) error {
	if now.Sub(oldest) < settleDelay/2 {
		return nil
	}
	s, _, errSettled := settlements.Get(ctx, r, daysSequence)
	late, _, errLate := lateResults.Get(ctx, r, daysSequence)
	next := lateResult{Number: late.Number + 1, At: oldest.UnixMilli()}
	if late.Number > s.Late {
		next.At = min(next.At, late.At)
	}
	return cmp.Or(errSettled, errLate, lateResults.Put(b, daysSequence, next))
}

// readDays extends the outcomes of one shard's checks by a period.
func readDays(ctx context.Context, r record.Reader, shard int, checks map[uint32]*outcome, period span) error {
	const page = 100
	within := record.Range{After: dayName(shard, period.from/timeseries.Day-1), Before: dayName(shard, period.to/timeseries.Day+1), Limit: page}
	for more := period.from < period.to && len(checks) > 0; more; {
		rows, err := days.Scan(ctx, r, within)
		for i := 0; err == nil && i < len(rows); i++ {
			err = rows[i].extend(checks, period)
			within.After = dayName(shard, rows[i].Day)
		}
		if err != nil {
			return err
		}
		more = len(rows) == page
	}
	return nil
}

// Settle returns the batch that stores the next hours, of one day at most, and deletes the rows of
// a day whose samples have expired. It has no writes if nothing is due.
func Settle(ctx context.Context, source timeseries.Source, now time.Time) (record.Batch, error) {
	r := source.DB.Records
	b, errBegin := record.Begin(ctx, r, daysSequence)
	before, errRead := readSettlement(ctx, r)
	first, errSampled := firstSample(ctx, source.DB)
	unused := first == math.MaxInt64 && before.FirstDay*timeseries.Day >= before.Through
	if err := cmp.Or(errBegin, errRead, errSampled); err != nil || unused {
		return b, err
	}
	s, firstDay := before, min(first/timeseries.Day, now.UnixMilli()/timeseries.Day+1)
	if s.Through == 0 || s.FirstDay > firstDay {
		s.FirstDay = firstDay
	}
	for ; s.FirstDay < firstDay && len(b.Writes) < record.MaxWrites/2; s.FirstDay++ {
		for shard := range shards {
			days.Delete(&b, dayName(shard, s.FirstDay))
		}
	}
	if s.FirstDay*timeseries.Day >= s.Through { // no row is left
		s.FirstDay = firstDay
	}
	end := timeseries.Floor(now.Add(-settleDelay).UnixMilli(), hour)
	from := min(max(s.Through, firstDay*timeseries.Day), end) // the clock may have been ahead
	s.Through = min(timeseries.Floor(from, timeseries.Day)+timeseries.Day, end)
	if from < s.Through {
		if err := settlePeriod(ctx, source, &b, span{from, s.Through}); err != nil {
			return b, err
		}
	}
	if s == before {
		return b, nil
	}
	err := settlements.Put(&b, daysSequence, s)
	return b, err
}

// firstSample returns the time of the oldest sample or summary, or the largest number if there is none.
func firstSample(ctx context.Context, db *timeseries.DB) (int64, error) {
	head, blocks, err := db.State(ctx)
	first := int64(math.MaxInt64)
	if head.Samples > 0 {
		first = head.First
	}
	for _, b := range blocks {
		if b.Ready {
			first = min(first, b.First)
		}
	}
	return first, err
}

// settlePeriod extends the rows of a day by a part of it.
func settlePeriod(ctx context.Context, source timeseries.Source, b *record.Batch, period span) error {
	today, err := allObjects(ctx, source.DB.Records)
	if err != nil {
		return err
	}
	p, errPast := loadPast(ctx, source.DB.Records, period, today)
	from := sampleReader{source: source, past: p, period: period}
	var byShard [shards][]uint32
	add := func(s samples.Series) error {
		from.series = append(from.series, s)
		byShard[shardOf(s.Node)] = append(byShard[shardOf(s.Node)], s.ID)
		return nil
	}
	if err := cmp.Or(errPast, source.DB.Series(ctx, upSeries(""), add), source.DB.Series(ctx, agentSeries, add)); err != nil {
		return err
	}
	err = from.readAll(ctx)
	for shard := 0; err == nil && shard < shards; shard++ {
		if len(byShard[shard]) > 0 {
			err = settleShard(ctx, &from, b, shard, byShard[shard])
		}
	}
	return err
}

func settleShard(ctx context.Context, from *sampleReader, b *record.Batch, shard int, series []uint32) error {
	row := dayRow{Day: from.period.from / timeseries.Day}
	checks := map[uint32]*outcome{}
	for _, id := range series {
		checks[id] = new(outcome)
	}
	if err := readDays(ctx, from.source.DB.Records, shard, checks, span{row.span().from, from.period.from}); err != nil {
		return err
	}
	for id, o := range checks {
		o.extend(from.all[id])
	}
	row.encode(checks)
	if row.Checks == nil {
		days.Delete(b, dayName(shard, row.Day))
		return nil
	}
	return days.Put(b, dayName(shard, row.Day), row)
}
