package forecast

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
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
		{[]futago.Fault{devices, hostB}, "", "futago fence confirm b on host a"},
		{[]futago.Fault{devices, fault(futago.PartLink, "")}, "", "one host is off"},
		{[]futago.Fault{devices, fault(futago.PartProcess, "a")}, "b", "nothing"},
		{[]futago.Fault{hostB, devices}, "a", "the fence devices"},
		{[]futago.Fault{hostB, fault(futago.PartDisk, "a")}, "", "bring back manager b; continue without"},
		{[]futago.Fault{hostB, hostA}, "", "bring back manager a"},
	} {
		if o := after(t, Of(healthy("fence"), standard).Outcomes, c.faults...); o.Leader != c.leader || !strings.Contains(o.Action, c.action) {
			t.Errorf("%v: leader %q, action %q", c.faults, o.Leader, o.Action)
		}
	}
}

func TestFence_OneHostsDeviceFails(t *testing.T) {
	st := healthy("fence")
	st.ThirdVote.Reachable, st.ThirdVote.OnlyFencer = false, "b"
	for f, want := range map[futago.Fault]futago.MemberID{fault(futago.PartHost, "a"): "b", fault(futago.PartHost, "b"): "", fault(futago.PartLink, ""): "b"} {
		if o := after(t, Of(st, standard).Outcomes, f); o.Leader != want {
			t.Errorf("%v: leader %q, want %q", f, o.Leader, want)
		}
	}
}

func TestCutOffManager(t *testing.T) {
	for _, c := range []struct {
		kind, holders, problem string
		lost                   futago.Loss
	}{
		{"fence", "", "manager a has had no contact with manager b", futago.LossAlone},
		{"fence", "a,b", "run futago fence confirm b", futago.LossNothing},
		{"register", "a,b", "timeout", futago.LossAlone},
	} {
		st := healthy(c.kind)
		st.Leader, st.ReportedBy, st.Members[1].Reachable, st.Members[1].Address = "", "a", false, "b:7700"
		st.ThirdVote.Reachable, st.ThirdVote.Holders, st.ThirdVote.Problem = false, c.holders, c.problem
		st.ThirdVote.Fencing = c.lost == futago.LossNothing
		if got := Of(st, standard).PeerMayLead; got == st.ThirdVote.Fencing {
			t.Errorf("%+v: the peer may lead: %t", c, got)
		}
		list := Of(st, standard).Outcomes
		if o := after(t, list, fault(futago.PartDisk, "b")); o.Service != futago.ServiceStops || o.Lost != c.lost {
			t.Errorf("%+v: the peer's disk: %s, %s lost", c, o.Service, o.Lost)
		}
		if o := after(t, list, fault(futago.PartProcess, "a")); o.Service != futago.ServiceStops {
			t.Errorf("%+v: a restart: %s", c, o.Service)
		}
	}
}

func TestFence_Groups(t *testing.T) {
	o := standard
	o.Fates = map[futago.MemberID][]futago.GroupFate{"a": {{Group: "files", To: "b"}}, "b": {{Group: "web", To: "a"}}}
	list := Of(healthy("fence"), o).Outcomes
	for _, f := range []futago.Fault{fault(futago.PartLink, ""), fault(futago.PartHost, "b"), fault(futago.PartDisk, "b")} {
		if g := after(t, list, f).Groups; len(g) != 1 || g[0].Group != "web" || g[0].To != "a" {
			t.Errorf("%v: %v", f, g)
		}
	}
	if g := after(t, list, fault(futago.PartProcess, "b")).Groups; g != nil {
		t.Errorf("without fencing: %v", g)
	}
}

func TestFence_PartitionNeedsAPowerOff(t *testing.T) {
	o := standard
	found := futago.Switch{Cause: futago.CauseStepped, Detect: 1, Fenced: futago.FencedFoundOff}
	o.Switches = []futago.Switch{found, found, {Cause: futago.CauseStepped, Detect: 9, Fenced: futago.FencedPoweredOff}}
	if got := after(t, Of(healthy("fence"), o).Outcomes, fault(futago.PartLink, "")).Writes.About; got != 9 {
		t.Errorf("pause %v", got)
	}
}
