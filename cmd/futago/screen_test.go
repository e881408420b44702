package main

import (
	"strings"
	"testing"

	"github.com/futago/futago"
)

func TestRecoverIsNotAdvisedForFenceDevices(t *testing.T) {
	findings := []string{"host a has no fence device", "fence device bmc-b of host b is failing"}
	if !onlyFenceDevices(findings) {
		t.Error("recover is advised for devices")
	}
	if onlyFenceDevices(append(findings, "manager b does not answer")) {
		t.Error("recover is not advised for a lost manager")
	}
}

func TestRepairAdvice(t *testing.T) {
	for _, c := range []struct {
		is                   futago.Redundancy
		state, finding, want string
	}{
		{futago.RedundancyNoSpare, "running", "manager b does not answer: check its host", "Check that host b is connected, then start it"},
		{futago.RedundancyStoppedSafe, "running", "run futago fence confirm b", ""},
		{futago.RedundancyStoppedSafe, "corrupt", "manager b does not answer: check its host", recoverAdvice},
		{futago.RedundancyNoSpare, "running", "manager b does not answer, but its host does", recoverAdvice},
		{futago.RedundancySurvivesOne, "running", "only manager a has the latest data until the other one has rejoined", "Wait"},
		{futago.RedundancyNoSpare, "running", "the third vote does not answer: check the witness at w:7702", "Start the witness"},
	} {
		st := futago.ClusterStatus{ReportedBy: "a", Redundancy: c.is, Findings: []string{c.finding}, Members: []futago.MemberStatus{{Member: "a", Local: futago.LocalStatus{State: c.state}}}}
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
