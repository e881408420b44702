package machine

import (
	"encoding/hex"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// replayed makes an event of another history: message n, received by a at n seconds.
func replayed(n int, into uint64) futago.ReplayedEvent {
	b := testBody(n)
	at := time.Unix(int64(n), 0).UTC()
	return futago.ReplayedEvent{
		Into: into, Key: b.Key, Kind: b.Kind, Severity: b.Severity, Source: b.Source, At: at, Trap: b.Trap,
		Copies: []futago.Copies{{Member: futago.MemberA, Count: 1, First: at, Last: at}},
	}
}

// Each step takes effect once, in order and whole, whatever comes again.
func TestApply_Replay(t *testing.T) {
	m, twin := newMember(t, 0), newMember(t, 1)
	l := &testLog{t: t}
	m.apply(l.add(testBatch(futago.MemberB, 1, 1, 2, 3)))
	broken, nobody := replayed(4, 0), replayed(4, 0)
	broken.Trap = nil
	nobody.Copies[0].Member = futago.MemberW
	step := func(after, through uint64, summary string, events ...futago.ReplayedEvent) *command.Replay {
		return &command.Replay{Meta: l.meta(int64(time.Hour)), Batch: futago.ReplayBatch{
			History: "h", Member: futago.MemberA, After: after, Through: through, Events: events, Summary: summary,
		}}
	}
	first := step(0, 7, "", replayed(1, 1), replayed(8, 0))
	for _, st := range []struct {
		name string
		p    *command.Replay
		want futago.Code
	}{
		{"the first step", first, ""},
		{"the same proposal", first, ""},
		{"the same step, asked for anew", step(0, 7, "", replayed(1, 1), replayed(8, 0)), futago.CodeConflict},
		{"one with a gap before it", step(8, 9, "", replayed(9, 0)), futago.CodeConflict},
		{"into an event of another key", step(7, 9, "", replayed(9, 0), replayed(3, 2)), futago.CodeInvalid},
		{"into nothing", step(7, 9, "", replayed(9, 0), replayed(3, 99)), futago.CodeInvalid},
		{"without a trap", step(7, 9, "", replayed(9, 0), broken), futago.CodeInvalid},
		{"received by the third vote", step(7, 9, "", replayed(9, 0), nobody), futago.CodeInvalid},
		{"backwards", step(7, 6, ""), futago.CodeInvalid},
		{"the last", step(7, 9, "all of it", replayed(2, 2)), ""},
		{"the end once more", step(9, 9, "all of it"), futago.CodeConflict},
		{"what came to light later", step(9, 10, "and this", replayed(10, 0)), ""},
	} {
		if r := m.apply(l.add(st.p))[0]; r.Code != st.want {
			t.Errorf("%s: %q (%s), want %q", st.name, r.Code, r.Message, st.want)
		}
		m.restart()
	}
	type row struct {
		msg      string
		why      futago.Reason
		by       int
		replayed bool
	}
	var got []row
	for _, e := range m.events() {
		got = append(got, row{e.Trap.Message, e.Reason, len(e.Receipts), e.Replayed.Equal(time.Unix(3600, 0))})
	}
	if d := cmp.Diff([]row{
		{"message 1 of a device", futago.ReasonPaired, 2, true},
		{"message 2 of a device", futago.ReasonPaired, 2, true},
		{"message 3 of a device", futago.ReasonFirst, 1, false},
		{"message 8 of a device", futago.ReasonReplayed, 1, true},
		{"all of it", futago.ReasonInternal, 1, false},
		{"message 10 of a device", futago.ReasonReplayed, 1, true},
		{"and this", futago.ReasonInternal, 1, false},
	}, got, cmp.AllowUnexported(row{})); d != "" {
		t.Error(d)
	}
	list, err := m.s.Replays(t.Context())
	at := time.Unix(3600, 0).UTC()
	if d := cmp.Diff([]futago.Replay{{
		History: "h", Member: "a", Through: 10, New: 2, Known: 2, First: time.Unix(1, 0).UTC(), Last: time.Unix(10, 0).UTC(), BeganAt: at, At: at, By: "test", Ended: true,
	}}, list); err != nil || d != "" {
		t.Error(err, d)
	}
	twin.apply(l.entries...)
	same(t, m, twin)
}

// An event that a replay has touched takes no further copy, whether it is in
// memory, in the spill or was rebuilt.
func TestApply_ReplayClosesEvents(t *testing.T) {
	for _, limit := range []int{0, 1} {
		m, twin := newMember(t, limit), newMember(t, limit)
		l := &testLog{t: t}
		m.apply(l.add(testBatch(futago.MemberB, 1, 1, 2, 3)))
		m.apply(l.add(&command.Replay{Meta: l.meta(1), Batch: futago.ReplayBatch{
			History: "h", Member: futago.MemberA, Through: 1, Events: []futago.ReplayedEvent{replayed(1, 1), replayed(9, 0)},
		}}))
		twin.apply(l.entries...)
		twin.restart()
		late := l.add(testBatch(futago.MemberA, 1, 1, 2, 9))
		for _, x := range []*member{m, twin} {
			x.apply(late)
			var by []int
			for _, e := range x.events() {
				by = append(by, len(e.Receipts))
			}
			// 1, 2 and 3 of b, 9 of the replay, and 1 and 9 anew.
			if d := cmp.Diff([]int{2, 2, 1, 1, 1, 1}, by); d != "" {
				t.Errorf("limit %d: %s", limit, d)
			}
		}
		same(t, m, twin)
	}
}

// Every proposal is a milestone, and some entry of each 4096.
func TestMilestones(t *testing.T) {
	m := newMember(t, 0)
	l := &testLog{t: t}
	for range 3000 { // up to index 9002
		l.add(testBatch(futago.MemberA, 1))
	}
	p := l.add(&command.Report{Meta: l.meta(1), Member: futago.MemberA, Topic: "x"})
	m.apply(l.entries...)
	for _, index := range []uint64{4097, 8192, p.Index} { // indexes are 5, 8, 11, …
		got, err := m.s.Milestone(t.Context(), index)
		h, ok := m.HashAt(index)
		if err != nil || !ok || got.Hash != hex.EncodeToString(h[:]) {
			t.Errorf("entry %d: %+v, %v", index, got, err)
		}
	}
	if _, err := m.s.Milestone(t.Context(), 4100); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("entry 4100: %v", err)
	}
}
