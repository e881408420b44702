package placement

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

// story is a log with one leader whose steps are all taken, and hosts that do at once what
// they are told.
type story struct {
	*World
	now    time.Time
	tick   time.Duration // between two reports of a host
	silent map[futago.MemberID]bool
	broken map[futago.MemberID]string // the monitor by which the group "files" fails there
	unfit  map[futago.MemberID]string
	stray  map[futago.MemberID]string
	checks map[futago.MemberID][]futago.CheckStatus
	told   []string
	amend  func(*futago.GroupOrder, *futago.GroupReport) // optional
}

func newStory(list ...futago.Group) *story {
	s := &story{
		World: &World{Leader: "a", Elected: epoch, Lease: lease}, now: epoch, tick: 500 * time.Millisecond,
		silent: map[futago.MemberID]bool{}, broken: map[futago.MemberID]string{}, unfit: map[futago.MemberID]string{},
	}
	for _, g := range list {
		g.StopWithin = futago.Duration(within)
		s.Groups = append(s.Groups, g)
		s.States = append(s.States, futago.GroupState{Group: g.Name, Grant: 1, Wanted: true, Since: epoch})
	}
	return s
}

// pass lets time go by.
func (s *story) pass(d time.Duration) *story {
	for end := s.now.Add(d); s.now.Before(end); {
		s.now = s.now.Add(s.tick)
		for _, h := range []futago.MemberID{"a", "b"} {
			if !s.silent[h] {
				s.Hear(s.report(h), s.now)
			}
		}
		steps, _ := Plan(s.World, s.now)
		for _, x := range steps {
			s.take(x)
		}
	}
	return s
}

func (s *story) take(x Step) {
	if x.Host != nil {
		s.Hosts = slices.DeleteFunc(s.Hosts, func(h futago.GroupHostState) bool { return h.Host == x.Host.Host })
		s.Hosts = append(s.Hosts, *x.Host)
	} else {
		old := s.state(x.Group.Group)
		x.Group.Awaits = !x.Group.Wanted && (old.Awaits || old.Wanted) // as apply does
		*old = *x.Group
	}
	s.told = append(s.told, x.Reports...)
}

func (s *story) report(h futago.MemberID) futago.GroupReport {
	o := s.Orders(h)
	r := futago.GroupReport{Host: h, Instance: "1", Seen: o.Revision}
	for _, x := range o.Groups {
		on := futago.GroupOnHost{Group: x.Group.Name, Grant: x.Grant, Phase: futago.GroupStopped, Unfit: s.unfit[h]}
		if x.Run {
			if on.Phase = futago.GroupRunning; s.broken[h] != "" && x.Group.Name == "files" {
				on.Phase, on.Monitor, on.Problem, on.Restarts = futago.GroupBroken, s.broken[h], "smbd ended", 2
			}
		}
		on.Monitors = s.checks[h]
		on.Stray = s.stray[h]
		on.StrayRuns = on.Stray == "runs"
		on.Exempt = x.Exempt
		r.Groups = append(r.Groups, on)
		if s.amend != nil {
			s.amend(&x, &r)
		}
	}
	return r
}

func (s *story) word(verb futago.GroupVerb, h futago.MemberID) error {
	st := &s.States[0]
	next, err := Operate(s.Groups[0], *st, futago.GroupWord{Verb: verb, Host: h}, "eve", s.now)
	if err == nil {
		*st = next
	}
	return err
}

