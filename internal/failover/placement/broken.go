package placement

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
)

// broken deals with a group that its host could not start, or that failed there after all
// restarts.
func (p *planner) broken(g *futago.Group, s futago.GroupState, o futago.GroupOnHost) {
	m := groupdef.OfFailure(g, &o)
	limited := groupfact.ItsMonitor.New()
	if m.Monitor == "" && o.Resource != "" {
		limited = groupfact.Resource.New(o.Resource)
	}
	moves := futago.DefaultMonitorMoves
	if m.Moves != nil {
		moves = *m.Moves
	}
	same := func(f futago.GroupFailure) bool { return sameFailure(f, &s, o.Monitor) }
	why, dealt := groupfact.Failure(g, o), slices.ContainsFunc(s.Failed, same)
	if !dealt {
		s.Failed = recent(s.Failed, p.now)
		if p.now.Sub(s.Since) >= futago.GroupCalm {
			s.Moves = 0
		}
		s.Failed = append(slices.Clone(s.Failed), p.failureNow(&s, why))
	}
	no := []*futago.Fact{groupfact.LimitReached.New(limited)}
	used := s.Moves
	if m.Monitor == "" {
		used = failedStarts(&s)
	}
	if used < moves {
		h, none, await := p.untried(g, &s)
		if h != "" {
			if m.Monitor != "" {
				s.Moves++
				// The record may be of an earlier failure, from which the group had recovered.
				s.Failed = append(slices.DeleteFunc(slices.Clone(s.Failed), same), p.failureNow(&s, why))
			}
			p.goes(s, h, futago.GroupFailover, groupfact.Moves.New(h, why))
			return
		}
		from := p.Elected
		if o.Since.After(from) {
			from = o.Since
		}
		if until := from.Add(Patience); !dealt && await && p.now.Before(until) {
			p.again(until)
			p.problem(g, groupfact.WaitsForOther.New(none, why))
			return
		}
		no = withoutOutput(none, o.Problem) // why quotes it
	} else if moves == 0 {
		no = []*futago.Fact{groupfact.NoFailover.New(limited)}
	}
	if p.hasHealthyStandby(g, &s, m) {
		to, due := p.other(s.Host), nextReturn(&s, p.other(s.Host))
		if !p.now.Before(due) {
			s.Moves++
			s.Failed = append(slices.DeleteFunc(slices.Clone(s.Failed), same), p.failureNow(&s, why))
			p.goes(s, to, futago.GroupFailover, groupfact.Moves.New(to, why))
			return
		}
		p.again(due)
		no = []*futago.Fact{groupfact.MovePaused.New(to, due.UTC().Format(time.TimeOnly))}
	}
	if dealt {
		if p.host(s.Host).Barred {
			p.barred(g, s)
			return
		}
		if (m.Moves == nil || used < moves) && p.otherIsDue(g, &s, o) {
			if m.Monitor != "" {
				s.Moves++
			}
			s.Failed = append(slices.DeleteFunc(slices.Clone(s.Failed), same), p.failureNow(&s, why))
			p.goes(s, p.other(s.Host), futago.GroupFailover, groupfact.TriesOther.New(p.other(s.Host), why))
			return
		}
		if o.Retrying {
			p.problem(g, groupfact.Retried.New(s.Host, no, why))
			return
		}
		p.problem(g, groupfact.StaysBroken.New(s.Host, no, why))
		return
	}
	p.final(g, s, m.Final, why, no)
}

// firstTurn is the shortest time from a failure on a host to the next attempt there. It doubles
// with each failure, up to four minutes.
const firstTurn = 15 * time.Second

// hasHealthyStandby reports whether a monitor of the host has failed that sets no limit of its own, and passes
// on the other host.
func (p *planner) hasHealthyStandby(g *futago.Group, s *futago.GroupState, m groupdef.Limits) bool {
	ofHost := slices.ContainsFunc(g.Monitors, func(x futago.GroupMonitor) bool { return x.Name == m.Monitor && x.Always })
	if !ofHost || m.Moves != nil || m.Final != futago.FinalNone {
		return false
	}
	h, _, _ := p.choose(g, s, s.Host)
	return h != "" && p.cannotRun(g, h) == nil && passes(p.on(h, g.Name), m.Monitor)
}

