package coordinator

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/placement"
	"github.com/futago/futago/internal/futago"
)

func TestSilentHostCannotTakeOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := Coordinator{managers: pair{world: placement.World{Leader: "a", Elected: time.Now(), Lease: 3 * time.Second}}}
		check := func(when string, want bool, hosts ...futago.MemberID) {
			g, s := futago.GroupStatus{Name: "files", Hosts: hosts, State: futago.GroupState{Wanted: true, Host: "a"}}, c.Status()
			s.Fill(&g)
			if slices.ContainsFunc(g.On, func(on futago.GroupOnHostStatus) bool { return on.Unfit != "" }) != want {
				t.Errorf("%s: %+v", when, g.On)
			}
		}
		check("after the election", false)
		time.Sleep(time.Minute)
		check("b never reported", true)
		check("the group runs only on a", false, "a")
		c.quorum = groupdef.OneManager
		check("the cluster has only host a", false)
		c.quorum = groupdef.AnyTwo
		c.managers.world.Hear(futago.GroupReport{Host: "b"}, time.Now())
		time.Sleep(silenceGrace)
		check("b restarts", false)
		time.Sleep(time.Minute)
		check("b stopped reporting", true)
	})
}

func TestReasonFollowsTheHostsReport(t *testing.T) {
	for _, c := range [][2]string{
		{"it starts on b", "it was started on b"},
		{"a has stopped it; it starts on b", "a has stopped it; it was started on b"},
		{"a has stopped it; it fails over to b. Cause: x", "a has stopped it; it failed over to b. Cause: x"},
		{"it restarts on b. Cause: x; it starts on b", "it was restarted on b. Cause: x; it starts on b"},
		{"it stays on b as it is (no host), though monitor m failed", "it runs again; earlier, monitor m failed"},
		{"it stays on b: host a is silent", "it stayed on b: host a is silent"},
		{"mai paused monitor m", "mai paused monitor m"},
	} {
		for phase, want := range map[futago.GroupPhase]string{futago.GroupStarting: c[0], futago.GroupBroken: c[0], futago.GroupRunning: c[1]} {
			g := futago.GroupStatus{State: futago.GroupState{Wanted: true, Host: "b", Why: c[0]}}
			s := Status{Hosts: []HostContact{{Host: "b"}}, On: []futago.GroupOnHostStatus{{Host: "b", HeardAt: time.Now(), Phase: phase}}}
			s.Fill(&g)
			if g.State.Why != want {
				t.Errorf("%s: got %q, want %q", phase, g.State.Why, want)
			}
		}
	}
}

func TestExcludedStandbyIsUnfit(t *testing.T) {
	now := time.Now()
	for name, x := range map[string]struct {
		failure futago.GroupFailure
		barred  bool
		want    string
	}{
		"healthy":     {},
		"barred":      {barred: true, want: "host b is barred from running groups (repair)"},
		"old failure": {failure: futago.GroupFailure{Host: "b", At: now.Add(-futago.GroupCalm)}},
		"was lost":    {failure: futago.GroupFailure{Host: "b", At: now, Lost: true}},
		"active host": {failure: futago.GroupFailure{Host: "a", At: now}},
		"failed":      {failure: futago.GroupFailure{Host: "b", At: now, Why: "no disk"}}, // it ranks lower, but takes over
	} {
		st := futago.GroupStatus{
			Name:  "files",
			State: futago.GroupState{Group: "files", Wanted: true, Host: "a", Failed: []futago.GroupFailure{x.failure}},
		}
		var c Coordinator
		c.managers.world.Lease, c.managers.world.Groups, c.managers.world.States = time.Hour, []futago.Group{st.Group}, []futago.GroupState{st.State}
		c.managers.world.Hosts = []futago.GroupHostState{{Host: "b", Barred: x.barred, Why: "repair"}}
		c.managers.world.Hear(futago.GroupReport{Host: "a"}, now)
		c.managers.world.Hear(futago.GroupReport{Host: "b"}, now)
		status := c.Status()
		status.Fill(&st)
		if st.On[0].Unfit != "" || st.On[1].Unfit != x.want {
			t.Errorf("%s: got %q and %q", name, st.On[0].Unfit, st.On[1].Unfit)
		}
	}
}
