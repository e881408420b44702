package manager

import (
	"errors"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm"
)

func TestFit(t *testing.T) {
	const applied = 10_000
	for _, test := range []struct {
		name   string
		change func(*answer, *futago.ThirdVoteStatus)
		want   bool
	}{
		{"in step", func(*answer, *futago.ThirdVoteStatus) {}, true},
		{"nearly in step", func(a *answer, _ *futago.ThirdVoteStatus) { a.Applied = applied - caughtUp }, true},
		{"behind", func(a *answer, _ *futago.ThirdVoteStatus) { a.Applied = applied - caughtUp - 1 }, false},
		{"away", func(a *answer, _ *futago.ThirdVoteStatus) { a.err = errors.New("refused") }, false},
		{"without a database", func(a *answer, _ *futago.ThirdVoteStatus) { a.local.State = "corrupt" }, false},
		{"has no leader", func(a *answer, _ *futago.ThirdVoteStatus) { a.Leader = "" }, false},
		{"being taken back", func(_ *answer, v *futago.ThirdVoteStatus) { v.Holders = "a" }, false},
	} {
		other := answer{Hello: raftfsm.Hello{Leader: futago.MemberA, Applied: applied}}
		other.local.State = stateRunning
		vote := futago.ThirdVoteStatus{Holders: "a,b"}
		test.change(&other, &vote)
		if got := fit(other, futago.MemberA, applied, &vote); got != test.want {
			t.Errorf("%s: %v", test.name, got)
		}
	}
	other := answer{Hello: raftfsm.Hello{Leader: futago.MemberA, Applied: applied}}
	other.local.State = stateRunning
	if !fit(other, futago.MemberA, applied, nil) {
		t.Error("a third member keeps no record, and is asked for none")
	}
}
