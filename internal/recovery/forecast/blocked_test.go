package forecast

import (
	"testing"

	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
)

func TestOneManagerIsCutOffFromTheVote(t *testing.T) {
	for _, kind := range []string{"register", "manager"} {
		for _, cut := range []futago.MemberID{futago.MemberA, futago.MemberB} {
			st := healthy(kind)
			st.ThirdVote.Reachable, st.ThirdVote.CutOff = false, cut
			list := Of(st, standard).Outcomes
			for _, f := range []futago.Fault{fault(futago.PartHost, cut), fault(futago.PartDisk, cut), fault(futago.PartLink, "")} {
				if o := after(t, list, f); o.Service != futago.ServiceGoesOn || o.Leader != cut.Peer() {
					t.Errorf("%s, %s cut off, %s: %s", kind, cut, f, o)
				}
			}
			o := after(t, list, fault(futago.PartHost, cut.Peer()))
			if o.Service != futago.ServiceStops || o.Action != "fix the network from manager "+string(cut)+" to the third vote" {
				t.Errorf("%s, only %s is left: %s; %s", kind, cut, o, o.Action)
			}
		}
	}
}

func TestBlockedControllerSlowsAProcessFailover(t *testing.T) {
	st := healthy("register")
	clusterfact.Add(st, clusterfact.ControllerBlocked.New("a", "192.0.2.2:7703"))
	list := Of(st, standard).Outcomes
	if process, host := after(t, list, fault(futago.PartProcess, "a")), after(t, list, fault(futago.PartHost, "a")); process.Writes != host.Writes {
		t.Errorf("%v, want %v", process.Writes, host.Writes)
	}
}
