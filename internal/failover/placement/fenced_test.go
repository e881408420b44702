package placement

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

func TestSilentHostWithFenceDevice(t *testing.T) {
	for name, c := range map[string]struct {
		off, answers bool
		after        time.Duration
		host         futago.MemberID
	}{
		"may be paused":          {after: time.Hour, host: "b"},
		"is off":                 {off: true, after: time.Second, host: "a"},
		"enforces its own lease": {answers: true, after: time.Minute, host: "a"},
	} {
		s := newStory(futago.Group{Name: "files", Hosts: []futago.MemberID{"b", "a"}}).pass(time.Minute)
		s.silent["b"], s.Answers = true, map[futago.MemberID]bool{"b": c.answers}
		s.Fencing = map[futago.MemberID]FenceState{s.Leader.Peer(): {true, c.off}}
		if got := s.pass(c.after).States[0].Host; got != c.host || s.AwaitsFenceOf(s.Leader.Peer(), s.now) != (got == "b") {
			t.Errorf("%s: the group is on %s", name, got)
		}
	}
}

func TestLongWaitForFencingNeedsOperator(t *testing.T) {
	for after, want := range map[time.Duration]bool{Patience: false, time.Minute: true} {
		s := newStory(futago.Group{Name: "files", Hosts: []futago.MemberID{"b", "a"}}).pass(time.Minute)
		s.silent["b"] = true
		s.Fencing = map[futago.MemberID]FenceState{s.Leader.Peer(): {true, false}}
		s.pass(after)
		g := futago.GroupStatus{Group: s.Groups[0], State: s.States[0], ProblemFact: ProblemFacts(s.World, s.now)["files"]}
		Describe(&g)
		if needs := g.Need; !g.State.Leaving || (needs != "") != want {
			t.Errorf("after %s: problem %q, needs %q", after, fact.Text(g.ProblemFact), needs)
		}
	}
}

func TestLongLeaseIsAwaitedAfterTheVoteHasMoved(t *testing.T) {
	for name, leave := range map[string]func(*World, time.Time){
		"the same leader": func(w *World, _ time.Time) {
			w.NoteFenceVote(true, time.Time{})
			if lease := w.Orders("b").Lease.D(); lease != 30*time.Second {
				t.Errorf("the lease is %s", lease)
			}
			w.NoteFenceVote(false, time.Time{})
		},
		"another leader": func(w *World, now time.Time) { w.NoteFenceVote(false, now) },
		"one that has not learned of it": func(w *World, _ time.Time) {
			w.Fencing = map[futago.MemberID]FenceState{w.Leader.Peer(): {true, false}}
		},
	} {
		s := newStory(futago.Group{Name: "files", Hosts: []futago.MemberID{"b", "a"}}).pass(time.Minute)
		leave(s.World, s.now)
		s.silent["b"], s.Answers = true, map[futago.MemberID]bool{"b": true}
		early := s.pass(29*time.Second + within).States[0].Host
		if late := s.pass(5 * time.Second).States[0].Host; early != "b" || late != "a" || s.Orders("a").Lease.D() != s.Lease {
			t.Errorf("%s: the group is on %s, then on %s", name, early, late)
		}
	}
}

func TestFailoverCauseNamesAConfirmedFence(t *testing.T) {
	for _, fencing := range []time.Duration{0, time.Minute} {
		s := newStory(futago.Group{Name: "files", Hosts: []futago.MemberID{"b", "a"}}).pass(time.Minute)
		s.silent["b"], s.Answers = true, map[futago.MemberID]bool{"b": false}
		s.Fencing = map[futago.MemberID]FenceState{s.Leader.Peer(): {true, false}}
		s.pass(fencing).Fencing = map[futago.MemberID]FenceState{s.Leader.Peer(): {true, true}}
		if why := s.pass(time.Second).States[0].Why; !strings.HasSuffix(why, "Cause: host b is silent (the host is confirmed to be powered off)") {
			t.Errorf("fenced after %s: %s", fencing, why)
		}
	}
}
