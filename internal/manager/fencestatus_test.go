package manager

import (
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
)

func TestFenceView(t *testing.T) {
	healthy := fence.HostFencing{Host: "a", Devices: []fence.DeviceHealth{{Name: "bmc-a", State: fence.Healthy}}}
	for name, c := range map[string]struct {
		state, problem string
		defined        []fence.Device
		only           futago.MemberID
	}{
		"none":     {stateRunning, "host b has no fence device", nil, "b"},
		"just set": {stateRunning, "bmc-b of host b has not been checked yet", []fence.Device{{Name: "bmc-b"}}, "b"},
		"diverged": {string(futago.CodeCorrupt), "", nil, ""},
	} {
		var a answer
		a.local.State = c.state
		st := futago.ClusterStatus{ReportedBy: "a", ThirdVote: futago.ThirdVoteStatus{Kind: "fence", Reachable: true}}
		fenceView{healthy, hostFencing("b", a, c.defined)}.describe(&st)
		if v := st.ThirdVote; !strings.Contains(v.Problem, c.problem) || v.Reachable != (c.problem == "") || v.OnlyFencer != c.only || !slices.Equal(st.UntestedFenceDevices, []string{"bmc-a"}) {
			t.Errorf("%s: %+v, untested %v", name, v, st.UntestedFenceDevices)
		}
	}
}

func TestFenceDrillProtectsGroups(t *testing.T) {
	for _, c := range []struct {
		host    futago.MemberID
		refused bool
	}{{"a", false}, {"b", true}, {"", false}} {
		if err := drillInterrupts([]futago.GroupPlace{{Group: "files", Host: c.host}}, "b"); (err != nil) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestFenceViewExplainsSilence(t *testing.T) {
	for power, want := range map[string]string{"on": "timeout", "off": "device bmc last reported that host b is off"} {
		st := futago.ClusterStatus{Members: []futago.MemberStatus{{Member: "b", Problem: "timeout"}}}
		fenceView{{Host: "b", Devices: []fence.DeviceHealth{{Name: "bmc", State: fence.Healthy, Power: power}}}}.describe(&st)
		if got := st.Members[0].Problem; got != want {
			t.Errorf("power %s: %q", power, got)
		}
	}
}