func TestPlan_Cases(t *testing.T) {
	none := 0
	monitors := func(f futago.GroupFinal, moves *int) futago.Group {
		return futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "m", Final: f, Moves: moves}}}
	}
	plain := futago.Group{Name: "files"}
	for name, c := range map[string]struct {
		groups []futago.Group
		play   func(*story)
		host   futago.MemberID // of the first group at the end
		told   string          // what was said, last
	}{
		"first start": {[]futago.Group{plain}, func(s *story) { s.pass(time.Second) }, "a", "it starts on a"},
		"first start, the preferred host is waited for": {
			[]futago.Group{plain}, func(s *story) { s.silent["a"] = true; s.pass(5 * time.Second) }, "", "",
		},
		"first start without the preferred host": {
			[]futago.Group{plain}, func(s *story) { s.silent["a"] = true; s.pass(15 * time.Second) }, "b", "it starts on b",
		},
		"moved": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			_ = s.word(futago.GroupVerbMove, "")
			s.pass(time.Minute)
		}, "b", "a has stopped it; it starts on b"},
		"moved to a host that is silent": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			s.silent["b"] = true
			s.pass(time.Minute)
			_ = s.word(futago.GroupVerbMove, "b")
			s.pass(time.Minute)
		}, "a", "it stays on a: host b is silent"},
		"stopped": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			_ = s.word(futago.GroupVerbStop, "")
			s.pass(time.Minute)
		}, "", "a has stopped it"},
		"host silent": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			s.silent["a"] = true
			s.pass(7 * time.Second)
		}, "b", "a was silent until it must have stopped it; it fails over to b. Cause: host a is silent"},
		"host silent, and the time to stop is not over": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			s.silent["a"] = true
			s.pass(lease + within - time.Second)
		}, "a", "host a is silent; it moves to b"},
		"host off": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			s.silent["a"], s.Answers = true, map[futago.MemberID]bool{"a": false}
			s.pass(lease + time.Second)
		}, "a", "host a is silent (the host is unreachable: it is powered off or disconnected); it moves to b"},
		"host silent, and a person decides": {[]futago.Group{{Name: "files", Manual: true}}, func(s *story) {
			s.pass(time.Minute)
			s.silent["a"] = true
			s.pass(time.Minute)
		}, "", "a was silent until it must have stopped it. Cause: host a is silent"},
		"a monitor fails": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			s.broken["a"] = "m"
			s.pass(time.Second / 2)
		}, "a", "it moves to b, because monitor m failed after 2 restarts: smbd ended"},
		"a monitor fails everywhere": {[]futago.Group{monitors(futago.FinalNone, nil)}, func(s *story) {
			s.broken["a"], s.broken["b"] = "m", "m"
			s.pass(time.Minute)
		}, "b", "it stays on b as it is (its monitor has reached its failover limit), though monitor m failed after 2 restarts: smbd ended"},
		"a monitor fails, and stops it": {[]futago.Group{monitors(futago.FinalStop, &none)}, func(s *story) {
			s.broken["a"] = "m"
			s.pass(time.Minute)
		}, "", "a has stopped it. Cause: on host a, monitor m failed after 2 restarts: smbd ended"},
		"a monitor fails, and its host leaves": {[]futago.Group{monitors(futago.FinalLeave, &none), {Name: "web"}}, func(s *story) {
			s.broken["a"] = "m"
			s.pass(time.Minute)
			if w := s.state("web"); w.Host != "b" {
				t.Errorf("the other group of that host: %+v", w)
			}
		}, "b", "a has stopped it; it fails over to b. Cause: host a is barred from running groups (group files: monitor m failed after 2 restarts: smbd ended)"},
		"unfit": {[]futago.Group{plain}, func(s *story) { s.unfit["a"] = "no link"; s.pass(time.Minute) }, "b", "it starts on b"},
		"apart": {[]futago.Group{{Name: "files", Apart: []string{"web"}}, {Name: "web"}}, func(s *story) {
			s.pass(time.Minute)
			if w := s.state("web"); w.Host != "b" {
				t.Errorf("the other group: %+v", w)
			}
		}, "a", "it starts on b"},
		"goes back": {[]futago.Group{{Name: "files", Failback: true}}, func(s *story) {
			s.pass(time.Minute)
			s.silent["a"] = true
			s.pass(time.Minute)
			s.silent["a"] = false
			s.pass(FailbackCalm - time.Minute)
			if f := s.state("files"); f.Host != "b" {
				t.Errorf("it goes back at once: %+v", f)
			}
			s.pass(2 * time.Minute)
		}, "a", "b has stopped it; it fails over to a. Cause: host a is healthy again"},
		"a leader that was just elected": {[]futago.Group{plain}, func(s *story) {
			s.pass(time.Minute)
			w := *s.World
			s.World = &World{Leader: "b", Elected: s.now, Lease: lease, Groups: w.Groups, States: w.States}
			s.silent["a"] = true
			s.pass(lease + within - time.Second)
		}, "a", "host a is silent; it moves to b"},
		"both hosts were down, and a person decides": {[]futago.Group{{Name: "files", Manual: true}}, func(s *story) {
			s.pass(time.Minute)
			w := *s.World
			s.World = &World{Leader: "b", Elected: s.now.Add(time.Hour), Lease: lease, Groups: w.Groups, States: w.States}
			s.now = s.Elected.Add(time.Second)
			s.Hear(futago.GroupReport{Host: "a", Instance: "2"}, s.now)
			s.pass(time.Minute)
		}, "", "a has stopped it. Cause: host a has come back without it"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(c.groups...)
			c.play(s)
			told := ""
			if len(s.told) > 0 {
				told = s.told[len(s.told)-1]
			}
			if st := s.States[0]; st.Host != c.host || told != c.told {
				t.Errorf("on %q, want %q; said %q\nall: %s", st.Host, c.host, told, strings.Join(s.told, "\n     "))
			}
		})
	}
}

