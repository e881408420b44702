package clustercmd

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

func TestHeadlineQualifiesFull(t *testing.T) {
	var failing futago.MemberStatus
	failing.Local.Host.Checks = []futago.CheckStatus{{Name: "disk", Switch: true, State: futago.CheckFailing}}
	for want, st := range map[string]futago.ClusterStatus{
		"IS UNHEALTHY":     {Members: []futago.MemberStatus{failing}},
		"UNTESTED":         {UntestedFenceDevices: []string{"bmc"}},
		"CANNOT FAIL OVER": {Groups: []futago.GroupPlace{{Group: "files", Unfit: "it does not report"}}},
		"NEEDS ATTENTION":  {Groups: []futago.GroupPlace{{Group: "files", Needs: "it has failed", Unfit: "it does not report"}}},
		"MAY BE DOWN":      {Groups: []futago.GroupPlace{{Group: "files", Phase: futago.GroupMoving}}},
		"SECRETS ARE LOST": {UnreadableSecrets: []string{"channels/ops"}},
	} {
		var out strings.Builder
		st.Redundancy = futago.RedundancyFull
		new(StatusCmd).show(aligned.NewWriter(&out), st)
		if headline, _, _ := strings.Cut(out.String(), "\n"); !strings.Contains(headline, want) {
			t.Errorf("%q lacks %q", headline, want)
		}
	}
}

func TestHeadlineSaysWhereTheFaultLies(t *testing.T) {
	silent := clusterfact.ManagerSilent.New("b", nil)
	for want, findings := range map[string][]*futago.Fact{
		"the network of host a is faulty; this manager only spools traps": {clusterfact.NetworkFaulty.New("a"), clusterfact.OutOfReach.New("b")},
		"manager b has continued alone; this manager only spools traps":   {silent, clusterfact.ContinuedAlone.New("b")},
		"manager b runs, but does not answer; nothing can be changed":     {clusterfact.ManagersApart.New("b", nil)},
	} {
		st := futago.ClusterStatus{ReportedBy: "a", Redundancy: futago.RedundancyStoppedSafe}
		clusterfact.Add(&st, findings...)
		if !strings.HasPrefix(headline(&st), want) || repairAdvice(&st) != "" {
			t.Errorf("got %q with the advice %q, want %q and none", headline(&st), repairAdvice(&st), want)
		}
	}
}

func TestStartingNeedsNoRepair(t *testing.T) {
	st := futago.ClusterStatus{ReportedBy: futago.MemberB, Members: []futago.MemberStatus{{Member: futago.MemberB}}}
	st.Members[0].Local.State = "starting"
	advice := repairAdvice(&st)
	if !strings.HasPrefix(advice, "Wait") {
		t.Errorf("got %q, want the advice to wait", advice)
	}
}
