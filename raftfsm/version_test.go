package raftfsm_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/clusterversion"
	payload "github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/raftfsm/thirdvote/register/registertest"
)

func newerEntry() command.Proposal {
	p := command.Of(payload.RaiseVersion{To: clusterversion.V1})
	*p.Header() = user(9, "").Meta
	return p
}

func TestVersion_NewCluster(t *testing.T) {
	r := newRig(t, registertest.New())
	a := r.start(futago.MemberA)
	r.propose(a, user(1, "old entry type"))
	if v := a.mach.Version(); v != clusterversion.Supported {
		t.Errorf("a new cluster is at version %d", v)
	}
}

// The founder restarts before the first election, w never starts, and the leadership moves to b.
func TestFounding_SurvivesRestartAndAnotherLeader(t *testing.T) {
	const notes record.Class[string] = "note"
	r := newRig(t, nil)
	calls := 0
	r.configure = func(c *raftfsm.Config) {
		c.InitialDocuments = func() (record.Batch, error) {
			calls++
			b := record.Batch{Sequence: record.Configuration}
			err := notes.Put(&b, "first", "founded")
			return b, err
		}
	}
	r.start(futago.MemberA)
	r.kill(futago.MemberA)
	a, b := r.start(futago.MemberA), r.start(futago.MemberB)
	r.propose(b, newerEntry())
	wait(t, "b as the leader", func() bool {
		if a.node.Acting() {
			_ = a.node.Switch(t.Context()) // repeated until b has caught up
		}
		return b.node.Acting()
	})
	for _, m := range []*testMember{a, b} {
		note, _, err := notes.Get(t.Context(), m.store.Records(), "first")
		v := m.mach.Version()
		if err != nil || note != "founded" || v != clusterversion.Supported {
			t.Errorf("%s has %q at version %d: %v", m.id, note, v, err)
		}
	}
	if calls != 1 {
		t.Errorf("the initial documents were created %d times", calls)
	}
}

func TestVersion_WaitsForAllMembers(t *testing.T) {
	r := newRig(t, nil)
	if err := raftfsm.FoundAtVersion1ForTest(r.dirs[futago.MemberA]); err != nil {
		t.Fatal(err)
	}
	a, b := r.start(futago.MemberA), r.start(futago.MemberB)
	r.propose(a, user(1, "old entry type"))
	beyondFloor := user(9, "disabled")
	beyondFloor.User.Disabled = true
	for _, m := range []*testMember{a, b} {
		_, err := m.node.Propose(t.Context(), beyondFloor)
		if futago.CodeOf(err) != futago.CodeIncompatible || !strings.Contains(err.Error(), "upgrade manager w") {
			t.Errorf("through %s: %v", m.id, err)
		}
	}
	w := r.start(futago.MemberW)
	wait(t, "the raised version", func() bool { return w.mach.Version() == clusterversion.Supported })
	r.propose(b, beyondFloor)
}
