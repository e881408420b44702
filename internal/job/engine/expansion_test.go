package engine_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestEngine_ExpansionIsBounded(t *testing.T) {
	for uses, orders := range map[int]bool{1000: true, 1100: false} {
		r := newRig(t)
		r.nodes = []*futago.Node{{ID: "n"}}
		run := &futago.JobCommand{Command: "true", Env: map[string]string{"A": strings.Repeat("{{V}}", uses)}}
		out, err := r.start(futago.JobSession{
			ClusterVersion: 3, Given: map[string]string{"V": strings.Repeat("x", 4000)},
			Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{{ID: "a", On: "n", Run: run}}}, Variables: []futago.JobVariable{{Name: "V", Ask: "?"}}},
		})
		if err != nil || (out.Actions[0].Order != nil) != orders {
			t.Errorf("%d uses: %d actions, %v", uses, len(out.Actions), err)
		}
	}
}

// The limit is part of apply: the two sizes pin the estimate of a pattern's steps.
func TestEngine_CaptureInApplyIsBounded(t *testing.T) {
	for _, c := range []struct {
		size     int
		captured map[string]string
		want     futago.JobStatus
	}{{14_000, nil, futago.JobNormal}, {15_000, nil, futago.JobAbnormal}, {60_000, map[string]string{}, futago.JobNormal}} {
		r := newRig(t)
		r.nodes = []*futago.Node{{ID: "n"}}
		job := futago.Job{ID: "a", On: "n", Run: &futago.JobCommand{Command: "true"}}
		out, err := r.start(futago.JobSession{ClusterVersion: 3, Unit: futago.JobUnit{
			Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}, Variables: []futago.JobVariable{{Name: "V", Job: "a", Pattern: `(\w{1,1000})x`}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		out = r.end(futago.RunResult{Run: r.open[0], End: futago.RunExited, Captured: c.captured, Stdout: futago.Output{Tail: []byte(strings.Repeat(" ", c.size))}})
		if got := out.Runs[0].Status; got != c.want {
			t.Errorf("%d bytes: %s", c.size, got)
		}
	}
}
