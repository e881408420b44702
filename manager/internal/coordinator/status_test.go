package coordinator

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago"
	"github.com/futago/futago/groups"
)

func TestSilentHostCannotTakeOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := Coordinator{world: groups.World{Leader: "a", Elected: time.Now(), Lease: 3 * time.Second}}
		check := func(when string, want bool, hosts ...futago.MemberID) {
			g, s := futago.GroupStatus{Group: futago.Group{Name: "files", Hosts: hosts}, State: futago.GroupState{Wanted: true, Host: "a"}}, c.Status()
			s.Fill(&g)
			if slices.ContainsFunc(g.On, func(on futago.GroupOnHostStatus) bool { return on.Unfit != "" }) != want {
				t.Errorf("%s: %+v", when, g.On)
			}
		}
		check("after the election", false)
		time.Sleep(time.Minute)
		check("b never reported", true)
		check("the group runs only on a", false, "a")
		c.world.Hear(futago.GroupReport{Host: "b"}, time.Now())
		time.Sleep(silenceGrace)
		check("b restarts", false)
		time.Sleep(time.Minute)
		check("b stopped reporting", true)
	})
}
