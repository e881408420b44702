package placement

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// Describe completes a group's status with its facts, the reason for its state, and what it needs.
func Describe(g *futago.GroupStatus) {
	g.State = groupfact.OfState(g.State)
	g.State.WhyFact = Reason(g)
	g.State.Why = fact.Text(g.State.WhyFact)
	for i := range g.On {
		g.On[i].GroupOnHost = groupfact.OfReport(g.On[i].GroupOnHost)
	}
	if fact.Is(g.ProblemFact, groupfact.MayStillRun) {
		g.MayRunOn = futago.MemberID(fact.Arg(g.ProblemFact, "host"))
	}
	if fact.Is(g.ProblemFact, groupfact.PeerLost) {
		g.MayRunOn = futago.MemberID(fact.Arg(g.ProblemFact, "peer"))
	}
	g.NeedFact = need(g)
	g.Need = fact.Text(g.NeedFact)
}

// Reason explains a group's current state. The stored reason announces the last transition.
// A completed start and a recovery in place are not transitions, so only the host's report shows them.
func Reason(g *futago.GroupStatus) *futago.Fact {
	why, host := g.State.WhyFact, g.State.Host
	if g.Whole() != futago.GroupRunning || fact.Arg(why, "host") != string(host) {
		return why
	}
	departure := fact.Part(why, "departure")
	switch {
	case fact.Is(why, groupfact.StaysAsItIs, groupfact.Retried):
		return groupfact.RunsAgain.New(why.Cause)
	case fact.Is(why, groupfact.Stays):
		return groupfact.Stayed.New(host, why.Cause)
	case fact.Is(why, groupfact.Starts):
		return groupfact.Started.New(host, departure)
	case fact.Is(why, groupfact.Restarts):
		return groupfact.Restarted.New(host, departure, why.Cause)
	case fact.Is(why, groupfact.Resumes):
		return groupfact.Resumed.New(host, departure, why.Cause)
	case fact.Is(why, groupfact.FailsOver):
		return groupfact.FailedOver.New(host, departure, why.Cause)
	}
	return why
}

// need says what an operator must do about a group, or returns nil.
func need(g *futago.GroupStatus) *futago.Fact {
	switch phase := g.Whole(); {
	case fact.Is(g.ProblemFact, groupfact.MayStillRun, groupfact.PeerLost, groupfact.DefinitionLost):
		return g.ProblemFact
	case g.State.Awaits:
		return groupfact.AwaitsOperator.New(g.Name, trouble(g))
	case phase == futago.GroupWaiting && !fact.Is(g.ProblemFact, groupfact.Unobserved):
		return groupfact.NotRunning.New(g.Name, trouble(g))
	case phase == futago.GroupBroken, outOfService(g.ProblemFact):
		return groupfact.Broken.New(g.Name, g.State.Host, trouble(g))
	case g.State.Wanted && lostHost(g):
		return groupfact.LostHost.New(g.Name, trouble(g))
	}
	for _, on := range g.On {
		if on.Stray != "" {
			return groupfact.Stray.New(on.Host, g.Name, strayFact(on.GroupOnHost))
		}
		if on.Blocked && on.Host != g.State.Host {
			return groupfact.Stray.New(on.Host, g.Name, groupfact.StopBlocked.New(on.Host, groupfact.OfScript(on.StopFailed)))
		}
	}
	return nil
}

// lostHost reports whether a group's host is silent, and no failover is in progress.
func lostHost(g *futago.GroupStatus) bool {
	problem := g.ProblemFact
	stranded := fact.Is(problem, groupfact.NowhereToGo, groupfact.Held) && fact.Is(problem.Cause, groupfact.Silent)
	return stranded && !g.State.Leaving || fact.Is(problem, groupfact.NotFenced, groupfact.AwaitsRelease, groupfact.AwaitsExempt, groupfact.AwaitsSeizedHost, groupfact.AwaitsNode)
}

// outOfService reports whether a group is stuck on a host where it cannot serve its clients.
func outOfService(problem *futago.Fact) bool {
	unreachable := fact.Is(problem, groupfact.StaysBarred) && fact.Is(problem.Cause, groupfact.NetworkFails)
	return unreachable || fact.Is(problem, groupfact.StopBlocked)
}

// trouble returns the most current account of why a group does not run.
func trouble(g *futago.GroupStatus) *futago.Fact {
	on, _ := g.There()
	broken := g.Whole() == futago.GroupBroken
	last := len(g.State.Failed) - 1
	switch {
	case g.ProblemFact != nil:
		return g.ProblemFact
	case broken && on.Monitor != "":
		return groupfact.MonitorFailed.New(on.Monitor, nil, groupfact.MonitorSaid(&g.Group, on.Monitor, on.Problem))
	case broken && on.Problem != "":
		return groupfact.OfScript(on.Problem)
	case last >= 0 && g.State.Failed[last].Grant == g.State.Grant:
		return g.State.Failed[last].WhyFact
	}
	return g.State.WhyFact
}
