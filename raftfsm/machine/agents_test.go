package machine

import (
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func TestApply_Agents(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	hour := func(n int) int64 { return int64(n) * int64(time.Hour) }
	// Each token expires an hour after the beginning.
	token := func(id string, agents int) *futago.AgentToken {
		return &futago.AgentToken{ID: id, Agents: agents, CreatedBy: "mai", ExpiresAt: time.Unix(3600, 0).UTC()}
	}
	put := func(now int, id string, tok *futago.AgentToken) command.Proposal {
		return &command.PutAgent{Meta: l.meta(hour(now)), Token: tok, Agent: futago.Agent{
			ID: id, Name: "host " + id, EnrolledAt: time.Unix(0, hour(now)).UTC(), ExpiresAt: time.Unix(0, hour(now+1000)).UTC(),
		}}
	}
	remove := func(now int, id string) command.Proposal {
		return &command.DeleteAgent{Meta: l.meta(hour(now)), AgentID: id}
	}
	// Who is asked for by requests is who is stored.
	index := func(after string) {
		t.Helper()
		stored, err := m.s.Agents(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var known []futago.Agent
		for n := range 7 {
			if a, ok := m.Agent(strconv.Itoa(n)); ok {
				known = append(known, a)
			}
		}
		if d := cmp.Diff(stored, known, cmpopts.EquateEmpty()); d != "" {
			t.Errorf("after %s: %s", after, d)
		}
	}
	for _, st := range []struct {
		name string
		p    command.Proposal
		want futago.Code
	}{
		{"no id", put(0, "", token("one", 1)), futago.CodeInvalid},
		{"a renewal of nobody", put(0, "1", nil), futago.CodeNotFound},
		{"the first of one", put(0, "1", token("one", 1)), ""},
		{"the same, whose answer was lost", put(0, "1", token("one", 1)), ""},
		{"the second of one", put(0, "2", token("one", 1)), futago.CodeConflict},
		{"the first of two", put(0, "2", token("two", 2)), ""},
		{"the second of two", put(0, "3", token("two", 2)), ""},
		{"the third of two", put(0, "4", token("two", 2)), futago.CodeConflict},
		{"remove", remove(0, "3"), ""},
		{"remove again", remove(0, "3"), futago.CodeNotFound},
		{"a removed one does not make room", put(0, "3", token("two", 2)), futago.CodeConflict},
		{"a renewal of a removed one", put(0, "3", nil), futago.CodeNotFound},
		{"a renewal", put(5, "1", nil), ""},
		{"a clock that was set back", put(5, "5", token("one", 1)), futago.CodeConflict},
		{"a token that clears up", put(30, "6", token("three", 1)), ""},
	} {
		if r := m.apply(l.add(st.p))[0]; r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		index(st.name)
		m.restart()
		index(st.name + ", and a restart")
	}
	got, err := m.s.Agents(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, a := range got {
		ids = append(ids, a.ID)
	}
	if d := cmp.Diff([]string{"1", "2", "6"}, ids); d != "" {
		t.Error(d)
	}
	// A renewal changes the certificate's end and nothing else.
	if a := got[0]; !a.EnrolledAt.Equal(time.Unix(0, 0)) || !a.ExpiresAt.Equal(time.Unix(0, hour(1005))) || a.Name != "host 1" {
		t.Errorf("after the renewal: %+v", a)
	}
	tx, err := m.s.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	uses, err := tx.AgentTokenUses()
	tx.Rollback()
	if err != nil || len(uses) != 1 || uses[0].Token != "three" {
		t.Errorf("remembered tokens: %+v, %v", uses, err)
	}
	twin.apply(l.entries...)
	same(t, m, twin)
}
