package futago

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Cause is why leadership went from one manager to the other.
type Cause string

// The closed set of causes.
const (
	CausePlanned Cause = "planned" // somebody asked for it
	CauseHealth  Cause = "health"  // a health check failed on the leader's host
	CauseDied    Cause = "died"    // the leader's manager process ended
	CauseHung    Cause = "hung"    // it gave no sign of life and was killed
	CauseSilent  Cause = "silent"  // the leader was not heard of any more
	CauseStarted Cause = "started" // nobody led before: the cluster started
	CauseStepped Cause = "stepped" // the leader gave up by itself, for want of disk or of votes
	// CauseRestarted: the leader's service or host restarted while the other manager was away.
	CauseRestarted Cause = "restarted"
)

// Fenced is how a host was proven to be off.
type Fenced string

// The proofs.
const (
	FencedFoundOff   Fenced = "found-off"   // a fence device reported it as off
	FencedPoweredOff Fenced = "powered-off" // a fence device powered it off
	FencedByOperator Fenced = "operator"    // an operator confirmed it
)

// Switch is one change of who leads, as the new leader recorded it. The four
// durations follow each other, from the fault, or the request, to full service;
// one that is not known is 0.
type Switch struct {
	Term uint64   `json:"term"` // of the new leader; no two have the same
	From MemberID `json:"from,omitempty"`
	To   MemberID `json:"to"`
	// At is when the new leader began to act.
	At    time.Time `json:"at"`
	Cause Cause     `json:"cause"`
	// Detail is a clause to the cause: "killed by signal 9", "check disk: …", "asked by mai".
	Detail string `json:"detail,omitempty"`
	// Drill says that a drill caused the switch.
	Drill bool `json:"drill,omitzero"`
	// Fenced is how the other host was proven to be off, if the election waited for that.
	Fenced Fenced `json:"fenced,omitzero"`
	// Detect is from the fault to the begin of the election, as far as known.
	Detect Duration `json:"detect"`
	// Elect is until the votes were won.
	Elect Duration `json:"elect"`
	// Barrier is until everything acknowledged before was applied: writes are taken from here on.
	Barrier Duration `json:"barrier"`
	// Address is until the floating address was taken; 0 without one.
	Address Duration `json:"address"`
}

// Writes is how long nothing was written: from the fault until the new leader took writes.
func (s Switch) Writes() Duration { return s.Detect + s.Elect + s.Barrier }

// Total is from the fault to full service.
func (s Switch) Total() Duration { return s.Writes() + s.Address }

// Amend returns s with everything that later, a second report of the same
// switch, says: what it leaves out stays.
func (s Switch) Amend(later Switch) Switch {
	return Switch{
		Term: s.Term, From: cmp.Or(later.From, s.From), To: cmp.Or(later.To, s.To), At: cmp.Or(later.At, s.At),
		Cause: cmp.Or(later.Cause, s.Cause), Detail: cmp.Or(later.Detail, s.Detail),
		Drill: later.Drill || s.Drill, Fenced: cmp.Or(later.Fenced, s.Fenced),
		Detect: cmp.Or(later.Detect, s.Detect), Elect: cmp.Or(later.Elect, s.Elect),
		Barrier: cmp.Or(later.Barrier, s.Barrier), Address: cmp.Or(later.Address, s.Address),
	}
}

// String explains the switch in one sentence with its time split.
func (s Switch) String() string {
	text := fmt.Sprintf("manager %s %s", s.To, s.why())
	if s.Detail != "" {
		text += " (" + s.Detail + ")"
	}
	if split := s.split(); split != "" {
		text += ": " + split
	}
	return text
}

// why is what the new leader did, and the cause.
func (s Switch) why() string {
	if s.Cause == CauseStarted && s.From == "" {
		return "leads since the cluster started"
	}
	causes := map[Cause]struct{ other, itself string }{
		CausePlanned: {" as planned", " after a planned switch"},
		CauseHealth:  {", whose host was unhealthy", " after its host had been unhealthy"},
		CauseDied:    {", whose process died", " after its process had died"},
		CauseHung:    {", whose process hung", " after its process had hung"},
		CauseSilent:  {", which fell silent", " after it had fallen silent"},
		CauseStepped: {", which stepped down", " after it had stepped down"},

		CauseStarted:   {"", " after it had restarted"},
		CauseRestarted: {"", " after it had restarted"},
	}
	switch s.From {
	case "":
		return "took over"
	case s.To:
		return "leads again" + causes[s.Cause].itself
	default:
		return fmt.Sprintf("took over from %s%s", s.From, causes[s.Cause].other)
	}
}

// split is the sum of the durations that are known. Each is rounded before they
// are added, so that the sum is right as it is read.
func (s Switch) split() string {
	unit, name := time.Millisecond, "ms"
	if s.Total().D() >= 10*time.Second {
		unit, name = time.Second, "s"
	}
	var parts []string
	var sum time.Duration
	for _, p := range []struct {
		name string
		d    Duration
	}{{"detect", s.Detect}, {"elect", s.Elect}, {"barrier", s.Barrier}, {"address", s.Address}} {
		if p.d > 0 {
			d := p.d.D().Round(unit / 10)
			sum += d
			parts = append(parts, fmt.Sprintf("%s %.1f", p.name, float64(d)/float64(unit)))
		}
	}
	switch len(parts) {
	case 0:
		return ""
	case 1:
		return parts[0] + " " + name
	default:
		return fmt.Sprintf("%s = %.1f %s", strings.Join(parts, " + "), float64(sum)/float64(unit), name)
	}
}

// DrillKind is a failover that is practised on the running cluster.
type DrillKind string

// The closed set of kinds.
const (
	DrillPlanned DrillKind = "planned" // the leader hands over
	DrillProcess DrillKind = "process" // the leader's manager process is killed
	DrillFreeze  DrillKind = "freeze"  // it stands still, until its controller notices
)

// Drill is one that was ordered, and strikes a moment later.
type Drill struct {
	Kind DrillKind `json:"kind"`
	// Leader of Term led when it was ordered.
	Leader MemberID `json:"leader"`
	Term   uint64   `json:"term"`
	// Promise is the longest time without service that the timing profile promises
	// for it; 0 when the timers were set by hand.
	Promise Duration `json:"promise"`
}
