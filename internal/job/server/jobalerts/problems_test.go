package jobalerts_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/workfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/job/work"
	"github.com/futago/futago/internal/monitoring/report"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/internal/task/tasktest/replicatest"
	"github.com/futago/futago/raftfsm/command"
)

// wantSaid returns the one open alert of a name, which must say some things.
func wantSaid(s *tasktest.Sim, name string, texts ...string) alert.Alert {
	s.Helper()
	list := openAlerts(s, name)
	if len(list) != 1 || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(list[0].Message, text) }) {
		s.Fatalf("got %+v, want one %s that says %q", list, name, texts)
	}
	return list[0]
}

func problemSite(s *tasktest.Sim, units ...string) *tasktest.Receiver {
	ops := s.RouteAll()
	s.AddNodes("n1", "n2")
	for _, unit := range units {
		setUnit(s, unit)
	}
	time.Sleep(time.Second)
	return ops
}

const (
	plainUnit   = "{id: u, jobs: [{id: a" + onN1 + "]}"
	datedUnit   = "{id: u, jobs: [{id: a, on: n1, run: {command: 'x {{session.day}}'}}]}"
	billUnit    = "{id: bill, variables: [{name: date, ask: Date}], jobs: [{id: a, on: n1, run: {command: 'x {{date}}'}}]}"
	billTrigger = "{name: b, disabled: true, start: {unit: bill, variables: {date: '{{trigger.date}}'}}, schedule: {cron: '0 0 * * *', time_zone: UTC}}"
	everyMinute = "{name: t, start: {unit: u}, schedule: {every: 1m}, alone: true}"
)

func TestSimRepeatedFailureIsOneAlert(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, "{id: u, jobs: [{id: a"+onN1+", {id: b"+onN1+"]}")
		runDue(s, "u", "a n1")
		first := wantSaid(s, "job-failed")
		quiet := func() {
			s.Operate(alert.Operation{Action: alert.ActionAck, IDs: []uint64{first.ID}})
			s.Operate(alert.Operation{Action: alert.ActionSilence, IDs: []uint64{first.ID}, For: futago.Duration(100 * time.Hour)})
		}
		quiet()
		s.Transfer()
		for range 5 {
			runDue(s, "u", "a n1")
		}
		a := wantSaid(s, "job-failed", "6 pieces of work", "futago job retry u --all")
		if a.Work != first.Work || a.Ack == nil || a.Count != 6 || len(work.ToRetry(listed(s, "u"))) != 1 {
			s.Errorf("got %+v, want the first alert, acknowledged, and only the latest work to continue", a)
		}
		wantNotices(s, ops, "job-failed", "critical")
		runDue(s, "u", "a n1", "b n1")
		wantNotices(s, ops, "job-failed", "critical critical")
		quiet()
		skipDays(s, 1)
		runDue(s, "u", "a n1")
		runDue(s, "u")
		wantNotices(s, ops, "job-failed", "critical critical critical ok")
	})
}

func TestSimSupersededDayIsNotDone(t *testing.T) {
	for unit, want := range map[string]string{plainUnit: "critical removed", datedUnit: "critical"} {
		t.Run(want, func(t *testing.T) {
			tasktest.Run(t, func(s *tasktest.Sim) {
				ops := problemSite(s, unit)
				setTrigger(s, "{name: t, disabled: true, start: {unit: u}, schedule: {cron: '0 0 * * *'}}")
				playSession(s, startDue(s, "u", tasktest.Epoch), "a n1")
				skipDays(s, 1)
				runDue(s, "u")
				wantNotices(s, ops, "job-failed", want)
				skipDays(s, 40)
				time.Sleep(20 * time.Second)
				id, err := byHand(s, parseRun([]string{"u", "today", "missing"}))
				s.Must(err)
				wantRuns(s, id, "a n1")
			})
		})
	}
}

