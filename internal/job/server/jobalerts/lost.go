package jobalerts

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	// jobUnknown is the one alert for all the work that a lost history has left unknown.
	jobUnknown = "job-unknown"
	// accountGrace lets the agents reconnect and settle that work before anyone is told of it.
	accountGrace = 30 * time.Second
)

// lossSources are what [ledger.Ledger.Weigh] reads.
var lossSources = task.Sources{string(work.Restores), string(work.Reverts), string(work.Outcomes), string(work.Accounted)}

// doubts is the state of the work that a lost history concerns.
type doubts struct {
	// weighed and scanned are the revisions of lossSources at which all records, and all open sessions, were read.
	weighed, scanned task.Revision
	// held has the sessions that wait for a decision, and settled the work that evidence has completed since the last commit.
	held, settled []string
	unknownSince  time.Time
	prunedAfter   string // the last outcome that pruneEvidence read
}

// weigh applies the lost histories to a record.
func (r *round) weigh(ctx context.Context, x *work.Record) error {
	if !x.Troubled {
		return nil
	}
	err := r.ledger().Weigh(ctx, x)
	if !x.Troubled {
		r.doubts.settled = append(r.doubts.settled, x.ID)
	}
	return err
}

// weighAll applies a new loss, or new evidence, to the active records.
func (r *round) weighAll(ctx context.Context) error {
	current := lossSources.Revision(r.replica)
	if current == r.doubts.weighed {
		return nil
	}
	losses, err := work.ReadLosses(ctx, r.replica.Records())
	if err != nil {
		return err
	}
	anyLoss := len(losses.Periods()) > 0
	for _, x := range r.where(func(x *work.Record) bool { return anyLoss && x.Unfinished() }) {
		if r.full() {
			return nil
		}
		if err := r.update(ctx, x, nil, unchanged); err != nil {
			return err
		}
	}
	r.doubts.weighed = current
	return nil
}

// reportUnknown keeps job-unknown open while any work is.
func (r *round) reportUnknown(ctx context.Context) error {
	subject := alert.Subject{Source: alert.FromSystem, Name: jobUnknown}
	list := r.where(func(x *work.Record) bool { return x.Unfinished() && x.Doubted() })
	if len(list) == 0 {
		r.doubts.unknownSince = time.Time{}
		r.alerts.Recover(subject, workfact.NoneUnknown.New())
		return nil
	}
	r.doubts.unknownSince = cmp.Or(r.doubts.unknownSince, time.Now())
	if !r.alerts.IsOpen(subject) && time.Since(r.doubts.unknownSince) < accountGrace {
		return nil
	}
	losses, err := work.ReadLosses(ctx, r.replica.Records())
	if err != nil {
		return err
	}
	var units []futago.JobID
	for _, x := range list {
		units = union(units, []futago.JobID{x.Unit})
	}
	since := losses.Latest().From.UTC().Format(time.RFC3339)
	signal := alert.System(jobUnknown, "", alert.Critical, workfact.AllUnknown.New(since, len(list), work.Names(units)))
	signal.Affects.Units = units
	r.alerts.Update(signal)
	return nil
}

// conclude ends the work that is settled, and the held sessions of that which is over. A session whose
// process still runs is left, because a stop would terminate it.
func (w *watch) conclude(ctx context.Context) error {
	ids := map[string]bool{}
	for _, id := range w.doubts.settled {
		ids[id] = true
	}
	for _, id := range w.doubts.held {
		s, err := w.ledger().Session(ctx, id)
		if err != nil {
			return err
		}
		if s == nil {
			continue
		}
		x := w.active[s.Start.Work.ID]
		undecided := x != nil && x.Unfinished()
		ids[s.Start.Work.ID] = !undecided && !w.Survives(id)
	}
	w.doubts.settled = nil
	for _, id := range slices.Sorted(maps.Keys(ids)) {
		if !ids[id] {
			continue
		}
		if err := w.Conclude(ctx, w.replica, id); err != nil && futago.CodeOf(err) != futago.CodeConflict { // an operator may have been faster
			return err
		}
	}
	return nil
}

// pruneEvidence deletes what agents have told of losses that are older than [work.KeptEvidence].
func (r *round) pruneEvidence(ctx context.Context) error {
	docs, oldest := r.replica.Records(), r.Env.Expiry().Add(-work.KeptEvidence)
	outcomes, errOutcomes := work.Outcomes.Scan(ctx, docs, record.Range{After: r.doubts.prunedAfter, Limit: inboxPage})
	r.doubts.prunedAfter = ""
	for _, o := range outcomes {
		r.doubts.prunedAfter = o.Name()
		if o.Lost.Before(oldest) {
			work.Outcomes.Delete(&r.batch, o.Name())
		}
	}
	reverts, errReverts := work.Reverts.Scan(ctx, docs, record.Range{})
	for _, revert := range reverts {
		if revert.Until.Before(oldest) {
			work.Reverts.Delete(&r.batch, work.RestoreName(revert.From))
		}
	}
	return cmp.Or(errOutcomes, errReverts)
}
