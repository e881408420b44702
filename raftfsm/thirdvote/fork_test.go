package thirdvote

import (
	"context"
	"errors"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/thirdvote/internal/revert"
)

type fixedReplica struct{ Peer }

func (fixedReplica) Applied() (term, index uint64)     { return 3, 100 }
func (fixedReplica) PeerStarting(context.Context) bool { return false }

func TestSnapshot_KeepsAnotherHistory(t *testing.T) {
	v := &Voter{cfg: Config{Peer: fixedReplica{}}}
	if err := v.mayInstall(); !errors.Is(err, errNotGreeted) {
		t.Errorf("before a greeting: %v", err)
	}
	for branch, want := range map[revert.Position]futago.Code{
		{}:                    "",
		{Term: 3, Index: 50}:  "",
		{Term: 4, Index: 101}: "",
		{Term: 4, Index: 100}: futago.CodeCorrupt,
	} {
		v.noteHistory(Greeting{Branch: branch})
		if err := v.mayInstall(); futago.CodeOf(err) != want {
			t.Errorf("branch %+v: %v", branch, err)
		}
	}
}
