package futago

import (
	"fmt"
	"slices"
	"time"
)

// Part is a part of the cluster that can fail.
type Part string

// The parts.
const (
	PartProcess   Part = "process"    // a manager's process; it is started again by itself
	PartHost      Part = "host"       // a manager's host: it dies or is cut off from everybody
	PartDisk      Part = "disk"       // a manager's disk, with its data directory
	PartLink      Part = "link"       // the network between the two managers
	PartThirdVote Part = "third-vote" // the witness, or the third member
)

// Fault is the failure of one part.
type Fault struct {
	Part Part `json:"part"`
	// Member is whose part it is; "" for the link and the third vote.
	Member MemberID `json:"member,omitempty"`
}

// String names what fails.
func (f Fault) String() string {
	switch f.Part {
	case PartLink:
		return "link between a and b"
	case PartThirdVote:
		return "third vote"
	default:
		return fmt.Sprintf("%s of manager %s", f.Part, f.Member)
	}
}

// Service is what becomes of the service after a fault.
type Service string

// From the best to the worst.
const (
	ServiceGoesOn Service = "goes-on" // after a pause at the most
	ServicePauses Service = "pauses"  // nothing is written until the process has been started again
	ServiceStops  Service = "stops"   // nothing is written until something is brought back
)

// Loss is what nobody can bring back after a fault.
type Loss string

// From the best to the worst.
const (
	LossNothing Loss = "nothing"
	// LossAlone: what was acknowledged while no other manager took part.
	LossAlone      Loss = "acknowledged-alone"
	LossEverything Loss = "everything"
)

// Pause is how long something is away; the zero Pause is none.
type Pause struct {
	// About is what to expect, by the last switches that were measured.
	About Duration `json:"about"`
	// Most is what the timing profile promises; 0 when it promises nothing.
	Most Duration `json:"most,omitzero"`
}

// String is like "0.4s, at most 2.0s", and "none".
func (p Pause) String() string {
	switch {
	case p == Pause{}:
		return "none"
	case p.Most <= p.About:
		return rounded(p.About)
	default:
		return rounded(p.About) + ", at most " + rounded(p.Most)
	}
}

func rounded(d Duration) string {
	if d.D() < 100*time.Millisecond {
		return d.D().Round(time.Millisecond).String()
	}
	return fmt.Sprintf("%.1fs", d.D().Seconds())
}

// GroupFate is what becomes of a failover group that does not stay where it is.
type GroupFate struct {
	Group string `json:"group"`
	// To is the host that runs it then, "" when it stops.
	To MemberID `json:"to,omitempty"`
	// Why it stops, or on what the move depends.
	Why     string `json:"why,omitempty"`
	WhyFact *Fact  `json:"why_fact,omitzero"`
}

// String is like "to b", or "stops: there is no leader".
func (f GroupFate) String() string {
	switch {
	case f.To == "":
		return "stops: " + f.Why
	case f.Why != "":
		return "to " + string(f.To) + ", " + f.Why
	default:
		return "to " + string(f.To)
	}
}

// Outcome is what would come of one fault.
type Outcome struct {
	Fault   Fault   `json:"fault"`
	Service Service `json:"service"`
	// Leader afterwards; "" when nobody leads, or when it may be either manager.
	Leader MemberID `json:"leader,omitempty"`
	// Writes and Address are how long nothing is written and the floating address
	// is away, if the service goes on.
	Writes  Pause `json:"writes,omitzero"`
	Address Pause `json:"address,omitzero"`
	Lost    Loss  `json:"lost"`
	// Redundancy is the word afterwards, until the part is back.
	Redundancy Redundancy `json:"redundancy"`
	// Action is what a person has to do.
	Action string `json:"action"`
	// Groups are the failover groups that do not stay where they are. They are told of the first
	// fault alone.
	Groups []GroupFate `json:"groups,omitempty"`
	// Then are the outcomes of a second fault, after the cluster has dealt with
	// this one and before anybody has done anything; worst first.
	Then []Outcome `json:"then,omitempty"`
}

// Pause is how long it takes until everything is there again: the longer one of
// Writes and Address.
func (o Outcome) Pause() Pause {
	if o.Address.About > o.Writes.About {
		return o.Address
	}
	return o.Writes
}

// String says in a few words what becomes of the service.
func (o Outcome) String() string {
	switch {
	case o.Service == ServicePauses:
		return "stops until it has restarted"
	case o.Service == ServiceStops:
		return "stops"
	case o.Leader == "":
		return "continues on a or b"
	default:
		return "continues on " + string(o.Leader)
	}
}

// Forecast is what each next fault would do to the cluster as it is now.
type Forecast struct {
	ClusterName string     `json:"cluster_name"`
	Redundancy  Redundancy `json:"redundancy"`
	// Action is what brings the service back when it has stopped already.
	Action string `json:"action,omitempty"`
	// PeerMayLead is whether the other manager, which does not answer, may have continued alone.
	// Action and Outcomes assume that it has stopped.
	PeerMayLead bool `json:"peer_may_lead,omitempty"`
	// Outcomes has one for each part that can fail now, worst first.
	Outcomes   []Outcome `json:"outcomes"`
	ReportedBy MemberID  `json:"reported_by"`
	Now        time.Time `json:"now"`

	Nodes []NodeOutcome `json:"nodes,omitempty" doc:"One for each node of a pair that runs failover groups."`
}

// NodeOutcome is what would become of the failover groups on a pair's node if that failed.
type NodeOutcome struct {
	Node   MemberID    `json:"node"`
	Groups []GroupFate `json:"groups"`
}

// Outcome returns that of one fault; ok is false when the part does not work now.
func (f Forecast) Outcome(of Fault) (o Outcome, ok bool) {
	i := slices.IndexFunc(f.Outcomes, func(o Outcome) bool { return o.Fault == of })
	if i < 0 {
		return o, false
	}
	return f.Outcomes[i], true
}
