package triggerrunner

import (
	"cmp"
	"context"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
)

// RecordLostFiles makes each file unknown work that an agent has reported to a lost history alone.
func (r *Runner) RecordLostFiles(ctx context.Context, files []evidence.File) error {
	if len(files) == 0 {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.ready(ctx)
	for i := 0; err == nil && i < len(files); i++ {
		err = r.recordLostFile(ctx, &files[i])
	}
	return err
}

func (r *Runner) recordLostFile(ctx context.Context, f *evidence.File) error {
	a := cmp.Or(r.active[f.Trigger], r.paused[f.Trigger])
	watches := (*r.watches.Load())[f.Facility]
	watch := slices.IndexFunc(watches, func(w futago.FileWatch) bool { return w.Trigger == f.Trigger })
	if a == nil || watch < 0 {
		return nil
	}
	values := a.FileValues(&f.FileFound)
	start := futago.JobStart{Unit: a.Start.Unit, Job: a.Start.Job, Variables: a.Variables(values)}
	x, err := r.scheduler.MissedAt(ctx, r.replica, start, work.Miss{Cause: futago.JobTrigger{Kind: "file", By: a.Name, Values: values}}, work.Unknown, f.At)
	if err != nil {
		return err
	}
	x.ID = work.ArrivalID(&f.FileFound)
	key := ledger.HistoryKey(x)
	h, _, errHistory := ledger.Histories.Get(ctx, r.replica.Records(), key)
	stored, errStored := ledger.Ledger{Replica: r.replica}.Stored(ctx, x.ID)
	found := ledger.Arrival{Size: f.Size, ModTime: f.ModTime.UnixNano(), Work: x.ID, Purpose: x.Purpose(), Triggers: []string{a.Name}}
	isSame := func(other ledger.Arrival) bool {
		sameFile := other.Size == found.Size && other.ModTime == found.ModTime
		return sameFile && (other.Purpose == found.Purpose || slices.Contains(other.Triggers, a.Name))
	}
	if err := cmp.Or(errHistory, errStored); err != nil || stored != nil {
		return err
	}
	for i, other := range slices.Backward(h.Arrivals) {
		if isSame(other) {
			return r.recordLostID(ctx, h, i, x.ID)
		}
	}
	later := slices.IndexFunc(h.Arrivals, func(other ledger.Arrival) bool { return other.ModTime > found.ModTime })
	if later < 0 {
		later = len(h.Arrivals)
	}
	arrivals := slices.Insert(h.Arrivals, later, found)
	var b record.Batch
	errMissed := work.Missed.Put(&b, x.ID, *x)
	errHistory = ledger.Histories.Put(&b, key, ledger.History{Key: key, Updated: r.clock(), Arrivals: arrivals[max(0, len(arrivals)-maxHistory):]})
	errConsumed := r.recordConsumed(ctx, &b, watches[watch], f.Path, consumed.Entry{File: found.File, Arrival: x.ID})
	if err := cmp.Or(errMissed, errHistory, errConsumed); err != nil {
		return err
	}
	return r.writeProgress(ctx, b)
}
