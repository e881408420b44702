package takeover_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

func TestSimStopReachesSurvivors(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1")
		unit := "{id: load, jobs: [{id: x, on: n1, run: {command: x}}, {id: y, when: {job: x}, on: n1, run: {command: y}}]}"
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, unit)}))
		session, err := s.Leader().Scheduler.Prepare(s.Context(), s.Replica(), task.NewID(), futago.JobStart{Unit: "load"}, futago.JobTrigger{Kind: "manual"})
		s.Must(err)
		s.Must(s.Propose(&command.StartSession{Session: session}))
		page, err := s.Replica().Store.Runs(s.Context(), futago.RunQuery{})
		s.Must(err)
		known := page.Runs[0].Name
		later := strings.Replace(known, "~x~", "~y~", 1) // only the lost history has ordered it
		s.Restore(s.Backup(), time.Minute)

		poll := func(runs ...string) (stops []string) {
			s.Leader().Survivors.Report("agent", runs)
			time.Sleep(3 * time.Second)
			for _, topic := range s.Leader().Survivors.Topics([]futago.FacilityID{"n1"}) {
				stops = append(stops, topic.Stop.Run)
			}
			return stops
		}
		if poll(known, later) != nil {
			s.Error("a process is stopped unasked")
		}
		_, err = s.Services().Jobs.OperateSession(s.Context(), tasktest.Actor(), futago.JobOperation{Session: session.ID, Job: "load", Verb: futago.JobVerbStop})
		s.Must(err)
		s.Transfer()
		got := poll(known, later, "other~x~1:n1", "by-hand:n1")
		if !slices.Equal(got, []string{known, later}) {
			s.Errorf("got stops for %v, want both runs of the session", got)
		}
		if poll() != nil {
			s.Error("the stop orders outlast the processes")
		}
	})
}

const otherUnit = "{id: others, jobs: [{id: other, on: n1, run: {command: x}}, {id: own, on: n2, run: {command: x}}]}"

func TestSimAloneWaitsForOrphans(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		s.AddNodes("n1", "n2")
		for _, head := range []string{"id: alone, alone: true", "id: free", "id: polled"} {
			unit := "{" + head + ", jobs: [{id: x, on: n1, run: {command: x}}]}"
			s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, unit)}))
		}
		s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, otherUnit)}))
		s.Must(s.Propose(&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: poll, alone: true, start: {unit: polled}, event: {pattern: none}}")}))
		s.Restore(s.Backup(), time.Minute)
		survivors := s.Leader().Survivors
		for unit, want := range map[futago.JobID]bool{"alone": true, "polled": true, "free": false} {
			session, err := s.Leader().Scheduler.Prepare(s.Context(), s.Replica(), task.NewID(), futago.JobStart{Unit: unit}, futago.JobTrigger{Kind: "event", By: "poll"})
			s.Must(err)
			s.Must(s.Propose(&command.StartSession{Session: session}))
			run := session.ID + "~x~1:n1"
			survivors.Report("agent", []string{run, "lost~x~1:n1", "lost~other~1:n1"})
			time.Sleep(3 * time.Second)
			err = survivors.CheckStart(s.Context(), s.Replica(), run)
			if (err != nil) != want || len(survivors.Findings()) != 2 {
				s.Errorf("%s: got %v and %d findings, want 2 and a wait: %t", unit, err, len(survivors.Findings()), want)
			}
			survivors.Ended("agent", "lost~x~1:n1")
			s.Must(survivors.CheckStart(s.Context(), s.Replica(), run))
		}
	})
}

func TestSimAloneCoversNestedUnits(t *testing.T) {
	for head, want := range map[string]bool{"id: outer, alone: true": true, "id: polled": true, "id: free": false} {
		t.Run(head, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				s.AddNodes("n1", "n2", "n3")
				s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, otherUnit)}))
				outer := read[futago.JobUnit](s, "{"+head+", jobs: [{id: nest, start: {unit: inner}}, {id: own, on: n1, run: {command: x}}]}")
				s.Must(s.Propose(&command.PutJobUnit{Unit: read[futago.JobUnit](s, "{id: inner, jobs: [{id: long, on: n1, run: {command: x}}]}")}))
				s.Must(s.Propose(&command.PutJobUnit{Unit: outer}))
				if outer.ID == "polled" {
					s.Must(s.Propose(&command.PutTrigger{Trigger: read[futago.Trigger](s, "{name: poll, alone: true, start: {unit: polled}, event: {pattern: none}}")}))
				}
				s.Restore(s.Backup(), time.Minute)
				session, err := s.Leader().Scheduler.Prepare(s.Context(), s.Replica(), task.NewID(), futago.JobStart{Unit: outer.ID}, futago.JobTrigger{Kind: "event", By: "poll"})
				s.Must(err)
				s.Must(s.Propose(&command.StartSession{Session: session}))
				time.Sleep(3 * time.Second)
				page, err := s.Replica().Store.Runs(s.Context(), futago.RunQuery{})
				s.Must(err)
				runs := slices.DeleteFunc(page.Runs, func(r futago.Run) bool { return r.Facility != "n1" })
				if len(runs) != 2 {
					s.Errorf("%s: got %d runs, want one of each unit", head, len(runs))
				}
				for orphan, waits := range map[string]bool{
					"lost~long~1:n1": want, "lost~own~1:n1": want, "lost~other~1:n1": false,
					"lost~own~1:n2": false, "lost~own~1:n3": want, // the same name in another unit, and on a new node
					"lost~renamed~1:n1": want, "lost~renamed~1:n2": false,
				} {
					s.Leader().Survivors.Report("agent", []string{orphan})
					for i := range runs {
						err := s.Leader().Survivors.CheckStart(s.Context(), s.Replica(), runs[i].Name)
						if fact.Is(fact.InError(err), clusterfact.LostRun) != waits {
							s.Errorf("%s: %s beside %s: got %v, want a wait: %t", head, runs[i].Name, orphan, err, waits)
						}
					}
				}
			})
		})
	}
}
