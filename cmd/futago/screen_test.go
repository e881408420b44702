package main

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

func TestRecoverIsNotAdvisedForFenceDevices(t *testing.T) {
	findings := []*futago.Fact{finding.FenceMissing.New("a"), finding.FenceFailing.New("bmc-b", "b", nil)}
	if !onlyFenceDevices(findings) {
		t.Error("recover is advised for devices")
	}
	if onlyFenceDevices(append(findings, finding.ManagerSilent.New("b", fact.Sentence("fence device bmc-b is off")))) {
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
		{futago.RedundancyNoSpare, "running", finding.ManagerSilent.New("b", nil), "Check that host b is connected, then start it"},
		{futago.RedundancyStoppedSafe, "running", finding.Fencing.New("b", finding.ConfirmFence.New("b", "a", "")), ""},
		{futago.RedundancyStoppedSafe, "corrupt", finding.ManagerSilent.New("b", nil), recoverAdvice},
		{futago.RedundancyNoSpare, "running", finding.ProcessSilent.New("b", nil), recoverAdvice},
		{futago.RedundancySurvivesOne, "running", finding.Rejoining.New("a"), "Wait"},
		{futago.RedundancyNoSpare, "running", finding.WitnessSilent.New("w:7702", nil), "Start the witness"},
	} {
		st := futago.ClusterStatus{ReportedBy: "a", Redundancy: c.is, Members: []futago.MemberStatus{{Member: "a", Local: futago.LocalStatus{State: c.state}}}}
		finding.Add(&st, c.found)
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
