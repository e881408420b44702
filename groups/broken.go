package groups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago"
)

// broken deals with a group that its host could not start, or that failed there after all
// restarts.
func (p *planner) broken(g *futago.Group, s futago.GroupState, o futago.GroupOnHost) {
	var m futago.GroupMonitor // what could not be started has no monitor
	if i := slices.IndexFunc(g.Monitors, func(m futago.GroupMonitor) bool { return m.Name == o.Monitor }); i >= 0 && o.Monitor != "" {
		m = g.Monitors[i]
	}
	limited := "its monitor"
	for _, r := range g.Resources {
		if o.Monitor == "" && strings.HasPrefix(o.Problem, r.Name+": ") { // hosts of every release report it so
			m.Moves, m.Final, limited = r.Moves, r.Final, "resource "+r.Name
		}
	}
	moves := futago.DefaultMonitorMoves
	if m.Moves != nil {
		moves = *m.Moves
	}
	same := func(f futago.GroupFailure) bool { return sameFailure(f, &s, o.Monitor) }
	why, dealt := failure(o), slices.ContainsFunc(s.Failed, same)
	if !dealt {
		s.Failed = recent(s.Failed, p.now)
		if p.now.Sub(s.Since) >= futago.GroupCalm {
			s.Moves = 0
		}
		s.Failed = append(slices.Clone(s.Failed), futago.GroupFailure{Host: s.Host, At: p.now.UTC(), Why: why, Grant: s.Grant})
	}
	no := limited + " has reached its failover limit"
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
				s.Failed = append(slices.DeleteFunc(slices.Clone(s.Failed), same), futago.GroupFailure{Host: s.Host, At: p.now.UTC(), Why: why, Grant: s.Grant})
			}
			p.goes(s, h, futago.GroupFailover, "it moves to %s, because %s", h, why)
			return
		}
		from := p.Elected
		if o.Since.After(from) {
			from = o.Since
		}
		if until := from.Add(Patience); !dealt && await && p.now.Before(until) {
			p.again(until)
			p.problem(g, "it waits briefly for another host (%s), because %s", none, why)
			return
		}
		no = strings.Replace(none, ": "+o.Problem+")", ")", 1) // why quotes it too
	} else if moves == 0 {
		no = limited + " allows no failover"
	}
	if dealt {
		if p.host(s.Host).Barred {
			p.barred(g, s)
			return
		}
		p.problem(g, "it stays on %s (%s), where %s", s.Host, no, why)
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

const startFailure = "it could not be started"

// failedStarts counts the earlier starts that failed. They have a limit apart from the monitors'.
func failedStarts(s *futago.GroupState) (n int) {
	for _, f := range s.Failed {
		if f.Grant != s.Grant && strings.HasPrefix(f.Why, startFailure) {
			n++
		}
	}
	return n
}

// final does what is left when restarts and moves have not helped.
func (p *planner) final(g *futago.Group, s futago.GroupState, f futago.GroupFinal, why, no string) {
	switch f {
	case futago.FinalNone:
		if h, _, _ := p.choose(g, &s, s.Host); h == "" && p.host(s.Host).Barred {
			p.barred(g, s)
			return
		}
		p.step(s, "it stays on %s as it is (%s), though %s", s.Host, no, why)
	case futago.FinalStop:
		s.Wanted, s.Leaving, s.To = false, true, ""
		p.step(s, "it is stopped and waits for an operator (%s), because %s", no, why)
	default: // for the whole host, which is told first: a next leader sees the group broken still
		if h := p.host(s.Host); !h.Barred {
			h.Barred, h.Final = true, f
			if f == futago.FinalLeave {
				h.Final = futago.FinalNone
			}
			h.Why = fmt.Sprintf("group %s: %s", g.Name, why)
			p.stepHost(h, fmt.Sprintf("it is barred from running groups until an operator allows it (%s): %s", f, h.Why))
		}
		p.barred(g, s)
	}
}

// failure says what has failed on a host. It comes last in a sentence, for what a monitor has to say
// may be long.
func failure(o futago.GroupOnHost) string {
	what := startFailure
	if o.Monitor != "" {
		what = fmt.Sprintf("monitor %s failed", o.Monitor)
	}
	switch {
	case o.Restarts == 1:
		what += " after a restart"
	case o.Restarts > 1:
		what += fmt.Sprintf(" after %d restarts", o.Restarts)
	}
	if o.Problem != "" {
		what += ": " + o.Problem
	}
	return what
}