func TestSimUnitStatesWhichRunsCount(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, datedUnit, strings.Replace(datedUnit, "id: u", "id: latest, latest_only: true", 1),
			strings.Replace(plainUnit, "id: u", "id: every, every_run: true", 1), strings.Replace(plainUnit, "id: u", "id: k", 1),
			"{id: outer, jobs: [{id: s, start: {unit: k}}, {id: z, when: {job: s}"+onN1+"]}")
		for unit, want := range map[futago.JobID]int{"u": 1, "latest": 0, "every": 1, "outer": 0} {
			runDue(s, unit, "a n1")
			runDue(s, unit)
			if len(listed(s, unit)) != want {
				s.Errorf("%s: got %+v, want %d", unit, listed(s, unit), want)
			}
		}
	})
}

func openSession(s *tasktest.Sim, unit futago.JobID) string {
	page, err := s.Replica().Store.Sessions(s.Context(), futago.SessionQuery{Unit: unit, Open: true})
	s.Must(err)
	return page.Sessions[0].ID
}

func TestSimSkippedStartsEndWithTheNextSuccess(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, plainUnit)
		setTrigger(s, everyMinute)
		time.Sleep(3*time.Minute + 5*time.Second)
		a := wantSaid(s, "job-not-started", "2 pieces of work")
		if _, err := tryContinue(s, a.Work, work.WorkOperation{}); err == nil {
			s.Fatal("two sessions of the trigger run at once")
		}
		play(s, openSession(s, "u"))
		time.Sleep(time.Minute)
		play(s, openSession(s, "u"))
		wantNotices(s, ops, "job-not-started", "critical ok")
		got, err := report.JobResults(s.Context(), storedSessions{s.Replica()}, s.Services().Jobs, report.Period{From: tasktest.Epoch, To: time.Now()}, "u")
		if err != nil || got.Rows[0].NotRun != 2 {
			s.Errorf("got %+v and %v, want two starts that did not run", got, err)
		}
	})
}

func TestSimEveryRunOfAnOutageIsOwed(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, strings.Replace(plainUnit, "id: u", "id: u, every_run: true", 1))
		setTrigger(s, everyMinute)
		time.Sleep(5 * time.Second)
		s.Outage(3 * time.Minute)
		time.Sleep(10 * time.Second)
		wantSaid(s, "job-not-started", "2 pieces of work")
	})
}

func TestSimRestoreIsToldOnce(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, plainUnit, payUnit)
		setTrigger(s, everyMinute)
		setTrigger(s, "{name: in, start: {unit: pay}, file: {on: n1, path: /in/*}}")
		time.Sleep(2 * time.Second)
		backup := s.Backup()
		runDue(s, "u", "a n1")
		lost := wantSaid(s, "job-failed")
		s.Restore(backup, 10*time.Minute)
		wantNotices(s, ops, "restored", "info")
		s.Transfer()
		wantNotices(s, ops, "restored", "info")
		if ops.Notices("restored")[0].ID <= lost.ID || listed(s, "pay")[0].State != "unknown" {
			s.Errorf("got %+v and %+v, want a new ID and unknown files", ops.Notices("restored"), listed(s, "pay"))
		}
		id, err := tryContinue(s, listed(s, "u")[0].ID, work.WorkOperation{Unknown: true})
		s.Must(err)
		wantRuns(s, id, "a n1")
		ops.Await("job-unknown", alert.Critical)
		wantNotices(s, ops, "job-unknown", "critical") // for both triggers
		wantNotices(s, ops, "job-not-started", "")
	})
}

func TestSimJobAlertIsSelectedByItsNodes(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, "{id: u, jobs: [{id: a, on: linux, run: {command: x}}]}", "{id: p, jobs: [{id: s, start: {unit: u}}]}", "{id: top, jobs: [{id: s, start: {unit: p}}]}")
		second, top := s.Channel("second"), routeKey(s, "top", "top")
		s.Set(alert.Routes, `{"name":"second","on":["n2"],"labels":{"node":"n2"},"channels":["second"],"group_wait":"0s"}`)
		s.Set(alert.Silences, `{"name":"work","on":["n1"],"until":"2027-02-01T00:00:00Z"}`)
		runDue(s, "top", "a n1")
		wantNotices(s, ops, "job-failed", "")
		runDue(s, "top", "a n2")
		runDue(s, "top")
		for _, channel := range []*tasktest.Receiver{ops, second, top} {
			wantNotices(s, channel, "job-failed", "critical ok")
		}
	})
}

