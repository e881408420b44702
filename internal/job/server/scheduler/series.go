package scheduler

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/server/ledger"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// retriesStopped is the alert of a series that has ended with work left.
	retriesStopped = "job-retries-stopped"
	// seriesPace is how often an active series looks at its session.
	seriesPace = 250 * time.Millisecond
	// seriesKept is how long the outcome of a series can be read.
	seriesKept = 7 * 24 * time.Hour
)

// SeriesRunner is the leader task that carries out each [work.Series].
type SeriesRunner struct {
	*Scheduler
	Alerts alert.Sink
	// Survives is [Request.Survives].
	Survives func(session string) bool
}

// Run works until ctx is done.
func (s SeriesRunner) Run(ctx context.Context) {
	stored := task.WatchAll(work.StoredSeries)
	s.env.Loop(ctx, "retries of work", func(ctx context.Context, replica *task.Replica) error {
		revised := replica.Machine.Revised()
		list, err := stored.Get(ctx, replica)
		wait := task.MaxWait
		for _, series := range list {
			if series.IsActive() || s.isExpired(series) {
				err = errors.Join(err, s.step(ctx, replica, series.Unit))
				wait, revised = seriesPace, nil
			}
		}
		if err != nil {
			return err
		}
		select {
		case <-time.After(wait):
		case <-revised:
			task.Sleep(ctx, seriesPace) // most commits concern something else
		case <-ctx.Done():
		}
		return nil
	})
}

func (s SeriesRunner) isExpired(series work.Series) bool {
	return !series.IsActive() && s.env.Now().Sub(series.EndedAt) > seriesKept
}

// step takes a unit's series as far as it can go now. It records a session before it starts that,
// so another leader never repeats a retry that has failed.
func (s SeriesRunner) step(ctx context.Context, replica *task.Replica, unit futago.JobID) error {
	log := s.env.RecordLog(replica)
	b, errBegin := record.Begin(ctx, log, work.SeriesSequence)
	series, found, err := work.StoredSeries.Get(ctx, log, string(unit))
	if err := cmp.Or(errBegin, err); err != nil || !found {
		return err
	}
	b.Require(clusterversion.V9)
	if s.isExpired(series) {
		work.StoredSeries.Delete(&b, string(unit))
		return log.Write(ctx, b)
	}
	r := Request{Replica: replica, ID: task.NewID(), User: series.User, Survives: s.Survives}
	before := series
	proposal, err := s.plan(ctx, r, &series)
	if err != nil {
		return err
	}
	isUnchanged := series.Session == before.Session && len(series.Left) == len(before.Left) && series.EndedAt.Equal(before.EndedAt)
	if isUnchanged && proposal == nil {
		return nil
	}
	if err := s.save(ctx, log, b, series); err != nil || proposal == nil {
		return err
	}
	err = s.env.ProposeAs(ctx, replica, series.User, r.ID, proposal)
	if !isRefusal(err) {
		return err
	}
	s.stop(&series, refusalOf(err))
	b.Step++
	return s.save(ctx, log, b, series)
}

// save stores a series. If that has stopped, it first tells the operator, who may have left.
func (s SeriesRunner) save(ctx context.Context, log record.Log, b record.Batch, series work.Series) error {
	if series.Stopped != nil {
		signal := alert.System(retriesStopped, string(series.Unit), alert.Warning, series.Stopped)
		signal.Unit, signal.Session = string(series.Unit), series.Session
		signal.Expire, signal.Kind = task.OccurrenceLife, alert.Again
		if err := s.Alerts.Submit(ctx, alert.Input{Signals: []alert.Signal{signal}}); err != nil {
			return err
		}
	}
	if err := work.StoredSeries.Put(&b, string(series.Unit), series); err != nil {
		return err
	}
	return log.Write(ctx, b)
}