// The final actions that are for the host wait until its last group has gone, and are
// ordered once.
func TestPlan_FinalOnce(t *testing.T) {
	s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "m", Final: futago.FinalReboot, Moves: new(int)}}}, futago.Group{Name: "web"})
	s.silent["b"] = true
	s.pass(time.Minute)
	s.broken["a"] = "m"
	s.pass(time.Minute)
	if o := s.Orders("a"); o.Final != "" || s.state("web").Host != "a" {
		t.Fatalf("a host is started anew though another group can run nowhere else: %+v", o)
	}
	s.silent["b"] = false
	s.pass(time.Minute)
	o := s.Orders("a")
	if o.Final != futago.FinalReboot || s.state("web").Host != "b" {
		t.Fatalf("%+v", o)
	}
	r := s.report("a")
	r.Done = o.Step
	s.Hear(r, s.now)
	steps, _ := Plan(s.World, s.now)
	for _, x := range steps {
		s.take(x)
	}
	if o := s.Orders("a"); o.Final != "" || !s.host("a").Barred {
		t.Errorf("%+v %+v", o, s.Hosts)
	}
}

// However hosts and monitors come and go, a group does not go to and fro: an hour has a few
// moves by itself, beside one for each loss of a host.
func TestPlan_NoPingPong(t *testing.T) {
	tier.Long(t)
	rapid.Check(t, func(t *rapid.T) {
		moves := rapid.IntRange(0, 100).Draw(t, "moves")
		s := newStory(futago.Group{Name: "files", Failback: true, Monitors: []futago.GroupMonitor{{Name: "m", Moves: &moves}}}, futago.Group{Name: "web", Apart: []string{"files"}})
		s.tick = 3 * lease / 4
		losses := 0
		before := s.States[0].Grant
		for end := s.now.Add(futago.GroupCalm); s.now.Before(end); {
			h := rapid.SampledFrom([]futago.MemberID{"a", "b"}).Draw(t, "host")
			switch rapid.IntRange(0, 4).Draw(t, "what") {
			case 0:
				s.silent[h] = !s.silent[h]
				losses++
			case 1:
				s.broken[h] = "m"
			case 2:
				s.broken[h] = ""
			case 3:
				s.unfit[h] = rapid.SampledFrom([]string{"", "no link"}).Draw(t, "unfit")
			default:
			}
			s.pass(time.Duration(rapid.IntRange(1, 600).Draw(t, "seconds")) * time.Second)
		}
		const first, failures, failbacks = 1, 2, 2
		if n := int(s.States[0].Grant - before); n > first+failures+failbacks+losses {
			t.Fatalf("%d starts, with %d changes of hosts:\n%s", n, losses, strings.Join(s.told, "\n"))
		}
	})
}

func TestOperate_Refusals(t *testing.T) {
	s := newStory(futago.Group{Name: "files"}).pass(time.Minute)
	for _, c := range []struct {
		verb futago.GroupVerb
		host futago.MemberID
		want futago.Code
	}{
		{futago.GroupVerbStart, "", futago.CodeConflict},
		{futago.GroupVerbStart, "b", futago.CodeConflict},
		{futago.GroupVerbMove, "a", futago.CodeConflict},
		{futago.GroupVerbMove, "w", futago.CodeInvalid},
		{"sing", "", futago.CodeInvalid},
		{futago.GroupVerbStop, "", ""},
		{futago.GroupVerbStop, "", futago.CodeConflict},
		{futago.GroupVerbMove, "", futago.CodeConflict},
		{futago.GroupVerbStart, "b", ""},
		{futago.GroupVerbClear, "", ""},
	} {
		if err := s.word(c.verb, c.host); futago.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want %q", fmt.Sprint(c.verb, " ", c.host), err, c.want)
		}
	}
}

func TestPlan_FailedStopScriptUndoesAMove(t *testing.T) {
	for force, want := range map[bool]futago.MemberID{false: "a", true: "b"} {
		s := newStory(futago.Group{Name: "files"})
		s.UndoesMoves = true
		s.pass(time.Minute)
		s.amend = func(o *futago.GroupOrder, r *futago.GroupReport) {
			if r.Host == "a" && !o.Run {
				r.Groups[0].StopFailed = "db: its script exited with status 1; see db.log on that host"
			}
		}
		moved, err := Operate(s.Groups[0], s.States[0], futago.GroupWord{Verb: futago.GroupVerbMove, Force: force}, "eve", s.now)
		if err != nil {
			t.Fatal(err)
		}
		s.States[0] = moved
		if got := s.pass(time.Minute).States[0]; got.Host != want || got.Leaving {
			t.Errorf("force %t: got %+v, want it on %s: %q", force, got, want, s.told)
		}
	}
}
