package machine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/raftfsm/command"
)

// group draws an entry about failover groups.
func (g *generator) group(d *device) {
	name := fmt.Sprint("g", g.draw("group", 0, 1))
	if g.groups == nil {
		g.groups = map[string]futago.GroupState{}
	}
	s := g.groups[name]
	term := uint64(len(g.entries)/10 + 1)
	if g.draw("deposed", 0, 5) == 0 {
		term--
	}
	switch g.draw("groups", 0, 9) {
	case 0, 1:
		x := futago.Group{Name: name, Manual: g.draw("manual", 0, 1) == 0, StopWithin: futago.Duration(g.draw("within", 2, 20)) * futago.Duration(time.Second)}
		if g.draw("apart", 0, 2) == 0 {
			x.Apart = []string{"g0"}
		}
		if g.draw("one host", 0, 2) == 0 {
			x.Hosts = []futago.MemberID{d.member}
		}
		g.propose(&command.PutGroup{Meta: g.meta(d.now), Group: x})
		index := g.entries[len(g.entries)-1].Index
		if s.Step = index; s.Grant == 0 {
			s.Grant = index
		}
	case 2:
		g.propose(&command.DeleteGroup{Meta: g.meta(d.now), Name: name})
	case 3:
		h := futago.GroupHostState{Host: d.member, Step: uint64(g.draw("host's step", 1, 3)), Barred: g.draw("barred", 0, 1) == 0}
		g.propose(&command.StepGroupHost{Meta: g.meta(d.now), State: h, Term: term, Reports: []string{"it rains"}})
	default:
		s.Group, s.Step = name, s.Step+uint64(g.draw("next step", 0, 5)+2)/3
		s.Leaving = g.draw("leaving", 0, 1) == 0
		if g.draw("gives", 0, 1) == 0 {
			s.Host, s.Grant, s.Leaving = rapid.SampledFrom([]futago.MemberID{"", "a", "b"}).Draw(g.rt, "host"), s.Grant+1, false
		}
		g.propose(&command.StepGroup{Meta: g.meta(d.now), State: s, Term: term, Reports: []string{"it rains"}})
	}
	g.groups[name] = s
}

// TestApply_Groups takes groups from step to step, on a member that is restarted after each.
func TestApply_Groups(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	put := func(change func(*futago.Group)) command.Proposal {
		x := futago.Group{Name: "files", Resources: []futago.GroupResource{{Name: "ip"}}}
		if change != nil {
			change(&x)
		}
		return &command.PutGroup{Meta: s.meta(), Group: x}
	}
	state := func() futago.GroupState {
		t.Helper()
		x, err := s.s.GroupState(t.Context(), "files")
		if err != nil {
			t.Fatal(err)
		}
		return x
	}
	// step goes on from the present state, decided in the term of the entry that it will be.
	step := func(change func(*futago.GroupState)) *command.StepGroup {
		x := state()
		x.Step++
		change(&x)
		return &command.StepGroup{Meta: s.meta(), State: x, Term: uint64(len(s.l.entries)/10 + 1), Reports: []string{"it is so"}}
	}
	give := func(h futago.MemberID) func(*futago.GroupState) {
		return func(x *futago.GroupState) {
			x.Host, x.Grant, x.Leaving, x.Within = h, x.Grant+1, false, futago.DefaultStopWithin
		}
	}

	s.do(futago.CodeConflict, put(func(x *futago.Group) { x.Apart = []string{"print"} })) // there is none
	s.do("", put(func(x *futago.Group) { x.Name, x.Manual = "print", true }))
	s.do("", put(func(x *futago.Group) { x.Apart = []string{"print"} }))
	s.do(futago.CodeConflict, put(func(x *futago.Group) { x.Revision = 7 }))
	s.do(futago.CodeConflict, &command.DeleteGroup{Meta: s.meta(), Name: "print"}) // files is apart from it
	if all, err := s.s.GroupStates(t.Context()); err != nil || !all[0].Wanted || all[1].Wanted {
		t.Errorf("%+v, %v", all, err)
	}

	// Of two who saw a group at the same step, the first one has his way.
	first, second := step(give("a")), step(give("b"))
	s.do("", first)
	s.do("", first)
	s.do(futago.CodeConflict, second)
	if x := state(); x.Host != "a" {
		t.Errorf("%+v", x)
	}
	// What was decided in another term has no effect, also when it would follow.
	late := step(give("b"))
	late.Term++
	s.do(futago.CodeConflict, late)
	// A person gives and takes no right; nobody gives one that was given before, or takes back
	// an order to stop.
	word := step(give("b"))
	word.Term = 0
	s.do(futago.CodeInvalid, word)
	s.do(futago.CodeInvalid, step(func(x *futago.GroupState) { x.Host = "b" }))
	s.do(futago.CodeInvalid, step(func(x *futago.GroupState) { x.Grant-- }))
	word = step(func(x *futago.GroupState) { x.Leaving, x.To = true, "b" })
	word.Term = 0
	s.do("", word)
	s.do(futago.CodeInvalid, step(func(x *futago.GroupState) { x.Leaving = false }))

	// A new definition keeps the state. Where it takes longer to stop, that counts at once.
	before := state()
	old := step(give("b"))
	s.do("", put(func(x *futago.Group) { x.StopWithin = futago.Duration(time.Minute) }))
	if x := state(); x.Host != "a" || !x.Leaving || x.To != "b" || x.Grant != before.Grant || x.Within.D() != time.Minute || x.Step <= before.Step {
		t.Errorf("%+v became %+v", before, x)
	}
	s.do("", put(nil))
	if x := state(); x.Within.D() != time.Minute {
		t.Errorf("a shorter time counts before its host knows it: %s", x.Within.D())
	}
	s.do(futago.CodeConflict, old)
	s.do(futago.CodeConflict, put(func(x *futago.Group) { x.Hosts = []futago.MemberID{"b"} }))
	s.do("", put(func(x *futago.Group) { x.Hosts = []futago.MemberID{"a"} }))
	if x := state(); x.To != "" {
		t.Errorf("it is to go to %s", x.To)
	}
	if g, err := s.s.Group(t.Context(), "files"); err != nil || g.Revision != 4 {
		t.Errorf("%+v, %v", g, err)
	}

	// It is removed when no host has a right to it. A later one of that name begins after it.
	s.do(futago.CodeConflict, &command.DeleteGroup{Meta: s.meta(), Name: "files"})
	s.do("", step(func(x *futago.GroupState) {
		x.Host, x.Leaving, x.Failed = "", false, []futago.GroupFailure{{Host: "a"}}
	}))
	stop := step(func(x *futago.GroupState) { x.Wanted = false })
	stop.Term = 0
	s.do("", stop)
	if state().Awaits {
		t.Error("a person has stopped it, and it waits for one")
	}
	s.do("", step(func(x *futago.GroupState) { x.Wanted = true }))
	s.do("", step(func(x *futago.GroupState) { x.Wanted = false }))
	s.do("", step(func(*futago.GroupState) {}))
	if !state().Awaits {
		t.Error("the leader has stopped it, and it waits for nobody")
	}
	s.do("", put(nil))
	if x := state(); x.Failed != nil {
		t.Errorf("the new definition is not tried on %+v", x.Failed)
	}
	before = state()
	s.do("", &command.DeleteGroup{Meta: s.meta(), Name: "files"})
	s.do(futago.CodeNotFound, &command.DeleteGroup{Meta: s.meta(), Name: "files"})
	s.do("", put(nil))
	if x := state(); x.Grant <= before.Grant || x.Step <= before.Step {
		t.Errorf("%+v follows %+v", x, before)
	}

	var messages []string
	for _, e := range s.events() {
		if e.Trap.Own.Topic == futago.GroupTopic {
			messages = append(messages, e.Trap.Severity.String()+": "+e.Trap.Message)
		}
	}
	const noted = "notice: group files: it is so"
	want := []string{noted, noted, "warning: group files: it is so", noted, noted, noted, noted}
	if !slices.Equal(messages, want) {
		t.Errorf("events %q, want %q", messages, want)
	}
}

