package groups

import (
	"testing"
	"time"

	"github.com/futago/futago"
)

// Monitor app has failed on host a, and the group has moved to b.
func TestPlan_RecoveredHost(t *testing.T) {
	fails := func(s *story) { s.broken["b"] = "app" }
	passing := futago.CheckStatus{Name: "app", State: futago.CheckOK}
	for name, c := range map[string]struct {
		first func(*story)
		onA   futago.CheckStatus
		want  futago.MemberID
	}{
		"b fails too":         {fails, passing, "a"},
		"b is lost":           {func(s *story) { s.silent["b"] = true }, passing, "a"},
		"failback waits":      {func(s *story) { s.Groups[0].Failback = true }, passing, "b"},
		"no move is left":     {func(s *story) { fails(s); s.Groups[0].Monitors[0].Moves = nil }, passing, "b"},
		"without always":      {func(s *story) { fails(s); s.Groups[0].Monitors[0].Always = false }, passing, "b"},
		"no result yet":       {fails, futago.CheckStatus{Name: "app"}, "b"},
		"a tolerated failure": {fails, futago.CheckStatus{Name: "app", State: futago.CheckOK, Detail: "refused"}, "b"},
		"another one passes":  {fails, futago.CheckStatus{Name: "ap", State: futago.CheckOK}, "b"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{
				{Name: "app", Always: true, Moves: new(5)}, {Name: "ap", Always: true},
			}}).pass(time.Minute)
			s.broken["a"] = "app"
			c.first(s.pass(time.Minute))
			if got := s.pass(time.Minute).States[0].Host; got != "b" {
				t.Fatalf("before the recovery, the group is on %q", got)
			}
			s.broken["a"], s.checks = "", map[futago.MemberID][]futago.CheckStatus{"a": {c.onA}}
			if got := s.pass(2 * FailbackCalm).States[0].Host; got != c.want {
				t.Errorf("the group is on %q, want %q: %q", got, c.want, s.told)
			}
		})
	}
}
