package engine

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/wincmd"
)

func TestPlainValuesStayArgumentsOnWindows(t *testing.T) {
	for command, want := range map[string][2]string{ // in cluster versions 2 and 3
		`x {{E}} b {{E}}`:          {`x  b `, `x "" b ""`},
		`x "{{E}}" a{{E}} {{E}}b`:  {`x "" a b`, `x "" a b`},
		`x "a {{E}} b"`:            {`x "a  b"`, `x "a  b"`},
		`pwsh -c "x {{E}} b"`:      {`pwsh -c "x  b"`, `pwsh -c "x ${env:FUTAGO_ARG_1} b"`},
		`x {{N}} "{{N}}>" {{N}}>f`: {`x 2 "2>" 2>f`, `x 2 "2>" ^2>f`},
	} {
		s := session{ClusterVersion: 2, Given: map[string]string{"E": "", "N": "2"}}
		s.Unit.Variables = []futago.JobVariable{{Name: "E"}, {Name: "N"}}
		for _, line := range want {
			env := map[string]string{}
			got, err := s.expandFor(0, &futago.Node{Platform: futago.PlatformWindows}, command, true, env)
			if err == nil {
				got, err = wincmd.Bind(got, env)
			}
			if err != nil || got != line {
				t.Errorf("%s: got %s (%v), want %s", command, got, err, line)
			}
			s.ClusterVersion++
		}
	}
}

func TestCaptureDropsCarriageReturn(t *testing.T) {
	s := session{ClusterVersion: 2, Unit: futago.JobUnit{Variables: []futago.JobVariable{{Name: "F", Job: "j"}}}}
	s.jobs = []job{{def: &futago.Job{ID: "j"}, runs: make([]run, 1)}}
	for _, want := range []string{"a\r", "a"} {
		if got := s.capture(0, 0, &futago.RunResult{Captured: map[string]string{"F": "a\r"}})["F"]; got != want {
			t.Errorf("version %d: got %q, want %q", s.ClusterVersion, got, want)
		}
		s.ClusterVersion++
	}
}