func TestApply_GroupHosts(t *testing.T) {
	s := &stage{t: t, member: newMember(t, 0), l: &testLog{t: t}, now: int64(time.Hour)}
	step := func(h futago.MemberID, n, term uint64) *command.StepGroupHost {
		return &command.StepGroupHost{Meta: s.meta(), State: futago.GroupHostState{Host: h, Step: n, Barred: true}, Term: term, Reports: []string{"it is so"}}
	}
	s.do(futago.CodeConflict, step("a", 2, 0))
	s.do(futago.CodeConflict, step("a", 1, 2))
	s.do(futago.CodeInvalid, step("w", 1, 1))
	s.do("", step("a", 1, 1))
	s.do(futago.CodeConflict, step("a", 1, 1))
	s.do("", step("a", 2, 0))
	if all, err := s.s.GroupHosts(t.Context()); err != nil || len(all) != 1 || !all[0].Barred || all[0].Step != 2 {
		t.Errorf("%+v, %v", all, err)
	}
	if e := s.events(); len(e) != 2 || e[0].Trap.Message != "host a: it is so" || e[0].Trap.Severity != futago.SeverityWarning || e[1].Trap.Severity != futago.SeverityNotice {
		t.Errorf("%+v", e)
	}
}

// TestMachine_GroupsChanged: whoever waits for a change hears of each.
func TestMachine_GroupsChanged(t *testing.T) {
	m, l := newMember(t, 0), &testLog{t: t}
	for i, p := range []command.Proposal{
		&command.PutGroup{Meta: l.meta(1), Group: futago.Group{Name: "files"}},
		&command.StepGroup{Meta: l.meta(1), State: futago.GroupState{Group: "files", Step: 6, Grant: 5}},
		&command.StepGroupHost{Meta: l.meta(1), State: futago.GroupHostState{Host: "a", Step: 1}},
		&command.DeleteGroup{Meta: l.meta(1), Name: "files"},
	} {
		before, changed := m.Groups(), m.GroupsChanged()
		if r := m.apply(l.add(p))[0]; r.Code != "" {
			t.Fatal(r.Message)
		}
		select {
		case <-changed:
		default:
			t.Errorf("entry %d is not heard of", i)
		}
		if m.Groups() == before {
			t.Errorf("entry %d changes nothing", i)
		}
	}
	before := m.Groups()
	m.apply(l.add(&command.Report{Meta: l.meta(1), Member: "a"}))
	if m.Groups() != before {
		t.Error("something else counts as a change")
	}
}
