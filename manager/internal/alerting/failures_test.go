package alerting

import (
	"slices"
	"testing"

	"github.com/futago/futago"
)

func TestSuccessElsewhereIsNoRecovery(t *testing.T) {
	backup := func(id string, status futago.JobStatus, runs ...futago.SessionRun) *session {
		j := &job{
			SessionJob: futago.SessionJob{Job: "dump", State: futago.JobEnded, Reason: futago.JobRan, Status: status},
			def:        &futago.Job{ID: "dump", On: "DB"}, runs: runs,
		}
		return &session{id: id, unit: "dump", whole: j, jobs: []*job{j}}
	}
	run := func(node futago.FacilityID, status futago.JobStatus) futago.SessionRun {
		return futago.SessionRun{Node: node, State: futago.JobEnded, Status: status}
	}
	first := backup("1", futago.JobAbnormal, run("db1", futago.JobNormal), run("db2", futago.JobAbnormal))
	failures := first.failuresOf(first.whole)
	if got := backup("2", futago.JobNormal, run("db1", futago.JobNormal)).untried(failures); !slices.Equal(got, []string{"dump on db2"}) {
		t.Errorf("without the failed node: %q", got)
	}
	if got := backup("3", futago.JobNormal, run("db2", futago.JobNormal)).untried(failures); got != nil {
		t.Errorf("with the failed node: %q", got)
	}
}
