package clustercmd

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

func TestRecoverIsNotAdvisedForFenceDevices(t *testing.T) {
	findings := []*futago.Fact{clusterfact.FenceMissing.New("a"), clusterfact.FenceFailing.New("bmc-b", "b", nil)}
	if !onlyFenceDevices(findings) {
		t.Error("recover is advised for devices")
	}
	if onlyFenceDevices(append(findings, clusterfact.ManagerSilent.New("b", fact.Sentence("fence device bmc-b is off")))) {
		t.Error("recover is not advised for a lost manager")
	}
}

func TestRepairAdvice(t *testing.T) {
	for _, c := range []struct {
		is    futago.Redundancy
		state string
		found *futago.Fact
		want  string
	}{
		{futago.RedundancyNoSpare, "running", clusterfact.ManagerSilent.New("b", nil), "Check that host b is connected, then start it"},
		{futago.RedundancyStoppedSafe, "running", clusterfact.Fencing.New("b", clusterfact.ConfirmFence.New("b", "a", "")), ""},
		{futago.RedundancyStoppedSafe, "corrupt", clusterfact.ManagerSilent.New("b", nil), recoverAdvice},
		{futago.RedundancyNoSpare, "running", clusterfact.ProcessSilent.New("b", nil), recoverAdvice},
		{futago.RedundancySurvivesOne, "running", clusterfact.Rejoining.New("a"), "Wait"},
		{futago.RedundancyNoSpare, "running", clusterfact.WitnessSilent.New("w:7702", nil), "Start the witness"},
	} {
		st := futago.ClusterStatus{ReportedBy: "a", Redundancy: c.is, Members: []futago.MemberStatus{{Member: "a", Local: futago.LocalStatus{State: c.state}}}}
		clusterfact.Add(&st, c.found)
		if got := repairAdvice(&st); !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestMovingGroupNamesItsOrigin(t *testing.T) {
	if got := groupPlaces([]futago.GroupPlace{{Phase: futago.GroupMoving, Host: "b"}}); got != "1 moving from b" {
		t.Error(got)
	}
}

func TestGroupProblem(t *testing.T) {
	for want, st := range map[string]futago.ClusterStatus{
		"":      {Groups: []futago.GroupPlace{{Group: "web"}}},
		"down":  {Groups: []futago.GroupPlace{{Group: "web"}, {Needs: "down"}}},
		"unfit": {Groups: []futago.GroupPlace{{Unfit: "unfit"}}},

		"cannot read the failover groups":      {GroupsUnknown: "cannot read the failover groups"},
		"host a is barred from running groups": {BarredHosts: []futago.GroupHostState{{Host: "a"}}},
	} {
		if got := groupProblem(&st); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
