package raftfsm_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

// Concurrent proposals share entries, through either manager, and each gets its own result.
func TestPack_ConcurrentProposals(t *testing.T) {
	t.Parallel()
	const proposals = 300
	r := newRig(t, registertest.New())
	r.steady()
	leader := r.leader()
	wait(t, "the cluster version", func() bool { return leader.mach.Version() >= clusterversion.V3 })
	var wg sync.WaitGroup
	var entries sync.Map
	for i := range proposals {
		wg.Go(func() {
			p := &command.PutToken{ID: command.ID{9, byte(i), byte(i >> 8)}, At: time.Now().UTC()}
			want := futago.CodeInvalid
			if i%3 > 0 {
				p.Token, want = futago.Token{ID: fmt.Sprint("t", i), Role: futago.RoleViewer}, ""
			}
			res, err := []*testMember{leader, r.other(leader)}[i%2].node.Propose(t.Context(), p)
			if _, stored := leader.mach.Token(fmt.Sprint("t", i)); futago.CodeOf(err) != want || stored != (want == "") {
				t.Errorf("proposal %d: stored %t, %v", i, stored, err)
			}
			entries.Store(res.Index, true)
		})
	}
	wg.Wait()
	used := 0
	for range entries.Range {
		used++
	}
	if used == proposals {
		t.Error("every proposal had its own entry")
	}
	r.sameDatabases()
}
