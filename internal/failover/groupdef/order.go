package groupdef

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/fact/operationfact"
	"github.com/futago/futago/internal/futago"
)

// Patience is how long an operation waits for a host that can run a group, and for the first checks of its monitors.
const Patience = 15 * time.Second

// Order is an accepted start, stop or move of a group.
type Order struct {
	Verb futago.GroupVerb
	// Host is where the group is to run, or "" for any host.
	Host futago.MemberID
	// Step is that of the group's state which records the order.
	Step uint64
}

// Judge returns the order's recorded outcome, or else how far it has come. inPhase is how long the group has been in its current phase.
func (o Order) Judge(g *futago.GroupStatus, inPhase time.Duration) futago.Progress {
	if p, found := o.recorded(&g.State); found {
		return p
	}
	s, phase := &g.State, g.Whole()
	why := cmp.Or(factOr(g.ProblemFact, g.Problem), factOr(s.WhyFact, s.Why))
	halted := operationfact.GroupHalted.New(g.Name, phase, why)
	stops := o.Verb == futago.GroupVerbStop
	inTransit := s.To != "" && s.Host != "" || s.Leaving
	revoked := s.Wanted == stops && !s.Awaits // by a later order
	switch {
	case s.Step < o.Step, fact.Is(g.ProblemFact, groupfact.HostsUnknown):
		return fact.Outcome(futago.OutcomeRunning, nil)
	case stops && !s.Wanted && s.Host == "":
		return fact.Outcome(futago.OutcomeSucceeded, nil)
	case inTransit && fact.Is(g.ProblemFact, groupfact.StopBlocked):
		return fact.Outcome(futago.OutcomeNeedsPerson, halted)
	case inTransit && (g.Need == "" || inPhase < Patience):
		return fact.Outcome(futago.OutcomeRunning, why)
	case revoked, s.Awaits, phase == futago.GroupBroken:
		return fact.Outcome(futago.OutcomeFailed, halted)
	case inTransit, phase == futago.GroupWaiting && inPhase > Patience:
		return fact.Outcome(futago.OutcomeNeedsPerson, halted)
	case phase != futago.GroupRunning:
		return fact.Outcome(futago.OutcomeRunning, why)
	case o.Host != "" && s.Host != o.Host:
		return fact.Outcome(futago.OutcomeFailed, operationfact.GroupElsewhere.New(g.Name, s.Host, o.Host, factOr(s.WhyFact, s.Why)))
	}
	return judgeStarted(g, inPhase)
}

// judgeStarted judges a group that runs where it should.
func judgeStarted(g *futago.GroupStatus, runningFor time.Duration) futago.Progress {
	var unproven *futago.Fact
	names := unprovenMonitors(g)
	if len(names) > 0 {
		unproven = operationfact.MonitorsUnproven.New(strings.Join(names, ", "))
	}
	bad := BadVerdict(g)
	switch {
	case unproven != nil && runningFor < Patience:
		return fact.Outcome(futago.OutcomeRunning, unproven)
	case bad != nil:
		return fact.Outcome(futago.OutcomeFailed, operationfact.GroupStartedBadly.New(g.Name, bad))
	}
	return fact.Outcome(futago.OutcomeSucceeded, unproven)
}

// unprovenMonitors names the active monitors whose latest check on the group's host has not passed.
func unprovenMonitors(g *futago.GroupStatus) (names []string) {
	on, _ := g.There()
	for _, m := range g.Monitors {
		passed := slices.ContainsFunc(on.Monitors, func(c futago.CheckStatus) bool {
			return c.Name == m.Name && c.State == futago.CheckOK && c.Detail == ""
		})
		if !passed && !g.BuiltIn && !slices.Contains(g.State.Paused, m.Name) {
			names = append(names, m.Name)
		}
	}
	return append(names, UnprovenCommands(&on.GroupOnHost)...)
}

// PhaseSince returns when a group entered its current phase.
func PhaseSince(g *futago.GroupStatus) time.Time {
	on, _ := g.There()
	if g.Whole() == futago.GroupRunning && on.Since.After(g.State.Since) {
		return on.Since
	}
	return g.State.Since
}

// factOr returns a fact, or else its sentence as one.
func factOr(f *futago.Fact, sentence string) *futago.Fact {
	if f != nil || sentence == "" {
		return f
	}
	return fact.Sentence(sentence)
}

// JudgeMaintenance returns the outcome of a maintenance: whether the leadership and the groups have left its host.
func JudgeMaintenance(host futago.MemberID, e *Evacuation, st *futago.ClusterStatus) futago.Progress {
	peerAnswers := slices.ContainsFunc(st.Members, func(m futago.MemberStatus) bool { return m.Member == host.Peer() && m.Reachable })
	leads := st.Leader == host && !IsOnlyManager(st, host)
	switch {
	case leads && !peerAnswers:
		return fact.Outcome(futago.OutcomeNeedsPerson, operationfact.StillLeads.New(host))
	case leads:
		return fact.Outcome(futago.OutcomeRunning, operationfact.StillLeads.New(host))
	case st.Leader == "" || e.Unknown != "":
		return fact.Outcome(futago.OutcomeRunning, factOr(nil, e.Unknown))
	}
	hostsHaveReported := st.Now.Sub(st.LeaderSince) > Patience
	outcome := fact.Outcome(futago.OutcomeSucceeded, nil)
	for _, g := range e.Groups {
		isStuck := g.State == Stuck || g.State == Down
		switch {
		case g.State == Moving, isStuck && !hostsHaveReported:
			return fact.Outcome(futago.OutcomeRunning, g.Fact)
		case isStuck:
			outcome = fact.Outcome(futago.OutcomeFailed, g.Fact)
		case fact.Find(g.Fact, groupfact.KeptByHold) != nil:
			outcome = fact.Outcome(futago.OutcomeNeedsPerson, g.Fact)
		}
	}
	return outcome
}
