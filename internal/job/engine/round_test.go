package engine_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/engine"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/run/runoutput"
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
			_, _ = r.do(func(e *engine.Engine) (engine.Effects, *futago.Error) { return e.Advance(r.now), nil })
		}
		all := fmt.Sprint(r.reports)
		if strings.Count(all, " with exit code 5") != c.events || strings.Count(all, "\nstderr:\nno space") != c.lines ||
			strings.Contains(all, "ended as abnormal on n0") != (c.events > 0) || !strings.Contains(all, "of u ended as normal") {
			t.Errorf("%+v: %s", c, all)
		}
	}
}

// The exit code says nothing about these rounds.
func TestEngine_RoundsThatFailAfterTheirExit(t *testing.T) {
	for want, res := range map[string]futago.RunResult{
		"with -1: exited with 0, but the output file is not complete": {Detail: runoutput.FileIncomplete + "no space"},
		"with -1: exited with 0, but the patterns of its variables":   {Stdout: futago.Output{Tail: []byte(strings.Repeat("a", futago.MaxKeptOutput))}},
	} {
		r := newRig(t)
		r.nodes, r.scopes["all"] = append(r.nodes, &futago.Node{ID: "n"}), []futago.FacilityID{"n"}
		job := futago.Job{ID: "a", On: "all", Run: &futago.JobCommand{Command: "x"}, Repeat: &futago.JobRepeat{Times: 2}}
		s := futago.JobSession{ClusterVersion: 3, Unit: futago.JobUnit{Job: futago.Job{ID: "u", Jobs: []futago.Job{job}}}}
		s.Unit.Variables = []futago.JobVariable{{Name: "V", Job: "a", Pattern: `(\w{1,500})!`}}
		if _, err := r.start(s); err != nil {
			t.Fatal(err)
		}
		res.Run, res.End = r.open[0], futago.RunExited
		r.end(res)
		if !strings.Contains(fmt.Sprint(r.reports), want) {
			t.Errorf("no report has %q: %.300v", want, r.reports)
		}
	}
}
