package groups

import (
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/groupfact"
)

// broken deals with a group that its host could not start, or that failed there after all
// restarts.
func (p *planner) broken(g *futago.Group, s futago.GroupState, o futago.GroupOnHost) {
	var m futago.GroupMonitor // what could not be started has no monitor
	if i := slices.IndexFunc(g.Monitors, func(m futago.GroupMonitor) bool { return m.Name == o.Monitor }); i >= 0 && o.Monitor != "" {
		m = g.Monitors[i]
	}
	limited := groupfact.ItsMonitor.New()
	for _, r := range g.Resources {
		if o.Monitor == "" && o.Resource == r.Name {
			m.Moves, m.Final, limited = r.Moves, r.Final, groupfact.Resource.New(r.Name)
		}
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
	if o.Monitor == "" {
		used = failedStarts(&s)
	}
	if used < moves {
		h, none, await := p.choose(g, &s, s.Host)
		if h != "" {
			if o.Monitor != "" {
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
	if dealt {
		if p.host(s.Host).Barred {
			p.barred(g, s)
			return
		}
		p.problem(g, groupfact.StaysBroken.New(s.Host, no, why))
		return
	}
	p.final(g, s, m.Final, why, no)
}

// repaired returns the index of a failure whose monitor passes again on the active host, or -1.
func repaired(s *futago.GroupState, o futago.GroupOnHost) int {
	return slices.IndexFunc(s.Failed, func(f futago.GroupFailure) bool {
		return o.Phase == futago.GroupRunning && slices.ContainsFunc(o.Monitors, func(c futago.CheckStatus) bool {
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

// failedStarts counts the earlier starts that failed. They have a limit apart from the monitors'.
func failedStarts(s *futago.GroupState) (n int) {
	for _, f := range s.Failed {
		if f.Grant != s.Grant && fact.Is(f.WhyFact, groupfact.StartFailed) {
			n++
		}
	}
	return n
}

// final does what is left when restarts and moves have not helped.
func (p *planner) final(g *futago.Group, s futago.GroupState, f futago.GroupFinal, why *futago.Fact, no []*futago.Fact) {
	switch f {
	case futago.FinalNone:
		if h, _, _ := p.choose(g, &s, s.Host); h == "" && p.host(s.Host).Barred {
			p.barred(g, s)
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
