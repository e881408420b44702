package placement

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestPausedMonitorMovesNothing(t *testing.T) {
	s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "m"}}}).pass(time.Minute)
	for _, c := range []struct {
		verb     futago.GroupVerb
		monitors int
		host     futago.MemberID
	}{{"pause", 0, "a"}, {"continue", 1, "b"}} {
		before := s.Orders("b").Revision
		if err := s.word(c.verb, ""); err != nil {
			t.Fatal(err)
		}
		if o := s.Orders("b"); o.Revision == before || len(o.Groups[0].Group.Monitors) != c.monitors {
			t.Errorf("%s: the other host has the orders %+v", c.verb, o)
		}
		s.broken["a"] = "m"
		if got := s.pass(time.Minute).States[0].Host; got != c.host {
			t.Errorf("%s: it is on %s", c.verb, got)
		}
	}
}

func TestResourceHasItsOwnEscalation(t *testing.T) {
	for resource, moves := range map[string]bool{"disk": true, "smbd": false} {
		s := newStory(futago.Group{Name: "files", Resources: []futago.GroupResource{{Name: "disk"}, {Name: "smbd", Moves: new(0), Final: futago.FinalStop}}}).pass(time.Minute)
		r := s.report("a")
		r.Groups[0].Phase, r.Groups[0].Problem = futago.GroupBroken, resource+": exit status 1"
		s.Hear(r, s.now)
		if steps, _ := Plan(s.World, s.now); len(steps) != 1 || steps[0].Group.Wanted != moves || (steps[0].Group.To == "b") != moves {
			t.Errorf("%s: got %+v", resource, steps)
		}
	}
}

func TestFailedStartLeavesTheMonitorItsMoves(t *testing.T) {
	s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "m"}}}).pass(time.Minute)
	r := s.report("a")
	r.Groups[0].Phase = futago.GroupBroken
	s.Hear(r, s.now)
	steps, _ := Plan(s.World, s.now)
	s.take(steps[0])
	if got := s.pass(time.Minute).States[0]; got.Host != "b" || got.Moves != 0 {
		t.Fatalf("after the failed start: %+v", got)
	}
	s.broken["b"] = "m" // a is tried again an hour after its failure
	if got := s.pass(futago.GroupCalm).States[0]; got.Host != "a" || got.Moves != 1 {
		t.Errorf("after the monitor's failure: %+v", got)
	}
}
