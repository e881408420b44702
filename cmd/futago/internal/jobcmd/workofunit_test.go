package jobcmd

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/job/work"
)

func TestAdviceForRest(t *testing.T) {
	for want, w := range map[string]work.UnfinishedWork{
		"futago session stop s1": {ID: "w1", State: "unknown", Session: "s1", Jobs: []work.JobRecord{{Pending: true}}},
		"name w2":                {ID: "w2", State: "waiting"},
	} {
		got := adviceForRest([]work.UnfinishedWork{w})
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
