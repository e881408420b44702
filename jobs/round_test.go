package jobs_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/clusterversion"
	"github.com/futago/futago/jobs"
)

func TestEngine_FailedRoundsAreReported(t *testing.T) {
	for _, c := range []struct {
		version       clusterversion.Version
		nodes         int
		secret        bool
		events, lines int
	}{{2, 1, false, 0, 0}, {3, 1, false, 2, 2}, {3, 1, true, 2, 0}, {3, 12, false, 20, 20}} {
		r := newRig(t)
		for i := range c.nodes {
			r.nodes = append(r.nodes, &futago.Node{ID: futago.FacilityID(fmt.Sprint("n", i))})
			r.scopes["all"] = append(r.scopes["all"], r.nodes[i].ID)
		}
		job := futago.Job{ID: "a", On: "all", Run: &futago.JobCommand{Command: "x"}, Repeat: &futago.JobRepeat{Times: 3}}
		s := futago.JobSession{ClusterVersion: c.version, Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}}}
		if c.secret {
			s.Unit.Variables = []futago.JobVariable{{Name: "V", Type: futago.JobTypeSecret, Value: new("x")}}
		}
		if _, err := r.start(s); err != nil {
			t.Fatal(err)
		}
		for _, code := range []int{5, 5, 0} {
			for range c.nodes {
				r.end(futago.RunResult{Run: r.open[0], End: futago.RunExited, ExitCode: code, Stderr: futago.Output{Tail: []byte("no\x1b space\n")}})
			}
			r.now = r.now.Add(time.Second)
			_, _ = r.do(func(e *jobs.Engine) (jobs.Effects, *futago.Error) { return e.Advance(r.now), nil })
		}
		all := fmt.Sprint(r.reports)
		if strings.Count(all, " with exit code 5") != c.events || strings.Count(all, "\nstderr:\nno space") != c.lines ||
			strings.Contains(all, "ended as abnormal on n0") != (c.events > 0) || !strings.Contains(all, "of u ended as normal") {
			t.Errorf("%+v: %s", c, all)
		}
	}
}
