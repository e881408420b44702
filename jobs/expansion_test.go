package jobs_test

import (
	"strings"
	"testing"

	"github.com/futago/futago"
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