// plan updates a series, and returns the proposal of its next retry if that is due.
func (s SeriesRunner) plan(ctx context.Context, r Request, series *work.Series) (command.Proposal, error) {
	l := ledger.Ledger{Replica: r.Replica}
	session, err := l.Session(ctx, series.Session)
	if err != nil || !series.IsActive() {
		return nil, err
	}
	gaps, err := work.Restores.Scan(ctx, r.Replica.Records(), record.Range{})
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(gaps, func(p futago.Period) bool { return p.Until.IsZero() || p.Until.After(series.StartedAt) }) {
		s.stop(series, workfact.SeriesInDoubt.New())
		return nil, nil //nolint:nilnil // nothing is due
	}
	if session != nil {
		switch whole := session.Job(cmp.Or(session.Start.Job, session.Start.Unit.ID)); {
		case whole.State != futago.JobEnded:
			return nil, nil //nolint:nilnil // nothing is due
		case whole.Status != futago.JobNormal:
			s.stop(series, workfact.RetryFailed.New(series.Session))
			return nil, nil //nolint:nilnil // nothing is due
		}
		series.Left = series.Left[1:]
	}
	for series.Session = ""; len(series.Left) > 0; series.Left = series.Left[1:] {
		e, err := l.Find(ctx, series.Left[0])
		if err != nil {
			return nil, err
		}
		if e != nil && e.Unfinished() { // otherwise it was repaired or waived meanwhile
			return s.retry(ctx, r, series, e)
		}
	}
	series.EndedAt = s.env.Now().UTC()
	return nil, nil //nolint:nilnil // nothing is due
}

// retry plans the turn of a piece. It follows a retry that somebody else has started.
func (s SeriesRunner) retry(ctx context.Context, r Request, series *work.Series, e *ledger.Entry) (command.Proposal, error) {
	_, err := r.Replica.Store.JobUnit(ctx, series.Unit)
	if futago.CodeOf(err) == futago.CodeNotFound { // its work counts as unfinished a moment longer
		s.stop(series, workfact.UnitRemoved.New(series.Unit))
		return nil, nil //nolint:nilnil // nothing is due
	}
	if err != nil {
		return nil, err
	}
	latest, err := ledger.Ledger{Replica: r.Replica}.Session(ctx, e.Latest)
	if err != nil {
		return nil, err
	}
	if slices.Contains(e.Open, e.Latest) && !hasTrouble(latest) {
		series.Session = e.Latest
		return nil, nil //nolint:nilnil // it is under way
	}
	if last := e.Last(); last.At.After(series.StartedAt) { // the operator has not seen that result
		s.stop(series, workfact.RetryFailed.New(last.Session))
		return nil, nil //nolint:nilnil // nothing is due
	}
	op := work.WorkOperation{Verb: work.VerbRetry, Unknown: series.Unknown, Comment: series.Comment}
	out, proposal, err := s.Repair(ctx, r, e.ID, op)
	if isRefusal(err) {
		s.stop(series, refusalOf(err))
		return nil, nil //nolint:nilnil // nothing is due
	}
	series.Session = out.Session
	return proposal, err
}

func (s SeriesRunner) stop(series *work.Series, cause *futago.Fact) {
	series.EndedAt = s.env.Now().UTC()
	series.Stopped = workfact.SeriesStopped.New(series.Left[0], len(series.Left)-1, fact.Bounded(cause))
}

// isRefusal reports whether an error is about the work, and not about the cluster.
func isRefusal(err error) bool {
	return slices.Contains([]futago.Code{futago.CodeInvalid, futago.CodeConflict, futago.CodeNotFound, futago.CodeForbidden}, futago.CodeOf(err))
}

func refusalOf(err error) *futago.Fact { return cmp.Or(fact.InError(err), fact.Sentence(err.Error())) }

// hasTrouble reports whether a session has a failed or undecided run that a retry would take up.
func hasTrouble(s *batch.Session) bool {
	failed := func(r futago.SessionRun) bool { return r.Status == futago.JobAbnormal }
	return s == nil || slices.ContainsFunc(s.Runs, failed) || undecided(s) != nil
}
