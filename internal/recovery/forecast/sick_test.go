package forecast

import (
	"testing"

	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
)

func TestPartition_KeepsTheHealthyHost(t *testing.T) {
	for sick, want := range map[futago.MemberID]futago.MemberID{"": "a", "a": "b", "b": "a"} {
		st := futago.ClusterStatus{ReportedBy: "a", Leader: "a", ThirdVote: futago.ThirdVoteStatus{Kind: rule.Kind, Reachable: true, Holders: "a,b"}}
		for _, id := range []futago.MemberID{"a", "b"} {
			ms := futago.MemberStatus{Member: id, Reachable: true, Local: futago.LocalStatus{State: "running"}}
			if id == sick {
				ms.Local.Host.Checks = []futago.CheckStatus{{Name: "outside", State: futago.CheckFailing, Switch: true}}
			}
			st.Members = append(st.Members, ms)
		}
		var got futago.MemberID
		for _, o := range Of(&st, Options{}).Outcomes {
			if o.Fault.Part == futago.PartLink {
				got = o.Leader
			}
		}
		if got != want {
			t.Errorf("host %q is sick: %q continues, want %q", sick, got, want)
		}
	}
}
