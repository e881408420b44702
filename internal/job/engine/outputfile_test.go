package engine_test

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/runoutput"
)

func TestEngine_LostOutputIsAbnormal(t *testing.T) {
	lost := runoutput.FileIncomplete + "no space left on device"
	for _, c := range []struct {
		version clusterversion.Version
		detail  string
		want    futago.JobStatus
	}{{2, lost, futago.JobNormal}, {3, lost, futago.JobAbnormal}, {3, "another remark", futago.JobNormal}} {
		r := newRig(t)
		r.nodes = append(r.nodes, &futago.Node{ID: "n"})
		r.scopes["all"] = append(r.scopes["all"], "n")
		job := futago.Job{ID: "a", On: "all", Run: &futago.JobCommand{Command: "x", OutputFile: "/out"}}
		if _, err := r.start(futago.JobSession{ID: "s", ClusterVersion: c.version, Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}}}); err != nil {
			t.Fatal(err)
		}
		var got futago.JobStatus
		for _, j := range r.end(futago.RunResult{Run: r.open[0], End: futago.RunExited, Detail: c.detail}).Jobs {
			if j.Job == "a" {
				got = j.Status
			}
		}
		if got != c.want {
			t.Errorf("%+v: ended as %q", c, got)
		}
	}
}
