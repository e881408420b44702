package engine_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

// A value that is not known to be whole starts no job that needs it, and no default stands in for it.
func TestUnusableValueStartsNothing(t *testing.T) {
	long := strings.Repeat("x", 4096)
	for name, c := range map[string]struct {
		result futago.RunResult
		want   string
	}{
		"whole":          {futago.RunResult{Captured: map[string]string{"V": long + long}, WholeValues: true}, ""},
		"short":          {futago.RunResult{Captured: map[string]string{"V": long[1:]}}, ""},
		"too long":       {futago.RunResult{Captured: map[string]string{}, WholeValues: true, TooLong: []string{"V"}}, "longer than 64 KiB"},
		"earlier agent":  {futago.RunResult{Captured: map[string]string{"V": long}}, "may have cut it"},
		"only the tail ": {futago.RunResult{Stdout: futago.Output{Size: 9000, Tail: []byte(long)}}, "may have cut it"},
	} {
		r := randomRig(t)
		r.version = 8
		_, err := r.start(futago.JobSession{Unit: futago.JobUnit{
			Variables: []futago.JobVariable{{Name: "V", Job: "list", Pattern: "(?s)(.*)", Value: new("default")}},
			Job: futago.Job{ID: "u", Jobs: []futago.Job{
				{ID: "list", On: "n1", Run: &futago.JobCommand{Command: "ls"}},
				{ID: "use", On: "n1", Run: &futago.JobCommand{Command: "rm {{V}}"}},
				{ID: "branch", On: "n1", When: &futago.JobCondition{Variable: "V", Not: new("")}, Run: &futago.JobCommand{Command: "true"}},
			}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		c.result.Run, c.result.End = r.open[0], futago.RunExited
		r.end(c.result)
		for _, id := range []futago.JobID{"use", "branch"} {
			j := r.jobs[key("s1", id)]
			if failed := j.Status == futago.JobAbnormal; failed != (c.want != "") || !strings.Contains(j.Detail, c.want) {
				t.Errorf("%s: %s is %s %s: %s", name, id, j.State, j.Status, j.Detail)
			}
		}
	}
}

func TestValuesOfAJobHaveALimit(t *testing.T) {
	r := newRig(t)
	r.version = 8
	for i := range 17 {
		id := futago.FacilityID(fmt.Sprintf("w%02d", i))
		r.nodes, r.scopes["all"] = append(r.nodes, &futago.Node{ID: id}), append(r.scopes["all"], id)
	}
	_, err := r.start(futago.JobSession{Unit: futago.JobUnit{
		Variables: []futago.JobVariable{{Name: "V", Job: "list", Pattern: ".*", PerNode: true}},
		Job: futago.Job{ID: "u", Jobs: []futago.Job{
			{ID: "list", On: "all", Run: &futago.JobCommand{Command: "ls"}},
			{ID: "use", On: "all", Run: &futago.JobCommand{Command: "rm {{V}}"}},
		}},
	}})
	if err != nil {
		t.Fatal(err)
	}
	for range 17 {
		r.end(futago.RunResult{Run: r.open[0], End: futago.RunExited, Captured: map[string]string{"V": strings.Repeat("x", 64<<10)}, WholeValues: true})
	}
	r.wait(0)
	if last := r.runs[key("s1", "use")]["w16"]; len(r.open) != 16 || !strings.Contains(last.Detail, "limit of 1 MiB") {
		t.Errorf("%d runs are ordered, and the last node has %+v", len(r.open), last)
	}
}

// A result that an outage has delayed is the run's own, although the timeout has passed meanwhile.
func TestLateResultIsNoTimeout(t *testing.T) {
	r := randomRig(t)
	r.version = 8
	job := futago.Job{ID: "a", On: "n1", Timeout: futago.Duration(time.Minute), Run: &futago.JobCommand{Command: "x"}}
	if _, err := r.start(futago.JobSession{Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}}}); err != nil {
		t.Fatal(err)
	}
	run, began := r.open[0], r.now
	r.began(run)
	r.wait(5 * time.Minute)
	r.wait(3 * time.Second)
	r.end(futago.RunResult{Run: run, End: futago.RunExited, EndedAt: began.Add(30 * time.Second), Elapsed: futago.Duration(30 * time.Second)})
	if whole := r.root("s1"); whole.Status != futago.JobNormal {
		t.Errorf("the session is %s %s", whole.State, whole.Status)
	}
}
