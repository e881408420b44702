package placement

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// Monitor app has failed on host a, and the group has moved to b.
func TestPlan_RecoveredHost(t *testing.T) {
	fails := func(s *story) { s.broken["b"] = "app" }
	onlyReports := futago.GroupMonitor{Name: "app", Always: true, Final: "none"}
	passing := futago.CheckStatus{Name: "app", State: futago.CheckOK}
	for name, c := range map[string]struct {
		first func(*story)
		onA   futago.CheckStatus
		want  futago.MemberID
	}{
		"b fails too":         {fails, passing, "a"},
		"b is lost":           {func(s *story) { s.silent["b"] = true }, passing, "a"},
		"failback waits":      {func(s *story) { s.Groups[0].Failback = true }, passing, "b"},
		"no move is left":     {func(s *story) { fails(s); s.Groups[0].Monitors[0].Moves = new(1) }, passing, "b"},
		"the default limit":   {func(s *story) { fails(s); s.Groups[0].Monitors[0].Moves = nil }, passing, "a"},
		"a final action":      {func(s *story) { fails(s); s.Groups[0].Monitors[0] = onlyReports }, passing, "b"},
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
			if got := fact.Text(ProblemFacts(s.World, s.now)["files"]); !strings.Contains(got, c.onA.Detail) {
				t.Errorf("the current fault of host a is missing: %s", got)
			}
		})
	}
}

// The monitor fails wherever the group runs, and passes wherever it does not.
func TestPlan_ReturnsWithAGrowingPause(t *testing.T) {
	s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "app", Always: true}}}).pass(time.Minute)
	passing := []futago.CheckStatus{{Name: "app", State: futago.CheckOK}}
	s.checks = map[futago.MemberID][]futago.CheckStatus{"a": passing, "b": passing}
	s.broken["a"], s.broken["b"] = "app", "app"
	var stays []time.Duration
	for range 8 {
		from, began := s.States[0].Host, s.now
		for s.States[0].Host == from && s.now.Sub(began) < time.Hour {
			s.pass(s.tick)
		}
		stays = append(stays, s.now.Sub(began).Round(5*time.Second))
	}
	if got, want := fmt.Sprint(stays), "[0s 15s 30s 1m0s 2m0s 4m0s 4m0s 4m0s]"; got != want {
		t.Errorf("the group stays for %s, want %s", got, want)
	}
}

// Monitor app has failed on host a while b was unfit, and passes again.
func TestPlan_RepairedFailureDecidesNothing(t *testing.T) {
	bar := func(s *story) { s.Hosts = []futago.GroupHostState{{Host: "a", Barred: true, Why: "disks"}} }
	for name, c := range map[string]struct {
		play func(*story)
		host futago.MemberID
		told string
	}{
		"barred":               {bar, "a", "it stays on a"},
		"barred and failing":   {func(s *story) { bar(s); s.broken["a"] = "app" }, "", "no host can run it"},
		"another final action": {func(s *story) { s.broken["a"] = "disk" }, "", "Cause: on host a, monitor disk failed"},
		"another cause":        {func(s *story) { s.broken["a"], s.unfit["b"] = "disk", "" }, "b", "Cause: on host a, monitor disk failed"},
		"an interrupted move": {func(s *story) {
			bar(s)
			s.unfit["b"] = ""
			s.pass(s.tick).unfit["b"] = "down"
			s.pass(time.Minute).unfit["b"] = ""
		}, "b", "it resumes on b. Cause: host a is barred from running groups (disks)"},
	} {
		s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "app"}, {Name: "disk", Final: futago.FinalStop}}}).pass(time.Minute)
		s.broken["a"], s.unfit["b"] = "app", "down"
		s.pass(time.Minute).broken["a"] = ""
		c.play(s.pass(time.Minute))
		if got := s.pass(time.Minute).States[0]; got.Host != c.host || !strings.Contains(got.Why, c.told) {
			t.Errorf("%s: on %q: %s", name, got.Host, got.Why)
		}
	}
}

func TestPlan_RecordsEachFailureAndRecovery(t *testing.T) {
	s := newStory(futago.Group{Name: "files", Monitors: []futago.GroupMonitor{{Name: "app"}}}).pass(time.Minute)
	s.unfit["b"], s.told = "down", nil
	s.checks = map[futago.MemberID][]futago.CheckStatus{"a": {{Name: "app", State: futago.CheckOK}}}
	for _, s.broken["a"] = range []string{"app", "", "app", ""} {
		s.pass(time.Minute)
	}
	barred := s.now
	s.Hosts, s.broken["a"] = []futago.GroupHostState{{Host: "a", Barred: true}}, "app"
	s.pass(time.Minute).unfit["b"] = ""
	s.pass(time.Minute)
	const want = `^(it stays on a .*, though monitor app failed.*\nit runs again.*\n){2}` +
		`it stops .*, because monitor app failed.*\na has stopped it.*\nit resumes on b. Cause: on host a, monitor app failed.*$`
	if got := strings.Join(s.told, "\n"); !regexp.MustCompile(want).MatchString(got) {
		t.Error(got)
	}
	if f := s.States[0].Failed; len(f) != 1 || f[0].At.Before(barred) {
		t.Errorf("got %+v", f)
	}
}
