package triggerrunner

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/run/consumed"
	"github.com/futago/futago/internal/run/evidence"
)

// recordConsumed adds a file that only a lost history has taken to its node's record, so that the
// node's next host does not take it again.
func (r *Runner) recordConsumed(ctx context.Context, b *record.Batch, w futago.FileWatch, path string, entry consumed.Entry) error {
	key := consumed.Key(w)
	_, recorded, err := holders.Get(ctx, r.replica.Records(), key)
	if err != nil || !recorded {
		return err
	}
	old, present, err := consumedFiles.Get(ctx, r.replica.Records(), key+path)
	if err != nil || present && old.ModTime >= entry.ModTime {
		return err
	}
	return consumedFiles.Put(b, key+path, entry)
}

// recordLostID notes the ID under which a lost history has taken arrival i of a path. The node's next host
// has reported the file under its own, and the runs that agents remember must settle that work.
func (r *Runner) recordLostID(ctx context.Context, h ledger.History, i int, id string) error {
	arrival := &h.Arrivals[i]
	isKnown := arrival.Work == id || slices.Contains(arrival.LostAs, id)
	if isKnown || len(arrival.LostAs) >= maxHistory {
		return nil
	}
	arrival.LostAs = append(arrival.LostAs, id)
	var b record.Batch
	if err := ledger.Histories.Put(&b, h.Key, h); err != nil {
		return err
	}
	return r.writeProgress(ctx, b)
}

// mayBeTaken reports whether a former host of the node may have taken a file in a lost part of the history.
// Its agent may be down, or not have told yet. A file that its reporter has found by then was that agent's own.
func (r *Runner) mayBeTaken(ctx context.Context, f *foundFile) (bool, error) {
	if !f.moves {
		return false, nil
	}
	losses, err := work.ReadLosses(ctx, r.replica.Records())
	arrived, found := f.entry.ArrivedAt(), r.clock().Add(-f.Age.D())
	return slices.ContainsFunc(losses.Periods(), func(lost futago.Period) bool {
		arrivedThen := arrived.After(lost.From.Add(-evidence.Slack)) && arrived.Before(lost.Until)
		return arrivedThen && found.After(lost.Until.Add(reportTime))
	}), err
}

// reportTime is how long the report of a file may have been on its way.
const reportTime = time.Second
