package console

import (
	"slices"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestOnlyJobsThatRanSucceed(t *testing.T) {
	var whole futago.SessionTree
	for _, j := range []futago.SessionJob{
		{Reason: futago.JobRan, Status: futago.JobNormal},
		{Reason: futago.JobRan, Status: futago.JobWarning},
		{Reason: futago.JobRan, Status: futago.JobAbnormal},
		{Reason: futago.JobStopped, Status: futago.JobNormal, StartedAt: time.Unix(1, 0)},
		{Reason: futago.JobUnmet},
		{Reason: futago.JobUnmet, Status: futago.JobNormal},
		{Reason: futago.JobSkipped, Status: futago.JobNormal},
		{Reason: futago.JobStopped},
		{Reason: futago.JobSet, Status: futago.JobNormal},
	} {
		j.State = futago.JobEnded
		whole.Jobs = append(whole.Jobs, futago.SessionTree{SessionJob: j})
	}
	var got tally
	look(&whole, nil, &got, func(*jobRow) {})
	if want := (tally{All: 9, Well: 1, Warned: 1, Failed: 2, NotRun: 5}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRerunOffersTheFailedNodes(t *testing.T) {
	job := jobRow{SessionTree: &futago.SessionTree{
		State: futago.JobEnded, Status: futago.JobAbnormal,
		Runs: []futago.SessionRun{{Node: "db2", Status: futago.JobAbnormal}, {Node: "web1", Status: futago.JobNormal}},
	}}
	if got := job.choice(futago.JobVerbStart).Failed; !slices.Equal(got, []futago.FacilityID{"db2"}) {
		t.Errorf("got %q", got)
	}
}