func TestSimReportWaitsForItsOwnDay(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, datedUnit, "{id: report, jobs: [{id: r, when: {unit: u, within: 12h}, on: n1, run: {command: 'x {{session.day}}'}}]}")
		failed, waiting := runDue(s, "u", "a n1"), startDue(s, "report", time.Now())
		skipDays(s, 1)
		runDue(s, "u")
		wantRuns(s, waiting, "")
		wantSaid(s, "job-waiting", "still waits for unit u")
		play(s, continueWork(s, failed))
		wantRuns(s, waiting, "r n1")
		wantNotices(s, ops, "job-waiting", "critical ok")
	})
}

func TestSimDayThatWasLeftOutMeetsNoCondition(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, datedUnit, "{id: report, parallel: true, jobs: [{id: r, when: {unit: u, within: 12h}, on: n1, run: {command: 'x {{session.day}}'}}]}")
		waiting := startDue(s, "report", time.Now())
		s.Outage(23 * time.Hour)
		beforeMidnight := startDue(s, "report", time.Now())
		s.Outage(2 * time.Hour)
		runDue(s, "u")
		wantRuns(s, waiting, "")
		wantRuns(s, beforeMidnight, "r n1")
		play(s, startDue(s, "u", tasktest.Epoch))
		wantRuns(s, waiting, "r n1")
	})
}

func TestSimRenamedJobIsNotRepeatedUnasked(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		const unit = "{id: u, jobs: [{id: old" + onN1 + ", {id: b, when: {job: old}" + onN1 + "]}"
		problemSite(s, unit)
		failed := runDue(s, "u", "b n1")
		setUnit(s, strings.ReplaceAll(unit, "old", "new"))
		_, err := tryContinue(s, failed, work.WorkOperation{Current: true})
		if !fact.Is(fact.Of(err), workfact.Renamed) {
			s.Fatalf("got %v, want a refusal", err)
		}
		id, err := tryContinue(s, failed, work.WorkOperation{Current: true, Unknown: true})
		s.Must(err)
		wantRuns(s, id, "new n1, b n1")
	})
}

func TestSimAdviceFitsTheFailure(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, payUnit, "{id: shop, jobs: [{id: stop"+onN1+", {id: dump, when: {job: stop}"+onN1+", {id: start, when: {job: dump, ended: any}"+onN1+"]}",
			"{id: u, jobs: [{id: a, ends: {normal: '0', warning: '3'}"+onN1+", {id: b, when: {job: a}"+onN1+"]}",
			"{id: two, jobs: [{id: a, on: linux, run: {command: x}, deadlines: [{must: end, running: 2s, else: stop}]}]}")
		id := runUnit(s, "shop", "dump n1")
		wantSaid(s, "job-failed", "ran after the failure: start; retry it with futago job retry "+id)
		_, err := paste(s, "retry "+id)
		wantText(s, fmt.Sprint(err), "--from stop", "--from dump")
		operate(s, id, "stop", futago.JobVerbStart)
		wantRuns(s, id, "stop n1, dump n1, start n1")

		id = runUnit(s, "u", "a n1")
		wantSaid(s, "job-failed", "futago job accept "+id+" a;")
		_, err = checked(s, futago.JobOperation{Session: id, Job: "a", Verb: futago.JobVerbEnd, Value: new(0)})
		s.Must(err)
		wantRuns(s, id, "b n1")

		healthy := sessionRuns(s, startSession(s, "two"))[0]
		beginRun(s, healthy)
		s.Must(s.Propose(&command.EndRun{Result: futago.RunResult{Run: healthy.Run, Facility: "n1", Request: "r", End: futago.RunExited}}))
		if !strings.Contains(ops.Await("job-late", alert.Warning).Title(), "(two)") {
			s.Error("the title lacks the unit")
		}
		wantSaid(s, "job-failed", "owed on n2")

		id = startJob(s, "pay", "transfer")
		wantSaid(s, "job-waiting", "Pay?", "futago session approve "+id+" transfer")
		operate(s, id, "transfer", futago.JobVerbDeny)
		if !strings.Contains(ops.Await("job-waiting", alert.Removed).Message, "denied by ") {
			s.Error("the end does not say who denied it")
		}
	})
}

