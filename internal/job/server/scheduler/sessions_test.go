package scheduler_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch/sessioncsv"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

func setUnits(s *tasktest.Sim, texts ...string) {
	s.Helper()
	for _, text := range texts {
		u, err := yamljson.ReadOne[futago.JobUnit]([]byte(text))
		s.Must(err)
		s.Must(s.Propose(&command.PutJobUnit{Unit: u}))
	}
}

func startAt(s *tasktest.Sim, unit futago.JobID, at time.Time) {
	l := s.Leader()
	js, err := l.Scheduler.Prepare(s.Context(), l.Replica, task.NewID(), futago.JobStart{Unit: unit}, futago.JobTrigger{Kind: "manual", By: "=test"})
	s.Must(err)
	s.Must(s.Propose(&command.StartSession{At: at.UTC(), Session: js}))
}

// Units that start each other come to an end, however many jobs do so.
func TestSimCircleOfUnitsEnds(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUnits(s, "{id: u, jobs: [{id: x, start: {unit: v}}, {id: y, start: {unit: v}}]}", "{id: v, jobs: [{id: z, start: {unit: u}}]}")
		startAt(s, "u", time.Now())
		time.Sleep(2 * time.Second)
		page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{})
		if err != nil || len(page.Sessions) != 3 || page.Sessions[2].Whole.State != futago.JobEnded {
			s.Errorf("got %+v, %v; want three sessions that have ended", page.Sessions, err)
		}
	})
}

// listOnly is the source of an export without jobs.
type listOnly struct {
	*store.Store
}

func (listOnly) Session(context.Context, string) (futago.SessionDetail, error) {
	return futago.SessionDetail{}, errors.ErrUnsupported
}

func TestSimJobHistoryIsKeptForYears(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.Set(retention.Policies, `{"name":"default","runs":{"days":1,"session_days":1000}}`)
		setUnits(s, "{id: u, jobs: [{id: a, skip: true, approval: {question: q}}]}")
		kept := time.Now().UTC().AddDate(0, 0, -999)
		startAt(s, "u", kept)
		startAt(s, "u", kept.AddDate(0, 0, -2))
		time.Sleep(5 * time.Second)
		var csv strings.Builder
		s.Must(sessioncsv.Export{Zone: time.UTC}.Write(s.Context(), &csv, listOnly{s.Replica().Store}))
		if strings.Count(csv.String(), ",'=test,") != 1 || !strings.Contains(csv.String(), kept.Format(time.DateOnly)) {
			s.Errorf("got %s, want only the younger session", &csv)
		}
	})
}
