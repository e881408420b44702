package manager

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestFullNeedsEveryConnection(t *testing.T) {
	now := time.Unix(1000, 0)
	witnessLost := func(since time.Time) func(*futago.ClusterStatus, *answer) {
		return func(_ *futago.ClusterStatus, b *answer) {
			b.local.ThirdVote = &futago.ThirdVoteStatus{Problem: "timed out", ReadAt: since}
		}
	}
	controllerLost := func(since time.Time) func(*futago.ClusterStatus, *answer) {
		return func(st *futago.ClusterStatus, _ *answer) {
			st.Members[0].Local.Host.StartedAt = since
			st.Members[1].Local.Host = futago.HostStatus{StartedAt: since, Paths: []futago.PathStatus{{Address: "a:7704", Since: since}}}
		}
	}
	for _, c := range []struct {
		fault func(*futago.ClusterStatus, *answer)
		want  string
	}{
		{witnessLost(now.Add(-time.Second)), "FULL"},
		{witnessLost(now.Add(-time.Minute)), "NO-SPARE the third vote does not answer manager b,"},
		{witnessLost(time.Time{}), "NO-SPARE the third vote does not answer manager b,"},
		{func(st *futago.ClusterStatus, b *answer) {
			third(st)
			b.local.Reached = map[string]bool{reachedThird: false}
		}, "NO-SPARE the third vote does not answer manager b,"},
		{func(st *futago.ClusterStatus, b *answer) {
			b.local.ThirdVote = new(st.ThirdVote)
			st.ThirdVote.Reachable, st.ThirdVote.Problem = false, "timed out"
		}, "NO-SPARE the third vote does not answer manager a,"},
		{controllerLost(now.Add(-time.Second)), "FULL"},
		{controllerLost(now.Add(-time.Minute)), "SURVIVES-ONE the controller of host b cannot reach a:7704"},
	} {
		st, b := healthy(), answer{}
		st.Now, b.local.State = now, stateRunning
		c.fault(st, &b)
		requirePeerVote(st, b)
		judge(st)
		if got := string(st.Redundancy) + " " + strings.Join(st.Findings, "; "); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}
