package scheduler

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/batch"
)

func TestRevivedRunSkipsOnlyWhatASkipCanStandFor(t *testing.T) {
	const normal, abnormal = futago.JobNormal, futago.JobAbnormal
	type job = futago.SessionJob
	type runs = []futago.SessionRun
	for name, c := range map[string]struct {
		job  job
		runs runs
		want string
	}{
		"succeeded":      {job{Status: normal}, runs{{Status: normal}}, "[a] <nil>"},
		"failed":         {job{Status: abnormal}, runs{{Status: abnormal}, {}}, "[] <nil>"},
		"on some nodes":  {job{Status: abnormal}, runs{{Status: abnormal}, {Status: normal}}, "unfinished"},
		"in some rounds": {job{Status: abnormal, Times: 2}, nil, "unfinished"},
		"unknown":        {job{Status: abnormal}, runs{{Status: abnormal, End: futago.RunIndeterminate}}, "unfinished"},
		"stopped":        {job{Status: abnormal}, runs{{Status: abnormal, Interrupted: true}}, "unfinished"},
		"with a warning": {job{Status: futago.JobWarning}, nil, "would lose"},
		"with a value":   {job{Status: normal, Value: 4}, nil, "would lose"},
		"with variables": {job{Status: normal}, runs{{Output: map[string]string{"N": "1"}}}, "would lose"},
	} {
		c.job.Job, c.job.State, c.job.Reason = "a", futago.JobEnded, futago.JobRan
		for i := range c.runs {
			c.runs[i].Job = "a"
		}
		done, err := doneIn(&futago.Job{ID: "u", Jobs: []futago.Job{{ID: "a"}, {ID: "b"}}}, []*batch.Session{{Jobs: []job{c.job}, Runs: c.runs}})
		if got := fmt.Sprint(done, err); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
