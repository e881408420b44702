package futago_test

import (
	"strings"
	"testing"
	"time"

	"github.com/futago/futago"
)

// A person hears of what a host runs by itself, though the group is well.
func TestGroupStatus_Needs_Stray(t *testing.T) {
	g := futago.GroupStatus{Group: futago.Group{Name: "files"}, State: futago.GroupState{Wanted: true, Host: futago.MemberA, Grant: 1}}
	for _, h := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		g.On = append(g.On, futago.GroupOnHostStatus{Host: h, HeardAt: time.Now(), GroupOnHost: futago.GroupOnHost{Grant: 1, Phase: futago.GroupRunning}})
	}
	if needs := g.Needs(); needs != "" {
		t.Errorf("it needs %q", needs)
	}
	g.On[1].Phase, g.On[1].Stray = futago.GroupStopped, "smbd.service is enabled"
	if needs := g.Needs(); !strings.Contains(needs, "host b runs, or will run, a part of group files outside its control: smbd.service is enabled") {
		t.Errorf("it needs %q", needs)
	}
}
