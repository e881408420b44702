package machine

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

func TestApply_Switches(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	at := time.Unix(9, 0).UTC()
	record := func(s futago.Switch) *command.RecordSwitch {
		return &command.RecordSwitch{Meta: l.meta(1), Switch: s}
	}
	first := futago.Switch{Term: 3, From: "a", To: "b", At: at, Cause: futago.CauseSilent, Elect: 7}
	for _, st := range []struct {
		name string
		s    futago.Switch
		want futago.Code
	}{
		{"the first", futago.Switch{Term: 2, To: "a", At: at, Cause: futago.CauseStarted}, ""},
		{"another term", first, ""},
		{"what came later", futago.Switch{Term: 3, To: "b", Address: 5}, ""},
		{"another winner of the term", futago.Switch{Term: 3, To: "a"}, futago.CodeConflict},
		{"nobody", futago.Switch{Term: 4}, futago.CodeInvalid},
		{"no term", futago.Switch{To: "a"}, futago.CodeInvalid},
	} {
		if r := m.apply(l.add(record(st.s)))[0]; r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		m.restart()
	}
	got, err := m.s.Switches(t.Context(), 0, 10)
	if err != nil {
		t.Fatal(err)
	}
	whole := first
	whole.Address = 5
	if d := cmp.Diff([]futago.Switch{whole, {Term: 2, To: "a", At: at, Cause: futago.CauseStarted}}, got); d != "" {
		t.Error(d)
	}
	twin.apply(l.entries...) // in one transaction
	same(t, m, twin)
	// The digest covers them: without the last amendment it is another.
	short := newMember(t, 0)
	short.apply(l.entries[:2]...)
	_, before, err := short.s.Digest(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	short.apply(l.entries[2])
	if _, after, err := short.s.Digest(t.Context()); err != nil || after == before {
		t.Errorf("the digest does not see a switch: %v", err)
	}
}

func TestApply_Maintenance(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 0)
	l := &testLog{t: t}
	second := func(n int) int64 { return int64(n) * int64(time.Second) }
	put := func(now int, id futago.MemberID, until int) command.Proposal {
		return &command.PutMaintenance{Meta: l.meta(second(now)), Maintenance: futago.Maintenance{
			Member: id, Until: time.Unix(int64(until), 0).UTC(), By: "mai", Reason: "a new disk",
		}}
	}
	end := func(now int, id futago.MemberID) command.Proposal {
		return &command.EndMaintenance{Meta: l.meta(second(now)), Member: id}
	}
	for _, st := range []struct {
		name string
		p    command.Proposal
		want futago.Code
	}{
		{"end of nothing", end(1, "a"), futago.CodeNotFound},
		{"begin", put(1, "b", 100), ""},
		{"longer", put(2, "b", 200), ""},
		{"both", put(3, "a", 100), futago.CodeConflict},
		{"the third vote", put(3, "w", 100), futago.CodeInvalid},
		{"in the past", put(100, "b", 100), futago.CodeInvalid},
		{"the other one, after the end", put(200, "a", 300), ""},
		{"end of what has ended", end(200, "b"), futago.CodeNotFound},
		{"end", end(201, "a"), ""},
		{"end again", end(202, "a"), futago.CodeNotFound},
		{"begin again", put(203, "b", 400), ""},
	} {
		if r := m.apply(l.add(st.p))[0]; r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		m.restart()
	}
	got, err := m.s.Maintenance(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := []futago.Maintenance{{Member: "b", Until: time.Unix(400, 0).UTC(), By: "mai", Reason: "a new disk"}}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
	twin.apply(l.entries...)
	same(t, m, twin)
}
