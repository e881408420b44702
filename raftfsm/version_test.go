package raftfsm_test

import (
	"strings"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/replica/clusterversion"
	payload "github.com/futago/futago/internal/replica/entry"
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
	r.propose(a, newerEntry())
	if v := a.mach.Version(private.Key{}); v != clusterversion.Supported {
		t.Errorf("a new cluster is at version %d", v)
	}
}

func TestVersion_WaitsForAllMembers(t *testing.T) {
	r := newRig(t, nil)
	r.start(futago.MemberA)
	r.kill(futago.MemberA) // after a restart, the cluster no longer counts as new
	a, b := r.start(futago.MemberA), r.start(futago.MemberB)
	r.propose(a, user(1, "old entry type"))
	for _, m := range []*member{a, b} {
		_, err := m.node.Propose(t.Context(), newerEntry())
		if futago.CodeOf(err) != futago.CodeIncompatible || !strings.Contains(err.Error(), "upgrade manager w") {
			t.Errorf("through %s: %v", m.id, err)
		}
	}
	w := r.start(futago.MemberW)
	wait(t, "the raised version", func() bool { return w.mach.Version(private.Key{}) == clusterversion.Supported })
	r.propose(b, newerEntry())
}
