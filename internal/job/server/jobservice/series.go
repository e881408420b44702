package jobservice

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/server/scheduler"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/service"
)

// RetrySeries returns the latest series of a unit, or the zero value.
func (s Service) RetrySeries(ctx context.Context, unit futago.JobID) (work.Series, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return work.Series{}, err
	}
	series, _, err := work.StoredSeries.Get(ctx, replica.Records(), string(unit))
	return series, err
}

// startSeries leaves the retry of several pieces of work to the leader. It refuses what the first one would refuse.
func (s Service) startSeries(ctx context.Context, a service.Actor, r scheduler.Request, id string, op work.WorkOperation) (out work.WorkOutcome, _ error) {
	hasOptions := op.Again || op.AsIs || op.Current || op.From != "" || len(op.Variables) > 0
	if op.Verb != work.VerbRetry || hasOptions {
		return out, futago.Errorf(futago.CodeInvalid, "also: applies only to waive, and to a retry with no other option than unknown")
	}
	series := work.Series{ID: hex.EncodeToString(a.Proposal[:8]), User: a.Name, Comment: op.Comment, Unknown: op.Unknown}
	for _, name := range append([]string{id}, op.Also...) {
		e, err := scheduler.Target(ctx, ledger.Ledger{Replica: r.Replica}, name)
		if err != nil {
			return out, err
		}
		series.Unit = cmp.Or(series.Unit, e.Unit)
		if e.Unit != series.Unit {
			return out, futago.Errorf(futago.CodeInvalid, "also: work %s belongs to another unit", e.ID)
		}
		if !e.Unfinished() {
			return out, workfact.Finished.Error(futago.CodeConflict, e.ID)
		}
		if !slices.Contains(series.Left, e.ID) { // several IDs can name one piece
			series.Left = append(series.Left, e.ID)
		}
	}
	series.Total, series.StartedAt = len(series.Left), s.Env.Now().UTC()
	if err := s.refuseSecondSeries(ctx, series.Unit); err != nil {
		return out, err
	}
	trial := op
	trial.DryRun = true
	out, _, err := s.Scheduler.Repair(ctx, r, id, trial)
	if err != nil || op.DryRun {
		return out, err
	}
	if err := s.RequireVersion(ctx, clusterversion.V9); err != nil {
		return out, err
	}
	out.Session, out.Series = "", series.ID
	return out, s.WriteRecords(ctx, service.Replying(a, out), work.SeriesSequence, func(b *record.Batch) error {
		b.Require(clusterversion.V9)
		return cmp.Or(s.refuseSecondSeries(ctx, series.Unit), work.StoredSeries.Put(b, string(series.Unit), series))
	})
}

func (s Service) refuseSecondSeries(ctx context.Context, unit futago.JobID) error {
	current, err := s.RetrySeries(ctx, unit)
	if current.IsActive() {
		return workfact.SeriesActive.Error(futago.CodeConflict, unit, current.User)
	}
	return err
}