func TestSimPollThatIsAlwaysLate(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops := problemSite(s, "{id: u, jobs: [{id: a, deadlines: [{must: end, running: 2s}]"+onN1+"]}")
		for range 4 {
			id := startDue(s, "u", time.Now())
			time.Sleep(5 * time.Second)
			play(s, id)
			time.Sleep(12 * time.Second)
		}
		runDue(s, "u")
		wantNotices(s, ops, "job-late", "critical removed critical removed")
	})
}

type storedSessions struct{ *task.Replica }

func (storedSessions) JobUnits(context.Context, record.Range) ([]futago.JobUnitHead, error) {
	return nil, nil
}

func (r storedSessions) Sessions(ctx context.Context, q futago.SessionQuery) (futago.SessionPage, error) {
	return r.Store.Sessions(ctx, q)
}

func TestSimReportOutlastsItsSessions(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		problemSite(s, plainUnit)
		for _, failing := range []string{"a n1", "a n1", "a n1", ""} {
			runDue(s, "u", failing)
		}
		skipDays(s, 40)
		time.Sleep(20 * time.Second)
		runDue(s, "u")
		last, err := s.Services().Jobs.LastExpired(s.Context(), "u")
		s.Must(err)
		got, err := report.JobResults(s.Context(), storedSessions{s.Replica()}, s.Services().Jobs, report.Period{From: tasktest.Epoch, To: time.Now()}, "u")
		if err != nil || *got.Rows[0].Success != 40 || got.Gap != nil || last.Whole.Status != futago.JobNormal {
			s.Errorf("got %+v, %+v and %v, want 40%% and an expired success", got, last, err)
		}
	})
}

func TestSimAlertsAndDaysOfRelease040(t *testing.T) {
	tasktest.RunStoredFrom(t, replicatest.StoredV4, func(s *tasktest.Sim) {
		ops := s.Channel("ops")
		time.Sleep(3 * time.Second)
		s.RaiseVersion()
		wantNotices(s, ops, "job-waiting", "")
		for range 2 {
			id := openSession(s, "half")
			operate(s, id, "ask", futago.JobVerbApprove)
			playSession(s, id)
		}
		play(s, continueWork(s, listed(s, "night")[0].ID))
		time.Sleep(2 * time.Second)
		for _, w := range listed(s, "") {
			waive(s, w.ID)
		}
		wantNotices(s, ops, "job-waiting", "ok ok")
		wantNotices(s, ops, "job-failed", "ok removed")
		wantNotices(s, ops, "job-not-started", "removed")
		skipDays(s, 40)
		time.Sleep(20 * time.Second)
		req := batch.BusinessDays{Unit: "daily", Day: "2026-11-30", LastDay: "2026-12-03", Missing: true}
		out, err := s.Services().Jobs.StartDays(s.Context(), tasktest.Actor(), req)
		if err != nil || out.ID != "" || !strings.Contains(out.Days[0].Note, "no longer known") || !strings.Contains(out.Days[1].Note, "nothing is owed") {
			s.Errorf("got %+v and %v, want one day that is not known and three that are done", out, err)
		}
		req.Missing, req.DryRun = false, true
		out, err = s.Services().Jobs.StartDays(s.Context(), tasktest.Actor(), req)
		if err != nil || !out.Days[1].Repeats {
			s.Errorf("got %+v and %v, want a warning of the repetition", out, err)
		}
	})
}
