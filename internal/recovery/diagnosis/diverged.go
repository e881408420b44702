package diagnosis

import "fmt"

// diverged replaces the standby's database with the leader's, which clients and
// agents have been acting on.
func (f *Facts) diverged() Plan {
	st := f.Status
	p := Plan{Pattern: Different, Found: fmt.Sprintf("The two databases differ at entry %d.", st.Equality.Index)}
	switch {
	case st.Leader == f.Member:
		p.Person = fmt.Sprintf("This manager leads. Run futago recover on the host of manager %s, the standby.", f.Member.Peer())
	case !f.Other.Leads || !st.ThirdVote.Reachable:
		p.Person = "The repair needs a leader and the third vote. Restore what futago status reports as missing, then run futago recover on the standby."
	case !f.Steady:
		// A manager with another history also differs, until it notices and stops. Then the operator chooses.
		p.Passes = true
	default:
		return f.rejoin(p, true)
	}
	return p
}
