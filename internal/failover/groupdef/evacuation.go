package groupdef

import (
	"cmp"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// MaintenanceStatus is a host's maintenance with where its groups are.
type MaintenanceStatus struct {
	futago.Maintenance
	// Evacuation is nil in the reply of a manager before 0.8.0.
	Evacuation *Evacuation `json:"evacuation,omitempty" doc:"Whether the failover groups have left the host."`
	futago.Progress
}

// Evacuation says whether the groups have left a host in maintenance.
type Evacuation struct {
	Empty   bool             `json:"empty" doc:"Each group of the host's pair runs on the other host, or is stopped on purpose."`
	Groups  []EvacuatedGroup `json:"groups" doc:"The groups of the host's pair that run, or should."`
	Unknown string           `json:"unknown,omitempty" doc:"Why the state of the groups is unknown. The host does not count as empty then."`
}

// EvacuatedGroup is one group in an [Evacuation].
type EvacuatedGroup struct {
	Group   string          `json:"group" doc:"The name of the group."`
	Host    futago.MemberID `json:"host,omitempty" doc:"The host that has it now, if any."`
	State   Progress        `json:"state" enum:"moved,moving,stuck,kept,down" doc:"moved: it runs on the other host. moving: it has yet to move, or to start. stuck: it cannot move. kept: it is held, or has no other host. down: it has left, but does not run."`
	Message string          `json:"message" doc:"Where it is, and why."`
	Fact    *futago.Fact    `json:"fact,omitzero" doc:"The fact of message."`
}

// Progress is how far a group has left a host.
type Progress string

// The values of [EvacuatedGroup.State].
const (
	Moved  Progress = "moved"
	Moving Progress = "moving"
	Stuck  Progress = "stuck"
	Kept   Progress = "kept"
	Down   Progress = "down"
)

// IsOnlyManager reports whether a host is that of a manager without a peer.
func IsOnlyManager(st *futago.ClusterStatus, host futago.MemberID) bool {
	isPeer := func(m futago.MemberStatus) bool { return m.Member == host.Peer() && m.Address != "" }
	return !IsNode(host) && !slices.ContainsFunc(st.Members, isPeer)
}

// ActiveMaintenance returns the current maintenance of the managers' hosts and of the nodes of pairs.
func ActiveMaintenance(managers []futago.Maintenance, hosts []futago.GroupHostState, now time.Time) []futago.Maintenance {
	list := slices.Clone(managers)
	for _, h := range hosts {
		if h.Maintenance != nil && h.Maintenance.Active(now) {
			list = append(list, *h.Maintenance)
		}
	}
	return list
}

// Evacuate judges whether the groups have left a host. alone means that it is that of the only manager.
func Evacuate(host futago.MemberID, alone bool, all []futago.GroupStatus) Evacuation {
	e := Evacuation{Empty: true, Groups: []EvacuatedGroup{}}
	for i := range all {
		g := &all[i]
		stopped := !g.State.Wanted && !g.State.Awaits && g.State.Host == ""
		if g.BuiltIn || stopped || !PairOf(g).Has(host) {
			continue
		}
		state, f := progressOf(g, host, alone)
		e.Groups = append(e.Groups, EvacuatedGroup{Group: g.Name, Host: g.State.Host, State: state, Message: fact.Text(f), Fact: f})
		if fact.Is(g.ProblemFact, groupfact.HostsUnknown) {
			e.Unknown = g.Problem
		}
		e.Empty = e.Empty && state == Moved && e.Unknown == ""
	}
	return e
}

func progressOf(g *futago.GroupStatus, host futago.MemberID, alone bool) (Progress, *futago.Fact) {
	why := cmp.Or(g.ProblemFact, groupfact.OfState(g.State).WhyFact)
	changing := []futago.GroupPhase{futago.GroupMoving, futago.GroupStopping, futago.GroupStarting}
	inTransit := g.Need == "" && slices.Contains(changing, g.Whole())
	here := g.State.Host == host
	switch {
	case here && g.State.Held:
		return Kept, groupfact.StillOnHost.New(g.Name, host, groupfact.KeptByHold.New())
	case here && (alone || len(g.HostList()) < 2):
		return Kept, groupfact.StillOnHost.New(g.Name, host, groupfact.KeptOnOnlyHost.New())
	case here && inTransit:
		return Moving, groupfact.StillOnHost.New(g.Name, host, why)
	case here && g.Problem == "" && g.Need == "": // the leader has found no obstacle
		return Moving, groupfact.StillOnHost.New(g.Name, host, groupfact.YetToMove.New())
	case here:
		return Stuck, groupfact.StillOnHost.New(g.Name, host, why)
	case BadVerdict(g) != nil:
		return Down, groupfact.NotEvacuated.New(g.Name, g.Whole(), BadVerdict(g))
	case g.Whole() == futago.GroupRunning:
		return Moved, groupfact.Evacuated.New(g.Name, g.State.Host)
	case inTransit:
		return Moving, groupfact.NotEvacuated.New(g.Name, g.Whole(), why)
	}
	return Down, groupfact.NotEvacuated.New(g.Name, g.Whole(), why)
}
