package forecast

import (
	"strings"
	"testing"

	"github.com/futago/futago"
)

func TestFence(t *testing.T) {
	devices, hostA, hostB := fault(futago.PartThirdVote, ""), fault(futago.PartHost, "a"), fault(futago.PartHost, "b")
	for _, c := range []struct {
		faults []futago.Fault
		leader futago.MemberID
		action string
	}{
		{[]futago.Fault{hostA}, "b", "bring the host back"},
		{[]futago.Fault{fault(futago.PartLink, "")}, "a", "powered off"},
		{[]futago.Fault{devices, hostB}, "", "futago fence confirm"},
		{[]futago.Fault{devices, fault(futago.PartProcess, "a")}, "b", "nothing"},
		{[]futago.Fault{hostB, devices}, "a", "the fence devices"},
		{[]futago.Fault{hostB, hostA}, "", "bring back manager a"},
	} {
		if o := after(t, Of(healthy("fence"), standard).Outcomes, c.faults...); o.Leader != c.leader || !strings.Contains(o.Action, c.action) {
			t.Errorf("%v: leader %q, action %q", c.faults, o.Leader, o.Action)
		}
	}
}

func TestFence_OneHostsDeviceFails(t *testing.T) {
	st := healthy("fence")
	st.ThirdVote.Reachable, st.ThirdVote.Problem = false, "fence device bmc of host b is failing: timeout"
	for f, want := range map[futago.Fault]futago.MemberID{fault(futago.PartHost, "a"): "b", fault(futago.PartHost, "b"): "", fault(futago.PartLink, ""): "b"} {
		if o := after(t, Of(st, standard).Outcomes, f); o.Leader != want {
			t.Errorf("%v: leader %q, want %q", f, o.Leader, want)
		}
	}
}
