package jobalerts_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/task/tasktest"
	"github.com/futago/futago/raftfsm/command"
)

// The deadlines pass while both managers are down, or before the agent has found the new leader.
func TestSimDeadlinesJudgeTheRealEnd(t *testing.T) {
	const deadlines = "deadlines: [{must: end, running: 58s}, {must: end, running: 1m, else: stop}]"
	tasktest.Seeds(t, 1, func(s *tasktest.Sim) {
		ops := problemSite(s,
			"{id: one, "+deadlines+", jobs: [{id: a, "+deadlines+onN1+"]}",
			"{id: branch, "+deadlines+", jobs: [{id: a, repeat: {times: 3, until: [normal]}"+onN1+", {id: b, when: {job: a, ended: [abnormal]}"+onN1+"]}",
			"{id: again, "+deadlines+", jobs: [{id: a, repeat: {times: 3, until: [abnormal]}"+onN1+"]}",
			"{id: window, "+deadlines+", jobs: [{id: a"+onN1+", {id: b, when: {job: a}"+onN1+"]}")
		// took is 0 for a command that hangs.
		play := func(unit futago.JobID, took, outage time.Duration) map[futago.JobID]futago.SessionJob {
			id := startSession(s, unit)
			run := sessionRuns(s, id)[0]
			beginRun(s, run)
			result := futago.RunResult{Run: run.Run, Facility: run.Node, Request: "r", End: futago.RunExited, EndedAt: s.Now().Add(took), Elapsed: futago.Duration(took)}
			s.Outage(outage)
			s.Leader()
			time.Sleep(s.Within(5 * time.Second))
			s.Transfer()
			if took > 0 {
				s.Must(s.Propose(&command.EndRun{Result: result}))
			}
			time.Sleep(30 * time.Second)
			stored, err := s.Replica().Store.Session(s.Context(), id)
			s.Must(err)
			jobs := map[futago.JobID]futago.SessionJob{}
			for _, j := range stored.Jobs {
				jobs[j.Job] = j
			}
			return jobs
		}
		long := 2*time.Minute + s.Within(time.Hour)
		for _, outage := range []time.Duration{56 * time.Second, long} {
			took := time.Second + s.Within(50*time.Second)
			for _, j := range play("one", took, outage) {
				if j.Status != futago.JobNormal || j.Passed != nil || (j.EndedAt.Sub(j.StartedAt)-took).Abs() > time.Second {
					s.Errorf("got %+v, want a normal end in time after %v", j, took)
				}
			}
		}
		if j := play("branch", time.Second, long)["branch"]; j.Status != futago.JobNormal || j.Passed != nil {
			s.Errorf("got %+v, want a normal end in time, as neither a retry nor the error branch was needed", j)
		}
		if j := play("one", 90*time.Second, long)["a"]; j.Status != futago.JobNormal || len(j.Passed) != 2 {
			s.Errorf("got %+v, want a normal end after both deadlines", j)
		}
		ops.Await("job-late", alert.Warning)
		if j := play("window", time.Second, long)["b"]; j.Reason != futago.JobStopped || !j.StartedAt.IsZero() {
			s.Errorf("got %+v, want no start after its net's deadline", j)
		}
		if j := play("again", time.Second, long)["a"]; j.Reason != futago.JobStopped || j.Times != 1 {
			s.Errorf("got %+v, want no repetition after its net's deadline", j)
		}
		if j := play("one", 0, long)["a"]; !j.Stopping {
			s.Errorf("got %+v, want the hanging job to be stopped", j)
		}
	})
}
