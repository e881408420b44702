package clustercmd

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

func TestEvacuation_FailsUnlessMovableGroupsRunElsewhere(t *testing.T) {
	on := func(host futago.MemberID, phase futago.GroupPhase) futago.GroupStatus {
		g := futago.GroupStatus{Nodes: []futago.MemberID{"db1", "db2"}, State: futago.GroupState{Host: host, Wanted: true}}
		g.Name, g.Pair = "db", "db"
		g.On = []futago.GroupOnHostStatus{{Host: host, HeardAt: time.Now(), Phase: phase}}
		return g
	}
	judged := func(verdict string) futago.GroupStatus {
		g := on("db2", futago.GroupRunning)
		g.On[0].Resources = []futago.ResourceOnHost{{Name: "smb", Phase: futago.GroupRunning, Verdict: verdict}}
		return g
	}
	held, pinned := on("db1", futago.GroupRunning), on("db1", futago.GroupRunning)
	held.State.Held = true
	pinned.Hosts = []futago.MemberID{"db1"}
	for name, c := range map[string]struct {
		group      futago.GroupStatus
		ran, fails bool
		line       string
	}{
		"moved":             {on("db2", futago.GroupRunning), true, false, "runs on host db2"},
		"moved, and passed": {judged("passed"), true, false, "runs on host db2"},
		"moved, and paused": {judged("paused"), true, false, "runs on host db2"},
		"failed":            {judged("failed"), true, true, "verdict failed"},
		"failing":           {judged("failing"), false, true, "verdict failing"},
		"exited":            {judged("exited"), false, true, "verdict exited"},
		"stays":             {on("db1", futago.GroupRunning), true, true, "is still on host db1"},
		"broken there":      {on("db2", futago.GroupBroken), true, true, "is broken"},
		"starting there":    {on("db2", futago.GroupStarting), false, true, "is starting"},
		"nowhere":           {on("", ""), true, true, "is waiting"},
		"broken before":     {on("db2", futago.GroupBroken), false, false, "is broken"},
		"held":              {held, true, true, "it is held"},
		"has only this one": {pinned, true, false, "it has no other host"},
	} {
		v := evacuation{host: "db1", ran: map[string]bool{"db": c.ran}}
		answer := groupdef.Evacuate("db1", false, []futago.GroupStatus{c.group})
		if answer.Empty != strings.HasPrefix(name, "moved") {
			t.Errorf("%s: %+v", name, answer)
		}
		v.take(answer)
		failure := fmt.Sprint(v.failure())
		if strings.Contains(failure, "maintenance has begun") != c.fails || !strings.Contains(v.lines[0], c.line) {
			t.Errorf("%s: %q, %s", name, v.lines, failure)
		}
	}
}
