package placement

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

type conditions = map[futago.MemberID]groupdef.Host

func TestPlan_Placement(t *testing.T) {
	failsOnA := func(s *story) {
		s.broken["a"] = "m"
		s.pass(time.Minute).broken["a"] = ""
	}
	maintain := func(h futago.MemberID) func(*story) {
		return func(s *story) { s.Conditions = conditions{h: {Maintenance: s.now}} }
	}
	lose := func(h futago.MemberID) func(*story) { return func(s *story) { s.silent[h] = true } }
	unplug := func(s *story) { s.Conditions = conditions{"a": {NetworkFault: s.now}, "b": {Healthy: epoch}} }
	say := func(verb futago.GroupVerb, h futago.MemberID) func(*story) {
		return func(s *story) {
			if err := s.word(verb, h); err != nil {
				t.Error(err)
			}
		}
	}
	type steps = []func(*story)
	for name, c := range map[string]struct {
		play  steps
		host  futago.MemberID
		moves uint64
	}{
		"the last host had failed":      {steps{failsOnA, lose("b")}, "a", 2},
		"maintenance":                   {steps{maintain("a")}, "b", 1},
		"maintenance after a failure":   {steps{failsOnA, maintain("b")}, "a", 2},
		"maintenance of the last host":  {steps{lose("b"), maintain("a")}, "a", 0},
		"maintenance, and b fails":      {steps{func(s *story) { s.broken["b"] = "m" }, maintain("a")}, "a", 2},
		"failover into maintenance":     {steps{maintain("b"), lose("a")}, "b", 1},
		"network fault":                 {steps{unplug}, "b", 1},
		"network fault, b is unhealthy": {steps{func(s *story) { unplug(s); delete(s.Conditions, "b") }}, "a", 0},
		"network fault, manual":         {steps{func(s *story) { s.Groups[0].Manual = true; clear(s.absent) }, unplug}, "a", 0},
		"longer lease":                  {steps{func(s *story) { s.Groups[0].Lease = futago.Duration(2 * time.Minute) }, lose("a")}, "a", 0},
		"held":                          {steps{say(verbHold, ""), failsOnA, maintain("a"), lose("a")}, "a", 0},
		"release is not acknowledged":   {steps{say(verbHold, ""), lose("a"), say(verbRelease, "")}, "a", 0},
		"release of a host that is off": {steps{say(verbHold, ""), lose("a"), say(verbRelease, "a")}, "b", 1},
		"released":                      {steps{say(verbHold, ""), say(verbRelease, ""), lose("a")}, "b", 1},
	} {
		s := newStory(futago.Group{Name: "files"}).pass(time.Minute)
		s.MovesPerHour = 6
		first := s.States[0].Grant
		for _, step := range c.play {
			step(s)
			s.pass(time.Minute)
		}
		got := s.States[0]
		if got.Host != c.host || got.Grant-first != c.moves || got.Leaving {
			t.Errorf("%s: want it on %s after %d moves, got %q", name, c.host, c.moves, s.told)
		}
	}
}

func TestPlan_NetworkMovesAreLimited(t *testing.T) {
	s := newStory(futago.Group{Name: "files"}).pass(time.Minute)
	s.MovesPerHour = 6
	first := s.States[0].Grant
	for range 100 {
		h := s.States[0].Host
		s.Conditions = conditions{h: {NetworkFault: s.now}, h.Peer(): {Healthy: s.now}}
		s.pass(20 * time.Second)
	}
	moves := s.States[0].Grant - first
	if moves != 6 {
		t.Errorf("got %d moves, want 6", moves)
	}
}

func TestPlan_StartsWherePartOfItRuns(t *testing.T) {
	type said = map[futago.MemberID]string
	for name, c := range map[string]struct {
		stray, unfit said
		barred       bool
		want         futago.MemberID
	}{
		"on the standby":      {stray: said{"b": "runs"}, want: "b"},
		"on both hosts":       {stray: said{"a": "runs", "b": "runs"}},
		"only enabled":        {stray: said{"b": "enabled"}, unfit: said{"b": "enabled"}, want: "a"},
		"enabled and running": {stray: said{"b": "runs"}, unfit: said{"b": "enabled"}},
		"on a barred host":    {stray: said{"b": "runs"}, barred: true},
	} {
		s := newStory(futago.Group{Name: "files"})
		s.stray, s.unfit = c.stray, c.unfit
		s.Hosts = []futago.GroupHostState{{Host: "b", Barred: c.barred}}
		s.pass(time.Minute)
		if s.States[0].Host != c.want {
			t.Errorf("%s: want it on %q, got %q", name, c.want, s.told)
		}
	}
}
