package manager_test

import (
	"net/http"
	"sync"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
)

func TestDrillProbePassesThroughTheLog(t *testing.T) {
	t.Parallel()
	const probes = 50
	s := newPair(t)
	leader := s.leader(futago.MemberA)
	for range probes {
		before := s.applied(leader)
		s.rest(leader, http.StatusNotFound, http.MethodDelete, "/tokens/drill", "")
		if s.applied(leader) == before {
			t.Fatal("a probe was answered without a log entry")
		}
	}
}

func TestRemovalWithoutALeaderIsUnavailable(t *testing.T) {
	t.Parallel()
	s := newSite(t, member.ThirdVoteManager)
	s.start(futago.MemberA)
	s.awaitWord(futago.MemberA, futago.RedundancyStoppedSafe)
	var requests sync.WaitGroup
	for _, path := range []string{"/tokens/drill", "/users/x", "/channels/x", "/monitors/x", "/nodes/x", "/scopes/x", "/groups/x", "/agents/x", "/silences/x"} {
		requests.Go(func() { s.rest(futago.MemberA, http.StatusServiceUnavailable, http.MethodDelete, path, "") })
	}
	requests.Wait()
}
