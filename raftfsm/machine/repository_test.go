package machine

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func TestApply_Repository(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	change := func(revision uint64, c futago.RepositoryChange) *command.ChangeRepository {
		return &command.ChangeRepository{Meta: l.meta(int64(time.Hour)), Revision: revision, Change: c}
	}
	web := futago.Node{ID: "web1", Platform: futago.PlatformLinux, SSH: &futago.SSHAccess{User: "u", Password: "sealed:x"}}
	first := change(0, futago.RepositoryChange{
		Nodes: []futago.Node{web, {ID: "web2", Platform: futago.PlatformLinux}}, Scopes: []futago.Scope{{ID: "WEB", Nodes: []futago.FacilityID{"web1"}}},
	})
	for _, st := range []struct {
		name string
		p    command.Proposal
		want futago.Code
	}{
		{"two nodes and a scope", first, ""},
		{"the same again", first, ""},
		{"from an old revision", change(0, futago.RepositoryChange{Nodes: []futago.Node{{ID: "lost"}}}), futago.CodeConflict},
		{"from a later one", change(2, futago.RepositoryChange{Nodes: []futago.Node{{ID: "lost"}}}), futago.CodeConflict},
		{"one of two is not there", change(1, futago.RepositoryChange{Remove: []futago.FacilityID{"web2", "web3"}}), futago.CodeNotFound},
		{"a node becomes a scope", change(1, futago.RepositoryChange{
			Remove: []futago.FacilityID{"WEB", "web2"}, Scopes: []futago.Scope{{ID: "web2", Nodes: []futago.FacilityID{"web1"}}},
		}), ""},
	} {
		before := m.Repository()
		r := m.apply(l.add(st.p))[0]
		if r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		if changed := m.Repository().Revision > before.Revision; changed != (m.Repository() != before) {
			t.Errorf("%s: changed is %t, and the pointer says something else", st.name, changed)
		}
		m.restart()
	}
	got, err := m.s.Repository(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := futago.Repository{
		Revision: 2, ChangedAt: time.Unix(3600, 0).UTC(), Nodes: []futago.Node{web}, Scopes: []futago.Scope{{ID: "web2", Nodes: []futago.FacilityID{"web1"}}},
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	twin.apply(l.entries...) // in one transaction
	same(t, m, twin)
}

func TestApply_Registration(t *testing.T) {
	m := newMember(t, 0)
	l := &testLog{t: t}
	for _, st := range []struct {
		revision uint64
		want     futago.Code
	}{{2, futago.CodeConflict}, {1, ""}, {1, futago.CodeConflict}, {2, ""}} {
		r := m.apply(l.add(&command.PutRegistration{Meta: l.meta(1), Registration: futago.Registration{
			Revision: st.revision, Rules: []futago.RegistrationRule{{ID: "{host}"}},
		}}))[0]
		if r.Code != st.want {
			t.Errorf("revision %d: %q (%s), want %q", st.revision, r.Code, r.Message, st.want)
		}
	}
	if got, err := m.s.Registration(t.Context()); err != nil || got.Revision != 2 || len(got.Rules) != 1 {
		t.Errorf("got %+v, %v", got, err)
	}
}