// nextReturn is the earliest time for a move back to a host where a group has failed. The pause doubles with each move.
func nextReturn(s *futago.GroupState, h futago.MemberID) time.Time {
	for _, f := range slices.Backward(s.Failed) {
		if f.Host == h && !f.Lost {
			return f.At.Add(firstTurn << min(max(s.Moves-1, 0), 4))
		}
	}
	return time.Time{}
}

// otherIsDue reports whether a group that retries have not brought back should try the other host again.
func (p *planner) otherIsDue(g *futago.Group, s *futago.GroupState, o futago.GroupOnHost) bool {
	h, _, _ := p.choose(g, s, s.Host)
	if h == "" || !o.Retrying || o.Retries == 0 {
		return false
	}
	failure := p.failureOn(g, s, h)
	doublings := min(max(len(s.Failed)-2, 0), 4)
	return failure == nil || p.settled(failure.At, firstTurn<<doublings)
}

// repaired returns the index of a failure that is over on the active host, or -1.
func repaired(s *futago.GroupState, o futago.GroupOnHost) int {
	if o.Phase != futago.GroupRunning || o.Retries > 0 || groupdef.UnprovenCommands(&o) != nil {
		return -1
	}
	return slices.IndexFunc(s.Failed, func(f futago.GroupFailure) bool {
		if ofResource(f) {
			return f.Grant == s.Grant
		}
		return slices.ContainsFunc(o.Monitors, func(c futago.CheckStatus) bool {
			return c.State == futago.CheckOK && c.Detail == "" && sameFailure(f, s, c.Name)
		})
	})
}

// withoutOutput returns obstacles that do not quote a text as the cause of a failure.
func withoutOutput(obstacles []*futago.Fact, output string) (list []*futago.Fact) {
	for _, obstacle := range obstacles {
		list = append(list, fact.Edit(obstacle, func(f *futago.Fact) {
			if fact.Is(f, groupfact.MonitorUnfit, groupfact.MonitorFailed, groupfact.StartFailed) && fact.Arg(f.Cause, "text") == output {
				f.Cause = nil
			}
		}))
	}
	return list
}

func ofResource(f futago.GroupFailure) bool {
	return fact.Is(f.WhyFact, groupfact.StartFailed, groupfact.ResourceEnded)
}

// failedStarts counts the earlier failures of resources. They have a limit apart from the monitors'.
func failedStarts(s *futago.GroupState) (n int) {
	for _, f := range s.Failed {
		if f.Grant != s.Grant && ofResource(f) {
			n++
		}
	}
	return n
}

// final does what is left when restarts and moves have not helped.
func (p *planner) final(g *futago.Group, s futago.GroupState, f futago.GroupFinal, why *futago.Fact, no []*futago.Fact) {
	switch f {
	case futago.FinalNone, groupdef.NoRetry:
		if h, _, _ := p.untried(g, &s); h == "" && p.host(s.Host).Barred {
			p.barred(g, s)
			return
		}
		if p.on(s.Host, g.Name).Retrying {
			p.step(s, groupfact.Retried.New(s.Host, no, why))
			return
		}
		p.step(s, groupfact.StaysAsItIs.New(s.Host, no, why))
	case futago.FinalStop:
		s.Wanted, s.Leaving, s.To = false, true, ""
		p.step(s, groupfact.StopsForOperator.New(no, why))
	default: // for the whole host, which is told first: a next leader sees the group broken still
		if h := p.host(s.Host); !h.Barred {
			h.Barred, h.Final = true, f
			if f == futago.FinalLeave {
				h.Final = futago.FinalNone
			}
			h.WhyFact = groupfact.Report.New(g.Name, why)
			h.Why = fact.Text(h.WhyFact)
			p.stepHost(h, groupfact.HostGivesUp.New(f, h.WhyFact))
		}
		p.barred(g, s)
	}
}
