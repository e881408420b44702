package jobalerts_test

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

const seriesUnit = "{id: u, every_run: true, jobs: [{id: a" + onN1 + ", {id: b, when: {job: a}" + onN1 + "]}"

// retryAll sends the request of the console's button, and returns the pieces in order.
func retryAll(s *tasktest.Sim) (ids []string, _ error) {
	time.Sleep(5 * time.Second)
	for _, w := range work.ToRetry(listed(s, "u")) {
		ids = append(ids, w.ID)
	}
	op := work.WorkOperation{Verb: work.VerbRetry, Also: ids[1:]}
	_, err := s.Services().Jobs.OperateWork(s.Context(), tasktest.Actor(), ids[0], op)
	return ids, err
}

func seriesOf(s *tasktest.Sim) work.Series {
	time.Sleep(5 * time.Second)
	series, err := s.Services().Jobs.RetrySeries(s.Context(), "u")
	s.Must(err)
	return series
}

// turnOf returns the session that retries a piece, which must be the unit's only open one.
func turnOf(s *tasktest.Sim, piece string) futago.JobSession {
	s.Helper()
	series := seriesOf(s)
	open, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Open: true, Limit: 10})
	s.Must(err)
	stored, err := s.Replica().Store.Session(s.Context(), series.Session)
	if err != nil || len(open.Sessions) != 1 || stored.Start.Work.ID != piece {
		s.Fatalf("got %+v, %v and %d open sessions, want only that of %s", series, err, len(open.Sessions), piece)
	}
	return stored.Start
}

func failNights(s *tasktest.Sim, count int) []string {
	for range count {
		runDue(s, "u", "b n1")
	}
	pieces, err := retryAll(s)
	s.Must(err)
	return pieces
}

func TestSimRetrySeriesStopsAtAFailure(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, seriesUnit)
		pieces := failNights(s, 4)
		if _, err := retryAll(s); !fact.Is(fact.InError(err), workfact.SeriesActive) {
			s.Errorf("a second request: %v", err)
		}
		first := turnOf(s, pieces[0])
		s.Transfer()
		playSession(s, first.ID)
		playSession(s, turnOf(s, pieces[1]).ID, "b n1")
		ops.Await("job-retries-stopped", alert.Warning)
		s.Transfer()
		if series := seriesOf(s); series.IsActive() || !fact.Is(series.Stopped, workfact.SeriesStopped) || !slices.Equal(series.Left, pieces[1:]) {
			s.Fatalf("after the failure: %+v", series)
		}
		if left := listed(s, "u"); len(left) != 3 || slices.ContainsFunc(left, func(w work.UnfinishedWork) bool { return w.State != "failed" }) {
			s.Fatalf("want three failed pieces: %+v", left)
		}

		_, err := retryAll(s)
		s.Must(err)
		for _, piece := range pieces[1:] {
			playSession(s, turnOf(s, piece).ID)
		}
		ops.Await("job-failed", alert.OK)
		if series := seriesOf(s); series.IsActive() || series.Stopped != nil {
			s.Errorf("at the end: %+v", series)
		}
		skipDays(s, 8)
		if series := seriesOf(s); series.ID != "" {
			s.Errorf("after eight days: %+v", series)
		}
	})
}

func TestSimRetrySeriesDecidesAtEachTurn(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, seriesUnit)
		pieces := failNights(s, 3)
		first := turnOf(s, pieces[0])
		mustPaste(s, "waive "+pieces[1])
		setUnit(s, "{description: corrected, "+seriesUnit[1:])
		playSession(s, first.ID)
		last := turnOf(s, pieces[2])
		if last.Unit.Description != "corrected" {
			s.Errorf("the last piece runs the former unit: %+v", last.Unit)
		}
		playSession(s, last.ID)
		if series := seriesOf(s); series.IsActive() || series.Stopped != nil || len(listed(s, "u")) > 0 {
			s.Errorf("at the end: %+v, %+v", series, listed(s, "u"))
		}
	})
}

func TestSimRetrySeriesRunsNothingUnasked(t *testing.T) {
	for name, meanwhile := range map[string]func(s *tasktest.Sim, first string, pieces []string){
		"a retry by hand fails": func(s *tasktest.Sim, first string, pieces []string) {
			playSession(s, mustPaste(s, "retry "+pieces[1]).Session, "b n1")
			playSession(s, first)
		},
		"the unit is removed": func(s *tasktest.Sim, first string, _ []string) {
			endRun(s, first, futago.RunExited, func() { s.Must(s.Propose(&command.DeleteJobUnit{Unit: "u"})) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				problemSite(s, "{parallel: true, "+seriesUnit[1:])
				pieces := failNights(s, 3)
				meanwhile(s, turnOf(s, pieces[0]).ID, pieces)
				series := seriesOf(s)
				open, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Open: true, Limit: 10})
				if err != nil || len(open.Sessions) > 0 || series.Stopped == nil {
					s.Errorf("got %+v, the open sessions %+v, %v", series, open.Sessions, err)
				}
			})
		})
	}
}

func TestSimRestoreStopsARetrySeries(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, seriesUnit)
		turnOf(s, failNights(s, 3)[0])
		s.Restore(s.Backup(), time.Hour)
		s.Leader()
		if series := seriesOf(s); series.Stopped == nil || !fact.Is(series.Stopped.Cause, workfact.SeriesInDoubt) {
			s.Errorf("got %+v", series)
		}
	})
}

func TestSimRetrySeriesRefusesFinishedWork(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, seriesUnit)
		failed, done := runDue(s, "u", "a n1"), runDue(s, "u")
		op := work.WorkOperation{Verb: work.VerbRetry, Also: []string{done}}
		_, err := s.Services().Jobs.OperateWork(s.Context(), tasktest.Actor(), failed, op)
		if !fact.Is(fact.InError(err), workfact.Finished) || seriesOf(s).ID != "" {
			s.Errorf("got %v, and %+v", err, seriesOf(s))
		}
	})
}
